/** A store that survives a full disk: synced writes are queued and retried in order once there is space. */
import { open, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { isLackOfSpace } from '../files/no-space.ts';
import { WattmeshError } from '../util/errors.ts';
import { createCompactionRetry } from './compaction-retry.ts';
import type { CompactionSkip, Store, StoreOp } from './interface.ts';
import { closedError, storeError } from './store-errors.ts';
import { REOPEN_BYTES } from './write-probe.ts';

/** Maximum bytes of queued writes; further writes are rejected. */
export const MAX_QUEUED_BYTES = 64 * 1024 * 1024;
/** Free space required for a compaction. */
const COMPACTION_BYTES = 64 * 1024 * 1024;
const RETRY_MS = 1000;
const NO_SPACE: CompactionSkip = { reason: 'no-space' };

/** Status and control of a store that may wait for disk space. */
export interface RetryControl {
  /** STORE_NO_SPACE while writes are waiting for space; otherwise null. */
  waiting(): WattmeshError | null;
  /** Registers a listener for every change of `waiting`. */
  onWaiting(listener: (cause: WattmeshError | null) => void): void;
  /** Fails current and future waiting writes with STORE_NO_SPACE; call when the process is about to exit. */
  giveUp(): void;
}

export type RetryingStore = Store & RetryControl;

/** Dependencies and options of a retrying store. */
export interface RetryOptions {
  /** Reopens the store after `close`. */
  reopen(): Promise<Store>;
  /** Whether this many bytes are likely to fit. */
  hasSpace(bytes: number): Promise<boolean>;
  /** Interval between free-space checks; default 1000 ms. */
  retryMs?: number;
  /** Schedules a callback and returns a function that cancels it; default: the system's timers. */
  after?: (delayMs: number, action: () => void) => () => void;
  /** Default 64 MiB. */
  maxQueuedBytes?: number;
  /** Callers never modify the bytes they write, so these are queued without copying. */
  sharesBytes?: boolean;
}

interface QueuedWrite {
  readonly ops: StoreOp[];
  readonly bytes: number;
  readonly sync: boolean;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

interface RetryState {
  readonly parts: RetryOptions;
  /** Null while closed: being reopened, or not reopened for lack of space. */
  store: Store | null;
  /** Pending writes, in call order. */
  queue: QueuedWrite[];
  /** Number of writes in `queue` that are in flight in the store. */
  inFlight: number;
  cause: WattmeshError | null;
  readonly listeners: ((cause: WattmeshError | null) => void)[];
  cancelRetry: () => void;
  /** The retry in progress, and its phase during which the store is closed. */
  attempt: Promise<void> | null;
  reopening: Promise<void> | null;
  hasGivenUp: boolean;
  closing: Promise<void> | null;
}

/**
 * Wraps a store to retry writes after a full disk. Any other failure, and any failure of an unsynced write, goes to the
 * caller. Queued writes are whole batches of puts and deletions, so repeating them is idempotent.
 */
export function createRetryingStore(store: Store, parts: RetryOptions): RetryingStore {
  const state: RetryState = {
    parts,
    store,
    queue: [],
    inFlight: 0,
    cause: null,
    listeners: [],
    cancelRetry: () => {},
    attempt: null,
    reopening: null,
    hasGivenUp: false,
    closing: null,
  };
  const compaction = createCompactionRetry(
    (from, to) => compact(state, from, to),
    parts.after ?? afterRealTime,
  );
  return {
    write: (ops, { sync }) => write(state, ops, sync),
    async get(wanted) {
      const key = Uint8Array.from(wanted);
      return (await readable(state)).get(key);
    },
    getSync(key) {
      if (state.closing !== null) throw closedError();
      if (state.store === null) throw state.cause ?? closedError();
      return state.store.getSync(key);
    },
    range(from, to, limit) {
      const bounds = [Uint8Array.from(from), Uint8Array.from(to)] as const;
      return (async function* () {
        yield* (await readable(state)).range(...bounds, limit);
      })();
    },
    compact: compaction.compact,
    skippedCompaction: compaction.skippedCompaction,
    progress: () => state.store?.progress?.(),
    hasCorruptTable: () => state.store?.hasCorruptTable?.() ?? false,
    close() {
      compaction.stop();
      state.closing ??= close(state);
      return state.closing;
    },
    waiting: () => state.cause,
    onWaiting: (listener) => void state.listeners.push(listener),
    giveUp: () => giveUp(state),
  };
}

async function write(state: RetryState, ops: readonly StoreOp[], sync: boolean): Promise<void> {
  if (state.closing !== null) throw closedError();
  if (state.cause === null) return enqueue(state, ops, sync);
  const { maxQueuedBytes = MAX_QUEUED_BYTES } = state.parts;
  const held = state.queue.reduce((sum, { bytes }) => sum + bytes, 0);
  if (!sync || state.hasGivenUp || held + bytesOf(ops) > maxQueuedBytes) throw state.cause;
  return enqueue(state, ops, sync);
}

/** Skipped on a nearly full disk: LevelDB keeps the output of a failed compaction until it is reopened. */
async function compact(state: RetryState, from: Uint8Array, to: Uint8Array): Promise<CompactionSkip | null> {
  if (state.closing !== null) throw closedError();
  const { store } = state;
  if (store !== null && store.compact === undefined) return null;
  if (store?.compact === undefined || state.cause !== null) return NO_SPACE;
  if (!(await state.parts.hasSpace(COMPACTION_BYTES))) return NO_SPACE;
  try {
    return await store.compact(from, to);
  } catch (error) {
    // The store was closed meanwhile to be reopened after a full disk.
    if (state.store === store) throw error;
    return NO_SPACE;
  }
}

function bytesOf(ops: readonly StoreOp[]): number {
  return ops.reduce((sum, op) => sum + op.key.length + (op.type === 'put' ? op.value.length : 0), 0);
}

function copyOf(op: StoreOp): StoreOp {
  const key = Uint8Array.from(op.key);
  return op.type === 'del' ? { type: 'del', key } : { type: 'put', key, value: Uint8Array.from(op.value) };
}

function enqueue(state: RetryState, ops: readonly StoreOp[], sync: boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    const own = state.parts.sharesBytes === true ? [...ops] : ops.map(copyOf);
    const held: QueuedWrite = { ops: own, bytes: bytesOf(ops), sync, resolve, reject };
    state.queue.push(held);
    if (state.cause === null) startWrite(state, held);
  });
}

