/** Finds blocks by height, clock or index term. A query fixes its tip first, so that it never mixes two branches. */

import { ancestorAt, type HeaderNode, marketClockMs } from '../../../chain/consensus/header-chain.ts';
import type { Chain } from '../../../chain/core/chain.ts';
import { deliveryStartMs } from '../../../chain/market/windows.ts';
import { partitionPoint } from '../../../platform/util/binary-search.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import { TERMS } from '../../store/chain/index/terms.ts';

/** Heights in the first index read of a search; each further read covers four times as many. */
const FIRST_WINDOW = 4096;

interface Search {
  /** Inclusive heights; default: all stored blocks. */
  from?: number | undefined;
  to?: number | undefined;
  order?: 'asc' | 'desc';
  /** Further terms that a block must have. */
  alsoWith?: readonly Uint8Array[];
}

/** Market clock under which a block was executed. */
export function clockOf(node: HeaderNode): number {
  return node.height === 0 ? node.timestampMs : marketClockMs(node.parent!);
}

export function blockAt(chain: Chain, tip: HeaderNode, height: number): HeaderNode {
  return (chain.mainChainAt(tip.height) === tip ? chain.mainChainAt(height) : ancestorAt(tip, height))!;
}

/** Every block from a height to `tip`, one at a time. */
export function* blocksFrom(chain: Chain, from: number, tip = chain.tip()): Generator<HeaderNode> {
  for (let height = from; height <= tip.height; height++) yield blockAt(chain, tip, height);
}

/** Finds the first stored block executed at or after a market clock; the tip's height plus one if there is none yet. */
export function findFirstHeightAt(chain: Chain, clockMs: number, tip = chain.tip()): number {
  const isEarlier = (height: number): boolean => clockOf(blockAt(chain, tip, height)) < clockMs;
  return partitionPoint(chain.baseHeight() + 1, tip.height + 1, isEarlier);
}

/** Stored blocks up to `tip` that may match an index term; the caller must check their content. */
export async function* findBlocks(
  { core: { chain }, store }: NodeAccess,
  term: Uint8Array,
  { from = 0, to = Number.POSITIVE_INFINITY, order = 'asc', alsoWith = [] }: Search = {},
  tip = chain.tip(),
): AsyncGenerator<HeaderNode> {
  let low = Math.max(from, chain.baseHeight() + 1);
  let high = Math.min(to, tip.height);

  for (let window = FIRST_WINDOW; low <= high; window *= 4) {
    const first = order === 'asc' ? low : Math.max(low, high - window);
    const last = order === 'asc' ? Math.min(high, low + window) : high;
    let heights = await store.index.heights(term, first, last);
    for (const other of alsoWith) {
      const withOther = new Set(await store.index.heights(other, first, last));
      heights = heights.filter((height) => withOther.has(height));
    }
    for (const height of order === 'asc' ? heights : heights.reverse()) yield blockAt(chain, tip, height);

    if (order === 'asc') low = last + 1;
    else high = first - 1;
  }
}

/** Lists the stored blocks that may match a rare index term. Unlike `findBlocks`, it reads the index only once. */
export async function lookUpBlocks(
  { core: { chain }, store }: NodeAccess,
  term: Uint8Array,
  tip = chain.tip(),
): Promise<HeaderNode[]> {
  const heights = await store.index.heights(term, chain.baseHeight() + 1, tip.height);
  return heights.map((height) => blockAt(chain, tip, height));
}

/** The lowest height that can hold receipts of a step or of a later one. */
export async function findFirstHeightOfStep(
  access: NodeAccess,
  step: number,
  tip: HeaderNode,
): Promise<number> {
  const { chain } = access.core;
  // Postings made before the market opened belong to step 0.
  if (step === 0) return chain.baseHeight() + 1;

  const startMs = deliveryStartMs(chain.rules.genesis, step);
  if (clockOf(tip) < startMs) return tip.height + 1;

  const [cleared] = await lookUpBlocks(access, TERMS.step(step), tip);
  const isFirst =
    cleared && clockOf(cleared) >= startMs && clockOf(blockAt(chain, tip, cleared.height - 1)) < startMs;
  return isFirst ? cleared.height : findFirstHeightAt(chain, startMs, tip);
}
