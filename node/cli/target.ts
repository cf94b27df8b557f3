/** Finds the node that a command targets. */

import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { basename, resolve } from 'node:path';
import * as z from 'zod';
import {
  listTestnetFolders,
  locateTestnet,
  openedFolder,
  requireNode,
} from '../../testnet/launcher/locate.ts';
import type { RpcClient } from '../daemon/rpc/client.ts';
import { readWithEither } from '../daemon/rpc/client-forwarding.ts';
import type { Secret } from '../daemon/rpc/client-guard.ts';
import { clientOf } from '../daemon/rpc/client-pool.ts';
import { nodeFolder } from '../inputs/community/folder.ts';
import { awaitsAdmission, dataFolder } from '../inputs/config/data-folder.ts';
import { hasMark } from '../inputs/config/folder-marks.ts';
import { isUnproven, readGuardedToken } from '../inputs/config/folder-secrets.ts';
import { isProcessAlive, type RunningFile, readRunningFile } from '../inputs/config/running-file.ts';
import { openFolder, type Purpose } from '../library/folder-client.ts';
import { hasCode, WattmeshError } from '../platform/util/errors.ts';
import { shellWord } from '../platform/util/shell-word.ts';
import { usageError } from '../platform/util/usage-error.ts';
import { awaitStart } from './await-start.ts';
import { followAddress } from './follow-address.ts';
import { describeLastExit } from './last-exit.ts';
import { checkAddress, type NodeOptions } from './options.ts';
import { printWarning } from './output.ts';
import { defaultDataDir, resolveDataDir } from './paths.ts';
import { findReadKey, requireOwnFolder } from './read-key.ts';
import { recordTarget } from './selection.ts';

/** A node that may or may not be reachable. */
interface Candidate {
  url: string;
  dataDir: string | null;
  /** The user gave the address, which then counts for more than the folder. */
  isAddressed?: boolean;
}

export interface Target extends Candidate {
  client: RpcClient;
  /** Creates a client that outlasts a restart and a new key, as far as the node's folder is known. */
  follow(purpose: Purpose): RpcClient;
  /** Null if none is known. */
  readKey: Secret | null;
  /** What `client` sends: the token, or else the read key. */
  secret: Secret | null;
}

export interface Search {
  /** The command takes no testnet's node by default: without a named node, it uses the default data folder. */
  ownByDefault?: boolean;
}

const PROBE_MS = 2000;

/** All that is needed of a manifest. Its whole schema takes longer to load than a query takes to run. */
const NodeNames = z.object({
  seed: z.string(),
  nodes: z.array(z.object({ name: z.string(), member: z.int().nullable() })),
});

function noNode(message: string, remedy: string, details: { dataDir?: string } = {}): WattmeshError {
  return new WattmeshError({ code: 'NODE_NONE', message, remedy, details });
}

/** Waits up to `seconds` for a node that is starting in the folder. Throws NODE_NONE and NODE_START_TIMEOUT. */
export async function findRunningNode(dataDir: string, seconds: number): Promise<RunningFile> {
  await awaitStart(dataDir, seconds);
  const running = readRunningFile(dataDir);
  if (running !== null) {
    // A start that fails after a kill leaves the running file in place.
    const lastExit =
      isProcessAlive(running) || running.host !== hostname() ? null : describeLastExit(dataDir);
    if (lastExit === null) return running;
    throw explainStopped(dataDir, lastExit);
  }

  requireOwnFolder(dataDir);
  if (awaitsAdmission(dataFolder(dataDir))) {
    throw noNode(
      `the node in ${dataDir} has no chain yet: it must be admitted and started`,
      `check the application: wattmesh member status --data-dir ${shellWord(dataDir)}`,
    );
  }
  if (await hasMark(dataDir, 'held')) {
    throw noNode(
      `the node in ${dataDir} waits for its password, is stopping, or has lost its running.json`,
      `look at the terminal in which it was started, or stop it: wattmesh stop --data-dir ${shellWord(dataDir)}`,
    );
  }
  throw explainStopped(dataDir, describeLastExit(dataDir));
}

function explainStopped(dataDir: string, lastExit: string | null): WattmeshError {
  const start = `start it: wattmesh start --data-dir ${shellWord(dataDir)}`;
  const remedy = lastExit === null ? start : `${lastExit}\nthen ${start}`;
  return noNode(`no node is running in ${dataDir}`, remedy, { dataDir });
}

async function inFolder(dataDir: string, { timeout }: NodeOptions): Promise<Candidate> {
  return { url: (await findRunningNode(dataDir, timeout)).url, dataDir };
}

/** The node's data folder, or its copy while `testnet open` serves that. */
function findNodeFolder(dir: string, name: string): string {
  const copy = nodeFolder(openedFolder(dir), name);
  return readRunningFile(copy) === null ? nodeFolder(dir, name) : copy;
}

