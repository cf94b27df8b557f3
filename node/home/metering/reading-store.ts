/** Stores a gateway's readings on disk: deduplicated, ordered by sequence and synced before acknowledgement. */

import { isLackOfSpace } from '../../platform/files/no-space.ts';
import { folderHasSpace } from '../../platform/storage/retrying-store.ts';
import type { WriteProgress } from '../../platform/storage/write-progress.ts';
import type { WattmeshError } from '../../platform/util/errors.ts';
import type { Op } from './group-commit.ts';
import { type Arrival, addReading } from './intake.ts';
import { type MeteringLog, openReadings, readingsError } from './open-readings.ts';
import type { MessageOutcome, Reading, Stored, StoredReading } from './reading.ts';
import {
  decodeJson,
  encodeJson,
  type Refused,
  readingKey,
  refusedKey,
  type StepClose,
  type Tracking,
} from './records.ts';
import {
  closeOf,
  closeStep,
  readingAt,
  readingsBetween,
  type StepInterval,
  setClosesAside,
  telemetryOf,
} from './step-closes.ts';
import { type Counters, type Listeners, loadParts, pruneKey, type StoreParts } from './store-parts.ts';

export interface ReadingStore {
  /**
   * Adds a reading; resolves once it is on disk, or immediately if it will not be stored. A duplicate resolves once the
   * first copy is on disk. Rejects with METER_STORE_FAILED if the write fails; nothing may be acknowledged then.
   */
  add(reading: Reading, arrival: Arrival): Promise<MessageOutcome>;
  /** The state of a meter's counters; null: none yet. */
  tracking(meterId: string): Tracking | null;
  /** Replaces that state. It is written atomically with a new reading that is added in the same tick. */
  track(meterId: string, tracking: Tracking): Promise<void>;
  /** Stores a refused message; the newest 1000 are kept. */
  putAside(refused: Refused): Promise<void>;
  /** Counts an outcome that needs no record; persisted with the next write. */
  count(outcome: MessageOutcome): void;
  /** The newest reading on disk. */
  latest(meterId: string): StoredReading | null;
  /** The newest accepted reading, even if it is still being written. */
  head(meterId: string): StoredReading | null;
  /** The reading of the highest sequence that was measured at or before an instant; null: none. */
  readingAt(meterId: string, atMs: number): Promise<StoredReading | null>;
  /** Readings with after < sequence <= through, ascending; damaged records are left out. */
  readings(meterId: string, range: { after: number; through?: number }): AsyncIterable<StoredReading>;
  /**
   * Returns a step's registers and the root over the readings since the last close. Idempotent, and on disk before it
   * resolves. `fromMs` is the start of the first step. Null if there is no reading yet or a later step was closed.
   */
  closeStep(meterId: string, step: StepInterval): Promise<StepClose | null>;
  /** Sets aside the closes of a step and of all later ones, so that they can be closed again. */
  setClosesAside(meterId: string, fromStep: number): Promise<void>;
  /** Null: the step was not closed. The close may be one that was set aside. */
  closeOf(meterId: string, step: number): Promise<StepClose | null>;
  /** The most recent close; null if there is none. */
  lastClose(meterId: string): StepClose | null;
  /** Exactly the readings covered by a close's Merkle root. */
  telemetryOf(close: StepClose): Promise<StoredReading[]>;
  /**
   * Deletes readings measured before `beforeMs`, except the newest and those of unclosed steps; returns the count. Pass
   * `isReported: false` for a meter whose steps are never closed.
   */
  prune(meterId: string, beforeMs: number, options?: { isReported: boolean }): Promise<number>;
  /** Refused messages, oldest first. */
  refused(): Promise<Refused[]>;
  counters(): Counters;
  /** Calls back for each reading once it is on disk; returns a function that unsubscribes. */
  onStored(listener: (reading: StoredReading, outcome: Stored) => void): () => void;
  /** Duration of the latest syncs, ms. */
  syncMs(): readonly number[];
  /** Records that are not on disk yet. */
  waiting(): number;
  progress(): WriteProgress;
  /** METER_STORE_FAILED from a failed write until the folder is reopened; otherwise null. */
  failure(): WattmeshError | null;
  /** Waits for pending writes, then closes the database. */
  close(): Promise<void>;
}

