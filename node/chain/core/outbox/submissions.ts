/** Accepts this node's own transactions: each is checked, then saved, and only then sent and acknowledged. */

import { buildCancel } from '../../market/rules/orders.ts';
import { type Violation, violation } from '../../market/violation.ts';
import { kindOf, slotKey, transactionIdHex } from '../../protocol/codec.ts';
import type { Transaction } from '../../protocol/types.ts';
import { attemptCheck } from '../attempt.ts';
import type { CoreEvent } from '../events.ts';
import { findWindow, SLOT_INCLUDED, SLOT_PENDING } from '../mempool.ts';
import {
  addEntry,
  buildAdmissionContext,
  canOffer,
  createBatch,
  type Entry,
  findRefusal,
  forgetRequest,
  isUrgent,
  type OutboxMachine,
  rememberRequest,
  type Submission,
  updateEntry,
} from './machine.ts';
import { offer, offerFirst } from './offers.ts';

/** How long a light node waits for a full node's verdict before it acknowledges on its own. */
const VERDICT_WAIT_MS = 5000;
const SAVE_RETRY_MS = 1000;

export function answer(
  machine: OutboxMachine,
  requestId: number,
  idHex: string,
  refusal: Violation | null,
): void {
  machine.effects.push({ type: 'submitted', requestId, idHex, violation: refusal });
}

export function onSubmit(
  machine: OutboxMachine,
  { requestId, transaction, client }: Extract<CoreEvent, { type: 'submit' }>,
): void {
  const { core, now } = machine;
  const idHex = transactionIdHex(transaction);

  const known = machine.entries.get(idHex);
  const pending = known && machine.submissions.get(known);
  if (pending !== undefined) {
    known!.hasClient ||= client !== undefined;
    return void pending.requestIds.push(requestId);
  }
  if (known?.status === 'waiting') return answer(machine, requestId, idHex, null);

  const at = buildAdmissionContext(machine);
  const refusal = attemptCheck(machine, () =>
    checkSubmission(machine, transaction, core.mempool.check(transaction, at)),
  );
  if (refusal !== null) return answer(machine, requestId, idHex, refusal);

  const accepted = {
    number: machine.nextNumber++,
    transaction,
    acceptedMs: Math.floor(now.wallMs),
    acceptedHeight: core.chain.tip().height,
    opensAtMs: findWindow(core.chain.rules, at.state, transaction.body).fromMs,
    // After a deep fork, the node itself resubmits what it had promised to a client.
    hasClient: client !== undefined || known?.hasClient === true,
  };
  const fate = { status: 'waiting', isSettled: false, block: null, refusal: null } as const;
  const entry = addEntry(machine, { ...accepted, ...fate }, false);

  const answerByMs = now.monoMs + (machine.isLight ? VERDICT_WAIT_MS : 0);
  machine.submissions.set(entry, {
    requestIds: [requestId],
    request: client?.request,
    isSaved: false,
    answerByMs,
    refusedBy: new Set(),
  });
  machine.unsaved.entries.add(entry);
  machine.unsaved.sync = true;
  if (client?.request !== undefined) rememberRequest(machine, client.request);
}

export function onVerdictOverdue({ submissions }: OutboxMachine, requestId: number): void {
  for (const submission of submissions.values()) {
    if (submission.requestIds.includes(requestId)) submission.answerByMs = 0;
  }
}

function checkSubmission(
  machine: OutboxMachine,
  transaction: Transaction,
  ofMempool: Violation | null,
): Violation | null {
  if (ofMempool !== null && ofMempool.code !== 'MEMPOOL_FULL') return ofMempool;

  // The mempool does not know entries that are being saved, nor the slots of blocks from before a restart.
  const holder = machine.slots.get(slotKey(transaction.body));
  if (holder !== undefined) return holder.status === 'waiting' ? SLOT_PENDING : SLOT_INCLUDED;

  if (isUrgent(transaction)) return null;
  if (machine.waiting.size >= machine.limits.waiting) {
    return violation(
      'MEMPOOL_FULL',
      `the outbox is full: ${machine.waiting.size} transactions wait for a block`,
    );
  }
  return ofMempool ?? machine.saveFailure?.violation ?? null;
}

/** Starts a write, unless one is in flight. */
export function saveChanges(machine: OutboxMachine): void {
  const { unsaved, saving, saveFailure, now } = machine;
  const { entries, removed, requests, sync } = unsaved;
  if (saving !== null || entries.size + removed.length + requests.size === 0) return;
  if (saveFailure !== null && now.monoMs < saveFailure.retryMs) return;

  machine.saving = unsaved;
  machine.unsaved = createBatch();
  machine.effects.push({ type: 'saveOutbox', entries: [...entries], removed, requests, sync });
}

