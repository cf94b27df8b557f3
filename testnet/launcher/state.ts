/** Stored state of a testnet's processes. */

import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as z from 'zod';
import { clearEndMark, isMarkedEnded } from '../../node/daemon/testnet-support/stop-marks.ts';
import { processFolder } from '../../node/inputs/community/folder.ts';
import { Manifest } from '../../node/inputs/community/manifest.ts';
import { identifyFolder, isCopiedRecord } from '../../node/inputs/config/folder-identity.ts';
import { readJsonFile } from '../../node/inputs/config/json-file.ts';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import {
  createFolder,
  requireFolder,
  watchFolder,
  watchSubfolder,
} from '../../node/platform/files/folder-watch.ts';
import type { ErrorCode } from '../../node/platform/util/error-codes/registry.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { listFolder, locateTestnet } from './locate.ts';
import { createRunningCheck, isRunning, type ProcessRecord } from './processes.ts';

export { faultsPath } from '../../node/daemon/testnet-support/faults-file.ts';

const Process = z.object({ pid: z.int().min(1), birth: z.string() });

/** `testnet.json` in the folder of a testnet. */
const TestnetState = z.object({
  version: z.literal(1),
  startedMs: z.int(),
  /** The process whose exit also stops the nodes; null if they are detached. */
  supervisor: Process.nullable(),
  /**
   * Set by a supervisor that outlives its testnet: the real path of the folder that it owns. It cannot clear its record in
   * a folder that was moved.
   */
  ownedPath: z.string().optional(),
  /** The first start has not yet released the miners. */
  holdsMiners: z.boolean().optional(),
});
export type TestnetState = z.infer<typeof TestnetState>;

/** `process.json` in a node's data folder: the process that was started last. */
const NodeProcess = z.object({
  ...Process.shape,
  slot: z.string().optional(),
  startedMs: z.int(),
  /** The program of a node's own process. It is only compared, and never run from here. */
  script: z.string().optional(),
});
export type NodeProcess = z.infer<typeof NodeProcess>;

/** Watches a testnet's folder, which also counts as gone once it has been emptied. Returns the function that ends this. */
export function watchTestnet(dir: string, onGone: (error: WattmeshError) => void): () => void {
  const unwatch = watchFolder(dir, onGone);
  watchSubfolder(join(dir, 'nodes'));
  return unwatch;
}

/** Reads a state file; null if it is missing or invalid, or was copied from another testnet's folder. */
function readRecord<T>(dir: string, path: string, schema: z.ZodType<T>): T | null {
  // A new testnet at the same path must not have its processes taken for ours.
  requireFolder(dir);

  try {
    const record: unknown = JSON.parse(readFileSync(path, 'utf8'));
    return isCopiedRecord(record, dir) ? null : schema.parse(record);
  } catch {
    return null;
  }
}

function writeRecord(dir: string, path: string, record: object): void {
  requireFolder(dir);
  const folder = identifyFolder(dir);

  createFolder(dirname(path));
  writeFileAtomic(path, `${JSON.stringify({ ...record, folder }, null, 2)}\n`);
}

const statePath = (dir: string): string => join(dir, 'testnet.json');
const processPath = (dir: string, name: string): string => join(processFolder(dir, name), 'process.json');

export function readState(dir: string): TestnetState | null {
  return readRecord(dir, statePath(dir), TestnetState);
}

export function writeState(dir: string, state: TestnetState): void {
  writeRecord(dir, statePath(dir), state);
}

/** The process started last for a node, whether it still runs or not. */
export function readNodeProcess(dir: string, name: string): NodeProcess | null {
  const record = readRecord(dir, processPath(dir, name), NodeProcess);

  // A home that has ended by itself leaves its process to the others, so its record must match no process.
  return record !== null && isMarkedEnded(processFolder(dir, name), record.pid)
    ? { ...record, birth: 'ended' }
    : record;
}

export function writeNodeProcess(dir: string, name: string, record: NodeProcess): void {
  writeRecord(dir, processPath(dir, name), record);

  // The mark names only a pid, which the new process may have too, as in a container.
  clearEndMark(processFolder(dir, name));
}

/** Deletes the process record of a node that stopped while its shared process keeps running. */
export function forgetNodeProcess(dir: string, name: string): void {
  requireFolder(dir);
  rmSync(processPath(dir, name), { force: true });
}

/** `build.json` in a node's data folder: the checkout or package that it runs from, until the testnet stops. */
const ChosenBuild = z.object({ root: z.string(), origin: z.string() });

