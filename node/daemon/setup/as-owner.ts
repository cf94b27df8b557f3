/** Keeps a command that root runs from leaving files in a data folder that the folder's own user cannot open. */

import { existsSync, realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { dataFolder } from '../../inputs/config/data-folder.ts';
import {
  actAs,
  canReach,
  findOtherOwner,
  formatChown,
  isDenied,
  nameOwner,
} from '../../platform/files/folder-owner.ts';
import { readFileLimited } from '../../platform/files/read-file.ts';
import { WattmeshError } from '../../platform/util/errors.ts';

const writtenAsRoot: string[] = [];

/** The other users' folders in which `writeAsOwner` had to write as root since the last call. */
export const takeWrittenAsRoot = (): string[] => writtenAsRoot.splice(0);

/**
 * Runs a synchronous write into a data folder. For root in another user's folder, it runs with that user's ids, unless
 * the user cannot reach the folder. Throws FILE_ACCESS if that user may not make the write.
 */
export function writeAsOwner<T>(dataDir: string | null, write: () => T): T {
  const owner = dataDir === null ? null : findOtherOwner(dataDir);
  if (dataDir === null || owner === null) return write();

  if (!canReach(owner, dataDir)) {
    writtenAsRoot.push(dataDir);
    return write();
  }

  try {
    return actAs(owner, write);
  } catch (cause) {
    if (!isDenied(cause)) throw cause;

    const [user, { path = dataDir }] = [nameOwner(owner), cause as NodeJS.ErrnoException];
    throw new WattmeshError({
      code: 'FILE_ACCESS',
      message: `${path} cannot be written by user ${user}, who owns ${dataDir}`,
      remedy: `if a link there leads out of the folder, remove it or let that user write to its target; otherwise run: ${formatChown(user, dataDir)}`,
      details: { path },
      cause,
    });
  }
}

/** The data folder that is or holds `path`, known by its keys and its settings or request; null if there is none. */
export function findDataFolder(path: string): string | null {
  for (let dir = resolve(path); dir !== dirname(dir); dir = dirname(dir)) {
    const { keys, config, request } = dataFolder(dir);
    if (existsSync(keys) && (existsSync(config) || existsSync(request))) return dir;
  }
  return null;
}

/**
 * As `writeAsOwner`, for a file that the user names and that may lie anywhere. `source` is the data folder whose secrets
 * the file holds: they go to no other folder's owner.
 */
export function writeOutput<T>(path: string, write: () => T, source?: string): T {
  const dir = findDataFolder(dirname(path));
  const isOwn = dir !== null && (source === undefined || realpathSync(dir) === realpathSync(source));
  return writeAsOwner(isOwn ? dir : null, write);
}

/** Reads a data folder's files, and lists those that root could read but the folder's owner cannot. */
export function createOwnerReader(dataDir: string) {
  const found = findOtherOwner(dataDir);
  const owner = found !== null && canReach(found, dataDir) ? found : null;
  const denied: string[] = [];

  function read(path: string, maxBytes: number): Buffer {
    if (owner === null) return readFileLimited(path, maxBytes);

    try {
      return actAs(owner, () => readFileLimited(path, maxBytes));
    } catch (error) {
      if (!isDenied(error)) throw error;
      denied.push(path);
      return readFileLimited(path, maxBytes);
    }
  }

  return { read, denied };
}