/** The testnet's nodes that have recorded an RPC URL, in manifest order. */
function inTestnet(dir: string | undefined): Candidate[] {
  const testnet = locateTestnet(NodeNames, dir);
  return testnet.manifest.nodes.flatMap(({ name }) => {
    const dataDir = findNodeFolder(testnet.dir, name);
    const running = readRunningFile(dataDir);
    return running === null ? [] : [{ url: running.url, dataDir }];
  });
}

function checkedUrl(text: string): string {
  checkAddress(text, 'remove the credentials; keys are read from --data-dir or --read-key-file');
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url !== null && (url.protocol === 'http:' || url.protocol === 'https:')) {
    return url.href.replace(/\/$/, '');
  }
  throw usageError(
    `invalid node URL "${text}"`,
    'use http://HOST:PORT, for example --rpc http://127.0.0.1:20000',
  );
}

/** Resolves a node given by URL to its data folder, if known, so that its token can be used. */
async function byUrl(text: string, options: NodeOptions): Promise<Candidate> {
  const url = checkedUrl(text);
  if (options['data-dir'] !== undefined)
    return { url, dataDir: resolve(options['data-dir']), isAddressed: true };

  // A killed node leaves its address behind, and another node may have taken the port.
  for (const known of inOptionalTestnet(options.dir)) {
    if (known.url === url && !isUnproven(await probe(known))) return { ...known, isAddressed: true };
  }
  return { url, dataDir: null, isAddressed: true };
}

/** Empty if there is no usable testnet. */
function inOptionalTestnet(dir: string | undefined): Candidate[] {
  try {
    return inTestnet(dir);
  } catch (error) {
    if (error instanceof WattmeshError) return [];
    throw error;
  }
}

/** The peer id of the folder's node at that address, or why there is none. */
export async function probe({ url, dataDir }: Candidate): Promise<string | WattmeshError> {
  const token = dataDir === null ? null : readGuardedToken(dataDir);
  try {
    return (await clientOf({ url, token, timeoutMs: PROBE_MS }).call('node_info')).peerId;
  } catch (error) {
    if (error instanceof WattmeshError) return error;
    throw error;
  }
}

/** Whether `url` is an address of the node in `dataDir`, such as a container's published port. */
async function leadsToFolder(url: string, dataDir: string): Promise<boolean> {
  const running = readRunningFile(dataDir);
  // A folder without a node only supplies the token.
  if (running === null) return !existsSync(dataFolder(dataDir).config);

  return running.url === url || (await probe({ url, dataDir })) === running.peerId;
}

/** The node of WATTMESH_RPC, unless an option selects another. */
async function fromEnvironment(options: NodeOptions): Promise<Candidate | null> {
  const text = process.env.WATTMESH_RPC;
  if (!text || options.rpc !== undefined || options.node !== undefined) return null;

  const candidate = await byUrl(text, options);
  if (candidate.dataDir === null) return options.dir === undefined ? candidate : null;
  return (await leadsToFolder(candidate.url, candidate.dataDir)) ? candidate : null;
}

/** The nodes to try when none is named. The environment outranks the most recent testnet. */
async function* listDefaults(seconds: number): AsyncGenerator<Candidate> {
  const isOwnFirst = Boolean(process.env.WATTMESH_DATA_DIR);
  if (!isOwnFirst) yield* inOptionalTestnet(undefined);

  await awaitStart(defaultDataDir(), seconds);
  const running = readRunningFile(defaultDataDir());
  if (running !== null) yield { url: running.url, dataDir: defaultDataDir() };

  if (isOwnFirst) yield* inOptionalTestnet(undefined);
  yield* listTestnetFolders().map(openedFolder).filter(existsSync).flatMap(inOptionalTestnet);
}

/** The folder of `--data-dir` or else the default one, never a testnet's by default. Throws USAGE and FILE_ACCESS. */
export function requireNodeFolder(
  options: Pick<NodeOptions, 'dir' | 'data-dir'>,
  forTestnet = 'add --node NAME',
): string {
  const given = options['data-dir'];
  if (given === undefined && options.dir !== undefined)
    throw usageError('--dir selects no node for this command', `for a testnet, ${forTestnet}`);

  const dataDir = resolveDataDir(given);
  requireOwnFolder(dataDir);
  if (existsSync(dataFolder(dataDir).config)) return dataDir;

  throw usageError(
    `there is no node in ${dataDir}`,
    `name a node's folder with --data-dir DIR; for a testnet, ${forTestnet}`,
  );
}

