/** The checks of `wattmesh doctor`. Each reports a state and, for a problem, a remedy. */

import { randomBytes } from 'node:crypto';
import {
  accessSync,
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { delimiter, join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout } from 'node:timers/promises';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { readNodeConfig } from '../../../inputs/config/layers.ts';
import { loadVerifier } from '../../../platform/crypto/ed25519.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { measureMemoryBytes } from '../../../platform/files/machine-memory.ts';
import { isLackOfSpace, NO_SPACE_REMEDY } from '../../../platform/files/no-space.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { bindHost, hostAndPort } from '../../../platform/util/hosts.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { nearestRankQuantile } from '../../../platform/util/statistics.ts';

/** ok: no problem; note: works with limitations; bad: a node will not work. */
export type State = 'ok' | 'note' | 'bad';

export interface Finding {
  name: string;
  state: State;
  detail: string;
  /** Suggested fix; null if there is none. */
  remedy: string | null;
}

export interface Place {
  dataDir: string;
  env: Readonly<Record<string, string | undefined>>;
}

const OLDEST_NODE = [20, 19];
const SYNCS = 40;
/** A block must be durable well within the shortest spacing, 2 s. */
const SLOW_SYNC_MS = 200;
const LAG_WATCH_MS = 1000;
const SLOW_LAG_MS = 100;
/** A node needs about 130 MB. */
const LEAST_MEMORY_BYTES = 256 * 1024 * 1024;

const finding = (name: string, state: State, detail: string, remedy: string | null = null): Finding => ({
  name,
  state,
  detail,
  remedy: state === 'ok' ? null : remedy,
});

export function checkNode(version: string): Finding {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const [wantedMajor, wantedMinor] = OLDEST_NODE as [number, number];
  const isOk = major > wantedMajor || (major === wantedMajor && minor >= wantedMinor);
  return finding(
    'node',
    isOk ? 'ok' : 'bad',
    `Node.js ${version}`,
    'install Node.js 20.19 or newer: https://nodejs.org',
  );
}

export function checkSignatures(name: 'sodium' | 'node' = loadVerifier().name): Finding {
  const detail =
    name === 'sodium'
      ? 'signatures use libsodium'
      : 'signatures use Node.js crypto, which is several times slower';
  return finding(
    'signatures',
    name === 'sodium' ? 'ok' : 'note',
    detail,
    'install the optional package: npm install --include=optional',
  );
}

export async function checkHashes(): Promise<Finding> {
  const name = await installHasher();
  const isFast = name === 'hashtree';
  return finding(
    'hashes',
    isFast ? 'ok' : 'note',
    `Merkle trees use ${name}`,
    'install the optional package: npm install --include=optional',
  );
}

/** The path itself or its nearest existing ancestor. */
function existing(path: string): string {
  let at = path;
  while (!existsSync(at)) at = join(at, '..');
  return at;
}

/** Whether this user may write to the folder, or create it. */
export function isWritable(dataDir: string): boolean {
  try {
    // Write and execute (search) permission.
    accessSync(existing(dataDir), 0b011);
    return true;
  } catch {
    return false;
  }
}

export function checkFolder({ dataDir }: Place, platform = process.platform): Finding {
  const place = existing(dataDir);
  if (!isWritable(dataDir)) {
    return finding(
      'folder',
      'bad',
      `${place} is not writable`,
      `change its owner: chown -R $(id -u) ${place}`,
    );
  }
  const { keys, genesis } = dataFolder(dataDir);
  if (!existsSync(genesis)) {
    return finding(
      'folder',
      'note',
      `${dataDir} is not initialised`,
      `initialise it: wattmesh init --data-dir ${shellWord(dataDir)}`,
    );
  }
  const mode = existsSync(keys) ? statSync(keys).mode & 0o777 : null;
  if (mode === null)
    return finding(
      'folder',
      'bad',
      `${keys} is missing`,
      'restore it from a backup; the member account is inaccessible without it',
    );
  // Windows uses access control lists; the mode that Node reports there is the same for every user.
  if (platform === 'win32') {
    return finding(
      'folder',
      'note',
      `access to ${keys} is not checked on Windows`,
      `confirm that only you can read it: icacls "${keys}"`,
    );
  }
  const isClosed = (mode & 0o077) === 0;
  return finding(
    'folder',
    isClosed ? 'ok' : 'bad',
    `${keys} has mode ${mode.toString(8).padStart(4, '0')}`,
    `restrict access: chmod 600 ${keys}`,
  );
}

/** Durations in ms of block-sized writes, each synced to disk. */
export function syncTimes(
  folder: string,
  count: number,
  nowMs: () => number = () => performance.now(),
): number[] {
  const path = join(folder, `.doctor-${randomBytes(6).toString('hex')}`);
  const bytes = randomBytes(8192);
  const file = openSync(path, 'wx', 0o600);
  try {
    return Array.from({ length: count }, () => {
      const startMs = nowMs();
      writeFileSync(file, bytes);
      fsyncSync(file);
      return nowMs() - startMs;
    });
  } finally {
    closeSync(file);
    rmSync(path, { force: true });
  }
}

export function checkDisk({ dataDir }: Place, times = syncTimes): Finding {
  let p99: number;
  try {
    p99 = nearestRankQuantile(times(existing(dataDir), SYNCS), 0.99);
  } catch (error) {
    if (!isLackOfSpace(error)) throw error;
    return finding('disk', 'bad', 'the disk is full', NO_SPACE_REMEDY);
  }

  return finding(
    'disk',
    p99 <= SLOW_SYNC_MS ? 'ok' : 'note',
    `disk sync latency p99: ${p99.toFixed(1)} ms`,
    'use local flash storage instead of a network share, and reduce other disk writes',
  );
}

export async function checkTimer(watch = watchTimer): Promise<Finding> {
  const lagMs = await watch();
  return finding(
    'timer',
    lagMs <= SLOW_LAG_MS ? 'ok' : 'note',
    `timer lag p99: ${lagMs.toFixed(1)} ms`,
    'reduce the system load, or lower mining.hashPower',
  );
}

async function watchTimer(): Promise<number> {
  const delay = monitorEventLoopDelay({ resolution: 10 });
  delay.enable();
  await setTimeout(LAG_WATCH_MS);
  delay.disable();
  // The measured delay includes the sampling interval.
  return Math.max(0, delay.percentile(99) / 1e6 - 10);
}

export function checkMemory(bytes = measureMemoryBytes()): Finding {
  const mb = Math.floor(bytes / 1_000_000);
  return finding(
    'memory',
    bytes >= LEAST_MEMORY_BYTES ? 'ok' : 'note',
    `${mb} MB in total`,
    'a node needs about 130 MB: give this machine or container at least 256 MiB',
  );
}

/** Null if the port can be bound, otherwise the error. */
function portProblem(host: string, port: number): Promise<string | null> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(null)));
  });
}

