import type { AuctionRule } from './auction.ts';
import { matchBestPairs, type PairPricing } from './best-pairs.ts';

/** The floored midpoint, adjusted by each side's leg across zones; null unless both limits allow it. */
const midpointPrices: PairPricing = (encounter) => {
  const { bidMicroEurPerKwh: bid, askMicroEurPerKwh: ask } = encounter;
  const price = Math.floor((bid + ask) / 2);
  const buyerPriceMicroEurPerKwh = price + encounter.buyerLegMicroEurPerKwh;
  const sellerPriceMicroEurPerKwh = price - encounter.sellerLegMicroEurPerKwh;

  const borne = bid >= ask && buyerPriceMicroEurPerKwh <= bid && sellerPriceMicroEurPerKwh >= ask;
  return borne ? { sellerPriceMicroEurPerKwh, buyerPriceMicroEurPerKwh } : null;
};

/**
 * The rule of the Prosumers project of the Politecnico di Torino (2025): best bid with best ask, every pair at its own
 * midpoint floor((bid + ask) / 2), ties by ascending row.

 * Within a zone both sides trade at the midpoint. Across zones the buyer pays the midpoint plus its leg and the seller
 * gets the midpoint minus its leg. The original rule charged both sides 2 % of the price regardless of the limits; here
 * a pair whose limits do not cover the legs is skipped and both orders stay available (`matchBestPairs`). The fund
 * receives nothing. The rule is neither truthful nor, with fees, efficient.
 */
export const pairwiseMidpoint: AuctionRule = (book, { tariff }) =>
  matchBestPairs(book, tariff.feeMicroEurPerKwh, midpointPrices);
