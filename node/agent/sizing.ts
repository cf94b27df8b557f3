/** How much of an expected imbalance to trade and at which limit, when what is agreed and not delivered costs money. */
import type { AggregatorPrices } from '../market/tariff.ts';
import { BPS_ONE } from '../protocol/units.ts';
import { createForecastErrors, type ExpectedStep, type ForecastErrors } from './forecast-errors.ts';
import { rewardedLimit } from './pricing.ts';

/** The first is the default of nodes and studies. */
export const SIZINGS = ['hedged', 'point'] as const;
export type SizingName = (typeof SIZINGS)[number];

export interface SizedOrder {
  /** >= 0 Wh; 0: no order. */
  readonly energyWh: number;
  readonly limitMicroEurPerKwh: number;
}

/** What an order meets, microEUR/kWh. */
export interface SizingMarket {
  /** What the aggregator asks and pays, before any penalty. */
  readonly tariff: AggregatorPrices;
  /** The same for this member, penalties included: at these a deviation settles. */
  readonly own: AggregatorPrices;
  /** Deviations are netted between members first; default false. */
  readonly isNetted?: boolean;
  /** On shared energy, already deducted from the buying prices above; default 0. */
  readonly chargesMicroEurPerKwh?: number;
  /** The member's bonus factor, 10 000 or more: what the fund adds to its trades with others. */
  readonly bonusBps: number;
  /** Network fee of the member's zone where a trade leaves it, >= 0. */
  readonly legMicroEurPerKwh: number;
  /** At which price a trade is expected. */
  readonly expectedMicroEurPerKwh: number;
  /** The limit that the pricing strategy wants. */
  readonly limitMicroEurPerKwh: number;
}

/** What was agreed with other members for a step, and what the meter said, Wh. */
export interface SettledPosition {
  readonly step: number;
  readonly boughtWh: number;
  readonly soldWh: number;
  readonly importWh: number;
  readonly exportWh: number;
}

/** One member's rule; it learns from the member's own steps, after they were delivered. */
export interface Sizing {
  /** The order for a step; asked once per step. */
  order(step: number, expected: ExpectedStep, market: SizingMarket): SizedOrder;
  /** What a delivered step came to: import less export, Wh. */
  learn(expected: ExpectedStep, realisedWh: number): void;
  /** A settled step, and the public price of the member's zone in it; null: none, and the order's limit stands for it. */
  settle(position: SettledPosition, priceMicroEurPerKwh: number | null): void;
}

/** All that is expected, at the strategy's limit. */
function createPointSizing(): Sizing {
  return {
    order: (_step, { imbalanceWh }, { limitMicroEurPerKwh }) => ({
      energyWh: Math.abs(imbalanceWh),
      limitMicroEurPerKwh,
    }),
    learn: () => {},
    settle: () => {},
  };
}

/** Shares outside say more of the sample than of the home. */
const LEAST_SHARE_BPS = 500;
const MOST_SHARE_BPS = 9000;
/** With this probability not even what counts as sure is reached. */
const SURE_BPS = 1500;
/** Orders whose step was never settled are let go of. */
const MAX_OPEN = 64;

/** An order until its step is settled: what it puts at risk, and at which prices. */
interface OpenOrder {
  readonly stakeNanoEur: number;
  readonly own: AggregatorPrices;
  readonly limitMicroEurPerKwh: number;
}

/**
 * An order at a quantile of the imbalance, by the newsvendor's rule (Arrow, Harris, Marschak 1951, Econometrica 19,
 * 250-272; for energy that is promised before it is known: Bremnes 2004, Wind Energy 7, 47-54; Pinson, Chevallier,
 * Kariniotakis 2007, IEEE Transactions on Power Systems 22, 1148-1156). A Wh that is agreed and comes gains the distance
 * of the trade price from the own side of the tariff; one that is agreed and does not come loses the distance to the
 * other side. The expected cost is least where the probability of falling short is the first over the sum of both:
 *
 *   deficit: (asked - price) / (asked - paid)      surplus: (price - paid) / (asked - paid)
 *
 * That is least on average, over many steps. So that few steps are no gamble either, only what is nearly sure is
 * ordered without having gained before; beyond that, no more is at stake than the member's trades have saved it so far
 * (a cushion, as in constant proportion portfolio insurance: Black and Perold 1992, Journal of Economic Dynamics and
 * Control 16, 403-426).
 *
 * The limit is the strategy's, moved to where an order gains on average what it is expected to lose, and at least to
 * the middle of the tariff, give or take the member's leg of the network fee: a Wh that fails then costs about what one
 * that comes brings, and zones can still trade. A bonus makes each Wh that comes worth more, and moves the limit by
 * as much (`rewardedLimit`). Energies are rounded down, limits to the member's advantage except that
 * the middle is shared by both sides.
 */
