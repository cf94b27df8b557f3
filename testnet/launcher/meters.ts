/** The process that simulates every home of a testnet: each meter publishes to the broker of its own node. */

import { existsSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { clearStopMark } from '../../node/daemon/testnet-support/stop-marks.ts';
import { METERS, METERS_CONNECTED_FILE, processFolder } from '../../node/inputs/community/folder.ts';
import { createFolder } from '../../node/platform/files/folder-watch.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { waitUntil } from '../setup/wait.ts';
import type { StartOptions } from './launcher.ts';
import { readLogTail } from './log-lines.ts';
import { isRunning, type ProcessRecord, spawnProcess } from './processes.ts';
import { readNodeProcess, type Testnet, writeNodeProcess } from './state.ts';

const POLL_MS = 50;
const CRASH_LINES = 5;

/** The meters' process; null if it does not run. */
export function runningMeters(dir: string): ProcessRecord | null {
  const record = readNodeProcess(dir, METERS);
  return record !== null && isRunning(record) ? record : null;
}

export function hasMeters({ nodes }: Testnet['manifest']): boolean {
  return nodes.some(({ mqttPort, meter }) => mqttPort !== null && meter === undefined);
}

/** Starts the meters' process, unless it runs or no node of the testnet reads a simulated meter. */
export async function startMeters(
  { dir, manifest }: Testnet,
  options: Pick<StartOptions, 'nodeScript' | 'bound' | 'pacer' | 'singleProcess'>,
): Promise<ProcessRecord | null> {
  const running = runningMeters(dir);
  if (running !== null || !hasMeters(manifest)) return running;

  const folder = processFolder(dir, METERS);
  createFolder(folder);
  rmSync(join(folder, METERS_CONNECTED_FILE), { force: true });

  clearStopMark(folder);
  if (options.singleProcess)
    return (await options.singleProcess.admit({ name: METERS, settings: [] })).record;

  const args = ['meters', 'simulate', '--testnet', dir, '--state', folder];
  const { record, release } = await spawnProcess({
    script: join(dirname(options.nodeScript), 'cli.mjs'),
    args: options.bound ? [...args, '--die-with-parent'] : args,
    outputPath: join(folder, 'output.log'),
    bound: options.bound,
    pacer: options.pacer,
  });

  writeNodeProcess(dir, METERS, { ...record, startedMs: Date.now() });
  release();
  return record;
}

/** Waits until every meter is connected to its broker; throws TESTNET_NOT_READY. */
export async function waitForMeters(
  dir: string,
  meters: ProcessRecord,
  { signal, readyLimitMs }: StartOptions,
): Promise<void> {
  const folder = processFolder(dir, METERS);
  const { awaited } = await waitUntil(
    () => ({ awaited: existsSync(join(folder, METERS_CONNECTED_FILE)) ? null : 'the meters' }),
    { signal, pollMs: POLL_MS, limitMs: readyLimitMs, givesUp: () => !isRunning(meters) },
  );
  if (awaited === null) return;

  const problem = isRunning(meters)
    ? `did not connect within ${Math.round(readyLimitMs / 1000)} s`
    : 'exited during startup';
  throw new WattmeshError({
    code: 'TESTNET_NOT_READY',
    message: `the simulated meters ${problem}`,
    remedy: `read their log: ${join(folder, 'output.log')}`,
    details: {
      laggards: [METERS],
      logLines: readLogTail(METERS, [join(folder, 'output.log')], CRASH_LINES),
    },
  });
}
