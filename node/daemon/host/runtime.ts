/** Drives the core in the daemon: events in from the adapters, effects out to them. */

import { chooseTimestampMs } from '../../chain/core/block-time.ts';
import type { CoreEvent, Effect } from '../../chain/core/events.ts';
import { awaitsWaiver } from '../../chain/core/mining.ts';
import type { Core } from '../../chain/core/node.ts';
import type { ClientRequest, ClientWrite } from '../../chain/core/outbox/entry.ts';
import type { Violation } from '../../chain/market/violation.ts';
import { HeaderBody, type Transaction } from '../../chain/protocol/types.ts';
import { MAX_ANSWER_BYTES, type Protocol } from '../../chain/protocol/wire.ts';
import type { Miner } from '../../platform/miner/miner.ts';
import type { Network } from '../../platform/p2p/interface.ts';
import { chainClock } from '../../platform/time/clock.ts';
import { type Allowance, readAllowance } from '../../platform/time/launcher-link.ts';
import { markBug } from '../../platform/util/bugs.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import type { ChainStore } from '../store/chain/chain-store.ts';
import { stateAfter } from '../store/chain/rebuild-state.ts';
import { type OutboxEffect, performOutboxEffect } from '../store/outbox/attach.ts';
import type { OutboxStore } from '../store/outbox/outbox-store.ts';
import { callListener, type Listeners, tellListeners } from './listeners.ts';
import { readBlocks } from './read-blocks.ts';

/** Maximum size of a peer's response, including framing. */
export const MAX_RESPONSE_BYTES = MAX_ANSWER_BYTES + 65_536;

/** A testnet's clock may stand, so a light node's client waits at most this much real time for the peers' verdict. */
const PACED_VERDICT_WAIT_MS = 3000;

export interface RuntimeParts extends Listeners {
  core: Core;
  store: ChainStore;
  /** Required if the core has an outbox. */
  outbox?: OutboxStore;
  /** Sends the core's requests; default: `network.request`. */
  request?: Network['request'];
  miner: Miner | null;
  /** Wall clock in UTC ms, for skewing in development; default: the chain clock. */
  wallMs?: () => number;
  /** The core has handled an event, which may have changed its chain, mempool or outbox. */
  onCoreEvent?(): void;
  onRepaired(height: number): void;
  /** This node has signed a block, which may never become its tip. */
  onMined?(block: { height: number; id: Uint8Array }): void;
  /** The store's main chain differs from the core's, so the node must restart. */
  onRestart(): void;
  /** The core or one of its writes failed, and it takes no further event. Called at most once. */
  onFatal(error: unknown): void;
}

export interface Runtime {
  dispatch(event: CoreEvent): void;
  /** Submits one of this node's own transactions. Without a violation, it is then durable in the outbox. */
  submit(
    transaction: Transaction,
    client?: ClientWrite,
  ): Promise<{ idHex: string; violation: Violation | null }>;
  saveRequest(request: ClientRequest): Promise<{ violation: Violation | null }>;
  /** Submits another node's transaction, to the mempool only. */
  relay: Runtime['submit'];
  /** Full nodes only. */
  setUpgradeFile: Runtime['submit'];
  /** Handles a peer's request; resolves with the response, or null to reset the stream. */
  answer(request: { from: string; protocol: Protocol; bytes: Uint8Array }): Promise<Uint8Array | null>;
  /** Stops timers and waits for pending writes. */
  stop(): Promise<void>;
  /** Stops like `stop`, and also resets every connection, as the end of a process would. */
  kill(): Promise<void>;
}

/** The runtime's mutable state: pending submissions, requests and writes. */
interface RuntimeState {
  readonly parts: RuntimeParts;
  readonly submissions: Map<number, PromiseWithResolvers<Awaited<ReturnType<Runtime['submit']>>>>;
  readonly requests: Map<number, (bytes: Uint8Array | null) => void>;
  nextId: number;
  cancelWake: (() => void) | null;
  writes: Promise<void>;
  isStopped: boolean;
  /** What submitters are told after a fatal error. */
  failure: WattmeshError | null;
  /** The core's latest job, for a miner that had to pause. */
  job: Extract<Effect, { type: 'mine' }> | null;
  /** What a testnet's launcher allowed for that job. */
  allowance: Allowance;
  /** Block requests deferred until there is disk space. */
  readonly deferredRequests: Extract<Effect, { type: 'request' | 'askFull' }>[];
}

