/** A meter's registers at the boundary between two steps, from readings at any period and phase. */
import { eachRegister, type Registers, type StoredReading } from './reading.ts';
import type { ReadingStore } from './reading-store.ts';

export type ReadingHistory = Pick<ReadingStore, 'readingAt' | 'readings'>;

export interface Boundary extends Registers {
  /** The last valid reading at or before the boundary. */
  readonly before: StoredReading;
  /**
   * `measured`: `before` is close enough. `interpolated`: between `before` and the next reading. `stale`: `before`, as
   * a fallback.
   */
  readonly basis: 'measured' | 'interpolated' | 'stale';
  /** Readings stored after those that were used; only they can reveal a small spike. */
  readonly followers: number;
}

export interface BoundaryQuery {
  readonly meterId: string;
  readonly atMs: number;
  /** A reading at most this long before the boundary is used as it is. */
  readonly toleranceMs: number;
  /** Readings this close together are parts of one report, such as its phases. */
  readonly burstMs: number;
}

/** Enough for several reports of a device that sends each counter separately. */
const LOOK_AHEAD = 64;

/** Null: no reading at or before the boundary. */
export async function boundaryAt(store: ReadingHistory, query: BoundaryQuery): Promise<Boundary | null> {
  const { meterId, atMs, toleranceMs, burstMs } = query;
  let last = await store.readingAt(meterId, atMs);
  if (last === null) return null;

  const later: StoredReading[] = [];
  for await (const reading of store.readings(meterId, { after: last.sequence })) {
    if (later.push(reading) === LOOK_AHEAD) break;
  }

  // Registers never fall, so a reading that a later one undercuts was a spike.
  const isSpike = ({ sequence, importWh, exportWh }: StoredReading) =>
    later.some((next) => next.sequence > sequence && (next.importWh < importWh || next.exportWh < exportWh));
  while (last !== null && isSpike(last)) last = await store.readingAt(meterId, last.atMs - 1);
  if (last === null) return null;

  const before = last;
  const plain = { importWh: before.importWh, exportWh: before.exportWh, before, followers: later.length };
  if (atMs - before.atMs <= toleranceMs) return { ...plain, basis: 'measured' };

  const valid = later.filter((reading) => reading.atMs > atMs && !isSpike(reading));
  const after = valid.findLast((reading) => reading.atMs - valid[0]!.atMs < burstMs);
  if (after === undefined || before.attested) return { ...plain, basis: 'stale' };

  const partMs = BigInt(atMs - before.atMs);
  const wholeMs = BigInt(after.atMs - before.atMs);
  return {
    ...eachRegister((name) => before[name] + Number((BigInt(after[name] - before[name]) * partMs) / wholeMs)),
    before,
    basis: 'interpolated',
    followers: later.length - 1 - later.indexOf(after),
  };
}
