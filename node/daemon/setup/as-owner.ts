/** Keeps a command that root runs from leaving files in a data folder that the folder's own user cannot open. */

import { chmodSync, existsSync, fstatSync, lstatSync, realpathSync, statSync } from 'node:fs';
import { dirname, relative, resolve, sep } from 'node:path';
import { dataFolder } from '../../inputs/config/data-folder.ts';
import {
  actAs,
  canReach,
  findOtherOwner,
  formatChown,
  isDenied,
  nameOwner,
  type Owner,
} from '../../platform/files/folder-owner.ts';
import { openFile } from '../../platform/files/open-file.ts';
import { ENTER, findRefusal, WRITE } from '../../platform/files/path-access.ts';
import { readFileLimited } from '../../platform/files/read-file.ts';
import { standIn } from '../../platform/files/stand-in.ts';
import { WattmeshError } from '../../platform/util/errors.ts';

const STICKY = 0o1000;
/** The group's bit also shows a right from an access control list. */
const WRITABLE_BY_OTHERS = 0o022;

/** Root may write to a write-protected folder, so the owner lifts that protection for the length of the write. */
function writeUnprotected<T>(dataDir: string, write: () => T): T {
  const mode = statSync(dataDir).mode & 0o7777;
  if ((mode & 0o700) === 0o700) return write();

  chmodSync(dataDir, mode | 0o700);
  try {
    return write();
  } finally {
    chmodSync(dataDir, mode);
  }
}

/**
 * Runs a synchronous write into a data folder. For root in another user's folder, it runs with that user's ids.
 * Where root cannot take them, or the user cannot reach the folder, root stands in, so the write may use only the functions
 * of `atomic-write.ts` and `stand-in.ts`. If it is denied, root runs the one that `findRootWrite` gives. Throws FILE_ACCESS
 * if there is none.
 */
export function writeAsOwner<T>(
  dataDir: string | null,
  write: () => T,
  findRootWrite?: (owner: Owner) => (() => T) | null,
): T {
  const owner = dataDir === null ? null : findOtherOwner(dataDir);
  if (dataDir === null || owner === null) return write();

  const isActing = canReach(owner, dataDir);
  try {
    return isActing ? actAs(owner, () => writeUnprotected(dataDir, write)) : standIn(owner, dataDir, write);
  } catch (cause) {
    if (!isDenied(cause)) throw cause;

    const rootWrite = findRootWrite?.(owner);
    if (rootWrite) return rootWrite();

    const user = nameOwner(owner);
    const { path = dataDir } = cause as NodeJS.ErrnoException;
    const ifLinked = isActing
      ? 'if a link there leads out of the folder, remove it or let that user write to its target'
      : 'root follows no link here, so if there is one, remove it or run this command as that user';
    throw new WattmeshError({
      code: 'FILE_ACCESS',
      message: `${path} cannot be written ${isActing ? 'by' : 'for'} user ${user}, who owns ${dataDir}`,
      remedy: `${ifLinked}; otherwise remove any write protection, and run: ${formatChown(user, dataDir)}`,
      details: { path },
      cause,
    });
  }
}

/** Whether the user may replace a folder's entries, or could grant itself that right. */
function mayChange(owner: Owner, dir: string): boolean {
  const folder = lstatSync(dir);
  if (folder.uid === owner.uid) return true;
  if ((folder.mode & WRITABLE_BY_OTHERS) === 0) return false;
  // Only the user's own ids show its groups and the access control lists.
  if (!owner.canAct) return true;

  // A probe that fails for another reason, such as a quota, shows nothing about the user's rights.
  const refusal = actAs(owner, () => findRefusal(dir, folder, WRITE | ENTER));
  return refusal === null || !['EACCES', 'EPERM', 'EROFS'].includes(refusal);
}

