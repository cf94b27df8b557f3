/** Polls every node over RPC and updates the ledger; skips nodes while they do not respond. */
import { setTimeout as delay } from 'node:timers/promises';
import { callOf, type RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import type { BlockRef, Ledger } from './ledger.ts';

const PERIOD_MS = 600;
const ANSWER_LIMIT_MS = 4000;
const PAGE = 60;
/** The number of rounds between polls of pending transactions. */
const PENDING_EVERY = 4;

export interface HeightSample {
  atMs: number;
  heights: Record<string, number | null>;
}

export interface Observer {
  /** Polls all nodes now; returns the names of those that responded. */
  look(): Promise<string[]>;
  /** The heights of each round, at `performance.now()`; null for a node that did not respond. */
  readonly samples: readonly HeightSample[];
  /** Stops polling and waits for the current round. */
  stop(): Promise<void>;
}

/** Polls the nodes until stopped; `onError` receives errors other than a missing response. */
export function startObserver(
  addresses: () => readonly NodeAddress[],
  ledger: Ledger,
  onError: (error: unknown) => void,
): Observer {
  let round = 0;
  let stopped = false;
  const busy = new Set<string>();
  const samples: HeightSample[] = [];
  const heights = new Map<string, number>();
  const lookAt = async ({ name, url }: NodeAddress, withPending: boolean): Promise<boolean> => {
    // Allow only one poll in flight per node.
    if (busy.has(name)) return false;
    busy.add(name);
    try {
      const call = callOf({ url, timeoutMs: ANSWER_LIMIT_MS });
      heights.set(name, await readChain(call, name, ledger));
      if (withPending) ledger.onPending((await call('tx_getPending', { limit: 500 })).items);
      return true;
    } catch {
      heights.delete(name);
      return false;
    } finally {
      busy.delete(name);
    }
  };
  const look = async (): Promise<string[]> => {
    const nodes = addresses();
    const withPending = round++ % PENDING_EVERY === 0;
    const atMs = performance.now();
    const answered = await Promise.all(nodes.map((node) => lookAt(node, withPending)));
    samples.push({
      atMs,
      heights: Object.fromEntries(nodes.map(({ name }) => [name, heights.get(name) ?? null])),
    });
    await readBodies(nodes, ledger);
    return nodes.filter((_, i) => answered[i]).map(({ name }) => name);
  };
  const loop = (async () => {
    while (!stopped) {
      const startMs = performance.now();
      await look().catch(onError);
      await delay(Math.max(50, PERIOD_MS - (performance.now() - startMs)));
    }
  })();
  return {
    look,
    samples,
    async stop() {
      stopped = true;
      await loop;
    },
  };
}

/** Reads the node's main chain back to where it joins the previously reported one. Returns its height. */
async function readChain(call: RpcCall, node: string, ledger: Ledger): Promise<number> {
  const info = await call('chain_getInfo', {});
  const blocks: BlockRef[] = [];
  let from: number | null = info.height;
  if (ledger.hashAt(node, info.height) === info.hash) from = null;
  while (from !== null) {
    const page: { items: BlockRef[]; nextFrom: number | null } = await call('chain_getBlocks', {
      from,
      limit: blocks.length === 0 ? 8 : PAGE,
      order: 'desc',
    });
    from = page.nextFrom;
    for (const { height, hash } of page.items) {
      if (ledger.hashAt(node, height) === hash) {
        from = null;
        break;
      }
      blocks.push({ height, hash });
    }
  }
  blocks.reverse();
  const tip = blocks.at(-1) ?? { height: info.height, hash: info.hash };
  // The chain may change between the two responses, but final blocks stay final.
  ledger.onView(node, { tip, finalHeight: Math.min(info.finalHeight, tip.height), blocks });
  return tip.height;
}

async function readBodies(nodes: readonly NodeAddress[], ledger: Ledger): Promise<void> {
  for (const { node, hash } of ledger.missingBodies()) {
    const address = nodes.find(({ name }) => name === node);
    if (address === undefined) continue;
    try {
      const call = callOf({ url: address.url, timeoutMs: ANSWER_LIMIT_MS });
      const { transactions } = await call('chain_getBlock', { hash, transactions: 'full' });
      ledger.onBody(
        hash,
        transactions.flatMap((transaction) => (typeof transaction === 'string' ? [] : [transaction])),
      );
    } catch {
      // Retried in the next round, from whichever node reports the block then.
    }
  }
}
