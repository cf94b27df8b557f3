/** The testnets that this user has started, with their state and size. */
import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { listFolder, listTestnetFolders, openedFolder } from './locate.ts';
import { runningMeters } from './meters.ts';
import { isRunning } from './processes.ts';
import { livingSupervisor, readNodeProcess } from './state.ts';
import { findHandStarted } from './unverified-stop.ts';

export interface ListedTestnet {
  dir: string;
  /** Whether it runs. `open` means stopped, and served by `testnet open`. */
  state: 'running' | 'open' | 'stopped';
  nodes: number;
  nodesRunning: number;
}

function isNodeRunning(dir: string, name: string): boolean {
  const record = readNodeProcess(dir, name);
  return (record !== null && isRunning(record)) || findHandStarted(dir, name) !== null;
}

/** Finds out what runs in a testnet's folder. It reads no manifest, so that a damaged one hides no process. */
export function inspectTestnet(dir: string): ListedTestnet {
  const names = listFolder(join(dir, 'nodes'));
  const nodesRunning = names.filter((name) => isNodeRunning(dir, name)).length;

  const hasProcess = nodesRunning > 0 || runningMeters(dir) !== null || livingSupervisor(dir) !== null;
  const idleState = livingSupervisor(openedFolder(dir)) === null ? 'stopped' : 'open';
  return { dir, state: hasProcess ? 'running' : idleState, nodes: names.length, nodesRunning };
}

export function listTestnets(): ListedTestnet[] {
  return listTestnetFolders().map(inspectTestnet);
}

/** Sums the sizes of all files below a path, without following links. A running node may delete files meanwhile. */
export function measureBytes(path: string): number {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (!stats?.isDirectory()) return stats?.size ?? 0;

  return listFolder(path).reduce((sum, name) => sum + measureBytes(join(path, name)), 0);
}
