/** Files in a process's folder say that a command stopped, paused or corrupted it, which tells that from a defect. */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { METERS, processFolder } from '../../inputs/community/folder.ts';

const MARK = 'stopped';
const CORRUPTED = 'corrupted';

/** The mark stays, because a node may meet the damage at any later start. */
export function markCorrupted(folder: string): void {
  writeFileSync(join(folder, CORRUPTED), '');
}

export function wasCorrupted(folder: string): boolean {
  return existsSync(join(folder, CORRUPTED));
}

export function markStopped(folder: string): void {
  writeFileSync(join(folder, MARK), '');
}

export function clearStopMark(folder: string): void {
  rmSync(join(folder, MARK), { force: true });
}

/** The marked or removed nodes of the testnet in `dir`, and `meters` if they are marked. */
export function listStopped(dir: string, nodes: readonly { name: string }[]): string[] {
  const names = [...nodes.map(({ name }) => name), METERS];
  const isRemoved = (name: string): boolean => name !== METERS && !existsSync(processFolder(dir, name));
  return names.filter((name) => isRemoved(name) || existsSync(join(processFolder(dir, name), MARK)));
}
