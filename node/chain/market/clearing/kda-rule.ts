import type { AuctionRule } from './auction.ts';
import { networkFee } from './fills.ts';
import { clearKda } from './kda.ts';
import { pairFills } from './pairing.ts';

/**
 * The zonal uniform-price call auction as a rule: `clearKda`, its fills paired by `pairFills`.

 * Buyers and sellers trade at the price of their zone; the spread between them is exactly the network fee.
 */
export const kda: AuctionRule = (book, { tariff }) => {
  const clearing = clearKda(book, tariff);
  const { filledWh, zonePriceMicroEurPerKwh, tradedWh } = clearing;
  const fills = pairFills(book, clearing).map(({ sellerIndex, buyerIndex, energyWh }) => ({
    sellerIndex,
    buyerIndex,
    energyWh,
    sellerPriceMicroEurPerKwh: zonePriceMicroEurPerKwh[book.zone[sellerIndex]!]!,
    buyerPriceMicroEurPerKwh: zonePriceMicroEurPerKwh[book.zone[buyerIndex]!]!,
    networkFeeMicroEurPerKwh: networkFee(book, tariff.feeMicroEurPerKwh, sellerIndex, buyerIndex),
  }));
  return { fills, filledWh, zonePriceMicroEurPerKwh, tradedWh };
};
