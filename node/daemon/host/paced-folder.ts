/** Keeps a paced testnet's node from starting on the system clock, and describes the clock that it follows. */
import { basename, resolve } from 'node:path';
import { findOwningTestnet } from '../../inputs/community/folder.ts';
import { chainClock } from '../../platform/time/clock.ts';
import { isPacedByLauncher } from '../../platform/time/launcher-link.ts';
import { noteManualClock } from '../../platform/time/waiting.ts';
import { usageError } from '../../platform/util/usage-error.ts';
import type { NodeAccess } from '../access/node-access.ts';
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

/**
 * Finds the paced testnet that owns a data folder, and whose clock a command can advance. Undefined for any other,
 * including those of the kit and `testnet run`.
 */
function findPacedTestnet(dataDir: string): { dir: string; manualClock: boolean } | undefined {
  const dir = findOwningTestnet(dataDir);
  const mark = dir === null ? null : readPacedMark(dir);
  return mark === null ? undefined : { dir: dir!, manualClock: mark.manualClock === true };
}

export function watchPacedClock(dataDir: string): NodeAccess['pacedClock'] {
  if (chainClock.pace() === null) return undefined;

  const testnet = findPacedTestnet(dataDir);
  noteManualClock(testnet?.manualClock === true);

  const since = { chainMs: chainClock.wallMs(), realMs: performance.now() };
  return () => ({
    nowMs: chainClock.wallMs(),
    elapsedMs: chainClock.wallMs() - since.chainMs,
    realElapsedMs: Math.ceil(performance.now() - since.realMs),
    singleProcess: chainClock.jumps(),
    testnet,
  });
}
