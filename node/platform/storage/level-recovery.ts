import { copyFile, link, mkdir, open, readdir, readFile, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { syncDirectory } from '../files/atomic-write.ts';
import type { KeyRange } from './layout.ts';
import { findCurrentLog } from './level-manifest.ts';
import { type Db, liveTables, openDb, repairDb, walk, writeBatch } from './level-walk.ts';
import { folderDamagedError, isCorruption } from './store-errors.ts';
import { checkTable, hasReadableBlock, type TableDamage } from './table-check.ts';

const TABLE_NAME = /^\d+\.(ldb|sst)$/;
const LOG_NAME = /^\d+\.log$/;
const SEAL = 0xff;
const BATCH_BYTES = 1024 * 1024;

/** The folders of one store. Recovery runs only while `lock` is held. */
export type StoreFolders = {
  /** The LevelDB. */
  data: string;
  /** An empty LevelDB that serves as the lock. */
  lock: string;
  /** A LevelDB being built to replace a damaged one. */
  rebuilt: string;
  /** The damaged database, between its replacement and its removal. */
  damaged: string;
  /** If set, the damaged database is kept at this unused path instead of being removed. For data that no peer has. */
  keepDamagedAs?: () => string;
  /** Picks the tables that are checked first; the others are read only if one of these is damaged. Default: all. */
  selectTables?: (paths: readonly string[]) => Promise<string[]>;
};

/**
 * Checks the tables of a closed LevelDB and, if one is damaged, rebuilds the database from the readable records.
 * Returns the key ranges whose records may be lost or stale; empty if there are none. Crash-safe: after a kill the next
 * call starts again without further loss. Fails with STORE_DAMAGED or a file system error.
 */
export async function recoverTables(folders: StoreFolders): Promise<KeyRange[]> {
  await finishReplacement(folders);
  const names = await namesIn(folders.data);
  await requireCurrentManifest(folders.data, names);
  await requireReadableLogs(folders.data, names);
  const paths = names.filter((name) => TABLE_NAME.test(name)).map((name) => join(folders.data, name));
  const selected = new Set(await (folders.selectTables?.(paths) ?? paths));
  const suspects = await sealDamaged(selected);
  if (suspects.length === 0) return [];
  return rebuild(folders, [...suspects, ...(await sealDamaged(paths.filter((path) => !selected.has(path))))]);
}

/** LevelDB skips a write-ahead log that it cannot open, and then deletes it with its records. */
async function requireReadableLogs(data: string, names: readonly string[]): Promise<void> {
  for (const name of names.filter((name) => LOG_NAME.test(name)))
    await (await open(join(data, name))).close();
}

/** Returns the damaged tables. */
async function sealDamaged(paths: Iterable<string>): Promise<string[]> {
  const suspects: string[] = [];
  for (const path of paths) {
    const bytes = await readFile(path);
    const found = checkTable(bytes);
    await seal(path, found);
    if (found.length > 0 || bytes.length === 0) suspects.push(path);
  }
  return suspects;
}

/** Without CURRENT, or with a truncated MANIFEST, LevelDB opens and deletes every table that it does not know. */
async function requireCurrentManifest(data: string, names: readonly string[]): Promise<void> {
  const content = names.find((name) => TABLE_NAME.test(name) || LOG_NAME.test(name));
  if (!names.includes('CURRENT')) {
    if (content === undefined) return;
    throw folderDamagedError(data, `the file CURRENT is missing beside ${content}`);
  }
  const manifest = (await readFile(join(data, 'CURRENT'), 'utf8')).slice(0, -1);
  if (!names.includes(manifest)) throw folderDamagedError(data, 'the file CURRENT names no manifest');
  // A log is deleted only after the manifest has recorded its successor.
  const log = findCurrentLog(await readFile(join(data, manifest)));
  if (log !== null && !names.includes(log)) {
    throw folderDamagedError(data, `${manifest} is truncated, or ${log} is missing`);
  }
}

/**
 * Rebuilds a LevelDB from its tables and logs when CURRENT or MANIFEST is damaged or a file is missing. The original is
 * kept until its replacement is complete, so a kill or a full disk causes no further loss. The missing records cannot
 * be identified, so the returned loss range covers all keys.
 */
export async function salvage(folders: StoreFolders): Promise<KeyRange[]> {
  await finishReplacement(folders);
  const scratch = join(folders.rebuilt, 'salvage');
  await repairInto(scratch, folders.data);
  // A repair puts all tables on level 0, where `get` may find an overwritten value first; iterators never do.
  const source = await openDb(scratch);
  try {
    await copyInto(folders.rebuilt, source);
  } finally {
    await source.close();
  }
  await rm(scratch, { recursive: true });
  await replaceData(folders);
  return [{ from: new Uint8Array(0), to: Uint8Array.of(0xff) }];
}

/** LevelDB's repair discards any file on which it meets an I/O error, and still reports success. */
async function repairInto(scratch: string, data: string): Promise<void> {
  await mkdir(scratch, { recursive: true });
  const names = await namesIn(data);
  let readable = 0;
  for (const table of names.filter((name) => TABLE_NAME.test(name))) {
    const from = join(data, table);
    const to = join(scratch, table);
    const bytes = await readFile(from);
    if (!hasReadableBlock(bytes)) continue;
    await seal(from, checkTable(bytes));
    // A hard link saves space, where the file system has them.
    await link(from, to).catch(() => copyFile(from, to));
    readable++;
  }
  await repairDb(scratch);
  const kept = (await namesIn(scratch)).filter((name) => TABLE_NAME.test(name)).length;
  if (kept < readable)
    throw new Error(`the repair wrote ${kept} of ${readable} tables; the disk may be full`);
  // Added only now, so that opening replays them: unlike the repair, it fails when it cannot write.
  for (const log of names.filter((name) => LOG_NAME.test(name))) {
    await copyFile(join(data, log), join(scratch, log));
  }
}

async function namesIn(dir: string): Promise<string[]> {
  try {
    return (await readdir(dir)).sort();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}

async function finishReplacement(folders: StoreFolders): Promise<void> {
  const { data, rebuilt, damaged } = folders;
  const dataIsThere = (await namesIn(data)).length > 0;
  if (!dataIsThere && (await namesIn(damaged)).length > 0) {
    await rm(data, { recursive: true, force: true });
    await rename(damaged, data);
  }
  await rm(rebuilt, { recursive: true, force: true });
  await retireDamaged(folders);
}

async function retireDamaged({ damaged, keepDamagedAs }: StoreFolders): Promise<void> {
  if (keepDamagedAs && (await namesIn(damaged)).length > 0) await rename(damaged, keepDamagedAs());
  else await rm(damaged, { recursive: true, force: true });
}

async function seal(path: string, damages: readonly TableDamage[]): Promise<void> {
  if (damages.length === 0) return;
  await using file = await open(path, 'r+');
  for (const { sealAt } of damages) await file.write(Uint8Array.of(SEAL), 0, 1, sealAt);
  await file.sync();
}

/** A LevelDB with an unreadable block rejects writes after its next compaction, so it is replaced by a clean copy. */
async function rebuild(folders: StoreFolders, suspects: readonly string[]): Promise<KeyRange[]> {
  const source = await openDb(folders.data);
  let damages: TableDamage[];
  try {
    // Opening may start a compaction, whose unfinished output reuses the names that a killed one left.
    const live = liveTables(source);
    const inUse = suspects.filter((path) => live.has(Number.parseInt(basename(path), 10)));
    damages = (await Promise.all(inUse.map(remainingDamage))).flat();
    if (damages.length === 0) return [];
    await copyInto(folders.rebuilt, source);
  } finally {
    await source.close();
  }
  await replaceData(folders);
  return damages.flatMap(({ lost }) => (lost === null ? [] : [lost]));
}

/** Ignores a table left half-written by a killed process: LevelDB removed or rewrote it on opening. */
async function remainingDamage(path: string): Promise<TableDamage[]> {
  try {
    const bytes = await readFile(path);
    if (bytes.length === 0) throw folderDamagedError(dirname(path), `the table ${path} is empty`);
    return checkTable(bytes);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}

async function replaceData(folders: StoreFolders): Promise<void> {
  const { data, rebuilt, damaged } = folders;
  syncDirectory(rebuilt);
  await rename(data, damaged);
  await rename(rebuilt, data);
  syncDirectory(dirname(data));
  await retireDamaged(folders);
}

async function copyInto(dir: string, source: Db): Promise<void> {
  const target = await openDb(dir);
  try {
    await copyReadable(source, target);
  } finally {
    await target.close();
  }
}

async function copyReadable(source: Db, target: Db): Promise<void> {
  const all = { gte: new Uint8Array(0), lt: Uint8Array.of(0xff) };
  let batch: { type: 'put'; key: Uint8Array; value: Uint8Array }[] = [];
  let bytes = 0;
  try {
    for await (const page of walk(source, all, Number.POSITIVE_INFINITY)) {
      for (const [key, value] of page) {
        batch.push({ type: 'put', key, value });
        bytes += value.length;
      }
      if (bytes < BATCH_BYTES) continue;
      await writeBatch(target, batch, { sync: true });
      batch = [];
      bytes = 0;
    }
  } catch (error) {
    if (!isCorruption(error)) throw error; // the sealed blocks, already recorded
  }
  await writeBatch(target, batch, { sync: true });
}