/** Whether the user owns the file but may change no folder above it, and so cannot turn a part of its path into a link. */
function ownsOnlyFile(owner: Owner, realPath: string): boolean {
  for (let dir = dirname(realPath); dir !== dirname(dir); dir = dirname(dir)) {
    const folder = lstatSync(dir);

    // In another user's sticky folder such as /tmp, users can replace only their own entries.
    const protectsEntry =
      (folder.mode & STICKY) !== 0 && folder.uid !== owner.uid && dir !== dirname(realPath);
    if (!protectsEntry && mayChange(owner, dir)) return false;
  }
  return lstatSync(realPath).uid === owner.uid;
}

/** As `writeAsOwner`, for an existing file. A link may lead to the owner's own file in a folder such as /etc. */
export function replaceAsOwner(path: string, write: (path: string) => void): void {
  writeAsOwner(
    dirname(path),
    () => write(path),
    (owner) => {
      const target = existsSync(path) ? realpathSync(path) : null;
      return target !== null && ownsOnlyFile(owner, target) ? () => write(target) : null;
    },
  );
}

/**
 * Lets root create the files that lie in a subfolder which the data folder's owner may not change, such as a mounted
 * drive. Returns the other files. A folder that a link reaches outside the data folder does not count.
 */
export function createInClosedSubfolders<File extends { path: string }>(
  dataDir: string,
  files: readonly File[],
  create: (file: File) => void,
): readonly File[] {
  const owner = findOtherOwner(dataDir);
  if (owner === null) return files;

  const realDir = realpathSync(dataDir);
  const startDir = process.cwd();
  const others: File[] = [];

  for (const file of files) {
    const path = resolve(file.path);
    let dir = dirname(path);
    while (!existsSync(dir)) dir = dirname(dir);

    // The working directory stays the checked folder, even if the owner swaps a part of its path for a link.
    process.chdir(dir);
    try {
      const name = relative(dir, path);
      const isClosed = process.cwd().startsWith(realDir + sep) && !mayChange(owner, '.');

      // An entry that the search missed could be the owner's, or a link.
      const isNew = lstatSync(name.split(sep)[0]!, { throwIfNoEntry: false }) === undefined;
      if (isClosed && isNew) create({ ...file, path: name });
      else others.push(file);
    } finally {
      process.chdir(startDir);
    }
  }
  return others;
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
 * As `writeAsOwner`, for a new file that the user names and that may lie anywhere. It stays root's where the owner may not
 * write, as on a backup drive that is mounted or linked in the folder. `source` is the data folder whose secrets the file
 * holds: they go to no other folder's owner.
 */
export function writeOutput<T>(path: string, write: () => T, source?: string): T {
  const dir = findDataFolder(dirname(path));
  const isOwn = dir !== null && (source === undefined || realpathSync(dir) === realpathSync(source));
  return writeAsOwner(isOwn ? dir : null, write, () => write);
}

/** Judges the open file, because its path may meanwhile lead to another. Null if it is not the owner's. */
function readIfOwned(owner: Owner, path: string, maxBytes: number): Buffer | null {
  using file = openFile(path, 'r');
  const stats = fstatSync(file.fd);
  const isOwned = stats.uid === owner.uid && stats.isFile();
  return isOwned && stats.size <= maxBytes ? readFileLimited(file.fd, maxBytes) : null;
}

function readIfAllowed(owner: Owner, path: string, maxBytes: number): Buffer | null {
  try {
    return actAs(owner, () => readFileLimited(path, maxBytes));
  } catch (error) {
    if (!isDenied(error)) throw error;
    return null;
  }
}

/** Reads a data folder's files, and lists those that only root is known to have a right to. `lack` says why. */
export function createOwnerReader(dataDir: string) {
  const owner = findOtherOwner(dataDir);
  const isActing = owner !== null && canReach(owner, dataDir);
  const denied: string[] = [];

  function read(path: string, maxBytes: number): Buffer {
    if (owner === null) return readFileLimited(path, maxBytes);

    const bytes = (isActing ? readIfAllowed : readIfOwned)(owner, path, maxBytes);
    if (bytes === null) denied.push(path);
    return bytes ?? readFileLimited(path, maxBytes);
  }

  return { read, denied, lack: isActing ? 'cannot read' : 'does not own' };
}