function createHedgedSizing(): Sizing {
  const errors = createForecastErrors();
  const open = new Map<number, OpenOrder>();
  let savedNanoEur = 0;
  const freeNanoEur = () => {
    let free = savedNanoEur;
    for (const { stakeNanoEur } of open.values()) free -= stakeNanoEur;
    return Math.max(0, free);
  };
  return {
    learn: errors.learn,
    order(step, expected, market) {
      const { own, limitMicroEurPerKwh } = market;
      const isDeficit = expected.imbalanceWh > 0;
      const width = own.buyMicroEurPerKwh - own.sellMicroEurPerKwh;
      // Deviations cost nothing.
      if (width <= 0) return { energyWh: Math.abs(expected.imbalanceWh), limitMicroEurPerKwh };
      if (market.isNetted) return nettedOrder(errors, expected, market);
      const gain = gainMicroEurPerKwh(isDeficit, market);
      const shareBps = Math.floor((gain * BPS_ONE) / width);
      const bestWh = errors.quantileWh(
        expected,
        Math.max(LEAST_SHARE_BPS, Math.min(MOST_SHARE_BPS, shareBps)),
      );
      const sureWh = Math.min(bestWh, errors.quantileWh(expected, SURE_BPS));
      const lossMicroEurPerKwh = Math.max(1, width - gain);
      const energyWh = Math.min(bestWh, sureWh + Math.floor(freeNanoEur() / lossMicroEurPerKwh));
      const limit = hedgedLimit(isDeficit, market, errors.shortfallBps(expected, energyWh));
      const stakeNanoEur = (energyWh - sureWh) * lossMicroEurPerKwh;
      open.set(step, { stakeNanoEur, own, limitMicroEurPerKwh: limit });
      if (open.size > MAX_OPEN) open.delete(open.keys().next().value!);
      return { energyWh, limitMicroEurPerKwh: limit };
    },
    settle({ step, boughtWh, soldWh, importWh, exportWh }, priceMicroEurPerKwh) {
      const order = open.get(step);
      if (order === undefined) return;
      open.delete(step);
      const { buyMicroEurPerKwh: buy, sellMicroEurPerKwh: sell } = order.own;
      const grid = (netWh: number) => netWh * (netWh > 0 ? buy : sell);
      const agreedWh = boughtWh - soldWh;
      const netWh = importWh - exportWh;
      const tradedNanoEur = agreedWh * (priceMicroEurPerKwh ?? order.limitMicroEurPerKwh);
      savedNanoEur += grid(netWh) - tradedNanoEur - grid(netWh - agreedWh);
    },
  };
}

/** Probability of falling short under netting. Sellers share one sky, so their errors do not cancel as buyers' do. */
const NETTED_DEFICIT_BPS = 6000;
const NETTED_SURPLUS_BPS = 4000;

/**
 * Under netting most of a deviation settles at the pool price, so an order near the median needs no cushion. Its limit
 * still breaks even if the whole expected shortfall goes to the aggregator.
 */
function nettedOrder(errors: ForecastErrors, expected: ExpectedStep, market: SizingMarket): SizedOrder {
  const { buyMicroEurPerKwh: buy, sellMicroEurPerKwh: sell } = market.own;
  const isDeficit = expected.imbalanceWh > 0;
  const energyWh = errors.quantileWh(expected, isDeficit ? NETTED_DEFICIT_BPS : NETTED_SURPLUS_BPS);
  // A seller buys its shortfall back at the full retail price.
  const loss = buy - sell + (isDeficit ? 0 : (market.chargesMicroEurPerKwh ?? 0));
  const margin = Math.ceil((loss * errors.shortfallBps(expected, energyWh)) / BPS_ONE);
  const limit = market.limitMicroEurPerKwh;
  return {
    energyWh,
    limitMicroEurPerKwh: isDeficit ? Math.min(limit, buy - margin) : Math.max(limit, sell + margin),
  };
}

/** What a Wh that is agreed and comes brings against the aggregator, bonus included, within the own tariff. */
function gainMicroEurPerKwh(isDeficit: boolean, market: SizingMarket): number {
  const { own, bonusBps, expectedMicroEurPerKwh } = market;
  const { buyMicroEurPerKwh: buy, sellMicroEurPerKwh: sell } = own;
  const inside = (price: number) => Math.max(sell, Math.min(buy, price));
  const price = inside(expectedMicroEurPerKwh);
  if (price <= 0) return isDeficit ? buy - price : price - sell;
  return isDeficit
    ? buy - inside(Math.ceil((price * BPS_ONE) / bonusBps))
    : inside(Math.floor((price * bonusBps) / BPS_ONE)) - sell;
}

function hedgedLimit(isDeficit: boolean, market: SizingMarket, shortfallBps: number): number {
  const { tariff, own, legMicroEurPerKwh: leg, limitMicroEurPerKwh: limit } = market;
  const width = own.buyMicroEurPerKwh - own.sellMicroEurPerKwh;
  const shortfall = Math.ceil((width * shortfallBps) / BPS_ONE);
  if (isDeficit) {
    const margin = Math.max(shortfall, Math.floor(width / 2) - leg, 0);
    return Math.min(limit, rewardedLimit('bid', own.buyMicroEurPerKwh - margin, market));
  }
  // The public middle: above it nobody without a penalty buys.
  const middle = Math.floor((tariff.buyMicroEurPerKwh - tariff.sellMicroEurPerKwh) / 2);
  const least = own.sellMicroEurPerKwh + Math.max(shortfall, middle - leg, 0);
  return Math.max(limit, rewardedLimit('ask', least, market));
}

export function createSizing(name: SizingName): Sizing {
  return name === 'hedged' ? createHedgedSizing() : createPointSizing();
}
