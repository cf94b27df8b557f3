/** The process that simulates every home of a testnet: each meter publishes to the broker of its own node. */
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { METERS, processFolder } from '../../node/community/folder.ts';
import type { StartOptions } from './launcher.ts';
import { isRunning, type ProcessRecord, spawnProcess } from './processes.ts';
import { readNodeProcess, type Testnet, writeNodeProcess } from './state.ts';

/** The process, if it runs. */
export function runningMeters(dir: string): ProcessRecord | null {
  const record = readNodeProcess(dir, METERS);
  return record !== null && isRunning(record) ? record : null;
}

/** Starts it, unless it runs or no node of the testnet reads a meter. */
export async function startMeters(
  { dir, manifest }: Testnet,
  options: Pick<StartOptions, 'nodeScript' | 'bound'>,
): Promise<ProcessRecord | null> {
  const running = runningMeters(dir);
  if (running !== null || manifest.nodes.every(({ mqttPort }) => mqttPort === null)) return running;
  const folder = processFolder(dir, METERS);
  mkdirSync(folder, { recursive: true });
  const args = ['meters', 'simulate', '--testnet', dir, '--state', folder];
  const { record } = await spawnProcess({
    script: join(dirname(options.nodeScript), 'cli.mjs'),
    args: options.bound ? [...args, '--die-with-parent'] : args,
    outputPath: join(folder, 'output.log'),
    bound: options.bound,
  });
  writeNodeProcess(dir, METERS, { ...record, startedMs: Date.now() });
  return record;
}
