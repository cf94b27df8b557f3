/** State shared by the parts of the outbox while an event is handled. */

import type { HeaderNode } from '../../consensus/header-chain.ts';
import type { Violation } from '../../market/violation.ts';
import { kindOf, slotKey, transactionIdHex } from '../../protocol/codec.ts';
import type { Transaction, TransactionBody, TransactionKind } from '../../protocol/types.ts';
import type { CoreEvent, Effect, Now } from '../events.ts';
import { ifReadable } from '../header-archive.ts';
import { windowOf } from '../mempool.ts';
import type { Core } from '../node.ts';
import {
  type BlockPosition,
  type ClientRequest,
  explainDrop,
  type OutboxEntry,
  type OutboxStatus,
} from './entry.ts';

export interface OutboxLimits {
  /** Entries in no block, beyond which all but the urgent kinds are refused. */
  readonly waiting: number;
  /** Settled entries that are kept for queries. */
  readonly settled: number;
  /** Request ids, and likewise clients' dropped entries, that are kept for `rememberMs`. */
  readonly remembered: number;
  readonly rememberMs: number;
}

export interface OutboxOptions {
  readonly stored: {
    readonly entries: readonly OutboxEntry[];
    readonly nextNumber: number;
    /** Oldest first. */
    readonly requests: readonly ClientRequest[];
  };
  /** Full nodes: the rule that a transaction would break in the next block. */
  readonly checkNext?: (body: TransactionBody) => Violation | null;
  /** Light nodes: the member whose transactions the blocks show. */
  readonly lightAccount?: () => number;
  readonly limits?: Partial<OutboxLimits>;
}

export interface Entry extends OutboxEntry {
  readonly idHex: string;
  readonly closesAtMs: number;
  /** Whether peers may have it: it is on disk, or urgent while the disk fails. */
  isReleased: boolean;
  /** A block of its window could not be read. */
  hasGap: boolean;
  /** Monotonic time of the last offer; null: the next review offers it. */
  offeredMs: number | null;
  /** Offers that were repeated because a block left it out. */
  repeats: number;
  /** Light nodes: the peers that it was sent to in this round. */
  asked: readonly string[];
}

/** The callers that await the answer for one entry. */
export interface Submission {
  readonly requestIds: number[];
  request: ClientRequest | undefined;
  isSaved: boolean;
  /** Light nodes wait until this monotonic time for a full node's verdict. */
  answerByMs: number;
  readonly refusedBy: Set<string>;
}

/** A full peer, with the transactions to send to it. */
export interface OfferQueue {
  readonly peer: string;
  readonly queued: Map<string, Transaction>;
  sent: { readonly requestId: number; readonly transactions: readonly Transaction[] } | null;
  /** Consecutive requests that it failed, or could not take yet. */
  failures: number;
  restUntilMs: number;
}

interface Batch {
  readonly entries: Set<Entry>;
  readonly removed: number[];
  readonly requests: Map<string, ClientRequest | null>;
  /** The callers of `saveRequest`. */
  readonly callers: { readonly requestId: number; readonly request: ClientRequest }[];
  sync: boolean;
}

export function createBatch(): Batch {
  return { entries: new Set(), removed: [], requests: new Map(), callers: [], sync: false };
}

export interface OutboxMachine {
  readonly core: Core;
  readonly options: OutboxOptions;
  readonly limits: OutboxLimits;
  readonly isLight: boolean;
  /** By id, in the order of their numbers. */
  readonly entries: Map<string, Entry>;
  readonly unsettled: Set<Entry>;
  readonly waiting: Set<Entry>;
  /** Entries that were settled before this start, until this chain confirms their block. Lowest block first. */
  readonly unconfirmed: Set<Entry>;
  /** The entry that holds each slot. */
  readonly slots: Map<string, Entry>;
  readonly submissions: Map<Entry, Submission>;
  /** By id, oldest first. */
  readonly requests: Map<string, ClientRequest>;
  nextNumber: number;

  /** Changes for the next write. Only one write is in flight, so concurrent submissions share the next sync. */
  unsaved: Batch;
  saving: Batch | null;
  /** Set from a failed write until one succeeds. */
  saveFailure: { readonly violation: Violation; readonly retryMs: number } | null;

  /** The main chain has been searched for entries up to this block; null: not yet since the start. */
  scanned: HeaderNode | null;
  loading: HeaderNode | null;
  /** What the last review saw. The main chain is unchanged up to `stableHeight` since then. */
  reviewed: { readonly tip: HeaderNode; readonly final: HeaderNode } | null;
  stableHeight: number;

  readonly peers: Map<string, OfferQueue>;
  /** The id of the next offer. It is negative, because the core numbers its own requests from 1. */
  nextRequestId: number;

  now: Now;
  /** Wall time of the first event. */
  startedMs: number | null;
  effects: Effect[];
  coreWakeMs: number;
}

/**
 * The kinds that a full outbox still accepts. Losing one costs money, and each can exist only once per step or order.
 */
const URGENT_KINDS: ReadonlySet<TransactionKind> = new Set(['reading', 'reveal', 'cancel']);

export const isUrgent = ({ body }: Pick<Transaction, 'body'>): boolean => URGENT_KINDS.has(kindOf(body));

/**
 * Whether an entry is a reveal whose window has not opened. Sending it would show the order to those who can still bid
 * against it.
 */
export function isHeldBack({ core }: OutboxMachine, entry: OutboxEntry): boolean {
  return kindOf(entry.transaction.body) === 'reveal' && core.clockMs() < entry.opensAtMs;
}

export function canOffer(machine: OutboxMachine, entry: Entry): boolean {
  return entry.status === 'waiting' && entry.isReleased && !isHeldBack(machine, entry);
}

