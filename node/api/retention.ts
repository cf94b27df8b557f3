/** What a node has of the chain's past, and what it says of the rest. */

import type { Chain } from '../core/chain.ts';
import { WattmeshError } from '../util/errors.ts';

export const ARCHIVE_REMEDY =
  'query an archive node: one with chain.start "genesis" and chain.keepBlocks null';

/** Lowest height whose block this node has, 0 for one with every block. */
export function firstKept(chain: Chain): number {
  const base = chain.baseHeight();
  return base === 0 ? 0 : base + 1;
}

/** Lowest height whose state a full node can execute again. While finality is stalled, it is above the final block. */
export function firstState(chain: Chain, final = chain.final()): number {
  return Math.max(final.height, chain.lowestFork());
}

/** Throws HISTORY_NOT_KEPT if something that no stored block has may be in an earlier one. */
export function requireWholeChain(chain: Chain, subject: string): void {
  const firstHeight = firstKept(chain);
  if (firstHeight === 0) return;
  throw new WattmeshError({
    code: 'HISTORY_NOT_KEPT',
    message: `${subject} is not in the stored blocks: this node stores blocks from height ${firstHeight}`,
    remedy: ARCHIVE_REMEDY,
    details: { height: firstHeight - 1, firstHeight },
  });
}

/** Throws HISTORY_NOT_KEPT where the block of a height, and its receipts, are not kept here. */
export function requireKept(chain: Chain, height: number): void {
  const first = firstKept(chain);
  if (height >= first || height === 0) return;
  throw new WattmeshError({
    code: 'HISTORY_NOT_KEPT',
    message: `block ${height} is unavailable: this node stores blocks from height ${first}`,
    remedy: ARCHIVE_REMEDY,
    details: { height, firstHeight: first },
  });
}
