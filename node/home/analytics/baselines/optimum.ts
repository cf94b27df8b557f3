import { createBook } from '../../../chain/market/clearing/book.ts';
import { ASK, BID } from '../../../chain/market/clearing/interface.ts';
import { clearKda } from '../../../chain/market/clearing/kda.ts';
import { pairFills } from '../../../chain/market/clearing/pairing.ts';
import type { Baseline } from './baseline.ts';
import { settlePricedTrades, tradersOf } from './baseline.ts';

/**
 * The optimum of the linear programme max sum of energy x (value - cost - fee) over divisible trades of one step, under
 * a tree tariff of network fees: the competitive equilibrium at true values, found by merit order and bisection. Bills
 * are at its prices: buyers pay their zone's price, sellers get theirs; the difference is the fee.
 */
export const optimum: Baseline = (step) => {
  const { buyers, sellers } = tradersOf(step);
  const traders = [...buyers.map((t) => ({ ...t, side: BID })), ...sellers.map((t) => ({ ...t, side: ASK }))];
  const book = createBook(traders.map(({ row, ...order }) => ({ ...order, rank: row })));
  const clearing = clearKda(book, step.tariff);

  const trades = pairFills(book, clearing).map(({ sellerIndex, buyerIndex, energyWh }) => ({
    sellerRow: traders[sellerIndex]!.row,
    buyerRow: traders[buyerIndex]!.row,
    energyWh,
    priceMicroEurPerKwh: clearing.zonePriceMicroEurPerKwh[traders[sellerIndex]!.zone]!,
  }));
  return settlePricedTrades(step, trades);
};