export function createRuntime(parts: RuntimeParts): Runtime {
  const runtime: RuntimeState = {
    parts,
    submissions: new Map(),
    requests: new Map(),
    nextId: 1,
    cancelWake: null,
    writes: Promise.resolve(),
    isStopped: false,
    failure: null,
    job: null,
    allowance: undefined,
    deferredRequests: [],
  };
  parts.core.reportArrivals(parts.log.isLevelEnabled('debug'));
  parts.store.onWaiting((cause) => onWaiting(runtime, cause));
  const ignorePaces = chainClock.onPace(() => {
    const { job, allowance } = runtime;
    if (job !== null && readAllowance(job.body) !== allowance) mine(runtime, job);
  });

  const stop = async (): Promise<void> => {
    runtime.isStopped = true;
    runtime.cancelWake?.();
    ignorePaces();
    for (const resolve of runtime.requests.values()) resolve(null);
    parts.store.giveUp();
    await runtime.writes;
  };

  return {
    dispatch: (event) => dispatch(runtime, event),
    submit: (transaction, client) => submit(runtime, { type: 'submit', transaction, client }),
    saveRequest: (request) => submit(runtime, { type: 'saveRequest', request }),
    relay: (transaction) => submit(runtime, { type: 'submit', transaction, isRelayed: true }),
    setUpgradeFile: (transaction) => submit(runtime, { type: 'upgradeFile', transaction }),
    answer({ from, protocol, bytes }) {
      if (runtime.isStopped) return Promise.resolve(null);

      const requestId = runtime.nextId++;
      return new Promise((resolve) => {
        runtime.requests.set(requestId, resolve);
        dispatch(runtime, { type: 'request', requestId, from, protocol, bytes });
      });
    },
    stop,
    kill() {
      const stopped = stop();
      parts.network.setLinkPolicy({ denies: () => true });
      return stopped;
    },
  };
}

function submit(
  runtime: RuntimeState,
  event:
    | {
        type: 'submit' | 'upgradeFile';
        transaction: Transaction;
        isRelayed?: boolean;
        client?: ClientWrite | undefined;
      }
    | { type: 'saveRequest'; request: ClientRequest },
): ReturnType<Runtime['submit']> {
  if (runtime.failure !== null) return Promise.reject(runtime.failure);

  const requestId = runtime.nextId++;
  const hasClient = event.type === 'submit' && event.client !== undefined;
  const timer =
    hasClient && runtime.parts.store.isLight && chainClock.pace() !== null
      ? setTimeout(dispatch, PACED_VERDICT_WAIT_MS, runtime, { type: 'verdictOverdue', requestId }).unref()
      : undefined;

  const submission = Promise.withResolvers<Awaited<ReturnType<Runtime['submit']>>>();
  runtime.submissions.set(requestId, submission);
  dispatch(runtime, { ...event, requestId });

  return submission.promise.then(({ idHex, violation }) => {
    clearTimeout(timer);
    if (event.type === 'submit' && !event.isRelayed)
      runtime.parts.log.debug({ id: idHex, refusal: violation?.code }, 'transaction submitted');
    return { idHex, violation };
  });
}

/** The one boundary for the core's errors, whatever the event's source. */
function dispatch(runtime: RuntimeState, event: CoreEvent): void {
  if (runtime.isStopped || ignoreIfDiskFull(runtime, event)) return;
  if (event.type === 'mined' && event.jobId === runtime.job?.jobId) runtime.job = null;
  const now = { wallMs: runtime.parts.wallMs?.() ?? chainClock.wallMs(), monoMs: chainClock.monoMs() };

  try {
    for (const effect of runtime.parts.core.step(event, now)) perform(runtime, effect);
    runtime.parts.onCoreEvent?.();
  } catch (error) {
    halt(runtime, error);
  }
}

/**
 * Stops the runtime after a fatal error, and rejects the waiting submissions. The core may have moved while its effects
 * were lost. Only a start from the store makes the two agree again.
 */
function halt(runtime: RuntimeState, error: unknown): void {
  if (runtime.failure !== null) return;

  runtime.isStopped = true;
  runtime.failure = new WattmeshError({
    code: 'RPC_INTERNAL',
    message: 'the node is stopping after an error, and may or may not have saved the transaction',
    remedy: "read the node's log, start it again, and look for the transaction before you repeat it",
  });
  for (const { reject } of runtime.submissions.values()) reject(runtime.failure);
  runtime.parts.onFatal(error);
}

