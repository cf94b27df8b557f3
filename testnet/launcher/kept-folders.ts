/** The temporary folders that tests have kept. They hold keys and some megabytes each, so only the newest stay. */

import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isLackOfSpace } from '../../node/platform/files/no-space.ts';
import { inspectTestnet } from './inventory.ts';

export const TEMPORARY_PREFIX = 'wattmesh-testnet-';
const MAX_KEPT = 20;

/** It holds its folder's name, so that it says nothing of a copy or a renamed folder. */
const markPath = (dir: string): string => join(dir, 'kept');

/** When the folder was kept. Null for one that is in use, is another user's, or has just been pruned by a parallel test. */
function readKeptMs(dir: string): number | null {
  const path = markPath(dir);
  if (!existsSync(path)) return null;

  try {
    const { mtimeMs, uid } = statSync(path);
    const isOwn = uid === (process.getuid?.() ?? uid);
    return isOwn && readFileSync(path, 'utf8') === basename(dir) ? mtimeMs : null;
  } catch (error) {
    if (['ENOENT', 'EACCES'].includes((error as NodeJS.ErrnoException).code!)) return null;
    throw error;
  }
}

/** Marks a temporary folder as kept, and deletes the oldest kept ones beside it, unless somebody has started them again. */
export function keepFolder(dir: string): void {
  const others = readdirSync(dirname(dir), { withFileTypes: true })
    .filter(
      (entry) =>
        entry.isDirectory() && entry.name.startsWith(TEMPORARY_PREFIX) && entry.name !== basename(dir),
    )
    .flatMap(({ parentPath, name }) => {
      const path = join(parentPath, name);
      const keptMs = readKeptMs(path);
      return keptMs === null ? [] : { path, keptMs };
    });

  for (const { path } of others.sort((a, b) => b.keptMs - a.keptMs).slice(MAX_KEPT - 1)) {
    if (inspectTestnet(path).state === 'stopped') rmSync(path, { recursive: true, force: true });
  }

  try {
    writeFileSync(markPath(dir), basename(dir));
  } catch (error) {
    // A full disk may be why the test has failed. The folder then stays until somebody deletes it.
    if (!isLackOfSpace(error)) throw error;
  }
}

/** Takes a kept folder out of the clean-up for good. */
export function adoptFolder(dir: string): void {
  if (readKeptMs(dir) !== null) rmSync(markPath(dir), { force: true });
}
