/**
 * Offers transactions to full peers. Gossip passes a message on once and ignores its repetition, so every offer but a
 * full node's first uses the `submit` protocol, which penalises no refusal.
 */

import type { ErrorCode } from '../../../platform/util/error-codes/registry.ts';
import { transactionBytes } from '../../consensus/apply-block.ts';
import { type Violation, violation } from '../../market/violation.ts';
import { decode, encode, transactionIdHex } from '../../protocol/codec.ts';
import { SubmitAnswer } from '../../protocol/follow-wire.ts';
import type { Transaction } from '../../protocol/types.ts';
import { MAX_BATCH, TransactionBatch } from '../../protocol/wire.ts';
import { isProven } from '../light/proven-state.ts';
import { isSignedBy } from '../light/scope.ts';
import { SLOT_PENDING } from '../mempool.ts';
import { PENALTY } from '../penalties.ts';
import {
  buildAdmissionContext,
  canOffer,
  type Entry,
  isUrgent,
  type OfferQueue,
  type OutboxMachine,
  stepCore,
  updateEntry,
} from './machine.ts';

const TIMEOUT_MS = 5000;
/** A request of this size needs under three seconds at 56 kbit/s. */
const BATCH_BYTES = 16_384;
/** Other nodes' transactions that are queued for one peer. */
const MAX_RELAYED = 4 * MAX_BATCH;
const FIRST_REST_MS = 500;
const LONGEST_REST_MS = 4000;
/** Refusals that a light node needs from distinct full nodes: a single one may be dishonest or behind. */
const REFUSALS = 2;
/** The peer is behind or full, and may take the transaction later. */
const RETRY_CODES: ReadonlySet<string> = new Set(['TX_WINDOW_NOT_OPEN', 'MEMPOOL_FULL']);

/** Whether the blocks that this node holds would show a transaction. A light node's show only those of its member. */
export function seesInclusion({ options }: OutboxMachine, { body }: Transaction): boolean {
  return options.lightAccount === undefined || isSignedBy(body, options.lightAccount());
}

/** Puts an entry into this node's mempool; a full node then gossips it. Returns whether it is there. */
export function admit(machine: OutboxMachine, { transaction, idHex }: Entry): boolean {
  const { mempool } = machine.core;
  const at = buildAdmissionContext(machine);
  if (mempool.get(idHex) !== undefined) return true;

  if (!machine.isLight) return stepCore(machine, { type: 'submit', requestId: 0, transaction }) === null;
  return isProven(at.state) && mempool.add(transaction, at).outcome === 'added';
}

export function offerFirst(machine: OutboxMachine, entry: Entry): void {
  const isGossiped = admit(machine, entry) && !machine.isLight;
  if (isGossiped) entry.offeredMs = machine.now.monoMs;
  else offer(machine, entry);
}

/**
 * Queues an entry for peers. A full node offers it to all of them; a light node to one after the other, to spare its
 * line.
 */
export function offer(machine: OutboxMachine, entry: Entry): void {
  entry.offeredMs = machine.now.monoMs;

  if (!machine.isLight) {
    for (const { queued } of machine.peers.values()) queued.set(entry.idHex, entry.transaction);
  } else if (!offerToNextPeer(machine, entry)) {
    entry.asked = [];
    offerToNextPeer(machine, entry);
  }
}

/**
 * Queues an entry for the most reliable peer that has not been asked in this round. Returns false if every peer has
 * been asked.
 */
function offerToNextPeer({ peers }: OutboxMachine, entry: Entry): boolean {
  const fresh = [...peers.values()].filter(({ peer }) => !entry.asked.includes(peer));
  const [chosen] = fresh.sort((a, b) => a.failures - b.failures);
  if (chosen === undefined) return false;

  entry.asked = [...entry.asked, chosen.peer];
  chosen.queued.set(entry.idHex, entry.transaction);
  return true;
}

export function queueRelayed({ queued }: OfferQueue, transaction: Transaction): void {
  if (queued.size < MAX_RELAYED) queued.set(transactionIdHex(transaction), transaction);
}

/** Offers a new peer what it has missed of the gossip: the outbox, and then the rest of the mempool. */
export function onPeerUp(machine: OutboxMachine, peer: string): void {
  if (machine.peers.has(peer)) return;

  // Offer at once: a delay would never end while a testnet's clock is paused.
  const restUntilMs = machine.now.monoMs;
  const queue: OfferQueue = { peer, queued: new Map(), sent: null, failures: 0, restUntilMs };
  machine.peers.set(peer, queue);

  for (const entry of machine.waiting)
    if (canOffer(machine, entry)) queue.queued.set(entry.idHex, entry.transaction);
  for (const { transaction } of machine.core.mempool.list()) queueRelayed(queue, transaction);
}

export function onPeerDown(machine: OutboxMachine, peer: string): void {
  const queue = machine.peers.get(peer);
  machine.peers.delete(peer);
  if (queue === undefined || !machine.isLight) return;

  for (const transaction of [...(queue.sent?.transactions ?? []), ...queue.queued.values()]) {
    const entry = machine.entries.get(transactionIdHex(transaction));
    if (entry !== undefined && canOffer(machine, entry)) offer(machine, entry);
  }
}