export function addEntry(machine: OutboxMachine, stored: OutboxEntry, isReleased: boolean): Entry {
  const entry: Entry = {
    ...stored,
    idHex: transactionIdHex(stored.transaction),
    closesAtMs: windowOf(machine.core.chain.rules, stored.transaction.body).untilMs,
    isReleased,
    hasGap: false,
    offeredMs: null,
    repeats: 0,
    asked: [],
  };

  const earlier = machine.entries.get(entry.idHex);
  if (earlier !== undefined) removeEntry(machine, earlier);

  machine.entries.set(entry.idHex, entry);
  indexEntry(machine, entry);
  return entry;
}

export function removeEntry(machine: OutboxMachine, entry: Entry): void {
  unindexEntry(machine, entry);
  machine.entries.delete(entry.idHex);
  machine.unsaved.entries.delete(entry);
  machine.unsaved.removed.push(entry.number);
}

interface Change {
  status?: OutboxStatus;
  block?: BlockPosition | null;
  isSettled?: boolean;
  refusal?: Violation;
}

/** The block that included an entry, if a change finds it replaced for the first time. */
function findOrphanedBlock(
  { core, reviewed }: OutboxMachine,
  entry: Entry,
  change: Change,
): BlockPosition | null {
  const { status, block, orphaned } = entry;
  if (block === null || change.status === undefined) return null;
  if (status !== 'included' && (status !== 'waiting' || block.idHex === orphaned?.idHex)) return null;

  if (block.height > core.chain.tip().height) {
    // The chain has been that long, so a shorter branch has won.
    if (reviewed !== null && reviewed.tip.height >= block.height) return block;

    // A node that downloads its chain again has not reached the block yet. Only another outcome shows that it never will.
    return change.status === 'waiting' || change.status === 'invalid' ? null : block;
  }

  const onMain = ifReadable(() => core.chain.mainChainAt(block.height));
  return onMain && onMain.idHex !== block.idHex ? block : null;
}

export function updateEntry(machine: OutboxMachine, entry: Entry, change: Change): void {
  const { block = entry.block, status = entry.status } = change;
  const orphaned = findOrphanedBlock(machine, entry, change);
  const isNews = orphaned !== null || status !== entry.status;
  if (orphaned !== null) entry.orphaned = orphaned;

  unindexEntry(machine, entry);
  Object.assign(entry, change, { block: block && { height: block.height, idHex: block.idHex } });
  indexEntry(machine, entry);

  machine.unsaved.entries.add(entry);
  // Sync a refusal, since the sender may replace the transaction. A restart derives other changes from the chain.
  if (change.status === 'invalid') machine.unsaved.sync = true;

  // A caller that is still waiting gets the refusal as its answer. It needs no warning, and may reuse its request id.
  const submission = machine.submissions.get(entry);
  if (submission?.requestIds.length && findRefusal(machine, entry, submission) !== null) {
    entry.hasClient = false;
    if (submission.request !== undefined) forgetRequest(machine, submission.request.id);
  }

  // A copy, because the entry may change again before a listener runs.
  if (isNews && entry.hasClient)
    machine.effects.push({ type: 'notify', notice: { type: 'write', entry: { ...entry }, orphaned } });
}

/** Says why a submission fails; null if it does not. On a full node, it cannot fail once its entry is saved. */
export function findRefusal(
  { isLight }: OutboxMachine,
  entry: Entry,
  { isSaved }: Submission,
): Violation | null {
  return isLight || !isSaved ? explainDrop(entry) : null;
}

/** Adds a request to the next write, and forgets those beyond the limits. */
export function rememberRequest(machine: OutboxMachine, request: ClientRequest): void {
  const { requests, unsaved, limits } = machine;
  requests.set(request.id, request);
  unsaved.requests.set(request.id, request);
  unsaved.sync = true;

  for (const { id, acceptedMs } of requests.values()) {
    if (requests.size <= limits.remembered && request.acceptedMs - acceptedMs <= limits.rememberMs) return;
    forgetRequest(machine, id);
  }
}

export function forgetRequest({ requests, unsaved }: OutboxMachine, id: string): void {
  requests.delete(id);
  unsaved.requests.set(id, null);
}

function indexEntry({ unsettled, waiting, slots }: OutboxMachine, entry: Entry): void {
  if (!entry.isSettled) unsettled.add(entry);
  if (entry.status === 'waiting') waiting.add(entry);
  if (entry.status !== 'invalid' && entry.status !== 'expired')
    slots.set(slotKey(entry.transaction.body), entry);
}

function unindexEntry({ unsettled, waiting, slots }: OutboxMachine, entry: Entry): void {
  const slot = slotKey(entry.transaction.body);
  unsettled.delete(entry);
  waiting.delete(entry);
  if (slots.get(slot) === entry) slots.delete(slot);
}

/** Passes an event to the core. Its effects are forwarded, except its wake-up and the answer, which is returned. */
export function stepCore(machine: OutboxMachine, event: CoreEvent): Violation | null {
  let refusal: Violation | null = null;

  for (const effect of machine.core.step(event, machine.now)) {
    if (effect.type === 'wake') machine.coreWakeMs = effect.atMonoMs;
    else if (effect.type === 'submitted' && event.type === 'submit') refusal = effect.violation;
    else machine.effects.push(effect);
  }

  return refusal;
}

/** The context in which the mempool judges a transaction now. */
export function buildAdmissionContext({ core, now }: OutboxMachine) {
  const { state } = core.chain.execution(core.chain.tip());
  return { state, clockMs: core.clockMs(), nowMs: now.wallMs };
}
