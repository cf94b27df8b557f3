/** Submits a light node's own transactions to a full node, and retries with others until inclusion is proven. */

import type { ErrorCode } from '../../../platform/util/error-codes/registry.ts';
import { type Violation, violation } from '../../market/violation.ts';
import { decode, encode, transactionIdHex } from '../../protocol/codec.ts';
import { SubmitAnswer } from '../../protocol/follow-wire.ts';
import type { Transaction } from '../../protocol/types.ts';
import { MAX_BATCH, TransactionBatch } from '../../protocol/wire.ts';
import { PENALTY } from '../penalties.ts';
import { REQUEST_TIMEOUT_MS } from '../sync-requests.ts';
import {
  clockMs,
  emit,
  type FullPeer,
  type LightMachine,
  type PendingRequest,
  penalise,
  sendRequest,
} from './machine.ts';

/** Block spacings after which a transaction that is not yet included is sent to another peer. */
const RESEND_SPACINGS = 4;
/** Rejections required from distinct full nodes: a single one may be dishonest or behind. */
const REFUSALS = 2;
const RETRY_MS = 1000;

/** The transaction, or another for its slot, is already on the chain or in a full node's mempool: await a block. */
const ALREADY_KNOWN: ReadonlySet<string> = new Set(['TX_DUPLICATE']);

export function onSubmit(machine: LightMachine, requestId: number, transaction: Transaction): void {
  const { chain, mempool, sending, now } = machine;
  const idHex = transactionIdHex(transaction);
  const { state } = chain.execution(chain.tip());
  const admission = mempool.add(transaction, { state, clockMs: clockMs(machine), nowMs: now.wallMs });

  if (admission.outcome === 'added') {
    sending.set(idHex, { transaction, requestId, asked: new Set(), refusals: 0, againAtMs: now.monoMs });
    return;
  }

  const refused = admission.outcome === 'known' ? null : admission.violation;
  emit(machine, { type: 'submitted', requestId, idHex, violation: refused });
}

/** Requeues a transaction whose block left the main chain. */
export function requeue({ sending, now }: LightMachine, transaction: Transaction): void {
  const entry = { transaction, requestId: null, asked: new Set<string>(), refusals: 0 };
  sending.set(transactionIdHex(transaction), { ...entry, againAtMs: now.monoMs });
}

/** Sends the due transactions to one peer in a single message. */
export function submitDue(machine: LightMachine, peers: readonly FullPeer[]): void {
  const { sending, now, chain, rng } = machine;
  const due = [...sending].filter(([, entry]) => entry.againAtMs <= now.monoMs).slice(0, MAX_BATCH);
  if (due.length === 0) return;

  const fresh = peers.filter(({ peer }) => due.every(([, entry]) => !entry.asked.has(peer)));
  const able = fresh.length > 0 ? fresh : peers;
  const chosen = able[rng.below(Math.max(1, able.length))];

  for (const [, entry] of due) {
    const waitMs = chosen === undefined ? RETRY_MS : RESEND_SPACINGS * chain.rules.genesis.params.spacingMs;
    entry.againAtMs = now.monoMs + waitMs;
    if (chosen !== undefined) entry.asked.add(chosen.peer);
  }
  if (chosen === undefined) return;

  const bytes = encode(
    TransactionBatch,
    due.map(([, { transaction }]) => transaction),
  );
  const ids = due.map(([idHex]) => idHex);
  sendRequest(machine, { kind: 'submit', peer: chosen.peer, ids }, { bytes, timeoutMs: REQUEST_TIMEOUT_MS });
}

export function onSubmitAnswer(
  machine: LightMachine,
  { peer, ids }: Extract<PendingRequest, { kind: 'submit' }>,
  bytes: Uint8Array | null,
): void {
  const answer = bytes === null ? null : decode(SubmitAnswer, bytes);
  if (bytes !== null && answer?.length !== ids.length) {
    penalise(machine, peer, PENALTY.major, violation('PEER_MALFORMED', 'malformed submit response'));
  }

  const text = new TextDecoder();
  for (const [i, idHex] of ids.entries()) {
    const entry = machine.sending.get(idHex);
    if (entry === undefined) continue;
    const outcome = answer?.[i];
    if (outcome === undefined) {
      entry.againAtMs = machine.now.monoMs + RETRY_MS;
      continue;
    }

    const code = text.decode(outcome.code);
    if (code === '' || ALREADY_KNOWN.has(code)) reportResult(machine, idHex, null);
    else countRefusal(machine, idHex, violation(code as ErrorCode, text.decode(outcome.message)));
  }
}

function countRefusal(machine: LightMachine, idHex: string, broken: Violation): void {
  const entry = machine.sending.get(idHex)!;
  entry.refusals++;
  if (entry.refusals < Math.min(REFUSALS, machine.peers.size)) {
    entry.againAtMs = machine.now.monoMs;
    return;
  }

  const wasReported = entry.requestId === null;
  reportResult(machine, idHex, broken);
  machine.sending.delete(idHex);
  machine.mempool.remove(idHex);
  const { transaction } = entry;
  if (wasReported)
    emit(machine, { type: 'notify', notice: { type: 'dropped', transaction, violation: broken } });
}

/** Reports the result to the transaction's submitter, at most once. */
function reportResult(machine: LightMachine, idHex: string, broken: Violation | null): void {
  const entry = machine.sending.get(idHex)!;
  if (entry.requestId === null) return;
  emit(machine, { type: 'submitted', requestId: entry.requestId, idHex, violation: broken });
  entry.requestId = null;
}

/** Handles a transaction whose inclusion is proven. */
export function included(machine: LightMachine, transaction: Transaction): void {
  const idHex = transactionIdHex(transaction);
  if (machine.sending.has(idHex)) reportResult(machine, idHex, null);
  machine.sending.delete(idHex);
  machine.mempool.include(transaction);
}

/** Drops transactions whose window has closed. */
export function expire(machine: LightMachine): void {
  for (const { transaction, idHex, receivedMs } of machine.mempool.expire(clockMs(machine))) {
    const late = violation('TX_EXPIRED', 'its window closed before a block included it');
    if (machine.sending.has(idHex)) reportResult(machine, idHex, late);
    machine.sending.delete(idHex);
    emit(machine, { type: 'notify', notice: { type: 'dropped', transaction, violation: late, receivedMs } });
  }
}