/** Checks the node's settings and that its ports are free. A running node holds its own ports. */
export async function checkConfig({ dataDir, env }: Place, isRunning: boolean): Promise<Finding[]> {
  const { config: path, genesis } = dataFolder(dataDir);
  if (!existsSync(genesis)) return [];
  try {
    const { config } = readNodeConfig({ path, env, settings: [] });
    const settings = finding('settings', 'ok', `${path} is valid`);
    if (isRunning) return [settings, finding('ports', 'ok', 'the node is running')];
    const wanted = [
      ['p2p', config.p2p.host === '*' ? '0.0.0.0' : config.p2p.host, config.p2p.port],
      ['rpc', config.rpc.host, config.rpc.port],
    ] as const;
    const ports = wanted.map(async ([name, host, port]) => {
      const problem = await portProblem(bindHost(host), port);
      const where = port === 0 ? `any free port on ${host}` : hostAndPort(host, port);
      return finding(
        `port ${name}`,
        problem === null ? 'ok' : 'bad',
        problem === null ? `${where} is free` : `${where} cannot be used (${problem})`,
        problem === 'EADDRINUSE'
          ? `stop the process using the port, or change ${name}.port`
          : `change ${name}.host`,
      );
    });
    return [settings, ...(await Promise.all(ports))];
  } catch (error) {
    if (!(error instanceof WattmeshError)) throw error;
    return [finding('settings', 'bad', error.message, error.remedy)];
  }
}

/** Finds the first of `names` in PATH or in the `more` directories. */
export function findProgram(
  names: readonly string[],
  env: Place['env'],
  more: readonly string[] = [],
): string | null {
  const folders = [...(env.PATH ?? '').split(delimiter).filter(Boolean), ...more];
  for (const folder of folders) {
    for (const name of names) if (existsSync(join(folder, name))) return join(folder, name);
  }
  return null;
}

export function checkPrograms({ env }: Place): Finding[] {
  const browser = findProgram(
    ['chromium', 'chromium-browser', 'google-chrome', 'firefox', 'open', 'xdg-open'],
    env,
  );
  const mosquitto = findProgram(['mosquitto'], env, ['/usr/sbin', '/usr/local/sbin', '/opt/homebrew/sbin']);
  return [
    finding(
      'browser',
      browser === null ? 'note' : 'ok',
      browser ?? 'not installed',
      'open the dashboard from another computer through an SSH tunnel',
    ),
    finding(
      'mosquitto',
      mosquitto === null ? 'note' : 'ok',
      mosquitto ?? 'not installed',
      'not required: the node has a built-in broker',
    ),
  ];
}
