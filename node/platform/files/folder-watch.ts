/**
 * Notices that the folder of a long-lived process was deleted, moved or replaced, and from then on refuses writes below
 * its path, which may already belong to another node or testnet. The loss of an open database in it counts the same.
 */
import { type BigIntStats, closeSync, fstatSync, mkdirSync, openSync, statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { resolve, sep } from 'node:path';
import { WattmeshError } from '../util/errors.ts';
import { AppendedFile } from './appended-file.ts';

/** Real ms between checks, and between the two failed checks that make a folder gone. */
const POLL_MS = 1000;
const CONFIRM_MS = 1000;

/** What a user must be told about a database that is gone. */
export interface DatabaseLoss {
  /** What it held, as a noun phrase. */
  readonly contents: string;
  /** What to do if it cannot be put back. */
  readonly remedy: string;
}

/** `paused`: its owner may be deleting it. `lost`: its owner found a write missing. */
type FileState = 'watched' | 'paused' | 'lost';

export interface WatchedFile {
  /** Whether it is intact and longer than at the last call. True if nothing watches it, null if it could not be opened. */
  hasGrown(): boolean | null;
  setState(state: FileState): void;
  /** As `requireFolder`, but it looks at the other folders and files only if this one is suspect. */
  require(): void;
  release(): void;
}

interface HeldFolder {
  readonly path: string;
  /** Set if `path` is a file of an open database. */
  database?: DatabaseLoss & { readonly dir: string };
  content?: AppendedFile;
  state?: FileState;
  /** Keeps a new folder from getting the inode of this one. Null if it cannot be opened: then only its path counts. */
  readonly fd: number | null;
  /** What its path led to when it was opened. */
  readonly opened: BigIntStats | null;
}

interface Watch {
  readonly root: string;
  /** The root, and then its watched subfolders and databases. */
  readonly folders: Set<HeldFolder>;
  readonly onGone: (error: WattmeshError) => void;
  error: WattmeshError | null;
}

const watches = new Set<Watch>();
let isPolling = false;

function holdFolder(path: string): HeldFolder {
  try {
    const opened = statSync(path, { bigint: true });
    return { path, opened, fd: openSync(path, 'r') };
  } catch {
    return { path, opened: null, fd: null };
  }
}

function releaseFolder({ folders }: Watch, folder: HeldFolder): void {
  if (folders.delete(folder) && folder.fd !== null) closeSync(folder.fd);
}

/** Any other error, such as a denied access or a failing disk, does not show that a folder is gone. */
function isMissing(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ENOENT' || code === 'ENOTDIR';
}

const isSame = (a: BigIntStats, b: BigIntStats): boolean => a.dev === b.dev && a.ino === b.ino;

/**
 * Either comparison alone could stop a healthy process. On Windows, some versions of Node.js give a path and its
 * descriptor different device numbers. An overlay file system may renumber a folder at the first write.
 */
function isAnother({ fd, opened }: HeldFolder, found: BigIntStats): boolean {
  if (fd === null || opened === null || isSame(opened, found)) return false;
  return !isSame(fstatSync(fd, { bigint: true }), found);
}

function hasChanged(folder: HeldFolder, found: BigIntStats): boolean {
  if (folder.state === 'lost' || isAnother(folder, found)) return true;

  const { content } = folder;
  return content !== undefined && !content.isUnchanged(found) && !content.verify();
}

function isAbsent(folder: HeldFolder): boolean {
  if (folder.state === 'paused') return false;
  try {
    return hasChanged(folder, statSync(folder.path, { bigint: true }));
  } catch (error) {
    return isMissing(error);
  }
}

const findAbsent = ({ folders }: Watch): HeldFolder | undefined => [...folders].find(isAbsent);
const listIntact = (): Watch[] => [...watches].filter(({ error }) => error === null);

/** Both paths are resolved. A folder lies within itself. */
function isWithin(path: string, folder: string): boolean {
  return path.startsWith(folder) && (path.length === folder.length || path[folder.length] === sep);
}

const listCovering = (path: string): Watch[] => [...watches].filter(({ root }) => isWithin(path, root));

export function goneError(path: string): WattmeshError {
  return new WattmeshError({
    code: 'FOLDER_GONE',
    message: `stopped because the folder ${path} was deleted, moved or replaced`,
    remedy: 'if it was moved, start again with its new path',
    details: { path },
  });
}

/** A folder that is gone explains the loss of the databases in it. */
function explainLoss(absent: readonly HeldFolder[]): WattmeshError {
  const folder = absent.find(({ database }) => database === undefined);
  if (folder !== undefined) return goneError(folder.path);

  const lost = [...new Map(absent.map(({ database }) => [database!.dir, database!])).values()];
  const causes = lost.map(
    ({ dir, contents }) => `the database ${dir} was deleted, emptied or replaced, with ${contents}`,
  );
  const remedies = lost.map(({ remedy }) => remedy).join('; ');
  return new WattmeshError({
    code: 'FOLDER_GONE',
    message: `stopped because ${causes.join('; and ')}`,
    remedy: `put back what was only moved, unless the node has started again and so has a newer database; otherwise ${remedies}`,
    details: { path: lost[0]!.dir },
  });
}

/**
 * Checks all folders twice. It blocks the thread in between, so that nothing is written while a folder's fate is open.
 * One wait serves all the nodes of a process.
 */
function confirmLosses(): void {
  const suspects = listIntact().filter(findAbsent);
  if (suspects.length === 0) return;

  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, CONFIRM_MS);

  for (const watch of suspects) {
    const absent = [...watch.folders].filter(isAbsent);
    if (absent.length > 0) watch.error = explainLoss(absent);
  }
  for (const { error, onGone } of suspects) if (error !== null) onGone(error);
}

