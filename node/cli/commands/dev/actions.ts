/** Implements `wattmesh dev`; loaded on demand. */

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { clientOf } from '../../../daemon/rpc/client-pool.ts';
import { initNode } from '../../../daemon/setup/init.ts';
import { readRunningFile } from '../../../inputs/config/running-file.ts';
import { nodeScriptPath } from '../../../platform/files/node-script.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { withInterrupt } from '../../interrupt.ts';
import { checkCount } from '../../options.ts';
import { printJson, printLine, printNote } from '../../output.ts';

export interface DevArguments {
  preset: string;
  prosumers?: number | undefined;
  dataDir: string | undefined;
  rpcPort: number | undefined;
  for: number | undefined;
  json: boolean;
}

const USUAL_PORT = 8645;
const USUAL_BROKER_PORT = 1883;
const START_LIMIT_MS = 30_000;
const WAIT_MS = 100;

/** Returns `port` if it is free, otherwise 0 (any port). */
function freePort(port: number): Promise<number> {
  return new Promise((done) => {
    const server = createServer();
    server.once('error', () => done(0));
    server.listen(port, '127.0.0.1', () => server.close(() => done(port)));
  });
}

function failed(message: string): WattmeshError {
  return new WattmeshError({
    code: 'NODE_FAILED',
    message,
    remedy: 'check the output above, then run: wattmesh doctor',
  });
}

/** Resolves to the node's RPC URL once it is running. Throws NODE_FAILED. */
async function waitForUrl(dataDir: string, child: ChildProcess, signal: AbortSignal): Promise<string> {
  for (let waitedMs = 0; waitedMs < START_LIMIT_MS; waitedMs += WAIT_MS) {
    const running = readRunningFile(dataDir);
    if (running !== null && running.pid === child.pid) return running.url;
    if (child.exitCode !== null) break;
    await setTimeout(WAIT_MS, undefined, { signal });
  }
  throw failed('the node did not start');
}

/** Waits for the first block after genesis. */
async function waitForBlock(url: string, signal: AbortSignal): Promise<void> {
  const client = clientOf({ url, timeoutMs: 5000 });
  while ((await client.call('chain_getInfo')).height === 0) await setTimeout(WAIT_MS, undefined, { signal });
}

/** Runs one node and any neighbours, in a temporary folder that is deleted on exit unless `dataDir` is given. */
export async function dev(args: DevArguments): Promise<void> {
  const prosumers = checkCount(args.prosumers, '--prosumers', 0);
  const kept = args.dataDir === undefined ? null : resolve(args.dataDir);
  const dataDir = kept ?? mkdtempSync(join(tmpdir(), 'wattmesh-dev-'));
  try {
    const rpcPort = args.rpcPort ?? (await freePort(USUAL_PORT));
    if (prosumers) {
      const { runWithNeighbours } = await import('./neighbours.ts');
      return await withInterrupt((signal) =>
        runWithNeighbours(dataDir, { ...args, prosumers, rpcPort }, signal),
      );
    }

    const metering = { port: await freePort(USUAL_BROKER_PORT) };
    await initNode({ preset: args.preset, dataDir, rpcPort, p2pPort: 0, p2pHost: '127.0.0.1', metering });
    await withInterrupt((signal) => run(dataDir, args, signal));
  } finally {
    if (kept === null) rmSync(dataDir, { recursive: true, force: true });
  }
}

interface Part {
  readonly ended: Promise<'ended'>;
  readonly child: ChildProcess;
}

/** Spawns a detached child that gets interrupts only from this process, so that children stop in order. */
function startPart(script: string, words: readonly string[]): Part {
  // The stdin pipe closes when this process exits, which terminates the child.
  const child = spawn(process.execPath, [script, ...words, '--die-with-parent'], {
    detached: true,
    stdio: ['pipe', 'ignore', 'inherit'],
  });
  return { child, ended: new Promise((done) => child.once('exit', () => done('ended'))) };
}

/** Starts the simulated home, whose meter publishes to the node's broker. */
async function startHome(dataDir: string, url: string): Promise<Part> {
  const { broker } = await clientOf({ url }).call('meters_list');
  const words = ['meters', 'simulate', '--data-dir', dataDir, '--broker', broker!];
  return startPart(join(dirname(nodeScriptPath()), 'cli.mjs'), words);
}

async function run(dataDir: string, args: DevArguments, signal: AbortSignal): Promise<void> {
  const node = startPart(nodeScriptPath(), ['start', '--data-dir', dataDir, '--simulated-meter']);
  const parts = [node];
  try {
    const url = await waitForUrl(dataDir, node.child, signal);
    if (!args.json) printLine(`Dashboard and JSON-RPC: ${url}`);
    await waitForBlock(url, signal);
    const home = await startHome(dataDir, url);
    parts.unshift(home);
    if (args.json) printJson({ url, dataDir });
    else printLine('The node mines and trades with the grid, using readings from a simulated home.');
    printNote(`Status: wattmesh status --rpc ${url}    Stop: Ctrl-C`);
    const interrupted = new Promise<void>((done) => signal.addEventListener('abort', () => done()));
    const limitMs = args.for === undefined ? null : args.for * 1000;
    // Ignore the timer's abort error: an interrupt is a normal exit here.
    const limit = limitMs === null ? [] : [setTimeout(limitMs, undefined, { signal }).catch(() => {})];
    const first = await Promise.race([interrupted, ...limit, ...parts.map(({ ended }) => ended)]);
    if (first === 'ended') throw failed('the node or its simulated home exited');
  } finally {
    for (const { child, ended } of parts) {
      child.kill('SIGTERM');
      await ended;
    }
  }
}