export const MAX_REFUSED = 1000;

export interface ReadingStoreOptions {
  dir: string;
  meters: readonly string[];
  log: MeteringLog;
  /** Timestamp for the name of a damaged folder that is moved aside; default: the system's. */
  nowMs?: () => number;
  /** Times the syncs; default: `performance.now`. */
  monotonicMs?: () => number;
  /** Interval between attempts to reopen the folder after a failed write. */
  reopenMs?: number;
  /** Opens the folder; for tests. */
  open?: typeof openReadings;
}

const REOPEN_MS = 5000;

/** The open database handle. */
interface Holder {
  parts: StoreParts;
  failure: WattmeshError | null;
  /** Stops the attempts to reopen it. */
  stop(): void;
}

/**
 * Opens the store of a gateway's meters. Throws METER_STORE_LOCKED or METER_STORE_FAILED; a damaged folder is repaired
 * or moved aside (`openReadings`). After a failed write, all writes are rejected until the folder is reopened.
 */
export async function openReadingStore(options: ReadingStoreOptions): Promise<ReadingStore> {
  const { log, open = openReadings, reopenMs = REOPEN_MS } = options;
  const { nowMs = Date.now, monotonicMs = () => performance.now() } = options;
  const listeners: Listeners = new Set();
  let timer: NodeJS.Timeout | null = null;
  let isStopped = false;

  async function load(isReopened: boolean): Promise<StoreParts> {
    const db = await open(options.dir, { ...options, nowMs, isReopened });
    try {
      return await loadParts(db, { ...options, monotonicMs, listeners, onFailure });
    } catch (error) {
      await db.close();
      throw readingsError(error, options.dir);
    }
  }

  function onFailure(failure: WattmeshError): void {
    holder.failure = failure;
    retry();
  }

  function retry(): void {
    if (isStopped) return;
    timer = setTimeout(() => {
      reopen().catch((error: unknown) => {
        log.warn({ dir: options.dir, err: error }, 'cannot reopen the readings store yet');
        retry();
      });
    }, reopenMs);
    timer.unref();
  }

  async function reopen(): Promise<void> {
    // The old handle still serves reads, and a new one cannot be opened without space.
    if (isLackOfSpace(holder.failure) && !(await folderHasSpace(options.dir, 0))) return retry();

    await holder.parts.db.close();
    if (isStopped) return;
    holder.parts = await load(true);
    holder.failure = null;
    log.info({ dir: options.dir }, 'readings store recovered');
  }

  const holder: Holder = {
    parts: await load(false),
    failure: null,
    stop() {
      isStopped = true;
      if (timer !== null) clearTimeout(timer);
    },
  };
  return createReadingStore(holder, listeners);
}

/** Deletions per write, so that a backlog of years needs no more memory than that of minutes. */
const PRUNED_AT_ONCE = 4096;

async function prune(
  parts: StoreParts,
  meterId: string,
  beforeMs: number,
  isReported: boolean,
): Promise<number> {
  const state = parts.stateOf(meterId);
  const needed = isReported ? state.lastClose : state.latest;
  if (state.latest === null || needed === null) return 0;

  const last = Math.min(state.latest.sequence, needed.sequence) - 1;
  // An expired newest reading may be the misdated one, so it proves nothing about the others.
  const newestMs = state.latest.atMs < beforeMs ? Number.POSITIVE_INFINITY : state.latest.atMs;
  const key = pruneKey(meterId);

  for (let count = 0; ;) {
    const ops: Op[] = [];
    const waiting: Op[] = [];
    let through = state.prunedThrough;

    for await (const reading of readingsBetween(parts, meterId, { after: through, through: last })) {
      const isExpired = reading.atMs < beforeMs;
      if ((!isExpired && reading.atMs <= newestMs) || ops.length >= PRUNED_AT_ONCE) break;

      // A reading that was dated by a clock that was ahead expires with the next correct one.
      waiting.push({ type: 'del', key: readingKey(meterId, reading.sequence) });
      if (!isExpired) continue;
      for (const op of waiting.splice(0)) ops.push(op);
      through = reading.sequence;
    }
    if (ops.length === 0) return count;

    state.prunedThrough = Math.max(state.prunedThrough, through);
    await parts.group.commit([...ops, { type: 'put', key, value: encodeJson(key, state.prunedThrough) }]);
    count += ops.length;
  }
}

