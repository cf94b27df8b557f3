/** Finds the two nodes of a comparison, each given by name, folder or URL. */
import { existsSync } from 'node:fs';
import type { RpcClient } from '../../../../daemon/rpc/client.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { dataFolder } from '../../../../inputs/config/data-folder.ts';
import { hasCode, WattmeshError } from '../../../../platform/util/errors.ts';
import { usageError } from '../../../../platform/util/usage-error.ts';
import { formatBuild } from '../../../../platform/util/version.ts';
import { connectToNode } from '../../../connect.ts';
import { formatOptions, selectNode } from '../../../selection.ts';

export type Pair<T> = readonly [T, T];

export interface ComparedNode {
  /** Differs from the other node's. */
  name: string;
  build: string;
  /** The options that select this node in another command, each after a space. */
  address: string;
  client: RpcClient;
}

interface NodeArguments {
  dir: string | undefined;
  /** For the nodes that are given by URL, in their order. */
  readKeyFile: readonly string[] | undefined;
  timeout: number;
}

type Selection = { rpc?: string; node?: string; 'data-dir'?: string };

function parseNode(text: string): Selection {
  if (text.includes('://')) return { rpc: text };
  if (/[/\\]/.test(text) || existsSync(dataFolder(text).config)) return { 'data-dir': text };
  return /:\d+$/.test(text) ? { rpc: `http://${text}` } : { node: text };
}

async function readInfo(client: RpcClient, text: string): Promise<Result<'node_info'>> {
  try {
    return await client.call('node_info');
  } catch (cause) {
    if (!hasCode(cause, 'RPC_UNAUTHORISED')) throw cause;
    throw new WattmeshError({
      code: 'RPC_UNAUTHORISED',
      message: `the node at ${text} needs its read key`,
      remedy: 'give its data folder instead, or add one --read-key-file FILE for each URL, in their order',
      details: { access: 'read' },
      cause,
    });
  }
}

async function connect(text: string, keyFiles: string[], { dir, timeout }: NodeArguments) {
  const selection = parseNode(text);
  const key = { 'read-key-file': selection.rpc === undefined ? undefined : keyFiles.shift() };
  const unset = { rpc: undefined, node: undefined, 'data-dir': undefined };

  // An error about this node must not print commands for the other.
  await selectNode(selection);
  const { client } = await connectToNode({ ...unset, ...selection, ...key, dir, timeout, json: false });

  const info = await readInfo(client, text);
  if (info.roles.includes('light')) {
    throw usageError(
      `${text} is a light node, which executes no blocks`,
      'compare two full nodes, such as miners',
    );
  }
  return { text, info, client, address: formatOptions({ ...selection, ...key }) };
}

/** Throws USAGE unless these are two full nodes of one chain. */
export async function connectToBoth(texts: Pair<string>, args: NodeArguments): Promise<Pair<ComparedNode>> {
  const keyFiles = [...(args.readKeyFile ?? [])];
  if (keyFiles.length > texts.filter((text) => parseNode(text).rpc !== undefined).length) {
    throw usageError('there are more read keys than URLs', 'give at most one --read-key-file for each URL');
  }

  const first = await connect(texts[0], keyFiles, args);
  const second = await connect(texts[1], keyFiles, args);
  if (first.info.genesisHash !== second.info.genesisHash) {
    throw usageError(
      `${first.text} and ${second.text} are on different chains: their genesis blocks differ`,
      'compare two nodes of one community or testnet',
    );
  }
  if (first.info.peerId === second.info.peerId && first.info.dataDir === second.info.dataDir) {
    throw usageError(`${first.text} and ${second.text} are the same node`, 'name two different nodes');
  }

  const hasOwnNames = first.info.name !== second.info.name;
  const describe = ({ text, info, client, address }: typeof first): ComparedNode => ({
    name: hasOwnNames ? info.name : text,
    build: formatBuild(info),
    address,
    client,
  });
  return [describe(first), describe(second)];
}
