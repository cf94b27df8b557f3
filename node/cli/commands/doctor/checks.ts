/** The checks of `wattmesh doctor`. Each reports a state and, for a problem, a remedy. */

import { randomBytes } from 'node:crypto';
import { closeSync, existsSync, fsyncSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout } from 'node:timers/promises';
import { findVisible } from '../../../daemon/setup/start/access.ts';
import { loadVerifier } from '../../../platform/crypto/ed25519.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { measureMemoryBytes } from '../../../platform/files/machine-memory.ts';
import { isLackOfSpace, NO_SPACE_REMEDY } from '../../../platform/files/no-space.ts';
import { asPathError } from '../../../platform/files/path-errors.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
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

const OLDEST_NODE = 26;
const INSTALL_OPTIONAL = 'install the optional package: npm install --include=optional';
const SYNCS = 40;
/** A block must be durable well within the shortest spacing, 2 s. */
const SLOW_SYNC_MS = 200;
const LAG_WATCH_MS = 1000;
const SLOW_LAG_MS = 100;
/** A node needs about 130 MB. */
const LEAST_MEMORY_BYTES = 256 * 1024 * 1024;

export const finding = (
  name: string,
  state: State,
  detail: string,
  remedy: string | null = null,
): Finding => ({
  name,
  state,
  detail,
  remedy: state === 'ok' ? null : remedy,
});

/** The finding for an error with which `start` would stop. Rethrows a bug. */
export function toBadFinding(name: string, thrown: unknown): Finding {
  const error = asPathError(thrown);
  if (!(error instanceof WattmeshError)) throw error;
  return finding(name, 'bad', error.message, error.remedy);
}

export function checkNode(version: string): Finding {
  const state = Number.parseInt(version, 10) >= OLDEST_NODE ? 'ok' : 'bad';
  const remedy = `install Node.js ${OLDEST_NODE} or newer: https://nodejs.org`;
  return finding('node', state, `Node.js ${version}`, remedy);
}

export function checkSignatures(name: 'sodium' | 'node' = loadVerifier().name): Finding {
  if (name === 'sodium') return finding('signatures', 'ok', 'signatures use libsodium');
  return finding(
    'signatures',
    'note',
    'signatures use Node.js crypto, which is several times slower',
    INSTALL_OPTIONAL,
  );
}

export async function checkHashes(): Promise<Finding> {
  const name = await installHasher();
  return finding('hashes', name === 'hashtree' ? 'ok' : 'note', `Merkle trees use ${name}`, INSTALL_OPTIONAL);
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
    p99 = nearestRankQuantile(times(findVisible(dataDir), SYNCS), 0.99);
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

function checkProgram(name: string, path: string | null, remedy: string): Finding {
  return path === null ? finding(name, 'note', 'not installed', remedy) : finding(name, 'ok', path);
}

export function checkPrograms({ env }: Place): Finding[] {
  const browser = findProgram(
    ['chromium', 'chromium-browser', 'google-chrome', 'firefox', 'open', 'xdg-open'],
    env,
  );
  const mosquitto = findProgram(['mosquitto'], env, ['/usr/sbin', '/usr/local/sbin', '/opt/homebrew/sbin']);
  return [
    checkProgram('browser', browser, 'open the dashboard from another computer through an SSH tunnel'),
    checkProgram('mosquitto', mosquitto, 'not required: the node has a built-in broker'),
  ];
}
