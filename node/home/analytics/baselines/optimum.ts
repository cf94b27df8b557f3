import { createBook } from '../../../chain/market/clearing/book.ts';
import { ASK, BID } from '../../../chain/market/clearing/interface.ts';
import { clearKda } from '../../../chain/market/clearing/kda.ts';
import { pairFills } from '../../../chain/market/clearing/pairing.ts';
import type { Baseline } from './baseline.ts';
import { type BaselineStep, type RowTrade, settlePricedTrades, tradersOf } from './baseline.ts';

/** The trades of the chain's auction at the traders' limits, each at the price of its seller's zone. */
export function clearAuction(
  { buyers, sellers }: ReturnType<typeof tradersOf>,
  tariff: BaselineStep['tariff'],
): RowTrade[] {
  const traders = [...buyers.map((t) => ({ ...t, side: BID })), ...sellers.map((t) => ({ ...t, side: ASK }))];
  const book = createBook(traders.map(({ row, ...order }) => ({ ...order, rank: row })));
  const clearing = clearKda(book, tariff);

  return pairFills(book, clearing).map(({ sellerIndex, buyerIndex, energyWh }) => ({
    sellerRow: traders[sellerIndex]!.row,
    buyerRow: traders[buyerIndex]!.row,
    energyWh,
    priceMicroEurPerKwh: clearing.zonePriceMicroEurPerKwh[traders[sellerIndex]!.zone]!,
  }));
}

/**
 * The optimum of the linear programme max sum of energy x (value - cost - fee) over divisible trades of one step, under
 * a tree tariff of network fees: the competitive equilibrium at true values, found by merit order and bisection. Bills
 * are at its prices: buyers pay their zone's price, sellers get theirs; the difference is the fee.
 */
export const optimum: Baseline = (step) =>
  settlePricedTrades(step, clearAuction(tradersOf(step), step.tariff));
