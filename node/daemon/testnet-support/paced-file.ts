/** `paced.json`: marks the folder of `testnet up --paced`, and one that `testnet save` wrote. */
import { existsSync } from 'node:fs';
import * as z from 'zod';
import { pacedMarkPath } from '../../inputs/community/folder.ts';
import { readJsonFile } from '../../inputs/config/json-file.ts';
import { shellWord } from '../../platform/util/shell-word.ts';
import { usageError } from '../../platform/util/usage-error.ts';

const PacedMark = z.object({
  singleProcess: z.boolean(),
  /** The clock stands between requests. */
  manualClock: z.boolean().optional(),
  /** Only copies of this folder may run. */
  saved: z.boolean().optional(),
});
export type PacedMark = z.infer<typeof PacedMark>;

/** Reads `paced.json`; null if the testnet has none. */
export function readPacedMark(dir: string): PacedMark | null {
  return existsSync(pacedMarkPath(dir)) ? readJsonFile(pacedMarkPath(dir), PacedMark) : null;
}

export function hasManualClock(dir: string): boolean {
  return readPacedMark(dir)?.manualClock === true;
}

/** The command that starts a stopped testnet. */
export function formatResume(dir: string): string {
  return `wattmesh testnet up ${readPacedMark(dir)?.saved ? '--from' : '--dir'} ${shellWord(dir)}`;
}

/** Refuses to run or change a saved testnet. Throws USAGE. */
export function refuseSaved(dir: string): void {
  if (!readPacedMark(dir)?.saved) return;

  throw usageError(
    `${dir} holds a saved testnet, which must stay as it is`,
    `start a copy of it: ${formatResume(dir)}`,
  );
}
