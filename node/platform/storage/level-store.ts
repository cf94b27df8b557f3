import { join } from 'node:path';
import { requireFolder } from '../files/folder-watch.ts';
import { assert, type WattmeshError } from '../util/errors.ts';
import type { CompactionSkip, Store, StoreEntry, StoreOp } from './interface.ts';
import { describeKey, type KeyRange } from './layout.ts';
import { compactInSlices } from './level-compaction.ts';
import { type GuardOptions, openGuardedDb, type StoreLog, warnOfLoss } from './level-open.ts';
import type { StoreFolders } from './level-recovery.ts';
import { type Bounds, type Db, walk, writeBatch } from './level-walk.ts';
import { decodeRecord, encodeRecord } from './record.ts';
import {
  closedError,
  isCorruption,
  recordDamagedError,
  storeError,
  storeReadError,
  writesStoppedError,
} from './store-errors.ts';
import { createTableScrub, type ScrubLimits } from './table-scrub.ts';
import { createWriteCounter } from './write-progress.ts';

/** An on-disk store, with the losses detected on opening. */
export type LevelStore = Store & {
  /** Inclusive key ranges in which records were lost or may have reverted to older values; normally empty. */
  readonly losses: readonly KeyRange[];
};

/**
 * Opens or creates a folder as a `Store` over LevelDB. Fails like `openGuardedDb`. A damaged table is dropped block by
 * block (`losses`); after a salvage all keys are in `losses`. A damaged log is detectable only by missing records:
 * compare with the commit record.
 */
export async function openLevelStore(
  dir: string,
  options: GuardOptions & { scrub?: ScrubLimits; compactionSliceBytes?: number },
): Promise<LevelStore> {
  const { log } = options;
  const scrub = createTableScrub(dir, options.scrub);
  const foldersOf = (root: string) => ({ ...storeFolders(root), selectTables: scrub.select });
  const { db, losses } = await openGuardedDb(dir, foldersOf, options);
  if (losses.length > 0) {
    const ranges = losses.map(({ from, to }) => ({ from: from.toHex(), to: to.toHex() }));
    warnOfLoss(log, { dir, ranges }, 'the database was damaged and has been rebuilt: records may be missing');
  }
  log.info({ dir }, 'store opened');
  const warn = (error: unknown) => log.warn({ dir, err: error }, 'cannot check the tables');
  let isDamaged = false;
  let hasCorruptTable = false;
  const scrubbed = scrub.run(db).then((table) => {
    if (table === null) return;
    isDamaged = true;
    hasCorruptTable = true;
    log.warn({ dir, table }, 'a table is corrupt: restart the node to rebuild the store');
  }, warn);
  const onDamage = (): void => {
    isDamaged = true;
    try {
      scrub.requestFullCheck();
    } catch (error) {
      warn(error);
    }
  };
  const { store, betweenWrites, failure } = createStore(db, dir, log, onDamage);
  const compact = async (from: Uint8Array, to: Uint8Array): Promise<CompactionSkip | null> => {
    const bounds = { from: Uint8Array.from(from), to: Uint8Array.from(to) };
    // A compaction would give a corrupt table new checksums, and so hide the loss from the next start.
    await scrubbed;
    if (db.status !== 'open') throw closedError();
    const isDone = await compactInSlices(db, bounds, {
      betweenWrites: async (task) => !isDamaged && betweenWrites(task),
      sliceBytes: options.compactionSliceBytes,
    });
    if (isDone) return null;
    if (isDamaged) return { reason: 'damaged' };
    const error = failure() ?? closedError();
    return error.code === 'STORE_NO_SPACE' ? { reason: 'no-space' } : { reason: 'failed', error };
  };
  return { ...store, compact, losses, hasCorruptTable: () => hasCorruptTable };
}

function storeFolders(root: string): StoreFolders {
  return {
    data: join(root, 'data'),
    lock: join(root, 'lock'),
    rebuilt: join(root, 'rebuilt'),
    damaged: join(root, 'damaged'),
  };
}

/** Runs tasks one at a time, in the order of the calls. */
function createQueue() {
  let last: Promise<unknown> = Promise.resolve();
  return <T>(task: () => Promise<T>): Promise<T> => {
    const done = last.then(task);
    last = done.catch(() => null); // the task's caller receives the error
    return done;
  };
}

