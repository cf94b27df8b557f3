/** Starts and stops single nodes, and stops a testnet. */

import { rmSync } from 'node:fs';
import { callOf, type RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import { mapPool } from '../../node/daemon/rpc/concurrency.ts';
import { listStopped } from '../../node/daemon/testnet-support/stop-marks.ts';
import { METERS, nodeFolder, processFolder } from '../../node/inputs/community/folder.ts';
import { type ManifestNode, portsOf } from '../../node/inputs/community/manifest.ts';
import { isUnproven, readGuardedToken } from '../../node/inputs/config/folder-secrets.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import { requireFolder } from '../../node/platform/files/folder-watch.ts';
import { hasCode, WattmeshError } from '../../node/platform/util/errors.ts';
import { holdPorts, isPortFree } from '../setup/ports.ts';
import { waitUntil } from '../setup/wait.ts';
import { isResponding, type StartOptions, startNode } from './launcher.ts';
import { requireNode } from './locate.ts';
import { hasMeters, runningMeters, startMeters, waitForMeters } from './meters.ts';
import { readPacedMark, requireSupervisorIfPaced, supervisorLogPath } from './paced-mark.ts';
import {
  isRunning,
  type ProcessRecord,
  resumeProcesses,
  type StopResult,
  signalProcess,
  stopProcesses,
  waitForExit,
} from './processes.ts';
import {
  faultsPath,
  forgetChosenBuilds,
  forgetNodeProcess,
  forgetSupervisor,
  livingSupervisor,
  readNodeProcess,
  requestStart,
  runningNodes,
  type Testnet,
  throwStartFailure,
} from './state.ts';
import { stopNodes } from './stop-nodes.ts';
import { stopUnverifiedNodes } from './unverified-stop.ts';

const KILL_LIMIT_MS = 5000;
const POLL_MS = 100;
/** A killed process first finishes its disk write. A node in a busy, shared process ends in its turn. */
const EXIT_LIMIT_MS = 120_000;
/** This many nodes stop within one grace period. */
const NODES_PER_GRACE = 50;

export function notRunningError(name: string): WattmeshError {
  return new WattmeshError({
    code: 'NODE_NOT_RUNNING',
    message: `node ${name} is not running`,
    remedy: `start it: wattmesh testnet start ${name}`,
    details: { node: name },
  });
}

function stillRunningError(name: string, { pid }: ProcessRecord): WattmeshError {
  return new WattmeshError({
    code: 'DOWN_INCOMPLETE',
    message: `node ${name} still runs after ${EXIT_LIMIT_MS / 1000} s`,
    remedy: 'check the load and the disk of this machine, or stop everything: wattmesh testnet down',
    details: { node: name, pid },
  });
}

/** Other nodes that a signal to this node would reach. */
export function sharersOf({ dir, manifest }: Testnet, name: string): string[] {
  const running = runningNodes(dir, manifest);
  const { pid, slot } = running.get(name) ?? {};
  if (slot !== undefined) return [];

  return [...running].flatMap(([other, record]) => (other !== name && record.pid === pid ? [other] : []));
}

/** An RPC caller with the node's own token. Throws NODE_NOT_RUNNING. */
export function adminCall(testnet: Testnet, name: string): RpcCall {
  requireFolder(testnet.dir);

  const root = nodeFolder(testnet.dir, name);
  const running = readRunningFile(root);
  if (running === null || !runningNodes(testnet.dir, testnet.manifest).has(name)) throw notRunningError(name);
  return callOf({ url: running.url, token: readGuardedToken(root) });
}

/** Whether an `adminCall` got no answer. A node that does not know its folder's token has answered. */
export const isSilence = (error: unknown): boolean =>
  hasCode(error, 'RPC_TIMEOUT', 'NODE_UNREACHABLE', 'NODE_NOT_RUNNING') && !isUnproven(error);

/** Shuts down a node that shares its process; the other nodes keep running. */
async function stopSharedNode(testnet: Testnet, name: string): Promise<ProcessRecord> {
  const root = nodeFolder(testnet.dir, name);
  const record = readNodeProcess(testnet.dir, name);
  const running = readRunningFile(root);
  if (record === null || running === null) throw notRunningError(name);

  await callOf({ url: running.url, token: readGuardedToken(root) })('node_shutdown', {});

  const ports = portsOf(requireNode(testnet, name));
  const arePortsFree = async () => {
    const free = await mapPool(ports, ports.length, isPortFree);
    return { awaited: free.includes(false) ? 'its ports' : null };
  };
  const { awaited } = await waitUntil(arePortsFree, { pollMs: POLL_MS, limitMs: EXIT_LIMIT_MS });
  if (awaited !== null) throw stillRunningError(name, record);

  forgetNodeProcess(testnet.dir, name);
  return record;
}

/**
 * Sends SIGKILL and waits for the exit; a light node that shares its process shuts down gracefully instead, and a
 * single-process testnet imitates the kill. Throws NODE_UNKNOWN, NODE_NOT_RUNNING, DOWN_INCOMPLETE.
 */
export async function killNode(testnet: Testnet, name: string): Promise<ProcessRecord> {
  if (name !== METERS) requireNode(testnet, name);
  if (sharersOf(testnet, name).length > 0) return stopSharedNode(testnet, name);

  const record = readNodeProcess(testnet.dir, name);
  if (record === null || !signalProcess(record, 'SIGKILL')) throw notRunningError(name);

  const left = await waitForExit([record], EXIT_LIMIT_MS);
  if (left.length > 0) throw stillRunningError(name, record);
  return record;
}

/** Shuts down one node cleanly, if it runs. A signal would also end the other nodes of a shared process. */
export async function shutDownNode(testnet: Testnet, name: string, graceMs: number): Promise<void> {
  const record = runningNodes(testnet.dir, testnet.manifest).get(name);
  if (record === undefined) return;

  if (sharersOf(testnet, name).length > 0) await stopSharedNode(testnet, name);
  else await stopNodes(testnet.dir, [[name, record]], graceMs);
}

const limitStart = ({ signal, startLimitMs }: StartOptions) => ({
  signal,
  pollMs: POLL_MS,
  limitMs: startLimitMs,
});

/** Waits until the supervisor has started the node; the supervisor's pipe ends the node when it exits. */
async function startBySupervisor(testnet: Testnet, name: string, options: StartOptions): Promise<string> {
  requestStart(testnet.dir, name);
  const root = nodeFolder(testnet.dir, name);

  const findUrl = async () => {
    const record = readNodeProcess(testnet.dir, name);
    const running = readRunningFile(root);

    // A node that was killed in a shared process has left a running file with that process's pid.
    const isStarted = record !== null && isRunning(record) && running?.pid === record.pid;
    if (isStarted && (await isResponding(running.url))) return { awaited: null, url: running.url };

    throwStartFailure(testnet.dir, name);
    requireSupervisorIfPaced(testnet.dir);
    return { awaited: name };
  };

  const { url } = await waitUntil(findUrl, limitStart(options));
  if (url !== undefined) return url;

  const ownLog =
    readPacedMark(testnet.dir) === null ? '' : `; the supervisor's is ${supervisorLogPath(testnet.dir)}`;
  throw new WattmeshError({
    code: 'NODE_START_TIMEOUT',
    message: `the testnet supervisor did not start node ${name}`,
    remedy: `read its log: wattmesh testnet logs ${name}${ownLog}`,
    details: { node: name },
  });
}

/** Finds a node that can be started. Throws NODE_UNKNOWN, NODE_RUNNING, NODE_NOT_RUNNING. */
export function requireStoppedNode(testnet: Testnet, name: string): ManifestNode {
  requireSupervisorIfPaced(testnet.dir);
  const node = requireNode(testnet, name);
  if (!runningNodes(testnet.dir, testnet.manifest).has(name)) return node;

  throw new WattmeshError({
    code: 'NODE_RUNNING',
    message: `node ${name} is already running`,
    remedy: `to restart it, first stop it: wattmesh testnet kill ${name}`,
    details: { node: name },
  });
}

/** Restarts a stopped node with the same identity. Throws NODE_UNKNOWN, NODE_RUNNING, PORT_BUSY, NODE_CRASHED. */
export async function startStoppedNode(
  testnet: Testnet,
  name: string,
  options: StartOptions,
): Promise<string> {
  if (name === METERS) return startStoppedMeters(testnet, options);

  const node = requireStoppedNode(testnet, name);
  if (!options.bound && livingSupervisor(testnet.dir) !== null) {
    return startBySupervisor(testnet, name, options);
  }

  const ports = await holdPorts(portsOf(node));
  await ports.releaseAll();
  const { running } = await startNode(testnet, node, options);
  return running.url;
}

/** Asks the supervisor for the meters. Returns their process only on a paced testnet, where an advance may follow at once. */
async function requestMeters(testnet: Testnet, options: StartOptions): Promise<ProcessRecord | null> {
  const { dir, manifest } = testnet;
  requestStart(dir, METERS);
  if (readPacedMark(dir) === null || !hasMeters(manifest)) return null;

  const findMeters = () => {
    const meters = runningMeters(dir);
    if (meters !== null) return { awaited: null, meters };

    throwStartFailure(dir, METERS);
    requireSupervisorIfPaced(dir);
    return { awaited: METERS };
  };

  const { meters } = await waitUntil(findMeters, limitStart(options));
  if (meters !== undefined) return meters;

  throw new WattmeshError({
    code: 'NODE_START_TIMEOUT',
    message: 'the testnet supervisor did not start the meters',
    remedy: `read its log: ${supervisorLogPath(dir)}`,
    details: { node: METERS },
  });
}

/** Restarts the meter simulator; returns its output folder. */
async function startStoppedMeters(testnet: Testnet, options: StartOptions): Promise<string> {
  const { dir, manifest } = testnet;
  requireSupervisorIfPaced(dir);

  const isRequested = !options.bound && livingSupervisor(dir) !== null;
  const meters = await (isRequested ? requestMeters : startMeters)(testnet, options);

  // All meters can connect only while every node's broker runs.
  const canConnect =
    runningNodes(dir, manifest).size === manifest.nodes.length &&
    listStopped(dir, manifest.nodes).length === 0;

  // A paced clock would run on without meters that are still starting, and their readings would be missing.
  const mustWait = !options.bound || options.pacer !== undefined;
  if (meters !== null && canConnect && mustWait) await waitForMeters(dir, meters, options);
  return processFolder(dir, METERS);
}

/** The process of a single-process testnet ends by itself. Just after a move of its folder, no slot leads to it. */
function listSharedProcesses({ dir, manifest }: Testnet): ProcessRecord[] {
  const records = manifest.nodes.flatMap(({ name }) => readNodeProcess(dir, name) ?? []);
  return records.flatMap(({ pid, birth, slot }) => (slot === undefined ? [] : { pid, birth }));
}

export interface DownResult extends StopResult {
  /** Testnet ports that are still in use. */
  busyPorts: number[];
}

/** Stops the supervisor, the meters and the nodes, in this order, and reports anything that is left. */
export async function stopTestnet(
  testnet: Testnet,
  nodeGraceMs: number,
  { keepsSupervisor = false } = {},
): Promise<DownResult> {
  const { dir, manifest } = testnet;
  // The nodes share the CPU while they close their connections and stores.
  const graceMs = nodeGraceMs * Math.max(1, manifest.nodes.length / NODES_PER_GRACE);
  // When a node is slow, the meters wait about one grace period for it before they exit.
  const metersGraceMs = 2 * graceMs;

  const supervisor = livingSupervisor(dir);
  const isSupervised = supervisor !== null && supervisor.pid !== process.pid;
  if (isSupervised) {
    signalProcess(supervisor, 'SIGTERM');
    // It stops the meters and then the nodes, each with a grace period.
    const survivors = await waitForExit([supervisor], metersGraceMs + graceMs + KILL_LIMIT_MS);
    for (const record of survivors) signalProcess(record, 'SIGKILL');
    await waitForExit(survivors, KILL_LIMIT_MS);
  }

  const meters = runningMeters(dir);
  const nodes = [...runningNodes(dir, manifest)];
  // The meters exit once their last readings are acknowledged, which needs the nodes' brokers.
  resumeProcesses(nodes.map(([, record]) => record));
  const stages = [
    { stopped: isSupervised ? 1 : 0, killed: 0, left: [] },
    await stopProcesses(meters === null ? [] : [meters], metersGraceMs),
    await stopNodes(dir, nodes, graceMs),
    await stopUnverifiedNodes(testnet, graceMs),
  ];

  if (supervisor?.pid !== process.pid) await waitForExit(listSharedProcesses(testnet), KILL_LIMIT_MS);

  const result = stages.reduce((total, stage) => ({
    stopped: total.stopped + stage.stopped,
    killed: total.killed + stage.killed,
    left: [...total.left, ...stage.left],
  }));

  requireFolder(dir);
  rmSync(faultsPath(dir), { force: true });
  if (!keepsSupervisor) {
    forgetSupervisor(dir);
    forgetChosenBuilds(testnet);
  }

  // If nothing was running, other programs may be using the ports by now.
  const ports =
    result.stopped + result.killed + result.left.length === 0 ? [] : manifest.nodes.flatMap(portsOf);
  const busyPorts: number[] = [];
  for (const port of ports) if (!(await isPortFree(port))) busyPorts.push(port);
  return { ...result, busyPorts };
}