/** Sends one request to each peer that has transactions queued and none in flight. */
export function sendOffers(machine: OutboxMachine): void {
  for (const queue of machine.peers.values()) {
    if (queue.queued.size === 0 || queue.sent !== null || machine.now.monoMs < queue.restUntilMs) continue;
    const transactions = takeBatch(machine, queue);
    if (transactions.length === 0) continue;

    const requestId = machine.nextRequestId--;
    const request = { requestId, peer: queue.peer, bytes: encode(TransactionBatch, transactions) };
    queue.sent = { requestId, transactions };
    machine.effects.push({ type: 'askFull', protocol: 'submit', timeoutMs: TIMEOUT_MS, ...request });
  }
}

/** Takes what is still pending from a queue, urgent kinds first. */
function takeBatch(machine: OutboxMachine, { queued }: OfferQueue): Transaction[] {
  for (const idHex of queued.keys()) {
    const entry = machine.entries.get(idHex);
    const isPending = entry ? canOffer(machine, entry) : machine.core.mempool.get(idHex) !== undefined;
    if (!isPending) queued.delete(idHex);
  }

  const all = [...queued.values()];
  const batch: Transaction[] = [];
  let bytes = 0;
  for (const transaction of [...all.filter(isUrgent), ...all.filter((other) => !isUrgent(other))]) {
    bytes += transactionBytes(transaction);
    if (batch.length === MAX_BATCH || (batch.length > 0 && bytes > BATCH_BYTES)) break;
    batch.push(transaction);
    queued.delete(transactionIdHex(transaction));
  }

  return batch;
}

export function onOfferAnswer(machine: OutboxMachine, requestId: number, bytes: Uint8Array | null): void {
  const queue = [...machine.peers.values()].find(({ sent }) => sent?.requestId === requestId);
  if (queue === undefined) return;
  const { transactions } = queue.sent!;
  queue.sent = null;

  const verdicts = bytes === null ? null : readVerdicts(bytes, transactions.length);
  if (bytes !== null && verdicts === null) {
    const reason = 'PEER_MALFORMED: malformed submit response';
    machine.effects.push({
      type: 'penalise',
      peer: queue.peer,
      points: PENALTY.major,
      code: 'PEER_MALFORMED',
      reason,
    });
  }

  let isRetried = false;
  for (const [index, transaction] of transactions.entries()) {
    const idHex = transactionIdHex(transaction);
    const verdict = verdicts?.[index];
    if (verdict === undefined || (verdict !== null && RETRY_CODES.has(verdict.code))) {
      queue.queued.set(idHex, transaction);
      isRetried = true;
    }

    const entry = machine.entries.get(idHex);
    if (entry?.status === 'waiting') noteVerdict(machine, entry, queue.peer, verdict);
  }

  queue.failures = isRetried ? queue.failures + 1 : 0;
  if (isRetried) {
    queue.restUntilMs =
      machine.now.monoMs + Math.min(LONGEST_REST_MS, FIRST_REST_MS * 2 ** (queue.failures - 1));
  }
}

/** Decodes a `submit` response into a refusal, or null, for each transaction. Returns null if it is malformed. */
function readVerdicts(bytes: Uint8Array, count: number): (Violation | null)[] | null {
  const results = decode(SubmitAnswer, bytes);
  if (results?.length !== count) return null;

  // The text is a peer's, and ends up in terminals.
  const readText = (text: Uint8Array): string => new TextDecoder().decode(text).replace(/\p{Cc}/gu, ' ');
  return results.map(({ code, message }) =>
    code.length === 0 ? null : violation(readText(code) as ErrorCode, readText(message)),
  );
}

/**
 * Applies a peer's verdict to an entry. Peers can refuse a transaction only while its sender awaits the answer. Once it
 * is acknowledged, the chain alone decides. `verdict` is undefined if the peer did not answer.
 */
function noteVerdict(
  machine: OutboxMachine,
  entry: Entry,
  peer: string,
  verdict: Violation | null | undefined,
): void {
  const submission = machine.submissions.get(entry);
  if (verdict === null) {
    if (submission !== undefined) submission.answerByMs = 0;
    return;
  }

  // A slot that is used on the chain may hold this very transaction. The next blocks show which one it is.
  const isUsedOnChain = verdict?.code === 'TX_DUPLICATE' && verdict.message !== SLOT_PENDING.message;
  if (isUsedOnChain && (submission === undefined || seesInclusion(machine, entry.transaction))) return;

  const isLate = verdict?.code === 'TX_WINDOW_CLOSED' && submission === undefined;
  if (verdict !== undefined && !isLate) noteRefusal(machine, entry, verdict);
  if (!machine.isLight) return;

  if (submission !== undefined && verdict !== undefined && !RETRY_CODES.has(verdict.code)) {
    submission.refusedBy.add(peer);
    if (submission.refusedBy.size >= Math.min(REFUSALS, machine.peers.size)) {
      machine.core.mempool.remove(entry.idHex);
      return updateEntry(machine, entry, { status: 'invalid', block: null, refusal: verdict });
    }
  }

  if (!offerToNextPeer(machine, entry) && submission !== undefined) submission.answerByMs = 0;
}

export function noteRefusal(machine: OutboxMachine, entry: Entry, refusal: Violation): void {
  // That a peer is behind says nothing about the transaction.
  if (refusal.code === 'TX_WINDOW_NOT_OPEN' || refusal.code === entry.refusal?.code) return;
  updateEntry(machine, entry, { refusal });
}

export function nextOfferMs({ peers }: OutboxMachine): number {
  let next = Number.POSITIVE_INFINITY;
  for (const { queued, sent, restUntilMs } of peers.values()) {
    if (queued.size > 0 && sent === null) next = Math.min(next, restUntilMs);
  }
  return next;
}
