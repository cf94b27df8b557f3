/** Transactions from peers and from this node's own clients. */
import { decode, encode, prepareIds, transactionIdHex } from '../protocol/codec.ts';
import type { Transaction } from '../protocol/types.ts';
import { MAX_BATCH, TransactionBatch } from '../protocol/wire.ts';
import { admit, emit, type Machine, penalise } from './machine.ts';
import { PENALTY } from './penalties.ts';

/** Local transactions are batched for this long: gossip costs far more per message than per byte. */
export const PUBLISH_DELAY_MS = 50;
/** Minimum interval between batches, so that a busy client's transactions need few messages. */
const PUBLISH_SPACING_MS = 250;

export function onTransactionGossip(
  machine: Machine,
  message: { messageId: string; from: string; bytes: Uint8Array },
): void {
  const { messageId, from } = message;
  const batch = decode(TransactionBatch, message.bytes);
  let verdict: 'accept' | 'ignore' | 'reject' = batch === null || batch.length === 0 ? 'reject' : 'ignore';

  prepareIds(batch ?? []);
  for (const transaction of batch ?? []) {
    const admission = admit(machine, transaction);
    if (admission.outcome === 'invalid') {
      penalise(machine, from, PENALTY.minor, admission.violation);
      verdict = 'reject';
      break;
    }
    // Older peers cannot decode such a batch, and would penalise the peer that relays it.
    if (admission.outcome === 'refused' && admission.violation.code === 'TX_VERSION') {
      verdict = 'ignore';
      break;
    }
    if (admission.outcome === 'added') verdict = 'accept';
  }

  emit(machine, { type: 'verdict', messageId, from, verdict });
}

export function onSubmit(machine: Machine, requestId: number, transaction: Transaction): void {
  const idHex = transactionIdHex(transaction);
  const admission = admit(machine, transaction);
  const refused = admission.outcome === 'refused' || admission.outcome === 'invalid';

  if (admission.outcome === 'added') {
    machine.publishQueue.push(transaction);
    const dueMs = Math.max(machine.now.monoMs + PUBLISH_DELAY_MS, machine.publishedMs + PUBLISH_SPACING_MS);
    machine.publishDueMs = Math.min(machine.publishDueMs, dueMs);
  }
  emit(machine, { type: 'submitted', requestId, idHex, violation: refused ? admission.violation : null });
}

/** Gossips the queued local transactions, once their batch is due. */
export function publishQueued(machine: Machine): void {
  if (machine.now.monoMs < machine.publishDueMs) return;

  machine.publishDueMs = Number.POSITIVE_INFINITY;
  machine.publishedMs = machine.now.monoMs;
  while (machine.publishQueue.length > 0) {
    const bytes = encode(TransactionBatch, machine.publishQueue.splice(0, MAX_BATCH));
    emit(machine, { type: 'publish', topic: 'tx', bytes });
  }
}
