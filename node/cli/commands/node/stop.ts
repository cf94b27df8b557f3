/** Implements `wattmesh stop`; loaded on demand. */
import { existsSync, rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { basename } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { clientOf } from '../../../daemon/rpc/client-pool.ts';
import { writeAsOwner } from '../../../daemon/setup/as-owner.ts';
import { findOwningTestnet } from '../../../inputs/community/folder.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { identifyFolder } from '../../../inputs/config/folder-identity.ts';
import { hasMark } from '../../../inputs/config/folder-marks.ts';
import { type RunningFile, readRunningFile, readToken } from '../../../inputs/config/running-file.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { ignoreCodes, WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import type { NodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import { askPeerId, findNode, requireNodeFolder, type Target } from '../../target.ts';

const POLL_MS = 50;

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

/** False if the node does not answer. */
async function askToStop(dataDir: string, { timeout }: NodeOptions): Promise<boolean> {
  const running = readRunningFile(dataDir);
  if (running === null || (await hasMark(dataDir, 'starting'))) return false;

  const client = clientOf({
    url: running.url,
    token: readToken(dataDir),
    timeoutMs: Math.round(1000 * timeout),
  });
  return (await unlessGone(client.call('node_shutdown'))) !== null;
}

/** A node that is starting, or waits for its password or admission, has no JSON-RPC, and looks for a file instead. */
async function stopInFolder(dataDir: string, options: NodeOptions): Promise<string> {
  const { stopRequest } = dataFolder(dataDir);
  let isAsked = false;

  try {
    await waitUntilStopped(options.timeout, async () => {
      if (!(await isInUse(dataDir))) return false;

      isAsked ||= await askToStop(dataDir, options);
      if (!isAsked && !existsSync(stopRequest)) writeAsOwner(dataDir, () => writeFileAtomic(stopRequest, ''));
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

/** A folder with a running file but no mark is a killed node's, a container's, or the copy of a running node's. */
async function stopUnmarked(dataDir: string, running: RunningFile, options: NodeOptions): Promise<string> {
  const target = await findNode(options, { ownByDefault: true });

  // Another node may have taken the port of a killed one.
  if ((await askPeerId(target.url, dataDir)) !== running.peerId) {
    if (running.host === hostname()) return describeStopped(dataDir);

    throw new WattmeshError({
      code: 'NODE_NONE',
      message: `no node answers for ${dataDir}, but it may run in a container or on another computer`,
      remedy: "stop it there, with the tool that started it; a killed node's folder is free",
    });
  }

  // A copy has the address and the token of its original.
  const { dataDir: used } = await target.client.call('node_info');
  const isCopy =
    readRunningFile(used)?.peerId === running.peerId &&
    identifyFolder(used).inode !== identifyFolder(dataDir).inode;
  return isCopy ? describeStopped(dataDir) : stopAtAddress(target, options);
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
