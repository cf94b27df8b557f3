/** A store that waits out a full disk: synced writes are held and done again, in order, once there is space. */
import { open, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { WattmeshError } from '../util/errors.ts';
import { createCompactionRetry } from './compaction-retry.ts';
import type { CompactionSkip, Store, StoreOp } from './interface.ts';
import { closedError, storeError } from './store-errors.ts';

/** Bytes of held writes; what comes on top is refused. */
export const MAX_HELD_BYTES = 64 * 1024 * 1024;
/** Opening a LevelDB turns its log (4 MiB) into a table and begins another. */
const REOPEN_BYTES = 8 * 1024 * 1024;
/** Free space that a compaction asks for. */
const COMPACTION_BYTES = 64 * 1024 * 1024;
const RETRY_MS = 1000;
const NO_SPACE: CompactionSkip = { reason: 'no-space' };

/** What is known of a store that may wait. */
export interface Patience {
  /** STORE_NO_SPACE while writes wait for space; null: they do not. */
  waiting(): WattmeshError | null;
  /** Told at each change of `waiting`. */
  onWaiting(listener: (cause: WattmeshError | null) => void): void;
  /** Writes that wait fail with STORE_NO_SPACE, now and from now on: the process is about to end. */
  giveUp(): void;
}

export type RetryingStore = Store & Patience;

/** What surrounds the store. */
export interface PatienceParts {
  /** Opens it again after `close`. */
  reopen(): Promise<Store>;
  /** Whether so many bytes may be expected to fit. */
  hasSpace(bytes: number): Promise<boolean>;
  /** Pause between two looks; default 1000 ms. */
  retryMs?: number;
  /** Calls back after a time and returns what calls it off; default: the system's timers. */
  after?: (delayMs: number, action: () => void) => () => void;
  /** Default 64 MiB. */
  maxHeldBytes?: number;
  /** Nobody changes what was given to be written: it is held as it is, not copied. */
  sharesBytes?: boolean;
}

interface Held {
  readonly ops: StoreOp[];
  readonly bytes: number;
  readonly sync: boolean;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

interface RetryState {
  readonly parts: PatienceParts;
  /** Null: closed, and not to be opened for lack of space. */
  store: Store | null;
  /** Writes that are not done, in the order of the calls. */
  queue: Held[];
  /** Writes of `queue` that were handed to the store. */
  underWay: number;
  cause: WattmeshError | null;
  readonly listeners: ((cause: WattmeshError | null) => void)[];
  callOff: () => void;
  /** The look under way, and the part of it in which the store is closed. */
  attempt: Promise<void> | null;
  reopening: Promise<void> | null;
  hasGivenUp: boolean;
  closing: Promise<void> | null;
}

/**
 * Puts patience around a store. Only lack of space is waited out: every other failure is the writer's, as is any of a
 * write without sync. Held writes are whole batches of puts and deletions, so that doing them twice does no harm.
 */
export function createRetryingStore(store: Store, parts: PatienceParts): RetryingStore {
  const state: RetryState = {
    parts,
    store,
    queue: [],
    underWay: 0,
    cause: null,
    listeners: [],
    callOff: () => {},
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
  const { maxHeldBytes = MAX_HELD_BYTES } = state.parts;
  const held = state.queue.reduce((sum, { bytes }) => sum + bytes, 0);
  if (!sync || state.hasGivenUp || held + bytesOf(ops) > maxHeldBytes) throw state.cause;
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
    const held: Held = { ops: own, bytes: bytesOf(ops), sync, resolve, reject };
    state.queue.push(held);
    if (state.cause === null) hand(state, held);
  });
}

function hand(state: RetryState, held: Held): void {
  state.underWay += 1;
  const after = (act: () => void) => {
    state.underWay -= 1;
    act();
  };
  state.store!.write(held.ops, { sync: held.sync }).then(
    () => after(() => done(state, held)),
    (error: unknown) => after(() => failed(state, held, error)),
  );
}

function done(state: RetryState, held: Held): void {
  remove(state, held);
  held.resolve();
}

/** Whoever gave up may have emptied the queue. */
function remove(state: RetryState, held: Held): void {
  state.queue = state.queue.filter((other) => other !== held);
}

/** The write that found no space, and those that were stopped for it. */
export function isLackOfSpace(error: unknown): error is WattmeshError {
  if (!(error instanceof WattmeshError)) return false;
  return error.code === 'STORE_NO_SPACE' || error.details.failure === 'STORE_NO_SPACE';
}

function failed(state: RetryState, held: Held, error: unknown): void {
  const mayWait = isLackOfSpace(error) && !state.hasGivenUp && state.closing === null;
  if (!mayWait || !held.sync) {
    remove(state, held);
    held.reject(error);
  }
  if (mayWait && state.cause === null) startWaiting(state, error);
}

function startWaiting(state: RetryState, cause: WattmeshError): void {
  setCause(state, cause);
  lookLater(state);
}

function setCause(state: RetryState, cause: WattmeshError | null): void {
  state.cause = cause;
  for (const listener of state.listeners) listener(cause);
}

function lookLater(state: RetryState): void {
  if (state.hasGivenUp || state.closing !== null) return;
  const { after = afterRealTime, retryMs = RETRY_MS } = state.parts;
  state.callOff = after(retryMs, () => {
    state.attempt = look(state).finally(() => {
      state.attempt = null;
    });
  });
}

function afterRealTime(delayMs: number, action: () => void): () => void {
  const timer = setTimeout(action, delayMs);
  return () => clearTimeout(timer);
}

/** Ends the wait when there is space; never rejects. */
async function look(state: RetryState): Promise<void> {
  try {
    const held = state.queue.reduce((sum, { bytes }) => sum + bytes, 0);
    // The store must have answered every write before it is closed: what it did not do is done again.
    if (state.underWay > 0 || !(await state.parts.hasSpace(2 * held))) return lookLater(state);
    state.reopening = reopen(state);
    await state.reopening;
    await writeHeld(state);
    setCause(state, null);
  } catch (error) {
    if (isLackOfSpace(error)) return lookLater(state);
    for (const held of state.queue.splice(0)) held.reject(error);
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

async function writeHeld(state: RetryState): Promise<void> {
  for (let held = state.queue[0]; held !== undefined; held = state.queue[0]) {
    await state.store!.write(held.ops, { sync: true });
    done(state, held);
  }
}

/** The store as a reader may use it: not while it is closed. */
async function readable(state: RetryState): Promise<Store> {
  if (state.closing !== null) throw closedError();
  await state.reopening?.catch(() => null); // the reader hears of it by the missing store
  if (state.store === null) throw state.cause ?? closedError();
  return state.store;
}

function giveUp(state: RetryState): void {
  state.hasGivenUp = true;
  state.callOff();
  const { cause } = state;
  if (cause === null) return;
  for (const held of state.queue.splice(0)) held.reject(cause);
}

async function close(state: RetryState): Promise<void> {
  giveUp(state);
  await state.attempt;
  await state.store?.close();
}

/** Whether a file of so many bytes, and what a LevelDB needs to open, fits into a folder. Fails with STORE_IO_FAILED. */
export async function folderHasSpace(dir: string, bytes: number): Promise<boolean> {
  const needed = bytes + REOPEN_BYTES;
  const path = join(dir, 'space-probe');
  try {
    const { bavail, bsize } = await statfs(dir);
    if (bavail * bsize < needed) return false;
    // Quotas and limits of the process show only when something is written.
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
