/** Keeps the nodes of a paced testnet from starting on the system clock. */
import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { findOwningTestnet, pacedMarkPath } from '../../inputs/community/folder.ts';
import { isPacedByLauncher } from '../../platform/time/launcher-link.ts';
import { shellWord } from '../../platform/util/shell-word.ts';
import { usageError } from '../../platform/util/usage-error.ts';

/** A block in real time would move the chain from the past to the present for good. Throws USAGE. */
export function requireTestnetClock(dataDir: string): void {
  const dir = findOwningTestnet(dataDir);
  if (dir === null || !existsSync(pacedMarkPath(dir)) || isPacedByLauncher()) return;

  throw usageError(
    `${basename(resolve(dataDir))} belongs to a paced testnet; started alone, it would move the chain to the present for good`,
    `start it on the testnet's clock: wattmesh testnet up --dir ${shellWord(dir)}`,
  );
}
