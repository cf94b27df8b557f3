/** Manual compaction in slices, so that writes need to wait for one slice only. */
import { compactRange, type Db } from './level-walk.ts';

/** Table bytes per slice. */
const SLICE_BYTES = 8 * 1024 * 1024;
/** Slice bounds are searched among keys of this length: a family prefix and a height, or the start of a hash. */
const BOUND_BYTES = 8;

export interface CompactionOptions {
  /**
   * Runs a task while no write is in progress; false if it was not run. After a failed write, LevelDB 1.20 returns from
   * a manual compaction while its background thread still uses the caller's state, and the process crashes.
   */
  readonly betweenWrites: (task: () => Promise<void>) => Promise<boolean>;
  readonly sliceBytes?: number | undefined;
}

function toNumber(key: Uint8Array): bigint {
  return Buffer.concat([key, Buffer.alloc(BOUND_BYTES)]).readBigUInt64BE();
}

function toKey(number: bigint): Uint8Array {
  const key = Buffer.alloc(BOUND_BYTES);
  key.writeBigUInt64BE(number);
  return key;
}

function tableBytes(db: Db, from: Uint8Array, to: Uint8Array): Promise<number> {
  // Inherited, but not in the types of `level`.
  const sized = db as unknown as { approximateSize(from: Uint8Array, to: Uint8Array): Promise<number> };
  return sized.approximateSize(from, to);
}

/** The first bound up to which the tables hold more than `sliceBytes`; `to` if there is none. */
async function sliceEnd(db: Db, from: Uint8Array, to: Uint8Array, sliceBytes: number): Promise<Uint8Array> {
  if ((await tableBytes(db, from, to)) <= sliceBytes) return to;
  const last = toNumber(to);
  let low = toNumber(from);
  let high = last;
  while (high - low > 1n) {
    const middle = (low + high) / 2n;
    if ((await tableBytes(db, from, toKey(middle))) > sliceBytes) high = middle;
    else low = middle;
  }
  return high === last ? to : toKey(high);
}

/** Compacts the keys between two bounds, both included. False if it stopped early. */
export async function compactInSlices(
  db: Db,
  bounds: { from: Uint8Array; to: Uint8Array },
  { betweenWrites, sliceBytes = SLICE_BYTES }: CompactionOptions,
): Promise<boolean> {
  let { from } = bounds;
  const compactSlice = async (): Promise<void> => {
    const end = await sliceEnd(db, from, bounds.to, sliceBytes);
    await compactRange(db, from, end);
    from = end;
  };
  do {
    if (!(await betweenWrites(compactSlice))) return false;
  } while (from !== bounds.to);
  return true;
}
