import type { AuctionRule } from './auction.ts';
import { matchBestPairs, type PairPricing } from './best-pairs.ts';

/** The buyer pays its limit; the seller gets that minus both legs. Null if this is below the seller's limit. */
const bidPrices: PairPricing = (encounter) => {
  const { bidMicroEurPerKwh: bid, askMicroEurPerKwh: ask } = encounter;
  const price = bid - encounter.buyerLegMicroEurPerKwh - encounter.sellerLegMicroEurPerKwh;
  return price >= ask ? { sellerPriceMicroEurPerKwh: price, buyerPriceMicroEurPerKwh: bid } : null;
};

/**
 * The discriminatory call auction, an off-chain baseline: best bid with best ask, ties by ascending row; every buyer
 * pays its own bid and the seller gets all of it, minus both legs across zones.

 * The buyers' surplus is zero by construction, so rational buyers do not bid their value: comparisons with truthful
 * orders overrate this rule (Krishna, Auction Theory, 2nd ed., chapters 12-13).
 */
export const payAsBid: AuctionRule = (book, { tariff }) =>
  matchBestPairs(book, tariff.feeMicroEurPerKwh, bidPrices);