function pollFolder({ folders }: Watch, folder: HeldFolder): Promise<boolean> {
  return stat(folder.path, { bigint: true })
    .then((found) => folders.has(folder) && folder.state !== 'paused' && hasChanged(folder, found))
    .catch(isMissing);
}

/** Asynchronous, so that a slow disk does not hold up the event loop. Calls that start together wake the thread pool once. */
async function pollFolders(): Promise<void> {
  const polls = listIntact().flatMap((watch) => [...watch.folders].map((one) => pollFolder(watch, one)));
  if ((await Promise.all(polls)).includes(true)) confirmLosses();
}

/** A real timer, because a testnet's clock may stand. It keeps no process alive. */
function schedulePoll(): void {
  isPolling = listIntact().length > 0;
  if (isPolling) setTimeout(() => void pollFolders().finally(schedulePoll), POLL_MS).unref();
}

/**
 * Watches a folder until the returned function is called. `onGone` is called once, and before any other code runs, so it
 * may end the process. If it does not, `requireFolder` throws for as long as the watch lasts.
 */
export function watchFolder(dir: string, onGone: (error: WattmeshError) => void): () => void {
  const root = resolve(dir);
  const watch: Watch = { root, folders: new Set([holdFolder(root)]), onGone, error: null };
  watches.add(watch);
  if (!isPolling) schedulePoll();

  return () => {
    watches.delete(watch);
    for (const folder of watch.folders) releaseFolder(watch, folder);
  };
}

/** Does nothing outside a watched folder, as in a command that opens a store for a moment. */
function addToWatch(path: string): { held?: HeldFolder; watch?: Watch; release(): void } {
  const [innermost] = listCovering(resolve(path)).sort((a, b) => b.root.length - a.root.length);
  if (innermost === undefined) return { release() {} };

  const held = holdFolder(resolve(path));
  innermost.folders.add(held);
  return { held, watch: innermost, release: () => releaseFolder(innermost, held) };
}

/** Until the returned function is called, the watched folder around `dir`, if there is one, is also gone when `dir` is. */
export const watchSubfolder = (dir: string): (() => void) => addToWatch(dir).release;

/**
 * As `watchSubfolder`, for a file to which the database in `dir` only appends. The paths must not be resolved, because a
 * link may lead out of the watched folder.
 */
export function watchDatabaseFile(dir: string, file: string, loss: DatabaseLoss): WatchedFile {
  const { held, watch, release } = addToWatch(file);
  if (held === undefined) return { hasGrown: () => true, setState() {}, require() {}, release };

  held.database = { ...loss, dir: resolve(dir) };
  if (held.fd !== null) held.content = new AppendedFile(held.fd);

  const { content } = held;
  let size = content?.size ?? 0;
  return {
    hasGrown() {
      // A released descriptor may already belong to another file.
      if (!watch?.folders.has(held)) return true;
      if (content === undefined) return null;
      if (!content.verify() || content.size === size) return false;
      size = content.size;
      return true;
    },
    setState(state) {
      if (held.state !== 'lost') held.state = state;
    },
    require() {
      if (isAbsent(held)) requireFolder(file);
    },
    release,
  };
}

/** Whether a write to the path depends on it. A database matters to the paths in it and to the folders that hold it. */
function affects({ database }: HeldFolder, path: string): boolean {
  return database === undefined || isWithin(path, database.dir) || isWithin(database.dir, path);
}

/**
 * Checks the watched folders around `path` now. Returns the error of one that is gone, or null. The loss of a database
 * elsewhere in them is left to its own next write, and to the poll.
 */
export function checkFolder(path: string): WattmeshError | null {
  if (watches.size === 0) return null;

  const inner = resolve(path);
  const covering = listCovering(inner);
  const isSuspect = ({ error, folders }: Watch): boolean =>
    error === null && folders.values().some((folder) => affects(folder, inner) && isAbsent(folder));

  if (covering.some(isSuspect)) confirmLosses();
  return covering.find(({ error }) => error !== null)?.error ?? null;
}

/** Call it before `path` is written or deleted, or before acting on its content. Throws FOLDER_GONE. */
export function requireFolder(path: string): void {
  const error = checkFolder(path);
  if (error !== null) throw error;
}

/** Creates a folder with its parents, but never a watched one again. Throws FOLDER_GONE. */
export function createFolder(path: string, options: { mode?: number } = {}): void {
  requireFolder(path);
  mkdirSync(path, { ...options, recursive: true });
}