function createStore(db: Db, dir: string, log: StoreLog, onDamage: () => void) {
  let closing: Promise<void> | null = null;
  let failure: WattmeshError | null = null;
  const inTurn = createQueue();
  const writes = createWriteCounter();

  function checkOpen(): void {
    if (closing !== null) throw closedError();
  }

  async function apply(batch: ReturnType<typeof toBatch>, sync: boolean): Promise<void> {
    if (failure !== null) throw writesStoppedError(dir, failure);

    // A write into a deleted database succeeds, and would be acknowledged before the watch's next check.
    requireFolder(dir);
    try {
      await writeBatch(db, batch, { sync });
    } catch (error) {
      // LevelDB would append after a half-written record and lose those writes at the next start.
      if (isCorruption(error)) onDamage();
      failure = storeError(error, dir);
      log.warn({ dir, code: failure.code }, 'write failed; the store rejects further writes');
      throw failure;
    }
  }

  function open(key: Uint8Array, stored: Uint8Array): Uint8Array | null {
    const payload = decodeRecord(key, stored);
    if (payload !== null) return payload;
    log.warn({ dir, key: key.toHex() }, `the stored record ${describeKey(key)} is corrupt`);
    onDamage();
    return null;
  }

  async function* entries(bounds: Bounds, limit: number): AsyncGenerator<StoreEntry> {
    checkOpen();
    try {
      for await (const page of walk(db, bounds, limit)) {
        for (const [key, stored] of page) {
          const value = open(key, stored);
          yield value === null ? { key, damaged: true } : { key, value };
        }
      }
    } catch (error) {
      if (isCorruption(error)) onDamage();
      throw storeReadError(error, dir);
    }
  }

  const betweenWrites = (task: () => Promise<void>) =>
    inTurn(async () => {
      if (failure !== null || closing !== null) return false;
      await task().finally(writes.noteFinished);
      return true;
    });

  const store: Store = {
    async write(ops, { sync }) {
      checkOpen();
      const batch = toBatch(ops);
      await writes.track(inTurn(() => apply(batch, sync)));
    },

    progress: writes.read,

    ...pointReads(db, { dir, checkOpen, open, onDamage }),

    range(from, to, limit = Number.POSITIVE_INFINITY) {
      return entries({ gte: Uint8Array.from(from), lt: Uint8Array.from(to) }, limit);
    },

    close() {
      closing ??= inTurn(() => db.close());
      return closing;
    },
  };
  return { store, betweenWrites, failure: () => failure };
}

interface Reading {
  dir: string;
  checkOpen(): void;
  onDamage(): void;
  open(key: Uint8Array, stored: Uint8Array): Uint8Array | null;
}

function pointReads(db: Db, { dir, checkOpen, open, onDamage }: Reading): Pick<Store, 'get' | 'getSync'> {
  function fail(key: Uint8Array, error: unknown): never {
    if (isCorruption(error)) onDamage();
    throw isCorruption(error) ? recordDamagedError(key, error) : storeReadError(error, dir);
  }
  function payloadOf(key: Uint8Array, stored: Uint8Array | undefined): Uint8Array | null {
    if (stored === undefined) return null;
    const payload = open(key, stored);
    if (payload === null) throw recordDamagedError(key);
    return payload;
  }
  return {
    async get(wanted) {
      checkOpen();
      const key = Uint8Array.from(wanted);
      return payloadOf(key, await db.get(key).catch((error: unknown) => fail(key, error)));
    },
    getSync(key) {
      checkOpen();
      let stored: Uint8Array | undefined;
      try {
        stored = db.getSync(key);
      } catch (error) {
        fail(key, error);
      }
      return payloadOf(key, stored);
    },
  };
}

/** Copies into Node's buffer pool: a block has an index entry for each transaction. */
function toBatch(ops: readonly StoreOp[]) {
  return ops.map((op) => {
    assert(op.key.length > 0, 'a key is not empty');
    const key = Buffer.from(op.key);
    return op.type === 'del'
      ? { type: 'del' as const, key }
      : { type: 'put' as const, key, value: encodeRecord(key, op.value, Buffer.allocUnsafe) };
  });
}
