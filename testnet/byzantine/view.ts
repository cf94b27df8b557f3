/** RPC view of the target and the honest nodes: the only evidence for the verdict. */
import pRetry from 'p-retry';
import { callOf, type RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';
import { hasCode } from '../../node/platform/util/errors.ts';
import { waitUntil } from '../setup/wait.ts';

const ANSWER_LIMIT_MS = 15_000;
/** Several keep-alive connections in a row may be stale; only repeated failure means that a node is down. */
const CALL_ATTEMPTS = 5;
const RETRY_MS = 300;
const POLL_MS = 100;
/** Depth below the lowest tip at which all nodes must agree; higher blocks may still compete. */
const SETTLED_DEPTH = 2;
const MIB = 1_048_576;

type Peer = Result<'net_peers'>[number];

export interface TargetView {
  /** Identifies the target's process; changes on restart. */
  life(): Promise<string>;
  height(): Promise<number>;
  /** The target's entry for a peer; null: not linked. */
  peer(peerId: string): Promise<Peer | null>;
  peerIds(): Promise<string[]>;
  rssMiB(): Promise<number>;
  /** CPU time that the target's process has used since its start, ms. */
  cpuMs(): Promise<number>;
  /** Whether the transaction is in the target's mempool or chain. */
  knowsTransaction(idHex: string): Promise<boolean>;
  /** Whether the block is in the target's main chain. */
  hasMainBlock(idHex: string): Promise<boolean>;
  /** Id of the target's final block. */
  finalBlock(): Promise<string>;
  /** Current links among the target and the honest nodes, as `name>peerId`. */
  honestLinks(): Promise<Set<string>>;
  /** Honest nodes in the target's gossip mesh of blocks. */
  honestMesh(): Promise<number>;
  /** Why the target is not ready; null if it is. */
  unready(): Promise<string | null>;
  isStranded(): Promise<boolean>;
  /** Why target and honest nodes do not agree on the blocks below their tips; null: they do. */
  disagreement(): Promise<string | null>;
  /** The longest response time since the previous call, ms. */
  slowestMs(): number;
}

export interface ViewOptions {
  target: { rpc: string };
  honest: readonly { name: string; url: string }[];
}

/** Polls until `findProblem` returns null; at the time limit, returns the remaining problem. */
export async function waitUntilClear(
  limitMs: number,
  findProblem: () => Promise<string | null>,
  signal: AbortSignal,
): Promise<string | null> {
  const wait = { signal, pollMs: POLL_MS, limitMs };
  return (await waitUntil(async () => ({ awaited: await findProblem() }), wait)).awaited;
}

/** Waits until the condition holds; false when the time is over. */
export async function waitFor(
  limitMs: number,
  holds: () => Promise<boolean> | boolean,
  signal: AbortSignal,
): Promise<boolean> {
  return (await waitUntilClear(limitMs, async () => ((await holds()) ? null : 'not yet'), signal)) === null;
}

/** Retries after a connection failure; a node that is down fails every attempt. */
function callWithRetry(url: string): RpcCall {
  const call = callOf({ url, timeoutMs: ANSWER_LIMIT_MS });
  return (...given) =>
    pRetry(() => call(...given), {
      retries: CALL_ATTEMPTS - 1,
      factor: 1,
      minTimeout: RETRY_MS,
      shouldRetry: ({ error }) => hasCode(error, 'NODE_UNREACHABLE'),
    });
}

export function createView({ target, honest }: ViewOptions): TargetView {
  const call = callWithRetry(target.rpc);
  const nodes = [
    { name: 'target', call },
    ...honest.map(({ name, url }) => ({ name, call: callWithRetry(url) })),
  ];

  let slowest = 0;
  const timed = async <T>(answer: Promise<T>): Promise<T> => {
    const fromMs = performance.now();
    const result = await answer;
    slowest = Math.max(slowest, performance.now() - fromMs);
    return result;
  };

  const found = async <T>(answer: Promise<T>): Promise<T | null> => {
    try {
      return await answer;
    } catch (error) {
      if (/_NOT_FOUND$/.test((error as { code?: string }).code ?? '')) return null;
      throw error;
    }
  };

  const honestPeers = async (): Promise<Peer[]> => {
    const ids = await Promise.all(
      nodes.slice(1).map(async (node) => (await node.call('node_info', {})).peerId),
    );
    return (await call('net_peers', {})).filter(({ peerId }) => ids.includes(peerId));
  };

  return {
    async life() {
      const { pid, startedMs } = await timed(call('node_info', {}));
      return `${pid} since ${startedMs}`;
    },
    height: async () => (await timed(call('chain_getInfo', {}))).height,
    peer: async (peerId) =>
      (await timed(call('net_peers', {}))).find((peer) => peer.peerId === peerId) ?? null,
    peerIds: async () => (await call('net_peers', {})).map(({ peerId }) => peerId),
    rssMiB: async () => (await metric(target.rpc, 'process_resident_memory_bytes')) / MIB,
    cpuMs: async () => (await metric(target.rpc, 'process_cpu_seconds_total')) * 1000,
    knowsTransaction: async (id) => (await found(call('tx_get', { id }))) !== null,
    async hasMainBlock(hash) {
      const block = await found(call('chain_getBlock', { hash }));
      return block?.mainChain === true;
    },
    async finalBlock() {
      const { finalHeight } = await call('chain_getInfo', {});
      return (await call('chain_getBlock', { height: finalHeight })).hash;
    },
    honestLinks: () => honestLinks(nodes),
    honestMesh: async () =>
      (await honestPeers()).filter(({ meshTopics }) => meshTopics.includes('block')).length,
    async unready() {
      const { ready, checks } = await call('node_health', {});
      const why = checks.filter(({ ok }) => !ok).map(({ name, detail }) => `${name}: ${detail}`);
      return ready ? null : why.join(', ');
    },
    isStranded: async () => (await call('node_health', {})).sync.cause === 'stranded',
    disagreement: () => disagreement(nodes),
    slowestMs() {
      const value = slowest;
      slowest = 0;
      return Math.round(value);
    },
  };
}

async function metric(url: string, name: string): Promise<number> {
  const response = await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(ANSWER_LIMIT_MS) });
  const found = new RegExp(`^${name} (\\S+)$`, 'm').exec(await response.text());
  if (found === null) throw new Error(`the target does not report its ${name}`);
  return Number(found[1]);
}

interface Asked {
  name: string;
  call: RpcCall;
}

async function honestLinks(nodes: readonly Asked[]): Promise<Set<string>> {
  const ids = await Promise.all(nodes.map(async (node) => (await node.call('node_info', {})).peerId));
  const links = await Promise.all(
    nodes.map(async ({ name, call }) =>
      (await call('net_peers', {}))
        .filter((peer) => ids.includes(peer.peerId))
        .map((peer) => `${name}>${peer.peerId}`),
    ),
  );
  return new Set(links.flat());
}

async function disagreement(nodes: readonly Asked[]): Promise<string | null> {
  const heights = await Promise.all(nodes.map(async (node) => (await node.call('chain_getInfo', {})).height));
  const height = Math.max(0, Math.min(...heights) - SETTLED_DEPTH);
  const hashes = await Promise.all(
    nodes.map(async ({ call }) => (await call('chain_getBlock', { height })).hash),
  );
  if (Math.max(...heights) - height > 3 * SETTLED_DEPTH) return `heights ${heights.join(', ')}`;
  return new Set(hashes).size === 1 ? null : `different blocks at height ${height}`;
}