function perform(runtime: RuntimeState, effect: Effect): void {
  switch (effect.type) {
    case 'wake':
      return setWake(runtime, effect.atMonoMs);
    case 'request':
    case 'askFull':
      return void request(runtime, effect);
    case 'respond':
      return respond(runtime, effect.requestId, effect.bytes);
    case 'respondBlocks':
    case 'respondSnapshot':
      return void respondFromStore(runtime, effect);
    case 'loadState':
      return void loadState(runtime, effect);
    case 'restart':
      return runtime.parts.onRestart();
    case 'publish':
      return void publish(runtime, effect);
    case 'persist':
    case 'repaired':
      return write(runtime, effect);
    case 'saveOutbox':
    case 'loadBlock':
      return serveOutbox(runtime, effect);
    case 'mine':
      return mine(runtime, effect);
    case 'stopMining':
      runtime.job = null;
      return runtime.parts.miner?.cancel();
    case 'submitted':
      runtime.submissions.get(effect.requestId)?.resolve(effect);
      runtime.submissions.delete(effect.requestId);
      return;
    default:
      return tellListeners(runtime.parts, effect);
  }
}

function setWake(runtime: RuntimeState, atMonoMs: number): void {
  runtime.cancelWake?.();
  if (!Number.isFinite(atMonoMs)) return;

  const delayMs = atMonoMs - chainClock.monoMs();
  runtime.cancelWake = chainClock.after(delayMs, () => dispatch(runtime, { type: 'wake' }));
}

/** Pauses mining while the disk is full; resumes it and the deferred block requests once there is space. */
function onWaiting(runtime: RuntimeState, cause: WattmeshError | null): void {
  const { log, miner } = runtime.parts;
  if (cause === null) {
    log.info({}, 'disk space recovered: all blocks are written, and the node resumes');
    if (runtime.job !== null) mine(runtime, runtime.job);
    for (const effect of runtime.deferredRequests.splice(0)) void request(runtime, effect);
    return;
  }

  const { code, remedy } = cause;
  log.error({ code, remedy, err: cause }, 'disk full: the node takes no new blocks until there is space');
  miner?.cancel();
}

/** Events ignored while the disk is full, since they would queue more writes. Sync refetches those blocks. */
export function causesWrites(event: CoreEvent): boolean {
  return event.type === 'mined' || (event.type === 'gossip' && event.topic === 'block');
}

function ignoreIfDiskFull({ parts }: RuntimeState, event: CoreEvent): boolean {
  if (parts.store.waiting() === null || !causesWrites(event)) return false;
  if (event.type === 'gossip')
    parts.network.report(event.messageId, event.from, 'ignore', { topic: event.topic, reason: 'disk-full' });
  return true;
}

/** Writes in order. Any failure except a full disk is fatal, because the core assumes the write is durable. */
function write(runtime: RuntimeState, effect: Extract<Effect, { type: 'persist' | 'repaired' }>): void {
  const { store, onRepaired, onMined, log } = runtime.parts;

  // Start immediately: the store orders the writes, and a read of the block then waits for this one.
  const perform = async (): Promise<void> => {
    if (effect.type === 'persist') {
      await store.persist(effect.batch);
      dispatch(runtime, { type: 'persisted', batch: effect.batch.batch });
    } else {
      const { height, id } = effect.node;
      await store.rewrite({ height, id, block: effect.block });
      callListener(log, 'repair', () => onRepaired(height));
    }
  };

  const done = perform().catch((error: unknown) => {
    if (!runtime.isStopped || store.waiting() === null) return halt(runtime, error);
    log.warn({ err: error }, 'unwritten blocks will be refetched from peers');
  });
  runtime.writes = runtime.writes.then(() => done);

  const authored = effect.type === 'persist' ? effect.batch.authored : null;
  if (authored !== null) callListener(log, 'testnet', () => onMined?.(authored));
}

function serveOutbox(runtime: RuntimeState, effect: OutboxEffect): void {
  const { outbox, store, log } = runtime.parts;
  const onError = (err: unknown): void =>
    log.error({ ...markBug(err), effect: effect.type }, 'the outbox cannot use the disk');

  const done = performOutboxEffect({ outbox: outbox!, store }, effect, onError)
    .then((event) => dispatch(runtime, event))
    .catch((error: unknown) => halt(runtime, error));
  runtime.writes = runtime.writes.then(() => done);
}

