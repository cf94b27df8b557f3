/** Applies scenario faults to real processes and counts them. */
import { setTimeout as delay } from 'node:timers/promises';
import { readFaults } from '../../node/daemon/testnet-support/faults-file.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { adminCall, killNode, startDownNode } from '../launcher/control.ts';
import type { StartOptions } from '../launcher/launcher.ts';
import { runningNodes, type Testnet } from '../launcher/state.ts';
import { stopNodes } from '../launcher/stop-nodes.ts';
import { STOP_GRACE_MS } from '../launcher/up.ts';
import { corruptFiles, moveDatabaseAway } from './corrupt.ts';
import { healLinks, imposeFaults, partition, pauseNode, resumeNode, skewNode, slowNode } from './faults.ts';
import { type ChaosActions, count, type Figures } from './scenario.ts';

/** A port may linger for a moment after its process. */
const START_TRIES = 20;
const RETRY_MS = 250;
/** A node that is syncing on a busy machine can take longer than one call's timeout. */
const TIMEOUT_MS = 120_000;

export interface ActionParts {
  testnet: Testnet;
  start: StartOptions;
  figures: Figures;
  seed: bigint;
  log(text: string): void;
  /** Called when a node has exited unexpectedly. */
  onDeath(name: string): void;
  /** Called before a node's database is corrupted. */
  onDamage(name: string): void;
}

export function createActions(parts: ActionParts): ChaosActions {
  const { testnet, figures, log } = parts;
  const done = (fault: string, text: string): void => {
    count(figures, fault);
    log(text);
  };
  const stop = async (name: string): Promise<void> => {
    const record = runningNodes(testnet.dir, testnet.manifest).get(name);
    if (record !== undefined) await stopNodes(testnet.dir, [[name, record]], STOP_GRACE_MS);
  };
  /** Acts on a running node; if it exited unexpectedly, reports that and restarts it first. */
  const alive = async <T>(name: string, act: () => Promise<T> | T): Promise<T> => {
    try {
      return await retryOnTimeout(parts, act);
    } catch (error) {
      if (!(error instanceof WattmeshError) || error.code !== 'NODE_NOT_RUNNING') throw error;
      parts.onDeath(name);
      await startAgain(parts, name);
      return act();
    }
  };
  const paused = new Set<string>();
  /** Retries unresponsive nodes, except paused ones, which receive their faults on resume. */
  const reportSlow = async (silent: readonly string[]): Promise<void> => {
    for (const name of silent) {
      if (!paused.has(name)) await alive(name, () => imposeFaults(testnet, name));
    }
  };
  let corruptions = 0n;
  return {
    async kill(name) {
      await alive(name, () => killNode(testnet, name));
      figures.kills++;
      figures.notBack.push(name);
      done('kill', `kill ${name}`);
    },
    async stop(name) {
      await stop(name);
      done('stop', `stop ${name}`);
    },
    start: (name) => startAgain(parts, name),
    async pause(name) {
      await alive(name, () => pauseNode(testnet, name));
      paused.add(name);
      done('pause', `pause ${name}`);
    },
    async resume(name) {
      paused.delete(name);
      await alive(name, () => resumeNode(testnet, name));
      log(`resume ${name}`);
    },
    async partition(sets, options = { oneWay: false }) {
      const imposed = await partition(testnet, sets, options);
      await reportSlow(imposed.silent);
      const text = imposed.sets.map((set) => set.join(',')).join(' | ');
      done(options.oneWay ? 'one-way' : 'partition', `${options.oneWay ? 'one-way ' : ''}partition ${text}`);
    },
    async heal() {
      await reportSlow((await healLinks(testnet)).silent);
      log('heal');
    },
    async slow(name, slowness) {
      await alive(name, () => slowNode(testnet, name, slowness));
      done('slow', `slow ${name} ${slowness.delayMs} ms +- ${slowness.jitterMs} ms`);
    },
    async skew(name, skewMs) {
      await alive(name, () => skewNode(testnet, name, skewMs));
      if (skewMs !== 0) done('skew', `skew ${name} ${skewMs} ms`);
    },
    async setMining(name, on) {
      await alive(name, () => adminCall(testnet, name)(on ? 'mining_start' : 'mining_stop', {}));
      done(on ? 'mining-on' : 'mining-off', `${on ? 'start' : 'stop'} mining on ${name}`);
    },
    async corrupt(name, bytes) {
      await stop(name);
      parts.onDamage(name);
      const flips = corruptFiles(testnet, name, { seed: parts.seed + corruptions++, count: bytes });
      done('corrupt', `corrupt ${name}: ${flips.map(({ file, offset }) => `${file}@${offset}`).join(' ')}`);
    },
    startDamaged: (name) => startDamaged(parts, name),
  };
}

/** Retries on RPC timeout; all calls made here are idempotent. */
async function retryOnTimeout<T>({ start }: ActionParts, act: () => Promise<T> | T): Promise<T> {
  const endMs = performance.now() + TIMEOUT_MS;
  for (;;) {
    try {
      return await act();
    } catch (error) {
      const isLate = error instanceof WattmeshError && error.code === 'RPC_TIMEOUT';
      if (!isLate || performance.now() > endMs) throw error;
      await delay(RETRY_MS, undefined, { signal: start.signal });
    }
  }
}

async function startAgain(parts: ActionParts, name: string): Promise<void> {
  const { testnet, start, log } = parts;
  for (let tries = 1; ; tries++) {
    try {
      await startDownNode(testnet, name, start);
      break;
    } catch (error) {
      const passing = error instanceof WattmeshError && error.code === 'PORT_BUSY';
      if (!passing || tries >= START_TRIES) throw error;
      await delay(RETRY_MS);
    }
  }
  const { links, skewsMs } = readFaults(testnet.dir);
  if (links[name] !== undefined || skewsMs[name] !== undefined) {
    await retryOnTimeout(parts, () => imposeFaults(testnet, name));
  }
  log(`start ${name}`);
}

/** If the node reports STORE_DAMAGED, applies the remedy: moves the database away to resync from peers. */
async function startDamaged(parts: ActionParts, name: string): Promise<boolean> {
  try {
    await startAgain(parts, name);
    return false;
  } catch (error) {
    const lines = error instanceof WattmeshError ? error.details.logLines : null;
    const named = Array.isArray(lines) && lines.some((line) => String(line).includes('STORE_DAMAGED'));
    if (!named) throw error;
    parts.log(`${name} reported an unusable database; moved to ${moveDatabaseAway(parts.testnet, name)}`);
    await startAgain(parts, name);
    return true;
  }
}
