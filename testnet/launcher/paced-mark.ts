/**
 * Marks the folder of `testnet up --paced`. Its chain lies in the past, so a node that started in real time would move
 * it to the present for good. `clock.json` cannot be the mark, because finished runs hold one too.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { pacedMarkPath } from '../../node/inputs/community/folder.ts';
import { readJsonFile } from '../../node/inputs/config/json-file.ts';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { shellWord } from '../../node/platform/util/shell-word.ts';
import { livingSupervisor, type Testnet, writeClock, writeState } from './state.ts';

const PacedMark = z.object({ singleProcess: z.boolean() });
export type PacedMark = z.infer<typeof PacedMark>;

export const PACED_NOTE =
  'The clock is paced and shows a past date, so no guest or real meter can join: they need real time.';

/** The output of a paced testnet's supervisor. */
export const supervisorLogPath = (dir: string): string => join(dir, 'supervisor.log');

/** Null for any other testnet. */
export function readPacedMark(dir: string): PacedMark | null {
  return existsSync(pacedMarkPath(dir)) ? readJsonFile(pacedMarkPath(dir), PacedMark) : null;
}

/** Prepares a new testnet for its supervisor, which starts the clock at the genesis and then releases the miners. */
export function markPaced({ dir, manifest }: Testnet, mark: PacedMark): void {
  writeClock(dir, manifest.timeMs);
  writeState(dir, { version: 1, startedMs: Date.now(), supervisor: null, holdsMiners: true });
  writeFileAtomic(pacedMarkPath(dir), `${JSON.stringify(mark)}\n`);
}

/** Throws NODE_NOT_RUNNING for a paced testnet without its supervisor, which alone can start its processes. */
export function requireSupervisorIfPaced(dir: string): void {
  if (readPacedMark(dir) === null || livingSupervisor(dir) !== null) return;

  throw new WattmeshError({
    code: 'NODE_NOT_RUNNING',
    message: 'this paced testnet is stopped',
    remedy: `resume it: wattmesh testnet up --dir ${shellWord(dir)}`,
  });
}
