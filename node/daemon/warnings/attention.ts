/** The regulator's warnings about other members: stopped readings, silent miners and credit, all read from the chain. */

import { calendarMs } from '../../chain/market/windows.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { authoritiesOf, indexOfKey } from '../../chain/protocol/authorities.ts';
import { localeOf } from '../../chain/protocol/locale.ts';
import { STATUS } from '../../chain/protocol/membership.ts';
import type { StateStore } from '../../chain/protocol/state-store.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { pacedSteps } from '../../platform/time/launcher-link.ts';
import { calendarText } from '../../platform/time/local-time.ts';
import { HOUR_MS, MINUTE_MS } from '../../platform/util/time.ts';
import { findLastReadingMs, hasNode, sendsReadings } from '../access/last-reading.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import { reportSync } from '../access/sync-report.ts';
import { calendarNow } from '../roles/metering/metering.ts';
import { isMost } from '../rpc/attention.ts';
import type { ListedMember, Warning } from '../rpc/schema/warnings.ts';
import { memberCreditWarnings } from './credit.ts';
import { joinBriefly } from './finality.ts';
import { adviseOnSeats, keepsSeat } from './miner-seats.ts';
import { type SilentMiner, trackSilentMiners } from './silent-miners.ts';

/** A restart or a late reading costs fewer steps. */
const MIN_MISSED_STEPS = 4;

const describeMembers = (members: readonly ListedMember[]): string =>
  joinBriefly(members.map(({ id, problem }) => `${id} (${problem})`));

function formatTime(state: StateStore, calendarTimeMs: number): string {
  const minuteMs = Math.floor(calendarTimeMs / MINUTE_MS) * MINUTE_MS;
  return calendarText(minuteMs, localeOf(state.policy()).timeZone);
}

/** `own` is not listed, because its node warns of its readings with their cause. */
function checkReadings(genesis: Genesis, state: StateStore, own: number | null): Warning[] {
  // The meters of a paced run stop after its last step.
  const dueSteps = Math.min(state.market().nextToSettle, pacedSteps() ?? Number.POSITIVE_INFINITY);
  // Some meters send their registers only once an hour.
  const limit = Math.max(MIN_MISSED_STEPS, Math.ceil(HOUR_MS / genesis.params.stepNominalMs));

  const homes = Array.from({ length: state.memberCount() }, (_, account) => account).filter((account) => {
    const member = state.member(account);
    return member.status === STATUS.active && sendsReadings(member);
  });
  const missing = homes.filter((account) => dueSteps - state.account(account).nextMeteredStep >= limit);

  const members = missing
    .filter((account) => account !== own)
    .map((account) => {
      const sinceMs = calendarMs(genesis, state.account(account).nextMeteredStep);
      const since = `since ${formatTime(state, sinceMs)}`;
      const hasReported = findLastReadingMs(genesis, state, account) !== null;
      const problem = hasReported ? `no readings ${since}` : `no reading yet, due ${since}`;
      return { id: accountName(account), sinceMs, problem };
    });
  if (members.length === 0) return [];

  const code = 'MEMBERS_UNMETERED';
  if (!isMost(missing.length, homes.length)) {
    const message = `members without readings, whose energy is not shared: ${describeMembers(members)}`;
    const remedy =
      'ask the homes without readings to check that their node and meter are on; their page "My home" says what to do, and official meter data can correct the gap';
    return [{ code, message, remedy, members }];
  }

  const latestMs = members.reduce((latest, { sinceMs }) => Math.max(latest, sinceMs), 0);
  const message = `${missing.length} of ${homes.length} homes have sent no readings since ${formatTime(state, latestMs)} or longer, so their energy is not shared`;
  const remedy =
    "look for a common cause, such as a shared broker, a power cut or a split network; official meter data can correct the gaps; each home's last reading is in: wattmesh member list";
  return [{ code, message, remedy, members, isWidespread: true }];
}

/** What a regulator may not expect of a silent miner's seat; empty if there is nothing to add. */
function describeSeat(state: StateStore, member: number): string {
  if (!keepsSeat(state, member)) return '; its seat ends once that change is final';

  const { status } = state.member(member);
  if (status === STATUS.active) return '';
  return `; ${status === STATUS.left ? 'has left' : 'was expelled'}, but still has a miner's seat`;
}

/** Former members are listed too, because their seats count towards finality. */
function describeSilence(genesis: Genesis, state: StateStore, silent: readonly SilentMiner[]): Warning[] {
  if (silent.length === 0) return [];

  const members = silent.map(({ member, hasMined, sinceMs: chainMs }) => {
    const sinceMs = calendarNow(genesis, chainMs);
    const silence = `no block since ${formatTime(state, sinceMs)}${hasMined ? '' : ' or longer'}`;
    return { id: accountName(member), sinceMs, problem: silence + describeSeat(state, member) };
  });

  const message = `miners that have stopped: ${describeMembers(members)}`;
  const accounts = silent.map(({ member }) => member);
  return [{ code: 'MINERS_SILENT', message, remedy: adviseOnSeats(state, accounts), members }];
}

/** Whether this is a regulator's full node. A regulator that was added later has a key on the chain, but no role. */
export function overseesMembers(access: NodeAccess): boolean {
  const { config, regulator } = access;
  if (config.roles.includes('light')) return false;
  if (config.roles.includes('regulator')) return true;
  if (regulator === undefined) return false;

  return indexOfKey(authoritiesOf(genesisOf(access), tipState(access)).regulators, regulator.publicKey) >= 0;
}

/** Returns the function that lists the members that need attention now. */
export function trackAttention(access: NodeAccess): () => Warning[] {
  const findSilentMiners = trackSilentMiners();

  return () => {
    // To a node that is behind or cut off, healthy members look absent.
    if (!overseesMembers(access) || reportSync(access).state !== 'in-sync') return [];

    const { config, core } = access;
    const genesis = genesisOf(access);
    const state = tipState(access);
    const tip = core.chain.tip();

    const others = Array.from({ length: state.memberCount() }, (_, account) => account).filter(
      (account) => account !== config.member,
    );
    const withNode = others.filter((account) => hasNode(state.member(account)));
    const withoutNode = others.filter((account) => !hasNode(state.member(account)));

    return [
      ...describeSilence(genesis, state, findSilentMiners(tip, core.chain.minerSchedule(tip))),
      ...checkReadings(genesis, state, config.member),
      ...memberCreditWarnings(state, withNode),
      // A member without a node places no orders, so its debt is a plain warning and no entry of the list.
      ...memberCreditWarnings(state, withoutNode).map(({ members: _, ...warning }) => warning),
    ];
  };
}
