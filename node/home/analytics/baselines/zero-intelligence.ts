import type { Rng } from '../../../platform/util/rng.ts';
import type { Baseline, BaselineStep, RowTrade, Trader } from './baseline.ts';
import { settlePricedTrades, tradeFeeMicroEurPerKwh, tradersOf } from './baseline.ts';

/** Shouts per trader after which the market closes. */
const SHOUTS_PER_TRADER = 100;

/** The best open order of one side in one zone. */
interface OpenOrder {
  trader: Trader;
  priceMicroEurPerKwh: number;
  /** Sequence number of its shout; the older of two equally good orders trades. */
  shout: number;
}

type BestByZone = (OpenOrder | undefined)[];

/** A trader that may trade, with its side. */
interface Party {
  trader: Trader;
  isBuyer: boolean;
}

/** Uniform over loss-free prices: from the grid's sale price to the value, or from the cost to its purchase price. */
function randomPrice({ trader, isBuyer }: Party, step: BaselineStep, rng: Rng): number {
  const limit = trader.limitMicroEurPerKwh;
  const low = isBuyer ? Math.min(step.gridSellMicroEurPerKwh, limit) : limit;
  const high = isBuyer ? limit : Math.max(step.gridBuyMicroEurPerKwh, limit);
  return low + rng.below(high - low + 1);
}

/** The best opposite open order after the network fee; undefined if none matches. */
function bestCounterpart(
  party: Party,
  priceMicroEurPerKwh: number,
  others: BestByZone,
  step: BaselineStep,
): OpenOrder | undefined {
  let best: { order: OpenOrder; gain: number } | undefined;
  for (const order of others) {
    if (order === undefined) continue;

    const fee = tradeFeeMicroEurPerKwh(step.tariff, party.trader.zone, order.trader.zone);
    const spread = priceMicroEurPerKwh - order.priceMicroEurPerKwh;
    const gain = (party.isBuyer ? spread : -spread) - fee;
    const isBetter =
      best === undefined || gain > best.gain || (gain === best.gain && order.shout < best.order.shout);
    if (gain >= 0 && isBetter) best = { order, gain };
  }
  return best?.order;
}

/** Trades the smaller remaining energy at the open order's price: a seller's own, or a buyer's minus the fee. */
function tradeAt(party: Party, open: OpenOrder, step: BaselineStep): RowTrade {
  const buyer = party.isBuyer ? party.trader : open.trader;
  const seller = party.isBuyer ? open.trader : party.trader;
  const energyWh = Math.min(buyer.energyWh, seller.energyWh);
  buyer.energyWh -= energyWh;
  seller.energyWh -= energyWh;

  const fee = tradeFeeMicroEurPerKwh(step.tariff, buyer.zone, seller.zone);
  return {
    sellerRow: seller.row,
    buyerRow: buyer.row,
    energyWh,
    priceMicroEurPerKwh: open.priceMicroEurPerKwh - (party.isBuyer ? 0 : fee),
  };
}

/**
 * Continuous double auction of zero-intelligence traders under a budget constraint (ZI-C): Gode and Sunder (1993),
 * "Allocative efficiency of markets with zero-intelligence traders", Journal of Political Economy 101(1), 119-137.
 *
 * Traders shout one after the other in random order, a price drawn uniformly from those at which they cannot lose. A
 * shout that meets an open order trades at that order's price, and all open orders lapse; otherwise it stays open if it
 * is the best on its side in its zone. Energy is divisible: a trade takes the smaller remaining quantity. The market
 * closes when one side is exhausted, or after 100 shouts per trader.
 */
export const zeroIntelligence: Baseline = (step, rng) => {
  const { buyers, sellers } = tradersOf(step);
  const zones = step.tariff.feeMicroEurPerKwh.length;
  const parties: Party[] = [
    ...buyers.map((trader) => ({ trader, isBuyer: true })),
    ...sellers.map((trader) => ({ trader, isBuyer: false })),
  ];

  const active = { buyers: buyers.length, sellers: sellers.length };
  const shouts = SHOUTS_PER_TRADER * parties.length;
  let bids: BestByZone = new Array(zones);
  let asks: BestByZone = new Array(zones);
  const trades: RowTrade[] = [];

  for (let shout = 0; shout < shouts && active.buyers > 0 && active.sellers > 0; shout++) {
    const party = parties[rng.below(parties.length)]!;
    const price = randomPrice(party, step, rng);
    const open = bestCounterpart(party, price, party.isBuyer ? asks : bids, step);

    if (open === undefined) {
      const own = party.isBuyer ? bids : asks;
      const standing = own[party.trader.zone];
      const isBetter =
        standing === undefined ||
        (party.isBuyer ? price > standing.priceMicroEurPerKwh : price < standing.priceMicroEurPerKwh);
      if (isBetter) own[party.trader.zone] = { trader: party.trader, priceMicroEurPerKwh: price, shout };
      continue;
    }

    trades.push(tradeAt(party, open, step));
    bids = new Array(zones);
    asks = new Array(zones);

    for (let i = parties.length - 1; i >= 0; i--) {
      if (parties[i]!.trader.energyWh > 0) continue;
      active[parties[i]!.isBuyer ? 'buyers' : 'sellers'] -= 1;
      parties.splice(i, 1);
    }
  }

  return settlePricedTrades(step, trades);
};
