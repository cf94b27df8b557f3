/** Registry of the auction rules. */

import type { AuctionRule } from './auction.ts';
import { kda } from './kda-rule.ts';
import { midMarketRate } from './mid-market-rate.ts';
import { pairwiseMidpoint } from './pairwise-midpoint.ts';
import { tradeReduction } from './trade-reduction.ts';

/** The rules by name, in the order of the genesis parameter `clearingRule`: 0, 1, 2, 3. */
export const AUCTION_RULES = {
  kda,
  'pairwise-midpoint': pairwiseMidpoint,
  'trade-reduction': tradeReduction,
  'mid-market-rate': midMarketRate,
} satisfies Record<string, AuctionRule>;
