import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { Level } from 'level';
import { chainClock } from '../time/clock.ts';
import { holdClockFor } from './clock-holds.ts';
import type { StoreOp } from './interface.ts';
import { followLog } from './level-watch.ts';
import { isCorruption } from './store-errors.ts';

/** A LevelDB of bytes, without the framing of records. */
export type Db = Level<Uint8Array, Uint8Array>;

/** Iteration bounds. */
export type Bounds = { gte: Uint8Array; lt: Uint8Array };

type Entry = [Uint8Array, Uint8Array];
type Snapshot = ReturnType<Db['snapshot']>;

const PAGE_ENTRIES = 256;
const PAGE_BYTES = 256 * 1024;

/** Opens or creates a LevelDB without any check: stores use `openGuardedDb`. Fails with the errors of `level`. */
export async function openDb(dir: string): Promise<Db> {
  const db: Db = new Level(dir, {
    keyEncoding: 'view',
    valueEncoding: 'view',
    // One damaged compressed block loses all its records; ids and signatures hardly compress.
    compression: false,
    // LevelDB maps every open table into memory. These are its minimums: 64 open tables of 1 MiB.
    maxOpenFiles: 74,
    maxFileSize: 1024 * 1024,
  });
  await db.open();
  if (chainClock.jumps()) holdClockFor(db);
  return db;
}

/** Writes a batch atomically; with `sync`, it is on the medium when this resolves. */
export async function writeBatch(db: Db, ops: readonly StoreOp[], options: { sync: boolean }): Promise<void> {
  // A single-process testnet's clock would wait for each flush, which only a power cut makes necessary.
  const sync = options.sync && !chainClock.jumps();

  await followLog(db, () => db.batch(ops as StoreOp[], { sync }), ops.length > 0);

  // On macOS, LevelDB's fsync stops at the drive's cache. Node's uses F_FULLFSYNC, which flushes that whole cache.
  // A paced testnet does without, because its nodes would flush one drive thousands of times a minute.
  if (!sync || process.platform !== 'darwin' || chainClock.pace() !== null) return;
  await using file = await open(join(db.location, 'CURRENT'), 'r+');
  await file.sync();
}

/** Compacts the keys between two bounds, both included. LevelDB reports a failure at the next write. */
export function compactRange(db: Db, from: Uint8Array, to: Uint8Array): Promise<void> {
  // Inherited, but not in the types of `level`.
  const compacting = db as unknown as { compactRange(from: Uint8Array, to: Uint8Array): Promise<void> };
  return followLog(db, () => compacting.compactRange(from, to), false);
}

/** The file numbers of the tables that belong to the database; these are completely written. */
export function liveTables(db: Db): Set<number> {
  // Inherited, but not in the types of `level`.
  const listing = (db as unknown as { getProperty(name: string): string }).getProperty('leveldb.sstables');
  return new Set([...listing.matchAll(/^ (\d+):/gm)].map(([, number]) => Number(number)));
}

/** LevelDB's own repair of a closed folder; fails with the errors of `level`. */
export async function repairDb(dir: string): Promise<void> {
  // Inherited, but not in the types of `level`.
  const { repair } = Level as unknown as { repair(dir: string): Promise<void> };
  await repair(dir);
}

/**
 * Yields pages of entries in order, at most `limit` in total, from a snapshot taken at the first iteration. LevelDB
 * skips an unreadable block and reports it only at the end, hence the check before the entry that reaches the limit.
 */
export async function* walk(db: Db, bounds: Bounds, limit: number): AsyncGenerator<Entry[]> {
  if (limit <= 0) return;
  await using snapshot = db.snapshot();
  let left = limit;
  for await (const page of readable(db, bounds, snapshot)) {
    for (const entry of page) entry[0] = plain(entry[0]);
    if (page.length < left) {
      left -= page.length;
      yield page;
      continue;
    }
    const last = page[left - 1]!;
    yield page.slice(0, left - 1);
    await assertReadable(db, bounds.gte, last[0], snapshot);
    yield [last];
    return;
  }
}

async function* readable(db: Db, bounds: Bounds, snapshot: Snapshot): AsyncGenerator<Entry[]> {
  let iterator = db.iterator({ ...bounds, snapshot, highWaterMarkBytes: PAGE_BYTES });
  let pageEntries = PAGE_ENTRIES;
  let damage: unknown = null;
  let last: Uint8Array | null = null;
  try {
    for (;;) {
      let page: Entry[];
      try {
        page = await iterator.nextv(pageEntries);
      } catch (error) {
        if (!isCorruption(error)) throw error;
        if (damage !== null) break;
        // The binding drops the entries of a page that ends in an error: read the rest one by one.
        damage = error;
        pageEntries = 1;
        await iterator.close();
        const rest = last === null ? bounds : { gt: last, lt: bounds.lt };
        iterator = db.iterator({ ...rest, snapshot });
        continue;
      }
      if (page.length === 0) break;
      last = page.at(-1)![0];
      yield page;
    }
  } finally {
    await iterator.close();
  }
  if (damage !== null) throw damage;
}

async function assertReadable(db: Db, from: Uint8Array, last: Uint8Array, snapshot: Snapshot): Promise<void> {
  await using keys = db.keys({ gte: from, lte: last, snapshot });
  while ((await keys.nextv(PAGE_ENTRIES)).length > 0);
}

/** The same bytes without Node's `Buffer`, whose `slice` shares memory. */
function plain(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
}
