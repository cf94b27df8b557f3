/** Pluggable pricing strategies. */

import { computePoolPrices } from '../../chain/market/sharing/terms.ts';
import { type AggregatorPrices, penalisedPrice, stepPrices } from '../../chain/market/tariff.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { BPS_ONE } from '../../chain/protocol/units.ts';
import type { Rng } from '../../platform/util/rng.ts';
import type { MarketView } from './interface.ts';

export interface PricingSituation {
  readonly genesis: Genesis;
  readonly step: number;
  readonly view: MarketView;
  /** The member's side is expected to exceed the other, so its untraded energy goes to the aggregator. */
  readonly isCrowded?: boolean;
}

/** The limit price of a contract or an order. */
export interface Limit {
  readonly microEurPerKwh: number;
  /** How it arose, for the decision's reason. */
  readonly origin: string;
}

export interface PricingStrategy {
  readonly name: string;
  limit(side: 'bid' | 'ask', situation: PricingSituation, rng: Rng): Limit;
}

/** Draws a limit. `priceAt` maps a number from 0 to 1 to a price, and is monotonic. */
function drawLimit(priceAt: (draw: number) => number, rng: Rng): Limit {
  const ends = [priceAt(0), priceAt(1)];
  return {
    microEurPerKwh: priceAt(rng.next()),
    origin: `limit drawn at random between ${Math.min(...ends)} and ${Math.max(...ends)}`,
  };
}

/** The step's reference price, or the last accepted one if it has none yet. */
export function referenceOf(view: MarketView, step: number): number {
  return view.references.get(step) ?? view.wholesaleMicroEurPerKwh;
}

/**
 * Adjusts a limit for the member's bonus factor: a buyer may bid `limit x bonus` and a seller may ask `limit / bonus`,
 * rounded in the member's favour. The adjustment stops at the aggregator's price, so a trade is no worse than the
 * tariff even if the fund cannot pay the bonus. Unchanged without a bonus or for a limit <= 0.
 */
export function rewardedLimit(
  side: 'bid' | 'ask',
  limitMicroEurPerKwh: number,
  given: { bonusBps: number; own: AggregatorPrices },
): number {
  const { bonusBps, own } = given;
  const limit = limitMicroEurPerKwh;
  if (limit <= 0) return limit;
  return side === 'bid'
    ? Math.max(limit, Math.min(own.buyMicroEurPerKwh, Math.floor((limit * bonusBps) / BPS_ONE)))
    : Math.min(limit, Math.max(own.sellMicroEurPerKwh, Math.ceil((limit * BPS_ONE) / bonusBps)));
}

/** The aggregator's prices, and the charges a buyer pays on energy from members. */
export interface PriceBand extends AggregatorPrices {
  readonly chargesMicroEurPerKwh: number;
}

export function priceBand(
  { genesis, step, view }: PricingSituation,
  wholesaleMicroEurPerKwh: number,
): PriceBand {
  const policy = view.scheduled?.findLast(({ fromStep }) => fromStep <= step)?.policy ?? view.policy;
  const prices = stepPrices(genesis, policy, { step, wholesaleMicroEurPerKwh });
  const { buyMicroEurPerKwh, sellMicroEurPerKwh } = prices;
  const chargesMicroEurPerKwh = view.isNetted(step)
    ? computePoolPrices(policy.tariff, prices).chargesMicroEurPerKwh
    : 0;
  return { buyMicroEurPerKwh, sellMicroEurPerKwh, chargesMicroEurPerKwh };
}

/**
 * The local prices at which this member breaks even against the aggregator. Under netting, penalties are ignored: they
 * apply only to avoidable purchases, and a bid above the tariff would be worse than having no community.
 */
export function outsidePrices(situation: PricingSituation): AggregatorPrices {
  const { step, view } = situation;
  const {
    buyMicroEurPerKwh: buy,
    sellMicroEurPerKwh,
    chargesMicroEurPerKwh,
  } = priceBand(situation, referenceOf(view, step));
  const buyMicroEurPerKwh = view.isNetted(step)
    ? buy - chargesMicroEurPerKwh
    : penalisedPrice(buy, view.penaltyBps);
  return { buyMicroEurPerKwh, sellMicroEurPerKwh };
}

/** On the crowded side of a netted market, limits lie in the outermost of this many parts of the band. */
const CROWDED_PARTS = 10;

/**
 * Zero intelligence within the tariffs (Gode and Sunder 1993): uniform between the aggregator's feed-in price and its
 * purchase price for this member, so that no order can be worse than the tariff; a bonus moves it towards the other
 * side.
 */
const zeroIntelligence: PricingStrategy = {
  name: 'zero-intelligence',
  limit(side, situation, rng) {
    const own = outsidePrices(situation);
    const width = Math.max(0, own.buyMicroEurPerKwh - own.sellMicroEurPerKwh);

    // Sellers use the lower half and buyers the upper, so both beat the tariff and usually match. Under netting they
    // use the outer thirds, so that PV sells before stored energy and homes buy before batteries.
    const isNetted = situation.view.isNetted(situation.step);
    const parts = isNetted ? (situation.isCrowded ? CROWDED_PARTS : 3) : 2;
    const bonusBps = isNetted ? BPS_ONE : situation.view.bonusBps;

    return drawLimit((draw) => {
      const share = draw / parts;
      const offset = Math.round(width * (side === 'ask' ? share : 1 - share));
      return rewardedLimit(side, own.sellMicroEurPerKwh + offset, { bonusBps, own });
    }, rng);
  },
};

/** Quotes the member's true valuation: the limit at which it breaks even against the aggregator. */
const truthful: PricingStrategy = {
  name: 'truthful',
  limit(side, situation) {
    const own = outsidePrices(situation);
    const microEurPerKwh = side === 'bid' ? own.buyMicroEurPerKwh : own.sellMicroEurPerKwh;
    return { microEurPerKwh, origin: 'limit at which it breaks even against the grid' };
  },
};

/** The Prosumers project's rule: asks at 70-90 %, bids at 90-110 % of the reference price. */
const seed: PricingStrategy = {
  name: 'seed',
  limit(side, { view, step }, rng) {
    const [least, most] = side === 'ask' ? [0.7, 0.9] : [0.9, 1.1];
    return drawLimit((draw) => Math.round(referenceOf(view, step) * (least + draw * (most - least))), rng);
  },
};

/** The shipped strategies by name; the first is the default. */
export const PRICING = { 'zero-intelligence': zeroIntelligence, truthful, seed } as const;
