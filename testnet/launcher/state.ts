/** Stored state of a testnet's processes, and the pointer to the testnet started last. */
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import * as z from 'zod';
import { processFolder, readManifest } from '../../node/community/folder.ts';
import type { Manifest } from '../../node/community/manifest.ts';
import { writeFileAtomic } from '../../node/files/atomic-write.ts';
import { WattmeshError } from '../../node/util/errors.ts';
import { isRunning, type ProcessRecord } from './processes.ts';

const Process = z.object({ pid: z.int().min(1), birth: z.string() });

/** `testnet.json` in the folder of a testnet. */
const TestnetState = z.object({
  version: z.literal(1),
  startedMs: z.int(),
  /** The process whose exit also stops the nodes; null if they are detached. */
  supervisor: Process.nullable(),
});
export type TestnetState = z.infer<typeof TestnetState>;

/** `process.json` in a node's data folder: the process that was started last. */
const NodeProcess = z.object({ ...Process.shape, startedMs: z.int() });
export type NodeProcess = z.infer<typeof NodeProcess>;

function readJson<T>(path: string, schema: z.ZodType<T>): T | null {
  try {
    return schema.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch {
    return null;
  }
}

function writeJson(path: string, value: unknown): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileAtomic(path, `${JSON.stringify(value, null, 2)}\n`);
}

const statePath = (dir: string): string => join(dir, 'testnet.json');
/** The file of active faults, written by `faults.ts`. */
export const faultsPath = (dir: string): string => join(dir, 'faults.json');
const processPath = (dir: string, name: string): string => join(processFolder(dir, name), 'process.json');

export function readState(dir: string): TestnetState | null {
  return readJson(statePath(dir), TestnetState);
}

export function writeState(dir: string, state: TestnetState): void {
  writeJson(statePath(dir), state);
}

/** The process started last for a node, whether it still runs or not. */
export function readNodeProcess(dir: string, name: string): NodeProcess | null {
  return readJson(processPath(dir, name), NodeProcess);
}

export function writeNodeProcess(dir: string, name: string, record: NodeProcess): void {
  writeJson(processPath(dir, name), record);
}

/** Deletes the process record of a node that stopped while its shared process keeps running. */
export function forgetNodeProcess(dir: string, name: string): void {
  rmSync(processPath(dir, name), { force: true });
}

/** The running processes of a testnet, by node. */
export function runningNodes(dir: string, manifest: Manifest): Map<string, ProcessRecord> {
  const running = new Map<string, ProcessRecord>();
  for (const { name } of manifest.nodes) {
    const record = readNodeProcess(dir, name);
    if (record !== null && isRunning(record)) running.set(name, record);
  }
  return running;
}

/** The supervisor of a testnet, if one is alive. */
export function livingSupervisor(dir: string): ProcessRecord | null {
  const supervisor = readState(dir)?.supervisor ?? null;
  return supervisor !== null && isRunning(supervisor) ? supervisor : null;
}

/** The directory for state kept between commands (XDG base directories). */
export function stateHome(env: NodeJS.ProcessEnv = process.env): string {
  const home = env.XDG_STATE_HOME;
  const base = home !== undefined && isAbsolute(home) ? home : join(homedir(), '.local', 'state');
  return join(base, 'wattmesh');
}

const pointerPath = (env?: NodeJS.ProcessEnv): string => join(stateHome(env), 'current-testnet');

/** Makes `dir` the default testnet of commands without `--dir`. */
export function rememberTestnet(dir: string, env?: NodeJS.ProcessEnv): void {
  const path = pointerPath(env);
  mkdirSync(dirname(path), { recursive: true });
  writeFileAtomic(path, `${dir}\n`);
}

export function currentTestnet(env?: NodeJS.ProcessEnv): string | null {
  try {
    const dir = readFileSync(pointerPath(env), 'utf8').trim();
    return dir === '' ? null : dir;
  } catch {
    return null;
  }
}

/** A testnet that exists: its folder and its manifest. */
export interface Testnet {
  dir: string;
  manifest: Manifest;
}

/** The testnet in `dir`, or the one started last; throws TESTNET_NONE, TESTNET_MISSING, MANIFEST_DAMAGED. */
export function findTestnet(dir: string | undefined): Testnet {
  const chosen = dir === undefined ? currentTestnet() : resolve(dir);
  if (chosen === null) {
    throw new WattmeshError({
      code: 'TESTNET_NONE',
      message: 'no testnet has been started yet',
      remedy: 'start one: wattmesh testnet up',
    });
  }
  const manifest = readManifest(chosen);
  if (manifest === null) {
    throw new WattmeshError({
      code: 'TESTNET_MISSING',
      message: `no testnet found in ${chosen}`,
      remedy: 'start one: wattmesh testnet up, or specify its directory with --dir',
      details: { dir: chosen },
    });
  }
  return { dir: chosen, manifest };
}

/** The path of a start request for the supervisor. */
const requestPath = (dir: string, name: string): string => join(processFolder(dir, name), 'start-request');

/** Asks the supervisor to start a node. */
export function requestStart(dir: string, name: string): void {
  writeFileAtomic(requestPath(dir, name), '');
}

/** Whether a start was requested; consumes the request. */
export function takeStartRequest(dir: string, name: string): boolean {
  try {
    rmSync(requestPath(dir, name));
    return true;
  } catch {
    return false;
  }
}