function startWrite(state: RetryState, held: QueuedWrite): void {
  state.inFlight += 1;
  const after = (act: () => void) => {
    state.inFlight -= 1;
    act();
  };
  state.store!.write(held.ops, { sync: held.sync }).then(
    () => after(() => done(state, held)),
    (error: unknown) => after(() => failed(state, held, error)),
  );
}

function done(state: RetryState, held: QueuedWrite): void {
  remove(state, held);
  held.resolve();
}

/** `giveUp` may already have emptied the queue. */
function remove(state: RetryState, held: QueuedWrite): void {
  state.queue = state.queue.filter((other) => other !== held);
}

function failed(state: RetryState, held: QueuedWrite, error: unknown): void {
  const isFull = error instanceof WattmeshError && isLackOfSpace(error);
  const mayWait = isFull && !state.hasGivenUp && state.closing === null;
  if (!mayWait || !held.sync) {
    remove(state, held);
    held.reject(error);
  }
  if (mayWait && state.cause === null) startWaiting(state, error);
}

function startWaiting(state: RetryState, cause: WattmeshError): void {
  setCause(state, cause);
  scheduleRetry(state);
}

function setCause(state: RetryState, cause: WattmeshError | null): void {
  state.cause = cause;
  for (const listener of state.listeners) listener(cause);
}

function scheduleRetry(state: RetryState): void {
  if (state.hasGivenUp || state.closing !== null) return;
  const { after = afterRealTime, retryMs = RETRY_MS } = state.parts;
  state.cancelRetry = after(retryMs, () => {
    state.attempt = retryIfSpace(state).finally(() => {
      state.attempt = null;
    });
  });
}

function afterRealTime(delayMs: number, action: () => void): () => void {
  const timer = setTimeout(action, delayMs);
  return () => clearTimeout(timer);
}

/** Retries the queued writes if there is space; never rejects. */
async function retryIfSpace(state: RetryState): Promise<void> {
  try {
    const held = state.queue.reduce((sum, { bytes }) => sum + bytes, 0);
    // Every in-flight write must settle before the store is closed; the failed ones are retried.
    if (state.inFlight > 0 || !(await state.parts.hasSpace(2 * held))) return scheduleRetry(state);
    state.reopening = reopen(state);
    await state.reopening;
    await flushQueue(state);
    setCause(state, null);
  } catch (error) {
    if (isLackOfSpace(error)) return scheduleRetry(state);
    for (const held of state.queue.splice(0)) held.reject(error);
    // Later writes are still queued, and only a retry resolves or rejects them.
    scheduleRetry(state);
  } finally {
    state.reopening = null;
  }
}

async function reopen(state: RetryState): Promise<void> {
  const { store } = state;
  state.store = null;
  await store?.close();
  state.store = await state.parts.reopen();
}

async function flushQueue(state: RetryState): Promise<void> {
  for (let held = state.queue[0]; held !== undefined; held = state.queue[0]) {
    await state.store!.write(held.ops, { sync: true });
    done(state, held);
  }
}

/** The open store for a read; waits for a reopening in progress. */
async function readable(state: RetryState): Promise<Store> {
  if (state.closing !== null) throw closedError();
  await state.reopening?.catch(() => null); // a failure is reported by the null check below
  if (state.store === null) throw state.cause ?? closedError();
  return state.store;
}

function giveUp(state: RetryState): void {
  state.hasGivenUp = true;
  state.cancelRetry();
  const { cause } = state;
  if (cause === null) return;
  for (const held of state.queue.splice(0)) held.reject(cause);
}

async function close(state: RetryState): Promise<void> {
  giveUp(state);
  await state.attempt;
  await state.store?.close();
}

/** Whether a folder has room for `bytes` plus the space needed to open a LevelDB. Fails with STORE_IO_FAILED. */
export async function folderHasSpace(dir: string, bytes: number): Promise<boolean> {
  const needed = bytes + REOPEN_BYTES;
  const path = join(dir, 'space-probe');
  try {
    const { bavail, bsize } = await statfs(dir);
    if (bavail * bsize < needed) return false;
    // Quotas and process limits are detected only by writing.
    const file = await open(path, 'w');
    try {
      await file.writeFile(new Uint8Array(needed));
      await file.sync();
    } finally {
      await file.close();
    }
    return true;
  } catch (error) {
    const named = storeError(error, dir);
    if (named.code === 'STORE_NO_SPACE') return false;
    throw named;
  } finally {
    await rm(path, { force: true });
  }
}
