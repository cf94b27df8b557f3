/** Opens every LevelDB folder: locks it, checks it and recovers from any damage before LevelDB reads it. */
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, realpath, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { threadId } from 'node:worker_threads';
import { followLinks } from '../files/atomic-write.ts';
import { type DatabaseLoss, requireFolder, watchDatabaseFile } from '../files/folder-watch.ts';
import type { KeyRange } from './layout.ts';
import { recoverTables, type StoreFolders, salvage } from './level-recovery.ts';
import { type Db, liveTables, openDb } from './level-walk.ts';
import { watchLevel } from './level-watch.ts';
import { causesOf, lockedError, noLocksError, storeError } from './store-errors.ts';

/** The logger methods that a store uses. */
export type StoreLog = {
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  /** Told of each database that has or may have lost records. */
  onLoss?(dir: string): void;
};

/** Reports that the database in `fields.dir` has or may have lost records. */
export function warnOfLoss(
  log: StoreLog,
  fields: { dir: string; [name: string]: unknown },
  message: string,
): void {
  log.warn(fields, message);
  log.onLoss?.(fields.dir);
}

export type GuardedDb = {
  /** Closing it releases the lock. */
  db: Db;
  /** Inclusive key ranges in which records were lost or may have reverted to older values. */
  losses: KeyRange[];
};

export interface GuardOptions {
  log: StoreLog;
  /** The node stops with this explanation if the open database is deleted. Absent for a temporary one. */
  loss?: DatabaseLoss | undefined;
  /** It was closed after a failed write. The node relies on its records, so it must not be created anew. */
  isReopened?: boolean | undefined;
}

// A POSIX lock belongs to the process: a second attempt to take it inside this process would release it, so that
// attempt must not reach LevelDB.
const openFolders = new Set<string>();

/**
 * Opens or creates the database of `dir`, for one process at a time. `foldersOf` is last called with its real path.
 * Fails with STORE_LOCKED, STORE_DAMAGED, STORE_NO_SPACE, STORE_NO_PERMISSION, STORE_NOT_A_FOLDER,
 * STORE_TOO_MANY_FILES, STORE_IO_FAILED or FOLDER_GONE.
 */
export async function openGuardedDb(
  dir: string,
  foldersOf: (root: string) => StoreFolders,
  { log, loss, isReopened }: GuardOptions,
): Promise<GuardedDb> {
  requireFolder(dir);

  const { data } = foldersOf(dir);
  if (isReopened && loss !== undefined) requireDatabase(dir, data, loss);

  const root = await prepareFolder(dir, foldersOf);
  if (openFolders.has(root)) throw lockedError(dir);
  openFolders.add(root);
  // In closing order: the lock is last.
  const closers: (() => Promise<void>)[] = [];
  async function release(): Promise<void> {
    for (const close of closers) await close();
    openFolders.delete(root);
  }
  try {
    const folders = foldersOf(root);
    const lock = await openLock(folders.lock);
    closers.unshift(lock.close.bind(lock));
    const { db, losses } = await openRecovered(folders, log);
    closers.unshift(db.close.bind(db));

    // Only while it is open: a repair or a checkpoint may replace a closed database.
    const listLive = (): Set<number> => (db.status === 'open' ? liveTables(db) : new Set());
    const unwatch = loss === undefined ? undefined : watchLevel(db, { dir, data, listLive }, loss);
    closers.unshift(async () => unwatch?.());

    await warnOfDroppedWrites(dir, folders.data, log);
    let closing: Promise<void> | undefined;
    db.close = () => {
      closing ??= release();
      return closing;
    };
    return { db, losses };
  } catch (error) {
    await release();
    throw storeError(error, dir);
  }
}

/** Throws FOLDER_GONE if the closed database is missing. */
function requireDatabase(dir: string, data: string, loss: DatabaseLoss): void {
  const current = watchDatabaseFile(dir, join(data, 'CURRENT'), loss);
  try {
    requireFolder(dir);
  } finally {
    current.release();
  }
}

/** LevelDB skips damaged parts of its write-ahead log and reports that only in its own LOG file. */
async function warnOfDroppedWrites(dir: string, data: string, log: StoreLog): Promise<void> {
  // On Windows, LevelDB writes no LOG below a folder whose name has an accent.
  const path = join(data, 'LOG');
  if (!existsSync(path)) return;

  const text = await readFile(path, 'utf8');
  let bytes = 0;
  for (const [, count] of text.matchAll(/\.log: dropping (\d+) bytes/g)) bytes += Number(count);
  if (bytes > 0)
    warnOfLoss(log, { dir, bytes }, 'the write-ahead log is corrupt: some recent records are lost');
}

async function prepareFolder(dir: string, foldersOf: (root: string) => StoreFolders): Promise<string> {
  try {
    // A kill during a replacement leaves a link dangling. So does an unmounted disk, which must stay an error.
    const target = followLinks(dir);
    await mkdir(existsSync(foldersOf(target).damaged) ? target : dir, { recursive: true });
    return await realpath(dir);
  } catch (error) {
    throw storeError(error, dir);
  }
}

/** A database that does not open is salvaged from its tables and logs, once. */
async function openRecovered(folders: StoreFolders, log: StoreLog): Promise<GuardedDb> {
  try {
    const losses = await recoverTables(folders);
    return { db: await openDb(folders.data), losses };
  } catch (error) {
    const named = storeError(error, folders.data);
    if (named.code !== 'STORE_DAMAGED') throw error;
    log.warn(
      { dir: folders.data, err: named },
      'cannot open the store: rebuilding it from the remaining data',
    );
    const losses = await salvage(folders);
    return { db: await openDb(folders.data), losses };
  }
}

/** An empty LevelDB used only as a lock: tables are checked and replaced before the real database is opened. */
async function openLock(dir: string): Promise<Db> {
  try {
    return await openDb(dir);
  } catch (error) {
    const { code } = storeError(error, dir);
    if (code === 'STORE_LOCKED' && !(await hasLocks(dir))) throw noLocksError(dirname(dir), error);
    if (code !== 'STORE_DAMAGED') throw error;

    const names = await readdir(dir);
    for (const name of names.filter((name) => name !== 'LOCK'))
      await rm(join(dir, name), { recursive: true });
    return openDb(dir);
  }
}

/** LevelDB reports every failed lock as taken. Nobody else can hold that of a new database. */
async function hasLocks(lockDir: string): Promise<boolean> {
  const dir = join(lockDir, `probe-${process.pid}-${threadId}`);
  try {
    await (await openDb(dir)).close();
    return true;
  } catch (error) {
    return !causesOf(error).codes.includes('LEVEL_LOCKED');
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}
