/** Asks one node of a testnet for all that the views of the network show, in one request. */
import { WattmeshError } from '../../platform/util/errors.ts';
import { formatBuild } from '../../platform/util/version.ts';
import type { CallOutcome } from '../rpc/client-errors.ts';
import { clientOf } from '../rpc/client-pool.ts';
import type { LabNode } from '../rpc/schema/lab.ts';
import type { Result } from '../rpc/schema/methods.ts';

/** A node that does not respond within this time is reported as silent. */
const ANSWER_LIMIT_MS = 4000;

const CALLS = [
  { method: 'chain_getInfo' },
  { method: 'net_peers' },
  { method: 'mining_getInfo' },
  { method: 'node_info' },
  { method: 'lab_getStatus' },
] as const;
const FULL_CALLS = [
  ...CALLS,
  { method: 'regulator_getAuthorities' },
  { method: 'chain_getRefusedBlocks' },
] as const;

export interface MiningAnswer {
  mining: Result<'mining_getInfo'>;
  authorities: Result<'regulator_getAuthorities'>;
}

export interface NodeAnswer {
  readonly node: LabNode;
  /** What a full node last said of mining, unless it has been down since. */
  readonly mining?: MiningAnswer | undefined;
  /** Present while the node is up. */
  readonly said?: {
    chain: Result<'chain_getInfo'>;
    mining: Result<'mining_getInfo'>;
    dataDir: string | undefined;
    /** Absent from release 0.13.0. */
    status: Result<'lab_getStatus'> | undefined;
    /** Absent from a light node. */
    refused: Result<'chain_getRefusedBlocks'> | undefined;
  };
}

/** Gives the role of a miner to a node whose member has a seat on the chain, and to no other. */
function applySeat(roles: Readonly<LabNode['roles']>, hasSeat: boolean): LabNode['roles'] {
  const others = roles.filter((role) => role !== 'miner');
  return hasSeat ? ['miner', ...others] : others;
}

const readResult = <T>(outcome: CallOutcome<T> | undefined): T | undefined =>
  outcome?.ok ? outcome.result : undefined;

/** Never rejects: a node that gives no answer stays as it was listed. */
export async function askNode(node: LabNode): Promise<NodeAnswer> {
  const client = clientOf({ url: node.url!, timeoutMs: ANSWER_LIMIT_MS });
  const asking = node.roles.includes('light') ? client.batch([...CALLS]) : client.batch([...FULL_CALLS]);
  const answers = await asking.catch((error: unknown) =>
    error instanceof WattmeshError ? error.code : 'failed',
  );
  // Of a node on another machine, only the refused connection shows that it has no process.
  if (answers === 'NODE_UNREACHABLE' && node.pid === null) return { node: { ...node, state: 'down' } };
  if (typeof answers === 'string') return { node };

  const [chain, linked, mining, info, status, authorities, refused] = answers;
  if (!chain.ok || !linked.ok || !mining.ok) return { node };

  const { height, hash, finalHeight, reorgs, maxReorgDepth, staleBlocks } = chain.result;
  const { hashesPerSecond, member: seat } = mining.result;
  const peers = linked.result.map(({ peerId, meshTopics, rttMs }) => ({
    peerId,
    mesh: meshTopics.length > 0,
    rttMs,
  }));

  return {
    node: {
      ...node,
      state: 'up',
      roles: applySeat(node.roles, seat !== null),
      height,
      hash,
      finalHeight,
      reorgs,
      maxReorgDepth,
      staleBlocks,
      hashesPerSecond,
      build: info.ok ? formatBuild(info.result) : undefined,
      peers,
    },
    mining: authorities?.ok ? { mining: mining.result, authorities: authorities.result } : undefined,
    said: {
      chain: chain.result,
      mining: mining.result,
      dataDir: readResult(info)?.dataDir,
      status: readResult(status),
      refused: readResult(refused),
    },
  };
}

/** Asks the nodes that have an address and are not paused. The others stay as they were listed. */
export function askNodes(nodes: readonly LabNode[]): Promise<NodeAnswer[]> {
  const canAnswer = ({ state, url, paused }: LabNode): boolean => state !== 'down' && url !== null && !paused;
  return Promise.all(nodes.map((node) => (canAnswer(node) ? askNode(node) : { node })));
}
