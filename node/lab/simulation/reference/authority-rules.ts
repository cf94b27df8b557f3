/** Changes of miners, oracles and regulators in the reference model: docs/protocol/authorities.md. */
import { NOBODY } from '../../../chain/protocol/accounts.ts';
import type { Authorities, AuthorityChange } from '../../../chain/protocol/authority-types.ts';
import { payloadOf } from '../../../chain/protocol/codec.ts';
import { TransactionBody } from '../../../chain/protocol/types.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { adminChecks, withNextAdminSequence } from './admin-rules.ts';
import { STATUS } from './codes.ts';
import { isAcceptable } from './keys.ts';
import { ACTIONS, type Progress, type ReferenceState, withAction, withExtension } from './state.ts';
import type { Check } from './timing.ts';

const MINER = 0;
const ORACLE = 1;
const REGULATOR = 2;
const MAX_THRESHOLD = 4;

// Indexed by role.
const MIN_KEYS = [10, 3, 1];
const MAX_KEYS = [1024, 16, 16];
const RECEIPTS = ['miner-change', 'oracle-change', 'regulator-change'] as const;

type Chain = Pick<Progress, 'genesis' | 'state'>;

/** A key of zeros stands for none. */
const isSet = (key: Uint8Array | undefined): boolean => key?.some((byte) => byte !== 0) ?? false;

export function currentAuthorities({ genesis, state }: Chain): Authorities {
  const { regulatorThreshold, regulators, oracles } = state.extension?.authorities ?? genesis;
  return { regulatorThreshold, regulators, oracles };
}

export const isOracle = (chain: Chain, account: number): boolean =>
  isSet(currentAuthorities(chain).oracles[account]);

export function keysOfRole(chain: Chain, role: number): Uint8Array[] {
  const { oracles, regulators } = currentAuthorities(chain);
  return [chain.state.miners.map(({ key }) => key), oracles.filter(isSet), regulators][role] ?? [];
}

export function authorityChecks(progress: Progress, body: TransactionBody): Check[] {
  const { role, oldKey, newKey, member, threshold } = payloadOf(body, 'authority');
  const { state, receipts } = progress;
  const keys = keysOfRole(progress, role);
  const hasRole = (key: Uint8Array) => keys.some((held) => equalBytes(held, key));

  const removes = isSet(oldKey);
  const adds = isSet(newKey);
  const countAfter = keys.length + (adds ? 1 : 0) - (removes ? 1 : 0);
  const addsMiner = role === MINER && adds;
  const remainingMiners = state.miners.filter(({ key }) => !equalBytes(key, oldKey));

  return [
    ...adminChecks(progress, body),
    ['TX_VERSION', state.extension === null],

    // Only a new miner names a member. Only regulators have a threshold, which may change without a key.
    ['AUTHORITY_FORM', role > REGULATOR || (member > 0 && !addsMiner)],
    ['AUTHORITY_FORM', role < REGULATOR && (threshold > 0 || (!removes && !adds))],

    ['AUTHORITY_UNKNOWN', removes && !hasRole(oldKey)],
    ['REGISTER_KEY', adds && !isAcceptable(newKey)],
    [
      'AUTHORITY_DUPLICATE',
      hasRole(newKey) || (addsMiner && remainingMiners.some((miner) => miner.member === member)),
    ],
    ['AUTHORITY_COUNT', countAfter > MAX_KEYS[role]! || (removes && !adds && countAfter < MIN_KEYS[role]!)],

    // A block changes at most one miner.
    [
      'AUTHORITY_BUSY',
      role === MINER && receipts.actions.some(({ kind }) => ACTIONS[kind] === 'miner-change'),
    ],

    ['TX_UNKNOWN_ACCOUNT', addsMiner && member >= state.members.length],
    ['TX_EXPELLED', addsMiner && (state.members[member]?.status ?? STATUS.active) !== STATUS.active],
    [
      'AUTHORITY_THRESHOLD',
      role === REGULATOR && (threshold === 0 || threshold > MAX_THRESHOLD || threshold > countAfter),
    ],
  ];
}

/** Puts `newKey` in the place of `oldKey`. An addition has a zero `oldKey`, so it fills a vacant place or goes last. */
function replaceKey(keys: readonly Uint8Array[], { oldKey, newKey }: AuthorityChange): Uint8Array[] {
  const at = [...keys, oldKey].findIndex((key) => equalBytes(key, oldKey));
  return keys.toSpliced(at, 1, newKey);
}

function applyChange(
  progress: Progress,
  change: AuthorityChange,
  removedMiner: number | undefined,
): ReferenceState {
  const { state } = progress;
  if (change.role === MINER) {
    const miners = replaceKey(keysOfRole(progress, MINER), change)
      .filter(isSet)
      .map((key) => state.miners.find((miner) => miner.key === key) ?? { member: change.member, key });
    return { ...state, miners, offences: state.offences.filter(({ author }) => author !== removedMiner) };
  }

  // An oracle's place is its account number, so a removed one leaves its place vacant.
  const before = currentAuthorities(progress);
  const changed =
    change.role === ORACLE
      ? { oracles: replaceKey(before.oracles, change) }
      : {
          regulators: replaceKey(before.regulators, change).filter(isSet),
          regulatorThreshold: change.threshold,
        };
  return withExtension(state, { authorities: { ...before, ...changed } });
}

export function applyAuthority(progress: Progress, body: TransactionBody): Progress {
  const change = payloadOf(body, 'authority');
  const removedMiner = progress.state.miners.find(({ key }) => equalBytes(key, change.oldKey))?.member;
  const state = applyChange(progress, change, removedMiner);

  const miner = isSet(change.newKey) ? change.member : removedMiner!;
  return withNextAdminSequence(
    withAction({ ...progress, state }, RECEIPTS[change.role]!, {
      member: change.role === MINER ? miner : NOBODY,
      fromStep: state.nextToClear,
      untilStep: 0,
      transaction: TransactionBody.hashTreeRoot(body),
    }),
  );
}
