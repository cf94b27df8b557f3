/**
 * Writes that either complete or leave the file as it was. They use `writeFileSync`, which continues after a short
 * write; `writeSync` (and the `write-file-atomic` package, which calls it once) silently truncates on a full disk.
 */
import { randomBytes } from 'node:crypto';
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { requireFolder } from './folder-watch.ts';
import { atEntry, changeIfSupported, type Ids, removeFile } from './stand-in.ts';

export interface AtomicWriteOptions {
  /** Permissions before the umask. Default: those of the replaced file, or 0o666. */
  mode?: number;
  /** Only the owner can read a new file. Unlike `mode`, this keeps the permissions of a replaced one. */
  isPrivate?: boolean;
  /** Fail with EEXIST instead of replacing a file. */
  exclusive?: boolean;
}

/** A file under construction. Call `close` in a `finally`: without a `commit` it discards the content. */
export interface AtomicFile {
  write(data: string | Uint8Array): void;
  commit(): void;
  close(): void;
}

const DESCRIPTOR_PATH = /^\/(dev\/(stdout|stderr|fd\/\d+)|proc\/[^/]+\/fd\/\d+)$/;
const TEMPORARY_SUFFIX = /^(\.[0-9a-f]{8})?\.tmp$/;
/** Windows, some network file systems and write-only directories cannot sync a directory. */
const SYNC_UNSUPPORTED = ['EISDIR', 'EPERM', 'EACCES', 'EINVAL', 'ENOTSUP'];

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? '';

/** Makes the creations and renames in a directory survive a power loss. */
export function syncDirectory(dir: string): void {
  let fd: number | undefined;
  try {
    fd = openSync(dir, 'r');
    fsyncSync(fd);
  } catch (error) {
    if (!SYNC_UNSUPPORTED.includes(codeOf(error))) throw error;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

/** Windows refuses a rename while a reader or a virus scanner has the file open. */
const HELD_OPEN = ['EPERM', 'EACCES', 'EBUSY'];
const RENAME_WAITS_MS = [10, 20, 50, 100, 200, 400, 800];

/** Renames a file or folder. On Windows it waits briefly for other programs to close it, then throws EBUSY. */
export function renameWhenFree(from: string, to: string): void {
  for (let attempt = 0; ; attempt++) {
    try {
      return renameSync(from, to);
    } catch (error) {
      const isHeld = process.platform === 'win32' && HELD_OPEN.includes(codeOf(error));
      // Windows gives the same codes for a folder that exists already.
      if (!isHeld || statSync(to, { throwIfNoEntry: false })?.isDirectory()) throw error;

      const waitMs = RENAME_WAITS_MS[attempt];
      if (waitMs === undefined) throw Object.assign(error as Error, { code: 'EBUSY' });
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, waitMs);
    }
  }
}

/** Resolves the symbolic links at `path`, even if the target does not exist. Throws ELOOP. */
export function followLinks(path: string): string {
  if (statSync(path, { throwIfNoEntry: false })) return realpathSync.native(path);
  if (!lstatSync(path, { throwIfNoEntry: false })) return path;
  return followLinks(resolve(realpathSync.native(dirname(path)), readlinkSync(path)));
}

/** Attaches `path` to errors: descriptor calls report no path, and other calls report the temporary file. */
function naming<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw Object.assign(error as Error, { path });
  }
}

function inheritAccess(fd: number, replaced: Stats, mode: number | undefined): void {
  changeIfSupported(() => {
    if (mode === undefined) fchmodSync(fd, replaced.mode & 0o777);
    // A command run with sudo must not change the file's owner.
    if (process.getuid?.() === 0) fchownSync(fd, replaced.uid, replaced.gid);
  });
}

/** `writeFileAtomic` for content that is produced piece by piece. */
export function openAtomicFile(path: string, options: AtomicWriteOptions = {}): AtomicFile {
  return openFor(null, path, options);
}

