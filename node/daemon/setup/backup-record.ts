/** Records the files in a data folder's latest backup, so that commands can warn when it is out of date. */

import { createHash } from 'node:crypto';
import { existsSync, lstatSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { isAbsolute, join, relative, resolve, sep } from 'node:path';
import * as z from 'zod';
import type { DataFolder } from '../../inputs/config/data-folder.ts';
import { readJsonFile } from '../../inputs/config/json-file.ts';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { MAX_BYTES, readFileLimited } from '../../platform/files/read-file.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { listNames } from '../../platform/util/list-names.ts';
import { shellWord } from '../../platform/util/shell-word.ts';
import { writeAsOwner } from './as-owner.ts';

/** SHA-256 by path relative to the data folder. */
export type Digests = Record<string, string>;

const BackupRecord = z.object({ path: z.string(), digests: z.record(z.string(), z.string()) });

/** Left by a command that is still writing, or was killed. */
const UNFINISHED = /^\.closing-|\.[0-9a-f]{8}\.tmp$/;
const MAX_NAMES_SHOWN = 5;

export const digestOf = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');

/** With `/` on every platform. */
export const relativeName = (root: string, path: string): string => relative(root, path).split(sep).join('/');

export function isInside(root: string, path: string): boolean {
  const name = relativeName(root, path);
  return name !== '..' && !name.startsWith('../') && !isAbsolute(name);
}

/** The files at or below `path`, following links, and the broken links. */
export function listFiles(path: string): { files: string[]; brokenLinks: string[] } {
  const found = { files: [] as string[], brokenLinks: [] as string[] };
  const visit = (entry: string, ancestors: readonly string[]): void => {
    const stats = statSync(entry, { throwIfNoEntry: false });
    if (stats === undefined && lstatSync(entry, { throwIfNoEntry: false })) found.brokenLinks.push(entry);
    if (stats?.isFile()) found.files.push(entry);
    if (!stats?.isDirectory()) return;

    const real = realpathSync(entry);
    // A link to a folder above would never end.
    if (ancestors.includes(real)) return;
    for (const name of readdirSync(entry).sort()) {
      if (!UNFINISHED.test(name)) visit(join(entry, name), [...ancestors, real]);
    }
  };

  visit(path, []);
  return found;
}

export function recordBackup(folder: DataFolder, path: string, digests: Digests): void {
  const text = `${JSON.stringify({ path, digests }, null, 2)}\n`;
  writeAsOwner(folder.root, () => writeFileAtomic(folder.lastBackup, text, { mode: 0o600 }));
}

/** Null if there is none. A damaged record counts as none: the advice, to back up, also replaces it. */
function readRecord(folder: DataFolder): z.infer<typeof BackupRecord> | null {
  if (!existsSync(folder.lastBackup)) return null;
  try {
    return readJsonFile(folder.lastBackup, BackupRecord, MAX_BYTES.document);
  } catch (error) {
    if (error instanceof WattmeshError && error.code === 'CONFIG_INVALID') return null;
    throw error;
  }
}

/** New or changed since the backup; a month's files count as one. */
function unsavedNames(folder: DataFolder, digests: Digests): string[] {
  const paths = [folder.keys, folder.register, folder.billing].flatMap((path) => listFiles(path).files);
  const changed = paths
    .map((path) => ({ path, name: relativeName(folder.root, path) }))
    .filter(({ path, name }) => digests[name] !== digestOf(readFileLimited(path, MAX_BYTES.records)));
  return [...new Set(changed.map(({ name }) => name.split('/').slice(0, 2).join('/')))];
}

/** Warnings for the bookkeeper. `used` are the paths of the statements and the register that a command worked with. */
export function backupWarnings(folder: DataFolder, used: readonly string[]): string[] {
  const isSaved = (path: string) =>
    [folder.billing, folder.register].some((saved) => isInside(saved, resolve(path)));
  const warnings = used
    .filter((path) => !isSaved(path))
    .map((path) => `"wattmesh data backup" does not include ${resolve(path)}; copy it separately`);

  const record = readRecord(folder);
  const names = unsavedNames(folder, record?.digests ?? {});
  if (names.length === 0) return warnings;

  const list = listNames(names, MAX_NAMES_SHOWN);
  const cause =
    record === null
      ? `no backup of ${list} is on record`
      : `the backup ${record.path} is out of date: it lacks the current ${list}`;
  return [...warnings, `${cause}. Run: wattmesh data backup --data-dir ${shellWord(folder.root)} --out FILE`];
}
