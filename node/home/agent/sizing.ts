/** Chooses the quantity and limit of an order, given that undelivered energy costs money. */
import type { AggregatorPrices } from '../../chain/market/tariff.ts';
import { BPS_ONE } from '../../chain/protocol/units.ts';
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

/** Market conditions for an order, microEUR/kWh. */
export interface SizingMarket {
  /** The aggregator's prices before any penalty. */
  readonly tariff: AggregatorPrices;
  /** This member's aggregator prices, including penalties; deviations settle at these. */
  readonly own: AggregatorPrices;
  /** Deviations are netted between members first; default false. */
  readonly isNetted?: boolean;
  /** On shared energy, already deducted from the buying prices above; default 0. */
  readonly chargesMicroEurPerKwh?: number;
  /** The member's bonus factor, >= 10 000; the fund pays the bonus on trades with other members. */
  readonly bonusBps: number;
  /** Network fee of the member's zone leg in a cross-zone trade, >= 0. */
  readonly legMicroEurPerKwh: number;
  /** Expected trade price. */
  readonly expectedMicroEurPerKwh: number;
  /** The pricing strategy's limit. */
  readonly limitMicroEurPerKwh: number;
}

/** A step's traded and metered energy, Wh. */
export interface SettledPosition {
  readonly step: number;
  readonly boughtWh: number;
  readonly soldWh: number;
  readonly importWh: number;
  readonly exportWh: number;
}

/** One member's sizing rule; it learns from the member's delivered steps. */
export interface Sizing {
  /** Sizes a step's order. Call once per step. */
  order(step: number, expected: ExpectedStep, market: SizingMarket): SizedOrder;
  /** Records a delivered step's outcome: import minus export, Wh. */
  learn(expected: ExpectedStep, realisedWh: number): void;
  /** Records a settled step and the clearing price of the member's zone; if null, the order's limit is used. */
  settle(position: SettledPosition, priceMicroEurPerKwh: number | null): void;
}

/** Orders the whole expected imbalance at the strategy's limit. */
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

/** Quantiles outside these bounds mostly reflect sampling noise. */
const LEAST_SHARE_BPS = 500;
const MOST_SHARE_BPS = 9000;
/** The quantile treated as safe: the probability of falling short of it. */
const SURE_BPS = 1500;
/** Bound on unsettled orders; the oldest is dropped. */
const MAX_OPEN = 64;

/** An unsettled order: the amount at risk and its prices. */
interface OpenOrder {
  readonly stakeNanoEur: number;
  readonly own: AggregatorPrices;
  readonly limitMicroEurPerKwh: number;
}

/**
 * Orders a quantile of the imbalance by the newsvendor rule (Arrow, Harris, Marschak 1951, Econometrica 19, 250-272;
 * for energy committed under uncertainty: Bremnes 2004, Wind Energy 7, 47-54; Pinson, Chevallier, Kariniotakis 2007,
 * IEEE Transactions on Power Systems 22, 1148-1156). A delivered Wh gains the distance from the trade price to the
 * member's side of the tariff; an undelivered Wh loses the distance to the other side. Expected cost is minimal when
 * the shortfall probability is gain / (gain + loss), in terms of the aggregator's prices:
 *
 *   deficit: (asked - price) / (asked - paid)      surplus: (price - paid) / (asked - paid)
 *
 * This is optimal only on average over many steps. To bound short-term losses, a member without savings orders only the
 * safe quantile; beyond that, it risks at most what its trades have saved so far (a cushion, as in constant proportion
 * portfolio insurance: Black and Perold 1992, Journal of Economic Dynamics and Control 16, 403-426).
 *
 * The strategy's limit is tightened until the expected gain covers the expected loss, and at least to the tariff's
 * midpoint, relaxed by the member's leg fee: an undelivered Wh then costs about what a delivered one earns, and zones
 * can still trade. A bonus raises the value of each delivered Wh and moves the limit accordingly (`rewardedLimit`).
 * Energies are rounded down and limits in the member's favour, except that both sides share the midpoint.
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

/**
 * Probability of falling short under netting. Sellers have the same weather, so their errors do not cancel as buyers'
 * do.
 */
const NETTED_DEFICIT_BPS = 7000;
/** If charges consumed the whole spread, a buyer's probability would fall by this much, as purchases gain less. */
const CHARGED_DEFICIT_BPS = 6500;
const NETTED_SURPLUS_BPS = 4000;
/** The share of a buyer's excess that no other member's shortfall absorbs. */
const UNNETTED_EXCESS = 0.3;

/**
 * Under netting most of a deviation settles at the pool price, so an order near the median needs no cushion. A seller's
 * limit still breaks even if its whole expected shortfall goes to the aggregator.
 */
function nettedOrder(errors: ForecastErrors, expected: ExpectedStep, market: SizingMarket): SizedOrder {
  const { buyMicroEurPerKwh: buy, sellMicroEurPerKwh: sell } = market.own;
  const isDeficit = expected.imbalanceWh > 0;
  const charges = market.chargesMicroEurPerKwh ?? 0;

  const deficitBps =
    NETTED_DEFICIT_BPS - Math.round((CHARGED_DEFICIT_BPS * charges) / (buy - sell + charges));
  const energyWh = errors.quantileWh(expected, isDeficit ? deficitBps : NETTED_SURPLUS_BPS);

  // A seller buys its shortfall back at the full retail price.
  const loss = isDeficit ? (buy - sell) * UNNETTED_EXCESS : buy - sell + charges;
  const margin = Math.ceil((loss * errors.shortfallBps(expected, energyWh)) / BPS_ONE);
  const limit = market.limitMicroEurPerKwh;
  return {
    energyWh,
    limitMicroEurPerKwh: isDeficit ? Math.min(limit, buy - margin) : Math.max(limit, sell + margin),
  };
}

/** Gain of a traded and delivered Wh over the aggregator's price, bonus included, within the member's tariff. */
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

  // Midpoint of the public tariff: only penalised members bid above it.
  const middle = Math.floor((tariff.buyMicroEurPerKwh - tariff.sellMicroEurPerKwh) / 2);
  const least = own.sellMicroEurPerKwh + Math.max(shortfall, middle - leg, 0);
  return Math.max(limit, rewardedLimit('ask', least, market));
}

export function createSizing(name: SizingName): Sizing {
  return name === 'hedged' ? createHedgedSizing() : createPointSizing();
}
