/** Finds the path that keeps the effective user from starting a node, and says how to correct it. */

import { lstatSync, realpathSync, type Stats, statSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { type DataFolder, dataFolder } from '../../../inputs/config/data-folder.ts';
import { readNodeConfig } from '../../../inputs/config/layers.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import { formatChown, nameUser, statIfReachable } from '../../../platform/files/folder-owner.ts';
import { ENTER, findRefusal, READ, readJudgedUser, WRITE } from '../../../platform/files/path-access.ts';
import { isBug } from '../../../platform/util/bugs.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { isInside } from '../backup-record.ts';
import { listConfiguredNeeds, listFirstNeeds, type Need } from './needs.ts';

const accessError = (path: string, message: string, remedy: string): WattmeshError =>
  new WattmeshError({ code: 'FILE_ACCESS', message, remedy, details: { path } });

/** The path itself, or the nearest folder above it that this user can see. */
export function findVisible(path: string): string {
  return statIfReachable(path) !== null || dirname(path) === path ? path : findVisible(dirname(path));
}

/** The user's own folder to which a link such as `chain` leads, if it holds `path`; otherwise null. */
function findOwnLinkedFolder(root: string, path: string, uid: number): string | null {
  if (!isInside(root, path)) return null;

  const entry = join(root, relative(root, path).split(sep)[0]!);
  const stats = statIfReachable(entry);
  return stats?.isDirectory() && stats.uid === uid && isInside(realpathSync(entry), realpathSync(path))
    ? entry
    : null;
}

function adviseAccess({ path, rights }: Need, stats: Stats, root: string): string {
  const uid = readJudgedUser();
  if (uid === undefined) return 'give this user access to it';

  const user = nameUser(uid);
  const letters = [rights & READ && 'r', rights & WRITE && 'w', rights & ENTER && 'x']
    .filter(Boolean)
    .join('');
  if (stats.uid === uid) return `run: chmod u+${letters} ${shellWord(path)}`;

  // Advice to take over a folder such as /etc, or another user's node, would do harm.
  const folder = statIfReachable(root);
  if (folder === null && rights === ENTER)
    return `give user ${user} access to it; if the node runs in a container, run this command there`;
  if (folder === null || !isInside(realpathSync(root), realpathSync(path))) {
    const linked = findOwnLinkedFolder(root, path, uid);
    return linked === null
      ? `give user ${user} access to it, or choose another place`
      : `as root, run: ${formatChown(user, linked)}`;
  }

  const chown = `as root, run: ${formatChown(user, root)}`;
  return [0, uid].includes(folder.uid)
    ? chown
    : `run the node and this command as user ${nameUser(folder.uid)}, who owns the data folder; to take it over instead, ${chown}`;
}

function checkRights(need: Need, stats: Stats, root: string): WattmeshError | null {
  const { path, rights } = need;
  const code = findRefusal(path, stats, rights);
  // A running node deletes its database's files at any time.
  if (code === null || code === 'ENOENT') return null;

  if (code === 'EROFS')
    return accessError(
      path,
      `${path} is on a read-only file system`,
      'mount it writable, or choose another place',
    );

  const verb = rights & WRITE ? 'write to' : need.kind === 'file' ? 'read' : 'enter';
  const mode = (stats.mode & 0o777).toString(8).padStart(4, '0');
  const uid = readJudgedUser();
  const user = uid === undefined ? 'this user' : `user ${nameUser(uid)}`;
  const message = `${user} cannot ${verb} ${path} (owner ${nameUser(stats.uid)}, mode ${mode})`;
  return accessError(path, message, adviseAccess(need, stats, root));
}

function checkUnseen({ path, kind, isRequired }: Need, code: string | undefined, root: string) {
  const above = findVisible(path);
  const stats = statSync(above);
  if (!stats.isDirectory())
    return accessError(above, `${above} is not a folder`, 'move the file away, or choose another place');

  const closed = checkRights({ path: above, kind: 'folder', rights: ENTER }, stats, root);
  if (closed !== null) return closed;

  // A link to a missing file only means that the file is missing. One to a folder may be an unmounted disk.
  const isLink = lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  if (isLink && (kind === 'folder' || code !== 'ENOENT')) {
    const remedy = 'mount its disk, give this user access to its target, or correct the link';
    return accessError(path, `the link ${path} cannot be followed (${code})`, remedy);
  }

  return isRequired
    ? accessError(path, `${path} is missing`, 'restore it, or correct the setting or link that names it')
    : null;
}

/** Null if the need is met. `root` is the data folder. */
export function checkNeed(need: Need, root: string): WattmeshError | null {
  const { path, kind } = need;
  let stats: Stats;
  try {
    stats = statSync(path);
  } catch (error) {
    return checkUnseen(need, (error as NodeJS.ErrnoException).code, root);
  }

  if (stats.isDirectory() !== (kind === 'folder'))
    return accessError(path, `${path} is not a ${kind}`, 'move it away, or choose another data folder');
  return checkRights(need, stats, root);
}

/** The first path that would stop a start; null if there is none. Without `config`, only those that every node needs. */
export function findAccessProblem(folder: DataFolder, config: NodeConfig | null): WattmeshError | null {
  for (const need of [...listFirstNeeds(folder), ...(config ? listConfiguredNeeds(folder, config) : [])]) {
    const problem = checkNeed(need, folder.root);
    if (problem !== null) return problem;
  }
  return null;
}

const PATH_CODES = ['EACCES', 'EPERM', 'EISDIR', 'EEXIST', 'ELOOP', 'STORE_NO_PERMISSION'];

/** The error itself or the first of its causes that a path's rights or kind can explain. */
function findPathCause(error: unknown): NodeJS.ErrnoException | null {
  if (!(error instanceof Error)) return null;
  return PATH_CODES.includes((error as NodeJS.ErrnoException).code ?? '')
    ? error
    : findPathCause(error.cause);
}

/** Gives an error about a path the cause and remedy that `doctor` finds. A `WattmeshError` keeps its code. */
export function explainPathError(error: unknown, folder: DataFolder, config: NodeConfig | null): unknown {
  const cause = findPathCause(error);
  if (cause === null) return error;

  const { path } = cause;
  const isFile = path !== undefined && statIfReachable(path)?.isFile();
  const unreadable = isFile ? checkNeed({ path, kind: 'file', rights: READ }, folder.root) : null;
  const problem = unreadable ?? findAccessProblem(folder, config);
  if (problem === null) return error;

  const { code, details } = error instanceof WattmeshError ? error : problem;
  return new WattmeshError({ code, message: problem.message, remedy: problem.remedy, details, cause: error });
}

/** `explainPathError` for the error of a start, which had these `--set` values. */
export function explainFailedStart(error: unknown, dataDir: string, settings: readonly string[]): unknown {
  if (findPathCause(error) === null) return error;

  const folder = dataFolder(dataDir);
  let config: NodeConfig | null = null;
  try {
    config = readNodeConfig({ path: folder.config, env: process.env, settings }).config;
  } catch (unread) {
    // The settings may be the very file that stopped the start.
    if (isBug(unread)) throw unread;
  }

  return explainPathError(error, folder, config);
}
