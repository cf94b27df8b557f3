/** Keeps the nodes of a paced testnet from starting on the system clock. */
import { basename, resolve } from 'node:path';
import { findOwningTestnet } from '../../inputs/community/folder.ts';
import { isPacedByLauncher } from '../../platform/time/launcher-link.ts';
import { usageError } from '../../platform/util/usage-error.ts';
import { formatResume, readPacedMark, refuseSaved } from '../testnet-support/paced-file.ts';

/**
 * Refuses to start a paced testnet's node without its launcher. A block in real time would move the chain from the past
 * to the present for good. Throws USAGE.
 */
export function requireTestnetClock(dataDir: string): void {
  const dir = findOwningTestnet(dataDir);
  if (dir === null || readPacedMark(dir) === null) return;

  refuseSaved(dir);
  if (isPacedByLauncher()) return;

  throw usageError(
    `${basename(resolve(dataDir))} belongs to a paced testnet; started alone, it would move the chain to the present for good`,
    `start it on the testnet's clock: ${formatResume(dir)}`,
  );
}
