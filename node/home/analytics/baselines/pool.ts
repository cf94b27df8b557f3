/**
 * Pools: one price per side, set by the community's total deficit and surplus. They ignore private values: all energy
 * that can be shared is shared, even if that reduces welfare.
 */

import type { Baseline, BaselineStep, ExactAmount, RowTrade } from './baseline.ts';
import { settlePool, sumPositions, tradersOf } from './baseline.ts';
import { clearAuction } from './optimum.ts';

/** Inputs of a pool's price, as bigint for exact products. */
interface PoolTotals {
  deficitWh: bigint;
  surplusWh: bigint;
  /** The grid's prices, microEUR/kWh. */
  gridBuy: bigint;
  gridSell: bigint;
}

/**
 * Shares min(surplus, deficit): the short side trades everything, the long side pro rata by Wh (largest remainder, then
 * input order); energy stays inside its zone first.
 */
function shareEnergy(step: BaselineStep): RowTrade[] {
  const { buyers, sellers } = tradersOf(step);

  // Without fees and with all bids above all asks, the auction's rationing at the margin is the pool's.
  const traders = {
    buyers: buyers.map((buyer) => ({ ...buyer, limitMicroEurPerKwh: 1 })),
    sellers: sellers.map((seller) => ({ ...seller, limitMicroEurPerKwh: 0 })),
  };
  const trades = clearAuction(traders, { feeMicroEurPerKwh: step.tariff.feeMicroEurPerKwh.map(() => 0) });

  return trades.map((trade) => ({ ...trade, priceMicroEurPerKwh: null }));
}

function createPool(sellersGet: (totals: PoolTotals) => ExactAmount): Baseline {
  return (step) => {
    const trades = shareEnergy(step);

    const gridBuy = BigInt(step.gridBuyMicroEurPerKwh);
    const gridSell = BigInt(step.gridSellMicroEurPerKwh);
    return settlePool(step, trades, sellersGet({ ...sumPositions(step), gridBuy, gridSell }));
  };
}

/**
 * Mid-market rate: shared energy at p = (grid purchase + grid sale) / 2. With less surplus G than deficit D sellers get
 * p and buyers pay (G p + (D - G) grid purchase) / D; with more, buyers pay p and sellers get
 * (D p + (G - D) grid sale) / G. Long, Wu, Zhang, Thomas, Cheng, Jenkins (2017), "Peer-to-peer energy trading in a
 * community microgrid", IEEE PES General Meeting.
 */
export const midMarketRate: Baseline = createPool(({ deficitWh, surplusWh, gridBuy, gridSell }) => {
  const sharedWh = surplusWh < deficitWh ? surplusWh : deficitWh;
  return {
    dividendNanoEur: sharedWh * (gridBuy + gridSell) + 2n * (surplusWh - sharedWh) * gridSell,
    divisor: 2n,
  };
});

/**
 * Supply-demand ratio R = G / D: for R <= 1 sellers get s b / ((b - s) R + s), with b and s the grid's buying and
 * selling price, and buyers pay R x that + (1 - R) b; for R > 1 both trade at s. Liu, Yu, Wang, Li, Ma, Lei (2017),
 * "Energy-sharing model with price-based demand response for microgrids of peer-to-peer prosumers", IEEE Trans. Power
 * Systems 32(5), 3569-3583.
 *
 * The published price needs s > 0; at s <= 0 its limit for s towards 0 applies, sellers get s.
 */
export const supplyDemandRatio: Baseline = createPool(({ deficitWh, surplusWh, gridBuy, gridSell }) => {
  if (surplusWh > deficitWh || deficitWh === 0n || gridSell <= 0n) {
    return { dividendNanoEur: surplusWh * gridSell, divisor: 1n };
  }
  return {
    dividendNanoEur: surplusWh * gridSell * gridBuy * deficitWh,
    divisor: (gridBuy - gridSell) * surplusWh + gridSell * deficitWh,
  };
});

/**
 * Bill sharing: the community's purchase from the grid is shared over all deficits, its sale over all surpluses, in
 * proportion to energy; shared energy itself costs nothing. Long et al. (2017) as above, per step. If the community is
 * a net buyer, its sellers get nothing, so not every member gains.
 */
export const billSharing: Baseline = createPool(({ deficitWh, surplusWh, gridSell }) => ({
  dividendNanoEur: surplusWh > deficitWh ? (surplusWh - deficitWh) * gridSell : 0n,
  divisor: 1n,
}));