export function onSaved(machine: OutboxMachine, failure: Violation | null): void {
  const saved = machine.saving!;
  machine.saving = null;
  machine.saveFailure = failure && { violation: failure, retryMs: machine.now.monoMs + SAVE_RETRY_MS };

  if (failure !== null) {
    machine.unsaved.removed.push(...saved.removed);
    for (const id of saved.requests.keys())
      machine.unsaved.requests.set(id, machine.requests.get(id) ?? null);
    machine.unsaved.sync = true;
  }

  for (const { requestId, request } of saved.callers) {
    if (failure !== null) forgetRequest(machine, request.id);
    answer(machine, requestId, '', failure);
  }

  for (const entry of saved.entries) {
    if (machine.entries.get(entry.idHex) !== entry) continue;
    const submission = machine.submissions.get(entry);

    if (failure !== null) machine.unsaved.entries.add(entry);
    else if (submission !== undefined) submission.isSaved = true;
    if (entry.isReleased || entry.status !== 'waiting') continue;

    // While the disk fails, an urgent transaction is better sent without a promise than lost.
    if (failure === null || isUrgent(entry.transaction)) release(machine, entry);
    else updateEntry(machine, entry, { status: 'invalid', refusal: failure });
  }
}

function release(machine: OutboxMachine, entry: Entry): void {
  entry.isReleased = true;
  if (!canOffer(machine, entry)) return;
  offerFirst(machine, entry);

  // The block that includes a reveal may be the last one that can include its cancellation.
  const { body } = entry.transaction;
  const cancel = kindOf(body) === 'reveal' ? machine.slots.get(slotKey(buildCancel(body))) : undefined;
  if (cancel === undefined || !canOffer(machine, cancel)) return;
  if (!machine.isLight) offer(machine, entry);
  cancel.asked = [];
  offer(machine, cancel);
}

/** Answers the submissions that are decided. */
export function answerDue(machine: OutboxMachine): void {
  for (const [entry, submission] of machine.submissions) {
    const refusal = decideAnswer(machine, entry, submission);
    if (refusal === undefined) {
      answerUnsaved(machine, entry, submission);
      continue;
    }

    machine.submissions.delete(entry);
    for (const requestId of submission.requestIds) answer(machine, requestId, entry.idHex, refusal);
  }
}

/**
 * Answers `TX_NOT_SAVED` for a transaction that is sent but cannot be saved, because a client must not wait for a
 * failing disk. The submission stays, so that a repeated call is acknowledged only after a save.
 */
function answerUnsaved(machine: OutboxMachine, entry: Entry, submission: Submission): void {
  const { saveFailure } = machine;
  const isOut = entry.isReleased || entry.status !== 'waiting';
  if (saveFailure === null || submission.isSaved || !entry.hasClient || !isOut) return;

  if (submission.request !== undefined) forgetRequest(machine, submission.request.id);
  submission.request = undefined;

  const unsaved = violation('TX_NOT_SAVED', `sent, but not saved: ${saveFailure.violation.message}`);
  for (const requestId of submission.requestIds.splice(0)) answer(machine, requestId, entry.idHex, unsaved);
}

/** Decides a submission's answer: the refusal, null to acknowledge it, or undefined to keep waiting. */
function decideAnswer(
  machine: OutboxMachine,
  entry: Entry,
  submission: Submission,
): Violation | null | undefined {
  const dropped = findRefusal(machine, entry, submission);
  if (dropped !== null) {
    // A restart must not revive a transaction whose sender was told that it is refused.
    const isSaving = machine.unsaved.entries.has(entry) || machine.saving?.entries.has(entry);
    return isSaving && machine.saveFailure === null ? undefined : dropped;
  }

  if (!submission.isSaved) return undefined;
  const awaitsVerdict = machine.now.monoMs < submission.answerByMs && machine.peers.size > 0;
  return awaitsVerdict && canOffer(machine, entry) ? undefined : null;
}

/** The next time at which an answer or a write is due. */
export function nextSubmissionMs({ submissions, saveFailure, saving, now }: OutboxMachine): number {
  let next = saving === null && saveFailure !== null ? saveFailure.retryMs : Number.POSITIVE_INFINITY;
  for (const { answerByMs } of submissions.values())
    if (answerByMs > now.monoMs) next = Math.min(next, answerByMs);
  return next > now.monoMs ? next : Number.POSITIVE_INFINITY;
}
