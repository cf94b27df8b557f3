/** Checks over RPC whether nodes share one tip. */
import { setTimeout as delay } from 'node:timers/promises';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import type { BlockRef } from './ledger.ts';

/** A node this far behind the highest counts as synced, because blocks propagate during polling. */
const MAX_LAG = 2;
const PERIOD_MS = 250;
const ANSWER_LIMIT_MS = 3000;
const REFERENCE_BLOCKS = 100;

export interface TipView {
  name: string;
  /** The last blocks of its main chain, newest first; empty: no answer. */
  blocks: readonly BlockRef[];
}

/** The nodes on the reference chain, at its tip or just below. */
export function joined(views: readonly TipView[], reference: readonly BlockRef[]): Set<string> {
  const chain = new Map(reference.map(({ height, hash }) => [height, hash]));
  const top = reference[0]?.height ?? 0;

  // The newest block may have a competitor, so its parent decides.
  const follows = ({ blocks }: TipView) =>
    blocks.length > 0 &&
    top - blocks[0]!.height <= MAX_LAG &&
    blocks.some(({ height, hash }) => chain.get(height) === hash);
  return new Set(views.filter(follows).map(({ name }) => name));
}

async function fetchLastBlocks({ url }: NodeAddress, limit: number): Promise<BlockRef[]> {
  try {
    const { items } = await callOf({ url, timeoutMs: ANSWER_LIMIT_MS })('chain_getHeaders', {
      limit,
      order: 'desc',
    });
    return items.map(({ height, hash }) => ({ height, hash }));
  } catch {
    return [];
  }
}

export interface TipWait {
  /** By node: ms from the call until it converged permanently on the common tip. */
  times: Map<string, number>;
  /** The nodes that had not converged at the timeout, with their tips. */
  missing: { name: string; tip: BlockRef | null }[];
  /** The highest tip. */
  top: BlockRef | null;
}

/** Polls until the named nodes, by default all that run, share the highest tip, or until the timeout. */
export async function waitForOneTip(
  listRunning: () => readonly NodeAddress[],
  names: readonly string[] | undefined,
  options: { limitMs: number; signal: AbortSignal },
): Promise<TipWait> {
  const startMs = performance.now();
  const times = new Map<string, number>();

  for (;;) {
    options.signal.throwIfAborted();
    const all = listRunning();
    const wanted = all.flatMap(({ name }) => (names === undefined || names.includes(name) ? name : []));
    if (wanted.length === 0) return { times, missing: [], top: null };

    const views = await Promise.all(
      all.map(async (address) => ({ name: address.name, blocks: await fetchLastBlocks(address, 2) })),
    );
    const highest = views.reduce((best, view) =>
      (view.blocks[0]?.height ?? -1) > (best.blocks[0]?.height ?? -1) ? view : best,
    );

    const source = all.find(({ name }) => name === highest.name)!;
    const reference = highest.blocks.length === 0 ? [] : await fetchLastBlocks(source, REFERENCE_BLOCKS);
    const inside = joined(views, reference);

    // Measured after the responses: a slow response counts towards the node's time.
    const elapsedMs = performance.now() - startMs;
    for (const name of wanted) {
      // A node that falls behind again loses its time.
      if (!inside.has(name)) times.delete(name);
      else if (!times.has(name)) times.set(name, elapsedMs);
    }

    if (wanted.every((name) => times.has(name)) || elapsedMs > options.limitMs) {
      const missing = views
        .filter(({ name }) => wanted.includes(name) && !times.has(name))
        .map(({ name, blocks }) => ({ name, tip: blocks[0] ?? null }));
      return { times, missing, top: reference[0] ?? null };
    }

    await delay(PERIOD_MS);
  }
}
