/**
 * Marks the folder of `testnet up --paced`. Its chain lies in the past, so a node that started in real time would move
 * it to the present for good. `clock.json` cannot be the mark, because finished runs hold one too.
 */
import { join } from 'node:path';
import {
  formatResume,
  type PacedMark,
  readPacedMark,
  refuseSaved,
} from '../../node/daemon/testnet-support/paced-file.ts';
import { pacedMarkPath } from '../../node/inputs/community/folder.ts';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { livingSupervisor, type Testnet, writeClock, writeState } from './state.ts';

export { type PacedMark, readPacedMark };

export const PACED_NOTE =
  'Blocks are dated in the past by a simulated clock, so outside nodes and real meters cannot join.';

/** The output of a paced testnet's supervisor. */
export const supervisorLogPath = (dir: string): string => join(dir, 'supervisor.log');

export function writePacedMark(dir: string, mark: PacedMark): void {
  writeFileAtomic(pacedMarkPath(dir), `${JSON.stringify(mark)}\n`);
}

/** Prepares a new testnet for its supervisor, which starts the clock at the genesis and then releases the miners. */
export function markPaced({ dir, manifest }: Testnet, mark: PacedMark): void {
  writeClock(dir, manifest.timeMs);
  writeState(dir, { version: 1, startedMs: Date.now(), supervisor: null, holdsMiners: true });
  writePacedMark(dir, mark);
}

/**
 * Requires a paced testnet's supervisor to be running, since it alone can start the processes. Throws NODE_NOT_RUNNING.
 */
export function requireSupervisorIfPaced(dir: string): void {
  if (readPacedMark(dir) === null || livingSupervisor(dir) !== null) return;

  refuseSaved(dir);
  throw new WattmeshError({
    code: 'NODE_NOT_RUNNING',
    message: 'this paced testnet is stopped',
    remedy: `resume it: ${formatResume(dir)}`,
  });
}
