/**
 * The outbox keeps the promise that a node makes when it accepts one of its own transactions. A mempool forgets at a
 * restart and gossip sends only once, so neither can. The outbox wraps a full or a light core, and is as deterministic.
 *
 * A submission is checked, saved, and only then sent and acknowledged (`submissions.ts`). Its entry then has a status:
 *
 * - `waiting`: in no block. It is offered to each new peer (`offers.ts`), and again after blocks that had room for it
 *   but left it out (`repeats.ts`).
 * - `included`, and later `final`: a block of the main chain holds it.
 * - `expired` or `invalid`: its window closed first, or it broke a rule or lost its slot to another transaction.
 * - `unknown`: its window closed, and this node cannot see whether a block included it.
 *
 * `fates.ts` moves entries between these as the tip changes. A fate that rests on a block is undone if that block leaves
 * the main chain, and the entry waits again. Once no reorganisation can change the fate, the entry `isSettled`.
 * Only a replaced chain database can, so each start checks the settled entries once (`replaced-chain.ts`).
 *
 * An acknowledged transaction is on disk, and is offered until its fate is known. Waiting entries appear in queries of
 * the mempool, so no slot is handed out twice. Readings, reveals and cancellations are *urgent*: they are never refused
 * for a full outbox, and are sent even while the disk fails. The reasons are in docs/adr/0055-outbox.md.
 */

import { transactionBytes } from '../../consensus/apply-block.ts';
import { compareTransactions, transactionIdHex } from '../../protocol/codec.ts';
import type { CoreEvent } from '../events.ts';
import { DEFAULT_LIMITS } from '../limits.ts';
import type { Mempool, PendingTransaction } from '../mempool.ts';
import type { Core } from '../node.ts';
import { CLIENT_MEMORY_MS } from './entry.ts';
import { followChain, onBlockLoaded, onNotice } from './fates.ts';
import {
  addEntry,
  createBatch,
  type Entry,
  isHeldBack,
  type OutboxLimits,
  type OutboxMachine,
  type OutboxOptions,
  rememberRequest,
  stepCore,
} from './machine.ts';
import { nextOfferMs, onOfferAnswer, onPeerDown, onPeerUp, sendOffers } from './offers.ts';
import { type Relayed, relay } from './repeats.ts';
import { markUnconfirmed } from './replaced-chain.ts';
import {
  answer,
  answerDue,
  nextSubmissionMs,
  onSaved,
  onSubmit,
  onVerdictOverdue,
  saveChanges,
} from './submissions.ts';

const LIMITS: OutboxLimits = {
  waiting: DEFAULT_LIMITS.mempoolCount,
  settled: 4096,
  remembered: 50_000,
  rememberMs: CLIENT_MEMORY_MS,
};
/** Offers count down from here. The core's requests count up from 1, and those of its deep forks down from -1. */
const FIRST_REQUEST_ID = -(2 ** 48);

export function withOutbox<C extends Core>(core: C, options: OutboxOptions): C {
  const machine = createMachine(core, options);
  const relayed: Relayed = new WeakMap();

  const wrapped: Pick<Core, 'outbox' | 'mempool' | 'step'> = {
    outbox: {
      get: (idHex) => machine.entries.get(idHex),
      list: () => [...machine.entries.values()],
      listWaiting: () => [...machine.waiting],
      isSaving(idHex) {
        const entry = machine.entries.get(idHex);
        return entry !== undefined && machine.submissions.get(entry)?.isSaved === false;
      },
      findRequest: (id) => machine.requests.get(id),
      saveFailure: () => machine.saveFailure?.violation ?? null,
    },
    mempool: createMempoolView(machine),
    step(event, now) {
      machine.now = now;
      machine.startedMs ??= now.wallMs;
      machine.effects = [];
      handle(machine, event, relayed);

      // The chain goes first: a miner also drops a transaction as a duplicate because it is already included.
      followChain(machine);
      for (const effect of machine.effects) if (effect.type === 'notify') onNotice(machine, effect.notice);

      saveChanges(machine);
      answerDue(machine);
      sendOffers(machine);

      const atMonoMs = Math.min(machine.coreWakeMs, nextSubmissionMs(machine), nextOfferMs(machine));
      machine.effects.push({ type: 'wake', atMonoMs });
      return machine.effects;
    },
  };
  return { ...core, ...wrapped };
}

function createMachine(core: Core, options: OutboxOptions): OutboxMachine {
  const machine: OutboxMachine = {
    core,
    options,
    limits: { ...LIMITS, ...options.limits },
    isLight: options.lightAccount !== undefined,
    entries: new Map(),
    unsettled: new Set(),
    waiting: new Set(),
    unconfirmed: new Set(),
    slots: new Map(),
    submissions: new Map(),
    requests: new Map(options.stored.requests.map((request) => [request.id, request])),
    nextNumber: options.stored.nextNumber,
    unsaved: createBatch(),
    saving: null,
    saveFailure: null,
    scanned: null,
    loading: null,
    reviewed: null,
    stableHeight: -1,
    peers: new Map(),
    nextRequestId: FIRST_REQUEST_ID,
    now: { wallMs: 0, monoMs: 0 },
    startedMs: null,
    effects: [],
    coreWakeMs: Number.POSITIVE_INFINITY,
  };

  for (const stored of options.stored.entries) addEntry(machine, stored, true);
  markUnconfirmed(machine);
  return machine;
}

function handle(machine: OutboxMachine, event: CoreEvent, relayed: Relayed): void {
  switch (event.type) {
    case 'submit': {
      const { requestId, transaction } = event;
      // A light node has no gossip to pass a transaction on.
      if (!event.isRelayed || machine.isLight) return onSubmit(machine, event);
      return answer(machine, requestId, transactionIdHex(transaction), relay(machine, transaction, relayed));
    }
    case 'saveRequest':
      machine.unsaved.callers.push(event);
      return rememberRequest(machine, event.request);
    case 'verdictOverdue':
      return onVerdictOverdue(machine, event.requestId);
    case 'outboxSaved':
      return onSaved(machine, event.failure);
    case 'blockLoaded':
      return onBlockLoaded(machine, event.transactions);
    case 'answer':
      if (event.requestId <= FIRST_REQUEST_ID) return onOfferAnswer(machine, event.requestId, event.bytes);
      break;
    case 'peerUp':
      onPeerUp(machine, event.peer);
      break;
    case 'peerDown':
      onPeerDown(machine, event.peer);
      break;
  }

  stepCore(machine, event);
}

/**
 * The mempool as queries and roles see it: with the waiting entries that it lacks, because they are being saved or it is
 * full. Whoever picks a sequence number from it thus counts the outbox too.
 */
function createMempoolView(machine: OutboxMachine): Mempool {
  const { mempool } = machine.core;
  const asPending = ({ transaction, idHex, acceptedMs }: Entry): PendingTransaction => ({
    transaction,
    idHex,
    bytes: transactionBytes(transaction),
    receivedMs: acceptedMs,
  });

  return {
    ...mempool,
    get(idHex) {
      const entry = machine.entries.get(idHex);
      return mempool.get(idHex) ?? (entry?.status === 'waiting' ? asPending(entry) : undefined);
    },
    list() {
      const absent = [...machine.waiting].filter(
        (entry) => mempool.get(entry.idHex) === undefined && !isHeldBack(machine, entry),
      );
      if (absent.length === 0) return mempool.list();

      const all = [...mempool.list(), ...absent.map(asPending)];
      return all.sort((a, b) => compareTransactions(a.transaction, b.transaction));
    },
  };
}
