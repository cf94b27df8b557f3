/**
 * Tells other processes that a node is starting in a data folder, or still holds it. A mark ends with its process, so
 * a killed node leaves none. It cannot be seen from outside a container.
 */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { isLocked, type Release, takeLock } from '../../platform/files/socket-lock.ts';
import { identifyFolder } from './folder-identity.ts';

/** `starting`: the node will answer without anybody's help. `held`: it has not yet closed its files. */
type Mark = 'starting' | 'held';

/** `wattmesh start` sets the first mark, and the daemon clears it. They are separate bundles in one process. */
const shared: typeof globalThis & { wattmeshMarks?: Map<string, Release> } = globalThis;
shared.wattmeshMarks ??= new Map();
const ownMarks = shared.wattmeshMarks;

function nameLock(root: string, mark: Mark): string {
  const identity = JSON.stringify([mark, identifyFolder(root)]);
  return createHash('sha256').update(identity).digest('hex').slice(0, 32);
}

/** False if another process has set this mark. A missing folder gets none; its start reports that. */
export async function setMark(root: string, mark: Mark): Promise<boolean> {
  const key = `${mark} ${resolve(root)}`;
  if (ownMarks.has(key) || !existsSync(root)) return true;

  const release = await takeLock(nameLock(root, mark));
  if (release !== null) ownMarks.set(key, release);
  return release !== null;
}

/** Does nothing if this process has not set the mark. */
export async function clearMark(root: string, mark: Mark): Promise<void> {
  const key = `${mark} ${resolve(root)}`;
  const release = ownMarks.get(key);
  ownMarks.delete(key);
  await release?.();
}

export async function hasMark(root: string, mark: Mark): Promise<boolean> {
  return existsSync(root) && isLocked(nameLock(root, mark));
}

/** Runs `work`, which may take as long as a person does, while no command waits for the start. */
export async function pauseStart<T>(root: string, work: () => Promise<T>): Promise<T> {
  await clearMark(root, 'starting');
  const result = await work();
  // `start --detach` held the mark before the pause, and has returned since.
  await setMark(root, 'starting');
  return result;
}