/** For an owner, root only ever creates a file and renames it, because neither follows a link. */
function openFor(owner: Ids | null, path: string, options: AtomicWriteOptions): AtomicFile {
  requireFolder(path);

  const { mode, exclusive = false } = options;
  const replaced = owner === null ? statSync(path, { throwIfNoEntry: false }) : undefined;
  // Pipes and devices cannot be replaced. For an exclusive write, opening the path itself raises EEXIST.
  const isDirect =
    replaced !== undefined && (exclusive || !replaced.isFile() || DESCRIPTOR_PATH.test(resolve(path)));
  const target = exclusive || isDirect || owner !== null ? path : followLinks(path);
  // A rename ignores write protection. Secrets, which come with a mode, are often read-only and still replaced.
  const isProtected = replaced !== undefined && (replaced.mode & 0o222) === 0;
  if (isProtected && !isDirect && mode === undefined) accessSync(path, constants.W_OK);
  const written = isDirect ? path : `${target}.${randomBytes(4).toString('hex')}.tmp`;
  const flags = isDirect && !exclusive ? 'w' : 'wx';
  const newMode = options.isPrivate ? 0o600 : 0o666;
  const fd = naming(path, () => openSync(written, flags, mode ?? (replaced?.mode ?? newMode) & 0o777));

  function commit(): void {
    if (isDirect) return;
    if (replaced !== undefined) inheritAccess(fd, replaced, mode);
    if (owner !== null) changeIfSupported(() => fchownSync(fd, owner.uid, owner.gid));
    fsyncSync(fd);
    // Reserves the name. A hard link would do so in one step, but FAT backup drives have none.
    if (exclusive) closeSync(openSync(target, 'wx', 0o600));
    renameWhenFree(written, target);
    syncDirectory(dirname(target));
  }

  return {
    write: (data) => naming(path, () => writeFileSync(fd, data)),
    commit: () => naming(path, commit),
    close() {
      closeSync(fd);
      if (!isDirect) rmSync(written, { force: true });
    },
  };
}

/** Writes and syncs a temporary file, renames it over `path` (following links), and syncs the directory. */
export function writeFileAtomic(
  path: string,
  data: string | Uint8Array,
  options: AtomicWriteOptions = {},
): void {
  atEntry(path, (entry, owner) => {
    const file = openFor(owner, entry, options);
    try {
      file.write(data);
      file.commit();
    } finally {
      file.close();
    }
  });
}

/** Creates all of the files or, after an error, none, so that the command can be repeated. Never replaces a file. */
export function createFiles(
  files: readonly { path: string; text: string | Uint8Array; mode?: number }[],
): void {
  for (const [index, { path, text, ...options }] of files.entries()) {
    try {
      writeFileAtomic(path, text, { ...options, exclusive: true });
    } catch (error) {
      for (const created of files.slice(0, index)) removeFile(created.path);
      throw error;
    }
  }
}

/** Removes the temporary files that killed writers of `path` left. No other writer may be running. */
export function removeTemporaryFiles(path: string): void {
  requireFolder(path);

  atEntry(path, (entry, owner) => {
    const target = owner === null ? followLinks(entry) : entry;
    const dir = dirname(target);
    const base = basename(target);
    if (!existsSync(dir)) return;
    for (const name of readdirSync(dir)) {
      if (name.startsWith(base) && TEMPORARY_SUFFIX.test(name.slice(base.length))) rmSync(join(dir, name));
    }
  });
}

/** Appends all of `text` or none of it, so that a later line never continues a partial one. One writer at a time. */
export function appendFileAtomic(
  file: string | number,
  text: string,
  options: { sync?: boolean } = {},
): void {
  if (typeof file === 'string') requireFolder(file);

  const fd = typeof file === 'number' ? file : openSync(file, 'a');
  try {
    const { size } = fstatSync(fd);
    try {
      writeFileSync(fd, text);
      if (options.sync) fsyncSync(fd);
    } catch (error) {
      ftruncateSync(fd, size);
      throw fd === file ? error : Object.assign(error as Error, { path: file });
    }
  } finally {
    if (fd !== file) closeSync(fd);
  }
}
