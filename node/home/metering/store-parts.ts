/** State shared by the modules of the reading store. */
import { requireFolder } from '../../platform/files/folder-watch.ts';
import { writeBatch } from '../../platform/storage/level-walk.ts';
import type { WattmeshError } from '../../platform/util/errors.ts';
import { createGroupCommit, type GroupCommit, type Op } from './group-commit.ts';
import { type MeteringLog, type ReadingsDb, readingsError } from './open-readings.ts';
import { type MessageOutcome, OUTCOMES, type Stored, type StoredReading } from './reading.ts';
import {
  COUNTERS_KEY,
  decodeJson,
  decodeReading,
  decodeStep,
  encodeJson,
  MAX_STEP,
  readingKey,
  readingsEnd,
  type StepClose,
  stepKey,
  type Tracking,
  trackingKey,
} from './records.ts';

export type Counters = Record<MessageOutcome, number>;

export interface MeterState {
  /** Newest on disk, and newest accepted. */
  latest: StoredReading | null;
  head: StoredReading | null;
  lastClose: StepClose | null;
  tracking: Tracking | null;
  /** Sequences up to this one were pruned. */
  prunedThrough: number;
  /** Serialises the closes of a meter's steps. */
  closing: Promise<unknown>;
  /** Serialises the checks of readings at or below the newest sequence. */
  classifying: Promise<unknown>;
}

/** A reading that is being written. */
export interface PendingWrite {
  readonly reading: StoredReading;
  readonly done: Promise<MessageOutcome>;
}

/** Saved with every group commit, so the counts always match the stored readings. */
interface Tally {
  counts: Counters;
  nextIndex: number;
  nextRefused: number;
}

export type Listeners = Set<(reading: StoredReading, outcome: Stored) => void>;

export interface StoreParts {
  readonly db: ReadingsDb;
  readonly log: MeteringLog;
  readonly group: GroupCommit;
  readonly tally: Tally;
  /** `storedIndex` of the newest reading on disk. */
  durableIndex: number;
  readonly inFlight: Map<string, PendingWrite>;
  /** Counter states for the next group, by meter: only a meter's last one is encoded and written. */
  readonly unsavedTracking: Map<string, Tracking>;
  readonly listeners: Listeners;
  stateOf(meterId: string): MeterState;
}

export const pruneKey = (meterId: string) => new TextEncoder().encode(`p${meterId}`);

/** The first intact reading that satisfies `fits`, scanning upwards from `gt` or downwards from `lt` or `lte`. */
export async function findReading(
  { db, log }: { db: ReadingsDb; log: MeteringLog },
  meterId: string,
  from: { lte: Uint8Array } | { lt: Uint8Array } | { gt: Uint8Array },
  fits: (reading: StoredReading) => boolean = () => true,
): Promise<StoredReading | null> {
  const bounds =
    'gt' in from
      ? { ...from, lte: readingsEnd(meterId) }
      : { ...from, gte: readingKey(meterId, 0), reverse: true };
  for await (const [key, bytes] of db.iterator(bounds)) {
    const reading = decodeReading(meterId, key, bytes);
    if (reading === null) log.warn({ meterId, key: key.toHex() }, 'a stored reading is corrupt');
    else if (fits(reading)) return reading;
  }
  return null;
}

export async function findLastClose(db: ReadingsDb, meterId: string): Promise<StepClose | null> {
  const bounds = { gte: stepKey(meterId, 0), lte: stepKey(meterId, MAX_STEP), reverse: true };
  for await (const [key, bytes] of db.iterator(bounds)) {
    const close = decodeStep(key, bytes);
    if (close !== null) return close;
  }
  return null;
}

async function loadMeter(db: ReadingsDb, log: MeteringLog, meterId: string): Promise<MeterState> {
  const latest = await findReading({ db, log }, meterId, { lte: readingsEnd(meterId) });
  const pruned = decodeJson(pruneKey(meterId), await db.get(pruneKey(meterId)));
  const prunedThrough = typeof pruned === 'number' ? pruned : -1;
  return {
    latest,
    head: latest,
    lastClose: await findLastClose(db, meterId),
    tracking: decodeJson(trackingKey(meterId), await db.get(trackingKey(meterId))) as Tracking | null,
    prunedThrough,
    closing: Promise.resolve(),
    classifying: Promise.resolve(),
  };
}

export interface PartsOptions {
  readonly dir: string;
  readonly meters: readonly string[];
  readonly log: MeteringLog;
  readonly monotonicMs: () => number;
  readonly listeners: Listeners;
  /** Called once, when a write fails; this database handle then accepts no more writes. */
  readonly onFailure: (failure: WattmeshError) => void;
}

const putJson = (key: Uint8Array, value: unknown): Op => ({
  type: 'put',
  key,
  value: encodeJson(key, value),
});

function createGroup(
  db: ReadingsDb,
  given: PartsOptions,
  { tally, unsavedTracking }: Pick<StoreParts, 'tally' | 'unsavedTracking'>,
): GroupCommit {
  return createGroupCommit({
    async write(ops) {
      try {
        // A write into a deleted database succeeds, and would be acknowledged before the watch's next check.
        requireFolder(given.dir);
        await writeBatch(db, ops, { sync: true });
      } catch (error) {
        const failure = readingsError(error, given.dir);
        given.log.warn(
          { dir: given.dir, err: failure },
          'write failed: no readings are acknowledged until the store is reopened',
        );
        given.onFailure(failure);
        throw failure;
      }
    },
    finish() {
      const ops = [...unsavedTracking].map(([meterId, tracking]) => putJson(trackingKey(meterId), tracking));
      unsavedTracking.clear();
      return [...ops, putJson(COUNTERS_KEY, tally)];
    },
    nowMs: given.monotonicMs,
  });
}

/** Loads each meter's state before the store accepts readings. */
export async function loadParts(db: ReadingsDb, given: PartsOptions): Promise<StoreParts> {
  const { log } = given;
  const kept = decodeJson(COUNTERS_KEY, await db.get(COUNTERS_KEY)) as Partial<Tally> | null;

  const meters = new Map<string, MeterState>();
  for (const meterId of given.meters) meters.set(meterId, await loadMeter(db, log, meterId));

  const newest = [...meters.values()].map(({ latest }) => (latest?.storedIndex ?? -1) + 1);
  const nextIndex = Math.max(kept?.nextIndex ?? 0, ...newest);
  const counts = OUTCOMES.map((outcome) => [outcome, kept?.counts?.[outcome] ?? 0] as const);
  const tally = {
    counts: Object.fromEntries(counts) as Counters,
    nextIndex,
    nextRefused: kept?.nextRefused ?? 0,
  };

  const unsavedTracking = new Map<string, Tracking>();
  return {
    db,
    log,
    group: createGroup(db, given, { tally, unsavedTracking }),
    tally,
    unsavedTracking,
    durableIndex: nextIndex - 1,
    inFlight: new Map(),
    listeners: given.listeners,
    stateOf(meterId) {
      const state = meters.get(meterId);
      if (state === undefined) throw new Error(`unknown meter ${meterId} in this store`);
      return state;
    },
  };
}
