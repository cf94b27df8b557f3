/** Files in a process's folder say that a command stopped, paused, saved, corrupted or attacked it, which tells that from a defect. */
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findOwningTestnet, METERS, processFolder } from '../../inputs/community/folder.ts';
import { requireFolder } from '../../platform/files/folder-watch.ts';

const MARK = 'stopped';
const CORRUPTED = 'corrupted';
const ATTACKED = 'attacked';
const SAVED = 'saved';
const ENDED = 'ended';

/** Throws FOLDER_GONE. */
function locateForWriting(folder: string, name: string): string {
  requireFolder(folder);
  return join(folder, name);
}

/** The mark stays as long as the database, because a node may meet the damage at any later start. */
export function markCorrupted(folder: string): void {
  writeFileSync(locateForWriting(folder, CORRUPTED), '');
}

export function wasCorrupted(folder: string): boolean {
  return existsSync(join(folder, CORRUPTED));
}

export function clearCorruptionMark(folder: string): void {
  rmSync(locateForWriting(folder, CORRUPTED), { force: true });
}

/** Not in the journal, which has one writer, and whose unknown entries an earlier release takes for damage. */
export function markAttack(folder: string, edge: 'from' | 'until', chainMs: number): void {
  appendFileSync(locateForWriting(folder, ATTACKED), `${edge} ${Math.floor(chainMs)}\n`);
}

/** Lists the attacks on a node. An attack without an end is still going on. */
export function listAttacks(folder: string): { fromMs: number; untilMs: number | null }[] {
  const path = join(folder, ATTACKED);
  const text = existsSync(path) ? readFileSync(path, 'utf8') : '';

  return [...text.matchAll(/from (\d+)\n(?:until (\d+)\n)?/g)].map(([, from, until]) => ({
    fromMs: Number(from),
    untilMs: until === undefined ? null : Number(until),
  }));
}

export function markStopped(folder: string): void {
  writeFileSync(locateForWriting(folder, MARK), '');
}

/** The stop mark of a paused process holds its pid, so that it says nothing of a later process. Returns its path. */
export function markPaused(folder: string, pid: number): string {
  const path = locateForWriting(folder, MARK);
  writeFileSync(path, String(pid));
  return path;
}

export function isMarkedPaused(folder: string, pid: number): boolean {
  try {
    return readFileSync(join(folder, MARK), 'utf8') === String(pid);
  } catch (error) {
    // The Finder leaves files of its own among the nodes' folders.
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return false;
    throw error;
  }
}

/** Says that a testnet's node has ended, although this process runs on for other nodes. Any other node gets no mark. */
export function markEnded(folder: string): void {
  if (findOwningTestnet(folder) !== null) writeFileSync(locateForWriting(folder, ENDED), String(process.pid));
}

export function isMarkedEnded(folder: string, pid: number): boolean {
  const path = join(folder, ENDED);
  return existsSync(path) && readFileSync(path, 'utf8') === String(pid);
}

export function clearEndMark(folder: string): void {
  rmSync(locateForWriting(folder, ENDED), { force: true });
}

export function clearStopMark(folder: string): void {
  rmSync(locateForWriting(folder, MARK), { force: true });
}

/**
 * Says that a node's next start follows a save. In the original, the mark holds the pid of the saving process: if that
 * is killed, the next start is an ordinary one. A copy's mark holds for any start.
 */
export function markSaved(folder: string, saverPid?: number): void {
  writeFileSync(locateForWriting(folder, SAVED), String(saverPid ?? ''));
}

/** Removes that mark, so that it applies to one start only. Returns whether it held for a start by `starterPid`. */
export function takeSaveMark(folder: string, starterPid = process.ppid): boolean {
  const path = locateForWriting(folder, SAVED);
  if (!existsSync(path)) return false;

  const saverPid = readFileSync(path, 'utf8');
  rmSync(path, { force: true });
  return saverPid === '' || saverPid === String(starterPid);
}

/** The marked or removed nodes of the testnet in `dir`, and `meters` if they are marked. */
export function listStopped(dir: string, nodes: readonly { name: string }[]): string[] {
  const names = [...nodes.map(({ name }) => name), METERS];
  const isRemoved = (name: string): boolean => name !== METERS && !existsSync(processFolder(dir, name));
  return names.filter((name) => isRemoved(name) || existsSync(join(processFolder(dir, name), MARK)));
}