async function listRefused({ db, tally }: StoreParts): Promise<Refused[]> {
  const found: { age: number; refused: Refused }[] = [];
  for await (const [key, bytes] of db.iterator({ gte: refusedKey(0), lte: refusedKey(0xffff) })) {
    const refused = decodeJson(key, bytes) as Refused | null;
    const slot = (key[1]! << 8) | key[2]!;
    const age = (slot + MAX_REFUSED - (tally.nextRefused % MAX_REFUSED)) % MAX_REFUSED;
    if (refused !== null) found.push({ age, refused });
  }
  return found.sort((a, b) => a.age - b.age).map(({ refused }) => refused);
}

function createReadingStore(holder: Holder, listeners: Listeners): ReadingStore {
  const stateOf = (meterId: string) => holder.parts.stateOf(meterId);

  // A read fails while the database is being reopened, and the reason is the failed write.
  const explain = <T>(read: Promise<T>): Promise<T> =>
    read.catch((error: unknown) => {
      throw holder.failure ?? error;
    });

  // Changes to one meter's closes run one after another, also after one of them has failed.
  const changeCloses = <T>(meterId: string, change: (parts: StoreParts) => Promise<T>): Promise<T> => {
    const { parts } = holder;
    const state = parts.stateOf(meterId);
    const changed = state.closing.then(() => change(parts));
    state.closing = changed.catch(() => null);
    return explain(changed);
  };

  return {
    // A reading that is certain to fail must not be counted as stored.
    add: (reading, arrival) =>
      holder.failure ? Promise.reject(holder.failure) : addReading(holder.parts, reading, arrival),
    tracking: (meterId) => stateOf(meterId).tracking,
    track(meterId, tracking) {
      const { unsavedTracking, group } = holder.parts;
      stateOf(meterId).tracking = tracking;
      unsavedTracking.set(meterId, tracking);
      return group.commit([]);
    },
    putAside(refused) {
      const { tally, group } = holder.parts;
      const key = refusedKey(tally.nextRefused++ % MAX_REFUSED);
      return group.commit([{ type: 'put', key, value: encodeJson(key, refused) }]);
    },
    count(outcome) {
      holder.parts.tally.counts[outcome] += 1;
    },
    latest: (meterId) => stateOf(meterId).latest,
    head: (meterId) => stateOf(meterId).head,
    readingAt: (meterId, atMs) => explain(readingAt(holder.parts, meterId, atMs)),
    async *readings(meterId, range) {
      try {
        yield* readingsBetween(holder.parts, meterId, range);
      } catch (error) {
        throw holder.failure ?? error;
      }
    },
    closeStep: (meterId, step) => changeCloses(meterId, (parts) => closeStep(parts, meterId, step)),
    setClosesAside: (meterId, step) => changeCloses(meterId, (parts) => setClosesAside(parts, meterId, step)),
    closeOf: (meterId, step) => explain(closeOf(holder.parts, meterId, step)),
    lastClose: (meterId) => stateOf(meterId).lastClose,
    telemetryOf: (close) => explain(telemetryOf(holder.parts, close)),
    prune: (meterId, beforeMs, options) =>
      explain(prune(holder.parts, meterId, beforeMs, options?.isReported ?? true)),
    refused: () => explain(listRefused(holder.parts)),
    counters: () => ({ ...holder.parts.tally.counts }),
    onStored(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    syncMs: () => holder.parts.group.syncMs(),
    waiting: () => holder.parts.group.waiting(),
    progress: () => holder.parts.group.progress(),
    failure: () => holder.failure,
    async close() {
      holder.stop();
      await holder.parts.group.idle();
      await holder.parts.db.close();
    },
  };
}
