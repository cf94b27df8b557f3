/** What the outbox stores about one of this node's own transactions. */

import { DAY_MS } from '../../../platform/util/time.ts';
import { type Violation, violation } from '../../market/violation.ts';
import type { Transaction } from '../../protocol/types.ts';

/**
 * The states of an entry. `waiting`: in no block, and offered to peers. `expired`: its window closed first. `invalid`:
 * it broke a rule, or another transaction took its slot. `unknown`: its window closed, and this node cannot see whether
 * a block included it. The positions are stored on disk.
 */
export const OUTBOX_STATUSES = ['waiting', 'included', 'final', 'expired', 'invalid', 'unknown'] as const;
export type OutboxStatus = (typeof OUTBOX_STATUSES)[number];

export interface BlockPosition {
  readonly height: number;
  readonly idHex: string;
}

export interface OutboxEntry {
  /** Counts the node's own transactions from 1. */
  readonly number: number;
  readonly transaction: Transaction;
  /** Wall time at which the node accepted it. */
  readonly acceptedMs: number;
  /** The tip's height at that time; 0 if the node has left that chain since. */
  acceptedHeight: number;
  /** Market clock from which a block may include it. */
  readonly opensAtMs: number;
  /** A client asked for it, and must be told if it is dropped. The node's agent and roles look after their own. */
  hasClient: boolean;
  status: OutboxStatus;
  /** No reorganisation can change the status any more. */
  isSettled: boolean;
  /** Wall time at which a client's write was settled as dropped. Its warning counts from then: the node may have been off. */
  droppedMs?: number;
  /** The block that the status rests on. For a waiting entry: the one that included it before a reorganisation. */
  block: BlockPosition | null;
  /** The last block that included it and was then replaced. */
  orphaned?: BlockPosition;
  /** The latest reason for which this node or a peer would not include it. */
  refusal: Violation | null;
}

/** A signing call that carried a `requestId`. */
export interface ClientRequest {
  readonly id: string;
  /** Hash of the method and its parameters, or the client's `inputHash`. */
  readonly digest: string;
  /** The result, as JSON. */
  readonly answer: string;
  readonly acceptedMs: number;
}

/** Marks a submission as a client's. Its request is saved in the same batch as the transaction. */
export interface ClientWrite {
  readonly request?: ClientRequest | undefined;
}

/** One atomic write. `removed` holds entry numbers, and a null request deletes its id. */
export interface OutboxChanges {
  readonly entries: readonly OutboxEntry[];
  readonly removed: readonly number[];
  readonly requests: ReadonlyMap<string, ClientRequest | null>;
  readonly sync: boolean;
}

const HASH_DIGITS = 10;

/** How long request ids, and clients' dropped transactions, are kept. */
export const CLIENT_MEMORY_MS = 7 * DAY_MS;

export function describeOrphaning({ height, idHex }: BlockPosition): string {
  return `its block was orphaned (height ${height}, ${idHex.slice(0, HASH_DIGITS)})`;
}

/** Says that a window has closed. A transaction of an `orphaned` block was included in time, but on a branch that lost. */
export function describeExpiry(orphaned: BlockPosition | undefined): string {
  if (orphaned === undefined) return 'its window closed before a block included it';
  return `${describeOrphaning(orphaned)}, and its window closed before another block included it`;
}

/** Why an expired or invalid transaction is in no block; null for any other. */
export function explainDrop({ status, refusal, orphaned }: OutboxEntry): Violation | null {
  if (status === 'invalid' && refusal !== null && orphaned !== undefined)
    return { ...refusal, message: `${describeOrphaning(orphaned)}, and then: ${refusal.message}` };
  if (status === 'invalid') return refusal;
  if (status !== 'expired') return null;

  const cause = refusal === null ? '' : `; it was last refused with ${refusal.code}: ${refusal.message}`;
  return violation('TX_EXPIRED', `${describeExpiry(orphaned)}${cause}`);
}

/** Whether its block was replaced, and this node lacks the blocks that show if another included it. */
export function mayBeDropped({ status, orphaned }: OutboxEntry): boolean {
  return status === 'unknown' && orphaned !== undefined;
}

/** The outbox as queries see it. */
export interface OutboxView {
  get(idHex: string): Readonly<OutboxEntry> | undefined;
  /** Oldest first. */
  list(): Readonly<OutboxEntry>[];
  listWaiting(): Readonly<OutboxEntry>[];
  /** Whether a transaction was accepted, and waits for its first save. */
  isSaving(idHex: string): boolean;
  findRequest(id: string): ClientRequest | undefined;
  /** Why the latest save failed; null once one has succeeded. */
  saveFailure(): Violation | null;
}
