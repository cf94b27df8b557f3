/** Lets a command wait for the node that is starting in its data folder. */
import { setTimeout as delay } from 'node:timers/promises';
import { hasMark } from '../inputs/config/folder-marks.ts';
import { WattmeshError } from '../platform/util/errors.ts';
import { shellWord } from '../platform/util/shell-word.ts';
import { printNote } from './output.ts';

const POLL_MS = 50;

/** Returns at once unless a node is starting there. Throws NODE_START_TIMEOUT. */
export async function awaitStart(dataDir: string, seconds: number): Promise<void> {
  if (!(await hasMark(dataDir, 'starting'))) return;

  printNote(`waiting for the node in ${dataDir}, which is starting`);
  const endMs = performance.now() + 1000 * seconds;

  while (performance.now() < endMs) {
    await delay(POLL_MS);
    if (!(await hasMark(dataDir, 'starting'))) return;
  }

  throw new WattmeshError({
    code: 'NODE_START_TIMEOUT',
    message: `the node in ${dataDir} is still starting after ${seconds} s`,
    remedy: `try again later, or see what it does: wattmesh logs --data-dir ${shellWord(dataDir)}`,
  });
}
