/** The miners of a branch, as a function of the parent's value and one header (docs/protocol/authorities.md). */

import { equalBytes } from '../../platform/util/bytes.ts';
import { isMinerChange } from '../market/rules/authorities.ts';
import { type Violation, violation } from '../market/violation.ts';
import { applyMinerChange } from '../protocol/authorities.ts';
import { blockId, payloadOf } from '../protocol/codec.ts';
import { decodeSignal, encodeSignal } from '../protocol/miner-signal.ts';
import {
  type HeaderBody,
  MAX_MINERS,
  type Miner,
  Miners,
  type SignedHeader,
  type Transaction,
} from '../protocol/types.ts';
import { rulesOfVersion } from '../protocol/versions.ts';

export type MinerSet = { readonly miners: readonly Miner[]; readonly previous: null } | ChangedSet;

export interface ChangedSet {
  readonly miners: readonly Miner[];
  readonly previous: MinerSet;
  /** The header that signalled the change. */
  readonly signed: SignedHeader;
}

/** Holds no `HeaderNode`, so it outlives the headers in memory. */
export interface MinerSchedule {
  /** Authors and voters of the next block. */
  readonly inForce: MinerSet;
  /** Height of the block that put it in force. */
  readonly sinceHeight: number;
  /** The set after all pending changes, equal to the list in the state. */
  readonly decreed: MinerSet;
}

export function initialSchedule(miners: readonly Miner[]): MinerSchedule {
  const set = { miners, previous: null };
  return { inForce: set, sinceHeight: 0, decreed: set };
}

export const heightOf = (set: ChangedSet): number => set.signed.header.body.height;

/** The sets after `base` (default: the genesis) up to `last`, oldest first. */
export function listChangesUpTo(last: MinerSet, base?: MinerSet): ChangedSet[] {
  const sets: ChangedSet[] = [];
  for (let set = last; set !== base && set.previous !== null; set = set.previous) sets.push(set);
  return sets.reverse();
}

export const pendingSets = ({ decreed, inForce }: MinerSchedule): ChangedSet[] =>
  listChangesUpTo(decreed, inForce);

/** The pending set that a header's recovery signal names, if any. */
export function findRecoveredSet(schedule: MinerSchedule, body: HeaderBody): ChangedSet | undefined {
  const signal = decodeSignal(body);
  if (signal?.kind !== 'recovery') return undefined;
  return pendingSets(schedule).find(({ signed }) => equalBytes(blockId(signed.header), signal.checkpoint));
}

/** The miners that may author this header, given the schedule after its parent. */
export function authorsOf(schedule: MinerSchedule, body: HeaderBody): readonly Miner[] {
  return (findRecoveredSet(schedule, body) ?? schedule.inForce).miners;
}

/** The schedule after a header that is not a recovery; `finalHeight` includes the header's own vote. */
export function advanceSchedule(
  before: MinerSchedule,
  signed: SignedHeader,
  finalHeight: number,
): MinerSchedule {
  const { body } = signed.header;
  const signal = decodeSignal(body);
  let schedule = before;
  if (signal?.kind === 'change') {
    const previous = before.decreed;
    schedule = {
      ...before,
      decreed: { miners: applyMinerChange(previous.miners, signal), previous, signed },
    };
  }

  // Each set finalises its own start before it hands over, so only consecutive sets can compete.
  if (finalHeight < schedule.sinceHeight) return schedule;

  // A change waits until its block is final, so a signal without a decree never comes into force.
  const [next] = pendingSets(schedule);
  if (next === undefined || finalHeight < heightOf(next)) return schedule;
  return { ...schedule, inForce: next, sinceHeight: body.height };
}

/** The `conflicts` field of a block that changes a miner; null for any other. */
export function encodeChangeSignal(transactions: readonly Transaction[]): Uint8Array | null {
  const change = transactions.find(isMinerChange);
  return change === undefined
    ? null
    : encodeSignal({ kind: 'change', ...payloadOf(change.body, 'authority') });
}

/** Checks signals against `minersRoot`; execution in turn checks that root against the regulator's decrees. */
export function checkSignal(schedule: MinerSchedule, parent: HeaderBody, body: HeaderBody): Violation | null {
  if (!rulesOfVersion(body.version).changesAuthorities) return null;

  const signal = decodeSignal(body);
  if (signal?.kind === 'recovery' && findRecoveredSet(schedule, body) === undefined) {
    return violation('BLOCK_RECOVERY', 'the checkpoint is not a pending miner change of this branch');
  }

  // Headers must show every change, because nodes that execute no blocks learn the miners from them.
  const isUnchanged = equalBytes(body.minersRoot, parent.minersRoot);
  if (signal?.kind !== 'change') {
    return isUnchanged ? null : violation('BLOCK_MINERS_ROOT', 'the miners changed without a signal');
  }

  const miners = applyMinerChange(schedule.decreed.miners, signal);
  return isUnchanged ||
    miners.length > MAX_MINERS ||
    !equalBytes(body.minersRoot, Miners.hashTreeRoot(miners))
    ? violation('BLOCK_MINERS_ROOT', 'the signalled change does not match the miners root')
    : null;
}
