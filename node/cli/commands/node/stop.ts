/** Implements `wattmesh stop`; loaded on demand. */
import { existsSync, rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { basename } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { clientOf } from '../../../daemon/rpc/client-pool.ts';
import { writeAsOwner } from '../../../daemon/setup/as-owner.ts';
import { findOwningTestnet } from '../../../inputs/community/folder.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { hasMark } from '../../../inputs/config/folder-marks.ts';
import { readGuardedToken } from '../../../inputs/config/folder-secrets.ts';
import { isProcessAlive, type RunningFile, readRunningFile } from '../../../inputs/config/running-file.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { ignoreCodes, WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import type { NodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import { findNode, probe, requireNodeFolder, type Target } from '../../target.ts';

const POLL_MS = 50;
/** A node looks for a stop request four times a second, and deletes it. */
const REQUEST_LIMIT_MS = 1500;

/** A testnet records which of its nodes should run, and counts any other exit as a crash. */
function refuseTestnetNode(name: string, dir: string | undefined): never {
  const where = dir === undefined ? '' : ` --dir ${shellWord(dir)}`;
  throw usageError(
    `${name} belongs to a testnet`,
    `kill this node: wattmesh testnet kill ${shellWord(name)}${where}\nor stop all of them: wattmesh testnet down${where}`,
  );
}

function requireNoTestnet(dataDir: string): void {
  const dir = findOwningTestnet(dataDir);
  if (dir !== null) refuseTestnetNode(basename(dataDir), dir);
}

async function waitUntilStopped(seconds: number, isRunning: () => Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + 1000 * seconds; await isRunning(); await delay(POLL_MS)) {
    if (performance.now() < endMs) continue;

    throw new WattmeshError({
      code: 'NODE_RUNNING',
      message: `the node was asked to stop, but still runs after ${seconds} s`,
      remedy: 'repeat this with a longer --timeout, or see what it does: wattmesh logs',
    });
  }
}

const isInUse = async (dataDir: string): Promise<boolean> =>
  (await hasMark(dataDir, 'starting')) || hasMark(dataDir, 'held');

const describeStopped = (dataDir: string): string => `No node is running in ${dataDir}.`;

/** Null if nothing accepts the call, or a proxy answers in the node's place. */
function unlessGone<T>(answer: Promise<T>): Promise<T | null> {
  return answer.catch(ignoreCodes('NODE_UNREACHABLE', 'RPC_BAD_RESPONSE'));
}

/** False if the node does not answer, or the folder's token is not its own. */
async function askToStop(dataDir: string, { timeout }: NodeOptions): Promise<boolean> {
  const running = readRunningFile(dataDir);
  if (running === null || !isProcessAlive(running) || (await hasMark(dataDir, 'starting'))) return false;

  const client = clientOf({
    url: running.url,
    token: readGuardedToken(dataDir),
    timeoutMs: Math.round(1000 * timeout),
  });
  const answer = unlessGone(client.call('node_shutdown')).catch(ignoreCodes('RPC_UNAUTHORISED'));
  return (await answer) !== null;
}

function requestStop(dataDir: string): void {
  const { stopRequest } = dataFolder(dataDir);
  if (!existsSync(stopRequest)) writeAsOwner(dataDir, () => writeFileAtomic(stopRequest, ''));
}

/** JSON-RPC comes first, because a full disk may have no room for the file. */
async function stopInFolder(dataDir: string, options: NodeOptions): Promise<string> {
  const { stopRequest } = dataFolder(dataDir);
  let isAsked = false;

  try {
    await waitUntilStopped(options.timeout, async () => {
      if (!(await isInUse(dataDir))) return false;

      isAsked ||= await askToStop(dataDir, options);
      if (!isAsked) requestStop(dataDir);
      return true;
    });
  } finally {
    rmSync(stopRequest, { force: true });
  }
  return `Stopped the node in ${dataDir}.`;
}

/** The node may be in a container or on another computer, where its folder cannot be watched. */
async function stopAtAddress({ client, url }: Target, options: NodeOptions): Promise<string> {
  const { dataDir, peerId } = await client.call('node_info');
  const isLocal = readRunningFile(dataDir)?.peerId === peerId && (await hasMark(dataDir, 'held'));
  if (isLocal) requireNoTestnet(dataDir);

  await client.call('node_shutdown');
  await waitUntilStopped(options.timeout, async () =>
    isLocal ? isInUse(dataDir) : (await unlessGone(client.call('node_info'))) !== null,
  );
  return isLocal ? `Stopped the node in ${dataDir}.` : `The node at ${url} has stopped answering.`;
}

/** Stops a node whose mark and address are out of reach. False if none takes the request. */
async function stopByRequest(dataDir: string, options: NodeOptions): Promise<boolean> {
  const { stopRequest } = dataFolder(dataDir);
  const startedMs = readRunningFile(dataDir)?.startedMs;
  requestStop(dataDir);

  try {
    for (const endMs = performance.now() + REQUEST_LIMIT_MS; existsSync(stopRequest); await delay(POLL_MS)) {
      if (performance.now() > endMs) return false;
    }
  } finally {
    rmSync(stopRequest, { force: true });
  }

  await waitUntilStopped(options.timeout, async () => readRunningFile(dataDir)?.startedMs === startedMs);
  return true;
}

/** A folder with a running file but no mark is a killed node's or a container's. */
async function stopUnmarked(dataDir: string, running: RunningFile, options: NodeOptions): Promise<string> {
  // Another node may have taken the port of a killed one.
  const isAnswering =
    readGuardedToken(dataDir) !== null && (await probe({ url: running.url, dataDir })) === running.peerId;
  if (isAnswering) return stopAtAddress(await findNode(options, { ownByDefault: true }), options);

  const isHere = running.host === hostname();
  const mayRun = !isHere || isProcessAlive(running);
  if (mayRun && (await stopByRequest(dataDir, options)))
    return `The node in ${dataDir} has stopped answering.`;
  if (isHere) return describeStopped(dataDir);

  throw new WattmeshError({
    code: 'NODE_NONE',
    message: `no node answers for ${dataDir}, but it may run in a container or on another computer`,
    remedy: "stop it there, with the tool that started it; a killed node's folder is free",
  });
}

async function stopSelected(options: NodeOptions): Promise<string> {
  if (options.node !== undefined) refuseTestnetNode(options.node, options.dir);

  const isAddressed = options.rpc || (process.env.WATTMESH_RPC && options['data-dir'] === undefined);
  if (isAddressed) return stopAtAddress(await findNode(options, { ownByDefault: true }), options);

  const dataDir = requireNodeFolder(options, 'run: wattmesh testnet down');
  requireNoTestnet(dataDir);
  if (await isInUse(dataDir)) return stopInFolder(dataDir, options);

  const running = readRunningFile(dataDir);
  return running === null ? describeStopped(dataDir) : stopUnmarked(dataDir, running, options);
}

export async function stop(options: NodeOptions): Promise<void> {
  const message = await stopSelected(options);
  printResult(options.json, { message }, () => [message]);
}