const chosenBuildPath = (dir: string, name: string): string => join(processFolder(dir, name), 'build.json');

/** The inode alone is not enough: a folder that is deleted and unpacked again often gets the same one. */
function identifyOrigin(dir: string): string {
  return `${identifyFolder(dir).inode}:${statSync(dir, { bigint: true }).birthtimeNs}`;
}

/** The root folder of the build that was chosen for a node; null if it runs that of whoever starts it. */
export function readChosenBuild(dir: string, name: string): string | null {
  const chosen = readRecord(dir, chosenBuildPath(dir, name), ChosenBuild);

  // A folder that was unpacked at the original's path is still a copy, and must not name code to run.
  return chosen?.origin === identifyOrigin(dir) ? chosen.root : null;
}

export function writeChosenBuild(dir: string, name: string, root: string | null): void {
  requireFolder(dir);
  if (root === null) rmSync(chosenBuildPath(dir, name), { force: true });
  else writeRecord(dir, chosenBuildPath(dir, name), { root, origin: identifyOrigin(dir) });
}

export function forgetChosenBuilds({ dir, manifest }: Testnet): void {
  for (const { name } of manifest.nodes) writeChosenBuild(dir, name, null);
}

/** The running processes of a testnet, by node. */
export function runningNodes(dir: string, manifest: Manifest): Map<string, ProcessRecord> {
  const running = new Map<string, ProcessRecord>();
  const runs = createRunningCheck();

  for (const { name } of manifest.nodes) {
    const record = readNodeProcess(dir, name);
    if (record !== null && runs(record)) running.set(name, record);
  }

  return running;
}

/** The supervisor of a testnet, if one is alive. */
export function livingSupervisor(dir: string): ProcessRecord | null {
  const { supervisor = null, ownedPath } = readState(dir) ?? {};
  if (ownedPath !== undefined && ownedPath !== identifyFolder(dir).path) return null;

  return supervisor !== null && isRunning(supervisor) ? supervisor : null;
}

/** Clears the supervisor's record. It may outlive its testnet, and a later `down` must not end it. */
export function forgetSupervisor(dir: string): void {
  const state = readState(dir);
  if (state?.supervisor) writeState(dir, { ...state, supervisor: null });
}

/** A testnet that exists: its folder and its manifest. */
export interface Testnet {
  dir: string;
  manifest: Manifest;
}

/** Locates a testnet, and reads its whole manifest. */
export function findTestnet(dir: string | undefined): Testnet {
  return locateTestnet(Manifest, dir);
}

/** The folder of start requests for the supervisor: an empty file for each name. */
const requestsFolder = (dir: string): string => join(dir, 'start-requests');

const failurePath = (dir: string, name: string): string => join(dir, 'start-failures', `${name}.json`);

const StartFailure = z.object({
  code: z.custom<ErrorCode>((code) => typeof code === 'string'),
  message: z.string(),
  remedy: z.string(),
  details: z.record(z.string(), z.unknown()),
});

/** Records why the supervisor could not start a process, for the command that waits for it. */
export function writeStartFailure(dir: string, name: string, error: WattmeshError): void {
  const { code, message, remedy, details } = error;
  writeRecord(dir, failurePath(dir, name), { code, message, remedy, details });
}

/** Throws the error with which the last requested start has failed, if it has. */
export function throwStartFailure(dir: string, name: string): void {
  const failure = readRecord(dir, failurePath(dir, name), StartFailure);
  if (failure !== null) throw new WattmeshError(failure);
}

/** Asks the supervisor to start a node. */
export function requestStart(dir: string, name: string): void {
  rmSync(failurePath(dir, name), { force: true });
  createFolder(requestsFolder(dir));
  writeFileSync(join(requestsFolder(dir), name), '');
}

/** The names whose start was requested; consumes the requests. */
export function takeStartRequests(dir: string): string[] {
  const folder = requestsFolder(dir);
  const names = listFolder(folder);

  for (const name of names) rmSync(join(folder, name));
  return names;
}

export const clockPath = (dir: string): string => join(dir, 'clock.json');

/** The chain time at which a paced testnet was stopped; null if it is unknown. */
export function readClock(dir: string): number | null {
  const path = clockPath(dir);
  return existsSync(path) ? readJsonFile(path, z.object({ chainMs: z.int() })).chainMs : null;
}

export function writeClock(dir: string, chainMs: number): void {
  writeFileAtomic(clockPath(dir), `${JSON.stringify({ chainMs: Math.ceil(chainMs) })}\n`);
}
