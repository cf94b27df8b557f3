/** For tests only: a testnet of real processes in a temporary folder. */
import { existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, inject } from 'vitest';
import type { UpNode } from '../launcher/up.ts';
import { wattmesh } from './daemon.ts';
import { removeNetworkFolder } from './network-folder.ts';

export interface TestnetHome {
  /** The testnet's folder. */
  readonly dir: string;
  /** Stops the testnet and deletes its folder. A failed test keeps the logs. */
  remove(): Promise<void>;
}

/** Keeps this process's commands within `home`, and returns the folder for its testnet. */
function enterHome(home: string): string {
  process.env.XDG_STATE_HOME = join(home, 'state');
  process.env.XDG_DATA_HOME = join(home, 'data');
  return join(home, 'net');
}

export interface SharedTestnet {
  readonly dir: string;
  /** Starts the testnet, or those of its nodes that are down, and waits until all are ready. */
  up(): Promise<UpNode[]>;
  /** Advances the clock, a few blocks at a time, until the condition holds. */
  advanceUntil(what: string, holds: () => Promise<boolean>): Promise<void>;
}

const BLOCKS_PER_ADVANCE = 5;
/** Over three minutes of the demo's chain time. */
const MAX_ADVANCES = 20;

/** The paced demo testnet that the files of the group `dashboard` use, one after another. */
export function sharedTestnet(): SharedTestnet {
  const dir = enterHome(inject('sharedTestnetHome'));
  return {
    dir,
    up: async () => (await ask<{ nodes: UpNode[] }>('testnet', 'up', '--paced', '--dir', dir)).nodes,
    async advanceUntil(what, holds) {
      for (let advances = 0; !(await holds()); advances++) {
        if (advances === MAX_ADVANCES) throw new Error(`never: ${what}, in ${advances} advances`);
        await ask('testnet', 'advance', '--blocks', String(BLOCKS_PER_ADVANCE), '--dir', dir);
      }
    },
  };
}

export function makeTestnetHome(): TestnetHome {
  const home = mkdtempSync(join(tmpdir(), 'wattmesh-testnet-'));
  const dir = enterHome(home);
  return {
    dir,
    async remove() {
      if (existsSync(join(dir, 'manifest.json'))) await wattmesh('testnet', 'down', '--dir', dir);
      removeNetworkFolder(home);
    },
  };
}

/** Runs a command that must succeed and returns its JSON output. */
export async function ask<T>(...argv: string[]): Promise<T> {
  const { code, out, err } = await wattmesh(...argv, '--json');
  expect({ argv, code, err: code === 0 ? '' : err }).toEqual({ argv, code: 0, err: '' });
  return JSON.parse(out) as T;
}

/** Processes that the testnet has started last, whether they run or not. */
export function pidsOf(dir: string): number[] {
  return readdirSync(join(dir, 'nodes')).flatMap((name) => {
    const path = join(dir, 'nodes', name, 'process.json');
    return existsSync(path) ? [(JSON.parse(readFileSync(path, 'utf8')) as { pid: number }).pid] : [];
  });
}
