/** Node processes on a generated chain. They belong to members, but neither trade nor mine. */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { clientOf } from '../../node/daemon/rpc/client-pool.ts';
import { writeNodeFolder } from '../../node/daemon/setup/node-folder.ts';
import { NodeConfig, type NodeKeys } from '../../node/inputs/config/node-config.ts';
import { readRunningFile, readToken } from '../../node/inputs/config/running-file.ts';
import { ignoreCodes } from '../../node/platform/util/errors.ts';
import { seedsOf } from './ageing-community.ts';

/** The first start computes totals over the whole chain. */
const LIMIT_MS = 2 * 3_600_000;

export interface Target {
  /** Path of the daemon's script. */
  node: string;
  root: string;
  height: number;
}

export interface Running {
  pid: number;
  url: string;
  addresses: readonly string[];
  client: ReturnType<typeof clientOf>;
  /** Time from process start until the node reported the target height. */
  readyMs: number;
}

export interface Settings {
  member: number;
  seeds?: readonly string[];
  roles?: NodeConfig['roles'];
  chain?: object;
}

/** Writes the folder of a node. By default it has a random peer key, and no other keys. */
export function writeFolder(
  root: string,
  genesis: string,
  settings: object,
  given: Partial<NodeKeys> = {},
): void {
  const defaults = { roles: [], rpc: { port: 0 }, mining: {}, feeds: {}, log: {} };
  const peer = randomBytes(32).toString('hex');
  const keys = { peer, account: null, meter: null, oracle: null, regulator: null, ...given };
  writeNodeFolder(root, { genesis, config: NodeConfig.parse({ ...defaults, ...settings }), keys });
}

export function createFolder(root: string, genesis: string, { seeds = [], ...settings }: Settings): void {
  const { peer, account } = seedsOf(settings.member);
  const idle = { name: `home-${settings.member}`, p2p: { port: 0, seeds }, mining: { enabled: false } };
  writeFolder(root, genesis, { ...idle, ...settings }, { peer, account });
}

async function hasReached(client: Running['client'], height: number): Promise<boolean> {
  // A light node answers once a peer has proved the state.
  const info = await client.call('chain_getInfo').catch(ignoreCodes('LIGHT_DISABLED'));
  return info !== null && info.height >= height;
}

/** Starts a node, calls `use` once it has reached the height, and stops it. */
export async function withNode<T>(
  { node, root, height }: Target,
  use: (running: Running) => T | Promise<T>,
): Promise<T> {
  const startedMs = performance.now();
  const elapsedMs = () => performance.now() - startedMs;
  const child = spawn(process.execPath, [node, 'start', '--data-dir', root], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      output = `${output}${chunk}`.slice(-2000);
    });
  }
  const ended = new Promise((resolve) => child.once('exit', resolve));
  try {
    while (child.exitCode === null && child.signalCode === null && elapsedMs() < LIMIT_MS) {
      const running = readRunningFile(root);
      if (running !== null && running.pid === child.pid) {
        const client = clientOf({ url: running.url, token: readToken(root), timeoutMs: LIMIT_MS });
        if (await hasReached(client, height)) {
          const { pid, url, p2p: addresses } = running;
          return await use({ pid, url, addresses, client, readyMs: elapsedMs() });
        }
      }
      // Poll at a resolution of 2 % of the elapsed time.
      await delay(Math.min(1000, 5 + elapsedMs() / 50));
    }
    throw new Error(`the node in ${root} did not reach block ${height}\n${output}`);
  } finally {
    child.kill('SIGTERM');
    await ended;
  }
}
