/** Changes of miners, oracles and regulators in the reference model: docs/protocol/authorities.md. */
import { NOBODY } from '../../../chain/protocol/accounts.ts';
import type { Authorities, AuthorityChange } from '../../../chain/protocol/authority-types.ts';
import { payloadOf } from '../../../chain/protocol/codec.ts';
import { TransactionBody } from '../../../chain/protocol/types.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { adminChecks, withNextAdminSequence } from './admin-rules.ts';
import { isAcceptable } from './keys.ts';
import { ACTIONS, type Progress, type ReferenceState, withAction, withExtension } from './state.ts';
import type { Check } from './timing.ts';

const [MINER, ORACLE, REGULATOR] = [0, 1, 2];
const LEAST = [10, 3, 1];
const MOST = [1024, 16, 16];
const RECEIPTS = ['miner-change', 'oracle-change', 'regulator-change'] as const;

type Holder = Pick<Progress, 'genesis' | 'state'>;

const isSet = (key: Uint8Array | undefined): boolean => key?.some((byte) => byte !== 0) ?? false;

export function currentAuthorities({ genesis, state }: Holder): Authorities {
  const { regulatorThreshold, regulators, oracles } = state.extension?.authorities ?? genesis;
  return { regulatorThreshold, regulators, oracles };
}

export const isOracle = (holder: Holder, account: number): boolean =>
  isSet(currentAuthorities(holder).oracles[account]);

export function keysOfRole(holder: Holder, role: number): Uint8Array[] {
  const { oracles, regulators } = currentAuthorities(holder);
  return [holder.state.miners.map(({ key }) => key), oracles.filter(isSet), regulators][role] ?? [];
}

export function authorityChecks(progress: Progress, body: TransactionBody): Check[] {
  const { role, oldKey, newKey, member, threshold } = payloadOf(body, 'authority');
  const { state, receipts } = progress;
  const keys = keysOfRole(progress, role);
  const holds = (key: Uint8Array) => keys.some((held) => equalBytes(held, key));
  const [removes, adds] = [isSet(oldKey), isSet(newKey)];
  const count = keys.length + (adds ? 1 : 0) - (removes ? 1 : 0);
  const seats = role === MINER && adds;
  const staying = state.miners.filter(({ key }) => !equalBytes(key, oldKey));
  return [
    ...adminChecks(progress, body),
    ['TX_VERSION', state.extension === null],
    ['AUTHORITY_FORM', role > REGULATOR || (member > 0 && !seats)],
    ['AUTHORITY_FORM', role < REGULATOR && (threshold > 0 || (!removes && !adds))],
    ['AUTHORITY_UNKNOWN', removes && !holds(oldKey)],
    ['REGISTER_KEY', adds && !isAcceptable(newKey)],
    ['AUTHORITY_DUPLICATE', holds(newKey) || (seats && staying.some((miner) => miner.member === member))],
    ['AUTHORITY_COUNT', count > MOST[role]! || (removes && !adds && count < LEAST[role]!)],
    [
      'AUTHORITY_BUSY',
      role === MINER && receipts.actions.some(({ kind }) => ACTIONS[kind] === 'miner-change'),
    ],
    ['TX_UNKNOWN_ACCOUNT', seats && member >= state.members.length],
    ['TX_EXPELLED', seats && (state.members[member]?.status ?? 0) !== 0],
    ['AUTHORITY_THRESHOLD', role === REGULATOR && (threshold === 0 || threshold > 4 || threshold > count)],
  ];
}

/** The keys with `newKey` in the first place of `oldKey`, or at the end. Either may be zero. */
function swapped(keys: readonly Uint8Array[], { oldKey, newKey }: AuthorityChange): Uint8Array[] {
  const at = [...keys, oldKey].findIndex((key) => equalBytes(key, oldKey));
  return keys.toSpliced(at, 1, newKey);
}

function changedState(
  progress: Progress,
  change: AuthorityChange,
  leaver: number | undefined,
): ReferenceState {
  const { state } = progress;
  if (change.role === MINER) {
    const miners = swapped(keysOfRole(progress, MINER), change)
      .filter(isSet)
      .map((key) => state.miners.find((miner) => miner.key === key) ?? { member: change.member, key });
    return { ...state, miners, offences: state.offences.filter(({ author }) => author !== leaver) };
  }
  const before = currentAuthorities(progress);
  const changed =
    change.role === ORACLE
      ? { oracles: swapped(before.oracles, change) }
      : {
          regulators: swapped(before.regulators, change).filter(isSet),
          regulatorThreshold: change.threshold,
        };
  return withExtension(state, { authorities: { ...before, ...changed } });
}

export function applyAuthority(progress: Progress, body: TransactionBody): Progress {
  const change = payloadOf(body, 'authority');
  const leaver = progress.state.miners.find(({ key }) => equalBytes(key, change.oldKey))?.member;
  const state = changedState(progress, change, leaver);
  const miner = isSet(change.newKey) ? change.member : leaver!;
  return withNextAdminSequence(
    withAction({ ...progress, state }, RECEIPTS[change.role]!, {
      member: change.role === MINER ? miner : NOBODY,
      fromStep: state.nextToClear,
      untilStep: 0,
      transaction: TransactionBody.hashTreeRoot(body),
    }),
  );
}
