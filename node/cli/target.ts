/** Finds the node that a command targets. */
import { resolve } from 'node:path';
import * as z from 'zod';
import { locateTestnet, requireNode } from '../../testnet/launcher/locate.ts';
import type { RpcClient } from '../daemon/rpc/client.ts';
import { clientOf } from '../daemon/rpc/client-pool.ts';
import { nodeFolder } from '../inputs/community/folder.ts';
import { awaitsAdmission, dataFolder } from '../inputs/config/data-folder.ts';
import { readRunningFile, readToken } from '../inputs/config/running-file.ts';
import { WattmeshError } from '../platform/util/errors.ts';
import { shellWord } from '../platform/util/shell-word.ts';
import { usageError } from '../platform/util/usage-error.ts';
import { checkAddress, type NodeOptions } from './options.ts';
import { defaultDataDir } from './paths.ts';

/** A node that may or may not be reachable. */
interface Candidate {
  url: string;
  dataDir: string | null;
}

export interface Target extends Candidate {
  client: RpcClient;
}

const PROBE_MS = 2000;

/** All that is needed of a manifest. Its whole schema takes longer to load than a query takes to run. */
const NodeNames = z.object({
  seed: z.string(),
  nodes: z.array(z.object({ name: z.string(), member: z.int().nullable() })),
});

function noNode(message: string, remedy: string): WattmeshError {
  return new WattmeshError({ code: 'NODE_NONE', message, remedy });
}

function inFolder(dataDir: string): Candidate {
  const running = readRunningFile(dataDir);
  if (running !== null) return { url: running.url, dataDir };
  if (awaitsAdmission(dataFolder(dataDir))) {
    throw noNode(
      `the node in ${dataDir} has no chain yet: it must be admitted and started`,
      `check the application: wattmesh member status --data-dir ${shellWord(dataDir)}`,
    );
  }
  throw noNode(
    `no node is running in ${dataDir}`,
    `start it: wattmesh start --data-dir ${shellWord(dataDir)}`,
  );
}

/** The testnet's nodes that have recorded an RPC URL, in manifest order. */
function inTestnet(dir: string | undefined): Candidate[] {
  const testnet = locateTestnet(NodeNames, dir);
  return testnet.manifest.nodes.flatMap(({ name }) => {
    const dataDir = nodeFolder(testnet.dir, name);
    const running = readRunningFile(dataDir);
    return running === null ? [] : [{ url: running.url, dataDir }];
  });
}

function checkedUrl(text: string): string {
  checkAddress(text, 'remove the credentials; the node uses a token, which is read from --data-dir');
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
function byUrl(text: string, options: NodeOptions): Candidate {
  const url = checkedUrl(text);
  if (options['data-dir'] !== undefined) return { url, dataDir: resolve(options['data-dir']) };
  const known = inOptionalTestnet(options.dir);
  return known.find((candidate) => candidate.url === url) ?? { url, dataDir: null };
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

async function firstThatAnswers(candidates: readonly Candidate[]): Promise<Candidate | null> {
  for (const candidate of candidates) {
    try {
      await clientOf({ url: candidate.url, timeoutMs: PROBE_MS }).call('node_info');
      return candidate;
    } catch (error) {
      if (!(error instanceof WattmeshError)) throw error;
    }
  }
  return null;
}

async function choose(options: NodeOptions): Promise<Candidate> {
  const rpc = options.rpc ?? process.env.WATTMESH_RPC;
  if (rpc !== undefined && rpc !== '') return byUrl(rpc, options);
  if (options['data-dir'] !== undefined) return inFolder(resolve(options['data-dir']));
  if (options.node !== undefined) {
    const testnet = locateTestnet(NodeNames, options.dir);
    return inFolder(nodeFolder(testnet.dir, requireNode(testnet, options.node).name));
  }
  const inDefault = readRunningFile(defaultDataDir());
  const own = inDefault === null ? [] : [{ url: inDefault.url, dataDir: defaultDataDir() }];
  const candidates =
    options.dir === undefined ? [...inOptionalTestnet(undefined), ...own] : inTestnet(options.dir);
  const found = await firstThatAnswers(candidates);
  if (found !== null) return found;
  throw noNode(
    'no node is reachable',
    'run "wattmesh testnet up", or specify a node with --rpc or --data-dir',
  );
}

/**
 * Uses `--rpc` or WATTMESH_RPC, `--data-dir`, `--node`, or else the first responding testnet node. Throws NODE_NONE.
 */
export async function findNode(options: NodeOptions): Promise<Target> {
  const candidate = await choose(options);
  const token = candidate.dataDir === null ? null : readToken(candidate.dataDir);
  const client = clientOf({ url: candidate.url, token, timeoutMs: Math.round(options.timeout * 1000) });
  return { ...candidate, client };
}