async function choose(options: NodeOptions, { ownByDefault }: Search): Promise<Candidate> {
  if (options.node !== undefined && (options.rpc || options['data-dir'] !== undefined)) {
    printWarning(`--node is ignored, because ${options.rpc ? '--rpc' : '--data-dir'} selects the node`);
  }

  // A start replaces the token, which is also sent to an address.
  const dataDir = options['data-dir'] === undefined ? null : resolve(options['data-dir']);
  if (dataDir !== null) await awaitStart(dataDir, options.timeout);

  const addressed = await (options.rpc ? byUrl(options.rpc, options) : fromEnvironment(options));
  if (addressed !== null) return addressed;

  if (dataDir !== null) return inFolder(dataDir, options);
  if (options.node !== undefined) {
    const testnet = locateTestnet(NodeNames, options.dir);
    return inFolder(findNodeFolder(testnet.dir, requireNode(testnet, options.node).name), options);
  }
  if (ownByDefault) return inFolder(requireNodeFolder(options), options);

  const candidates = options.dir === undefined ? listDefaults(options.timeout) : inTestnet(options.dir);
  for await (const candidate of candidates) {
    const answer = await probe(candidate);
    if (typeof answer === 'string' || hasCode(answer, 'RPC_UNAUTHORISED')) return candidate;
  }

  const lastExit = options.dir === undefined ? describeLastExit(defaultDataDir()) : null;
  if (lastExit !== null) throw explainStopped(defaultDataDir(), lastExit);
  throw noNode(
    'no node is reachable',
    'run "wattmesh testnet up", or "wattmesh testnet open" for a finished run, or specify a node with --rpc or --data-dir',
  );
}

/** The default data folder, if its node runs at `url`. Naming that address gives its owner the reads, but no writes. */
async function findDefaultFolder(url: string): Promise<string | null> {
  const dataDir = defaultDataDir();
  const running = readRunningFile(dataDir);

  // A killed node leaves its address behind, and another node may have taken the port.
  return running?.url === url && (await probe({ url, dataDir })) === running.peerId ? dataDir : null;
}

async function findSecrets(
  { url, dataDir }: Candidate,
  options: NodeOptions,
): Promise<Pick<Target, 'readKey' | 'secret'>> {
  const readKey = findReadKey(options, dataDir ?? (await findDefaultFolder(url)));
  return { readKey, secret: (dataDir === null ? null : readGuardedToken(dataDir)) ?? readKey };
}

/** Follows the address that the user gave, and otherwise the folder. */
function followNode(
  target: Omit<Target, 'client' | 'follow'>,
  options: NodeOptions,
  purpose: Purpose,
): RpcClient {
  const { url, dataDir, readKey } = target;
  const timeoutMs = Math.round(options.timeout * 1000);
  if (!target.isAddressed)
    return openFolder(dataDir!, { readKey: typeof readKey === 'string' ? readKey : undefined, timeoutMs })(
      purpose,
    );

  const open = (token: Secret | null): RpcClient => clientOf({ url, token, timeoutMs });
  return followAddress(async () => {
    const latest = await findSecrets(await byUrl(url, options), options);
    if (purpose === 'write' || latest.secret === null) return open(latest.secret);
    return latest.readKey === null ? readWithEither(open(null), open(latest.secret)) : open(latest.readKey);
  });
}

/**
 * Uses `--rpc`, `--data-dir`, `--node`, `--dir`, WATTMESH_RPC, or else the first responding testnet node. Throws NODE_NONE.
 */
export async function findNode(options: NodeOptions, search: Search = {}): Promise<Target> {
  const candidate = await choose(options, search);
  await recordTarget(candidate.dataDir, options.node);

  const target = { ...candidate, ...(await findSecrets(candidate, options)) };
  const timeoutMs = Math.round(options.timeout * 1000);
  return {
    ...target,
    client: clientOf({ url: target.url, token: target.secret, timeoutMs }),
    follow: (purpose) => followNode(target, options, purpose),
  };
}

/** The node that `testnet open` serves for the selected testnet; null if there is none. */
export async function findOpenedNode(options: NodeOptions): Promise<Target | null> {
  const opened = openedFolder(locateTestnet(NodeNames, options.dir).dir);
  const [served] = existsSync(opened) ? inOptionalTestnet(opened) : [];
  return served === undefined ? null : findNode({ ...options, node: basename(served.dataDir!) });
}

/** The rest of the target's testnet, with a short timeout. Empty if the user chose the target. */
export function listOtherNodes(options: NodeOptions, target: Target): { name: string; client: RpcClient }[] {
  if (options.rpc || options.node || options['data-dir'] || process.env.WATTMESH_RPC) return [];

  const nodes = inOptionalTestnet(options.dir);
  if (!nodes.some(({ url }) => url === target.url)) return [];

  return nodes
    .filter(({ url }) => url !== target.url)
    .map(({ url, dataDir }) => ({
      name: basename(dataDir!),
      client: clientOf({ url, timeoutMs: PROBE_MS }),
    }));
}
