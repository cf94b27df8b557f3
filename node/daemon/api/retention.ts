/** Checks for the range of history that a node stores, and errors for pruned data. */

import type { Chain } from '../../chain/core/chain.ts';
import { WattmeshError } from '../../platform/util/errors.ts';

export function notKept(message: string, details: Record<string, number> = {}): WattmeshError {
  const remedy = 'query an archive node: one with chain.start "genesis" and chain.keepBlocks null';
  return new WattmeshError({ code: 'HISTORY_NOT_KEPT', message, remedy, details });
}

/** Lowest stored block height; 0 on an archive node. */
export function firstKeptHeight(chain: Chain): number {
  const base = chain.baseHeight();
  return base === 0 ? 0 : base + 1;
}

/** Lowest height whose state a full node can execute again. While finality is stalled, it is above the final block. */
export function firstStateHeight(chain: Chain, final = chain.final()): number {
  return Math.max(final.height, chain.lowestFork());
}

/** Checks that the node stores every block, before `subject` is reported as not found. Throws HISTORY_NOT_KEPT. */
export function requireWholeChain(chain: Chain, subject: string): void {
  const firstHeight = firstKeptHeight(chain);
  if (firstHeight === 0) return;

  const message = `${subject} is not in the stored blocks: this node stores blocks from height ${firstHeight}`;
  throw notKept(message, { height: firstHeight - 1, firstHeight });
}

/** Throws HISTORY_NOT_KEPT if the block and receipts at a height are below the stored range. */
export function requireKept(chain: Chain, height: number): void {
  const first = firstKeptHeight(chain);
  if (height >= first || height === 0) return;

  const message = `block ${height} is unavailable: this node stores blocks from height ${first}`;
  throw notKept(message, { height, firstHeight: first });
}
