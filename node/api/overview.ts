/** `community_getOverview`. */
import { resolve } from 'node:path';
import { readHomes } from '../community/home-flows.ts';
import { sum } from '../market/sharing/keys.ts';
import { calendarMs, stepsPerDay } from '../market/windows.ts';
import { accountName } from '../protocol/accounts.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { genesisOf, tipState } from '../services/node-access.ts';
import { ofMember, stepOutcomes, totalOutcome } from './outcomes.ts';
import { accountOf, asOf, type Queries } from './queries.ts';
import { mainChainFrom } from './receipt-walk.ts';
import type { StepOutcome } from './step-outcome.ts';

const UNKNOWN = { sharedWh: null, gridWh: null, loadWh: null, pvWh: null, batteryWh: null };

/** Load, PV and battery are given only if known for every member, since a partial sum would mislead. */
function energyOf({ step, sharedWh, members }: StepOutcome, homeOf: ReturnType<typeof readHomes> | null) {
  const gridWh = sum(members.map((own) => own.netImportWh - Math.sign(own.netImportWh) * own.sharedWh));
  const homes = members.flatMap(({ member }) => homeOf?.(accountName(member), step) ?? []);
  if (homes.length < members.length) return { ...UNKNOWN, sharedWh, gridWh };
  return {
    sharedWh,
    gridWh,
    loadWh: sum(homes.map((home) => home.loadWh)),
    pvWh: sum(homes.map((home) => home.pvWh)),
    batteryWh: sum(homes.map((home) => -home.chargedWh)),
  };
}

/** Throws PROSUMER_NOT_FOUND, HISTORY_NOT_KEPT. */
export async function getOverview(
  queries: Queries,
  params: Params<'community_getOverview'>,
): Promise<Result<'community_getOverview'>> {
  const { access } = queries;
  const genesis = genesisOf(access);
  const member = params.member === undefined ? null : accountOf(access, params.member);
  const at = asOf(access);
  const { nextToSettle } = tipState(access).market();
  const all = await stepOutcomes(queries, mainChainFrom(access.core.chain, 1), {
    fromStep: 0,
    toStep: nextToSettle - 1,
  });
  const steps = member === null ? all : ofMember(all, member);

  const length = stepsPerDay(genesis);
  const latest = new Map(steps.slice(-length).map((settled) => [settled.step, settled]));
  const { lab } = access.config;
  const homeOf = lab === null ? null : readHomes(resolve(access.dataDir, lab));
  const day = Array.from({ length }, (_, i) => {
    const step = Math.max(0, nextToSettle - length) + i;
    const settled = latest.get(step);
    return {
      step,
      calendarMs: calendarMs(genesis, step),
      ...(settled ? energyOf(settled, homeOf) : UNKNOWN),
    };
  });
  return { outcome: totalOutcome(steps), day, asOf: at };
}