function mine(runtime: RuntimeState, effect: Extract<Effect, { type: 'mine' }>): void {
  const { store, miner } = runtime.parts;
  const { jobId, body, earliestMs } = effect;
  runtime.job = effect;
  runtime.allowance = readAllowance(body);
  if (runtime.allowance === 'held') return miner?.cancel();
  if (store.waiting() !== null) return;

  const { chain } = runtime.parts.core;
  const parentMs = chain.tip().timestampMs;
  miner?.mine({
    id: jobId,
    target: body.target,
    hashesPerSecond: runtime.allowance,
    earliestMs,
    // A block dated at the end of the author-spacing waiver would be too far ahead for any node, this one included,
    // and a miner signs only once per parent.
    waitsForClock: awaitsWaiver(chain, earliestMs),
    timestampAt: (nowMs) => chooseTimestampMs(chain.rules.genesis, { parentMs, earliestMs, nowMs }),
    rootAt: (timestampMs) => HeaderBody.hashTreeRoot({ ...body, timestampMs }),
  });
}

async function request(
  runtime: RuntimeState,
  effect: Extract<Effect, { type: 'request' | 'askFull' }>,
): Promise<void> {
  const { network, log, request: send = network.request } = runtime.parts;
  let bytes: Uint8Array | null = null;
  if (deferIfDiskFull(runtime, effect)) return;

  try {
    bytes = await send(effect.peer, effect.protocol, effect.bytes, {
      timeoutMs: effect.timeoutMs,
      followsProgress: true,
      maxResponseBytes: MAX_RESPONSE_BYTES,
    });
  } catch (error) {
    log.debug({ peer: effect.peer, protocol: effect.protocol, err: error }, 'peer request failed');
  }

  if (!deferIfDiskFull(runtime, effect))
    dispatch(runtime, { type: 'answer', requestId: effect.requestId, bytes });
}

/** Defers a block request while the disk is full; failing it would make the core treat the blocks as unavailable. */
function deferIfDiskFull(
  { parts, deferredRequests }: RuntimeState,
  effect: Extract<Effect, { type: 'request' | 'askFull' }>,
): boolean {
  const bringsBlocks = effect.protocol === 'blocks' || effect.protocol === 'follow';
  if (!bringsBlocks || parts.store.waiting() === null) return false;

  deferredRequests.push(effect);
  return true;
}

function respond(runtime: RuntimeState, requestId: number, bytes: Uint8Array | null): void {
  runtime.requests.get(requestId)?.(bytes);
  runtime.requests.delete(requestId);
}

async function respondFromStore(
  runtime: RuntimeState,
  effect: Extract<Effect, { type: 'respondBlocks' | 'respondSnapshot' }>,
): Promise<void> {
  const { store, log } = runtime.parts;
  const wantsBlocks = effect.type === 'respondBlocks';

  try {
    const read = wantsBlocks
      ? readBlocks(store, effect.blocks)
      : store.snapshotPart(effect.height, effect.id, effect.offset);
    respond(runtime, effect.requestId, await read);
  } catch (err) {
    log.warn(markBug(err), `cannot read ${wantsBlocks ? 'blocks' : 'the snapshot'} requested by a peer`);
    respond(runtime, effect.requestId, null);
  }
}

async function loadState(
  runtime: RuntimeState,
  { requestId, height }: Extract<Effect, { type: 'loadState' }>,
): Promise<void> {
  const { core, store, log } = runtime.parts;
  const bytes = await stateAfter(core.chain, store.raw, height).catch((err: unknown) => {
    if (!runtime.isStopped)
      log.error({ height, ...markBug(err) }, 'cannot rebuild the state below a deep fork: will retry');
    return null;
  });

  dispatch(runtime, { type: 'answer', requestId, bytes });
}

async function publish(runtime: RuntimeState, effect: Extract<Effect, { type: 'publish' }>): Promise<void> {
  const { network, log } = runtime.parts;
  try {
    const { recipients } = await network.publish(effect.topic, effect.bytes);
    // Peers that connect later get blocks by sync, and pending transactions from the outbox.
    if (recipients === 0) log.debug({ topic: effect.topic }, 'no peers to publish to');
  } catch (error) {
    log.warn({ topic: effect.topic, err: error }, 'a message cannot be published');
  }
}
