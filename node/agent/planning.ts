/** Plans a battery's step: self-consumption bounds, and quotes for selling to or buying from neighbours. */
import { type Battery, type BatteryBounds, powerLimitWh } from '../household/battery.ts';
import { BPS_ONE } from '../protocol/units.ts';
import type { HomeEnergy } from './home-forecast.ts';
import type { PriceBand } from './pricing.ts';
import { ValueCurve } from './storage-value.ts';

export const DISPATCHERS = ['look-ahead', 'greedy'] as const;
export type Dispatcher = (typeof DISPATCHERS)[number];

/** Expected gain per kWh below which the battery does not defer self-consumption: forecasts err. */
const CAUTION_MICRO_EUR_PER_KWH = 15_000;
/** A battery's limit prices within the band between members: 0 is the feed-in price, 1 the most a buyer would pay. */
const ASK_POSITION = 0.5;
const BID_POSITION = 0.33;
/** A later trade counts as this much worse, as it may not happen. */
const LATER_POSITION = 0.02;

/** The highest limit at which energy bought from the aggregator still finds buyers. */
const MAX_ASK_POSITION = 0.8;
/** Least expected gain per kWh on energy bought from the aggregator. */
const GRID_MARGIN_MICRO_EUR_PER_KWH = 5000;

/** Factors on the forecasts, and how far a plan looks ahead; the forecast day repeats. */
interface Scenario {
  readonly load: number;
  readonly pv: number;
  readonly demand: number;
  readonly surplus: number;
  readonly days: number;
}

const OWN_HOME: Scenario = { load: 1, pv: 1, demand: 0, surplus: 0, days: 1 };
/** A worse day than forecast and the night after it, so that the battery rarely sells what its home will need. */
const SELLING: Scenario = { load: 1.1, pv: 0.8, demand: 1, surplus: 1, days: 1.5 };

/** Confidence up to this level is ignored: a few hours of sales are not a track record. */
const MIN_CONFIDENCE = 0.15;

/** Without a record of sales, the battery buys only what its home will need within hours even on a good day. */
function buying(confidence: number): Scenario {
  const weight = Math.max(0, (confidence - MIN_CONFIDENCE) / (1 - MIN_CONFIDENCE));
  const between = (none: number, full: number) => none + weight * (full - none);
  return {
    load: between(0.5, 1),
    pv: between(1.3, 1),
    demand: weight,
    surplus: 0.5,
    days: between(0.3, 1),
  };
}

export interface StepForecast extends HomeEnergy {
  readonly prices: PriceBand;
  /** This battery's share of the neighbours' demand; negative: of their surplus. */
  readonly demandWh: number;
}

export interface PlanOptions {
  readonly battery: Battery;
  readonly durationMs: number;
  readonly isTrading: boolean;
  /** How reliably its offers have sold, 0..1. */
  readonly confidence: number;
  /** Never sold. */
  readonly reserveWh: number;
  /** Whether it may buy from the aggregator ahead of a dearer period. */
  readonly chargesFromGrid?: boolean;
}

interface Planning extends Pick<PlanOptions, 'battery' | 'durationMs' | 'isTrading'> {
  /** Cost per kWh of discharging what was bought at the day's lowest price; null: it pays in no step. */
  readonly refillPrice: number | null;
}

export interface Quote {
  /** At the meter, the home's own flow included; 0: nothing. */
  readonly energyWh: number;
  readonly limitMicroEurPerKwh: number;
}

export interface BatteryPlan {
  readonly bounds: BatteryBounds;
  /** For the charge at the start of the step. */
  ask(storedWh: number): Quote;
  bid(storedWh: number): Quote;
  /** The import that charges the battery even if no neighbour sells; 0: none. */
  gridWh(storedWh: number): number;
}

function priceAt(prices: PriceBand, position: number): number {
  const { buyMicroEurPerKwh: buy, sellMicroEurPerKwh: sell, chargesMicroEurPerKwh: charges } = prices;
  return sell + Math.round(position * (buy - charges - sell));
}

/** Per stored kWh. */
function gridChargePrice({ efficiencyBps }: Battery, prices: PriceBand): number {
  return (prices.buyMicroEurPerKwh * BPS_ONE) / efficiencyBps + GRID_MARGIN_MICRO_EUR_PER_KWH;
}

function refillPriceOf(
  { battery, isTrading, chargesFromGrid }: PlanOptions,
  day: readonly StepForecast[],
): number | null {
  if (!isTrading || !chargesFromGrid) return null;
  const price =
    Math.min(...day.map(({ prices }) => gridChargePrice(battery, prices))) + battery.wearMicroEurPerKwh;
  return day.some(({ prices }) => prices.buyMicroEurPerKwh > price) ? price : null;
}

/** Raises the ask in a dear period, so that charging from the grid for neighbours pays the owner. */
function askPremium(refillPrice: number | null, prices: PriceBand): number {
  if (refillPrice === null || refillPrice > priceAt(prices, MAX_ASK_POSITION)) return 0;
  return Math.max(0, Math.ceil(refillPrice) + 1 - priceAt(prices, ASK_POSITION - LATER_POSITION));
}

const within = (wh: number, limitWh: number) => Math.max(0, Math.min(limitWh, wh));

function offerOpportunities(
  curve: ValueCurve,
  { battery, durationMs, refillPrice }: Planning,
  step: StepForecast,
  scenario: Scenario,
): void {
  const { loadWh, pvWh, prices } = step;
  const netWh = Math.round(scenario.load * loadWh - scenario.pv * pvWh);
  const demandWh = Math.round(step.demandWh * (step.demandWh > 0 ? scenario.demand : scenario.surplus));
  const limitWh = powerLimitWh(battery.powerW, durationMs);
  const efficiency = battery.efficiencyBps / BPS_ONE;
  const wear = battery.wearMicroEurPerKwh;
  const local =
    demandWh > 0
      ? priceAt(prices, ASK_POSITION - LATER_POSITION) + askPremium(refillPrice, prices)
      : priceAt(prices, BID_POSITION + LATER_POSITION) + prices.chargesMicroEurPerKwh;
  // Between the home's own flow and that flow with the neighbours', the local price applies; beyond, the aggregator's.
  const lowWh = netWh + Math.min(0, demandWh);
  const highWh = netWh + Math.max(0, demandWh);
  const ownSurplusWh = within(-highWh, limitWh);
  const surplusWh = within(-lowWh, limitWh);
  const ownDeficitWh = within(lowWh, limitWh);
  curve.offerCharge(ownSurplusWh * efficiency, prices.sellMicroEurPerKwh / efficiency);
  curve.offerCharge((surplusWh - ownSurplusWh) * efficiency, local / efficiency);
  if (refillPrice !== null)
    curve.offerCharge((limitWh - surplusWh) * efficiency, gridChargePrice(battery, prices));
  curve.offerDischarge(ownDeficitWh, prices.buyMicroEurPerKwh - wear);
  curve.offerDischarge(within(highWh, limitWh) - ownDeficitWh, local - wear);
}

/** The value of the charge after the first step of `day`. */
function curveOf(options: Planning, day: readonly StepForecast[], scenario: Scenario): ValueCurve {
  const { battery, isTrading } = options;
  // Below every price at which the battery would buy, so that it never hoards.
  let lowest = Number.POSITIVE_INFINITY;
  for (const { prices } of day) {
    lowest = Math.min(lowest, isTrading ? priceAt(prices, BID_POSITION) : prices.buyMicroEurPerKwh);
  }
  const curve = new ValueCurve(battery.capacityWh, Math.max(0, lowest - battery.wearMicroEurPerKwh - 1));
  for (let t = Math.round(scenario.days * day.length) - 1; t >= 1; t--) {
    offerOpportunities(curve, options, day[t % day.length]!, scenario);
    curve.stepBack();
  }
  return curve;
}

/** Plans the first step of `day`. The battery never sells to the aggregator. */
export function planBattery(given: PlanOptions, day: readonly StepForecast[]): BatteryPlan {
  const { battery, durationMs, isTrading, confidence, reserveWh } = given;
  const options = { battery, durationMs, isTrading, refillPrice: refillPriceOf(given, day) };
  const { loadWh, pvWh, prices } = day[0]!;
  const curve = curveOf(options, day, options.isTrading ? SELLING : OWN_HOME);
  let cachedBuyingCurve: ValueCurve | undefined;
  const buyingCurve = () => {
    cachedBuyingCurve ??= curveOf(options, day, buying(confidence));
    return cachedBuyingCurve;
  };
  const efficiency = battery.efficiencyBps / BPS_ONE;
  const wear = battery.wearMicroEurPerKwh;
  const limitWh = powerLimitWh(battery.powerW, durationMs);
  /** The best import less export if energy at the meter has this price. */
  const meterWh = (values: ValueCurve, storedWh: number, price: number, keptWh: number): number => {
    const spareWh = storedWh - Math.max(keptWh, values.levelWh(price - wear));
    const wantedWh = Math.floor(
      (Math.max(keptWh, values.levelWh(price / efficiency)) - storedWh) / efficiency,
    );
    return (
      loadWh - pvWh + (spareWh > 0 ? -Math.min(limitWh, spareWh) : Math.min(limitWh, Math.max(0, wantedWh)))
    );
  };
  const [ask, bid] = [
    priceAt(prices, ASK_POSITION) + askPremium(options.refillPrice, prices),
    priceAt(prices, BID_POSITION),
  ];
  const keptAbove = prices.buyMicroEurPerKwh - wear + CAUTION_MICRO_EUR_PER_KWH;
  let floorWh = curve.levelWh(keptAbove);
  // Importing in order to keep the charge is a purchase, and is judged like one.
  if (floorWh > 0 && options.isTrading) {
    floorWh = Math.min(floorWh, buyingCurve().levelWh(keptAbove));
  }
  return {
    bounds: {
      floorWh,
      capWh: Math.max(
        reserveWh,
        curve.levelWh(prices.sellMicroEurPerKwh / efficiency - CAUTION_MICRO_EUR_PER_KWH),
      ),
    },
    gridWh(storedWh) {
      if (options.refillPrice === null) return 0;
      const targetWh = buyingCurve().levelWh(gridChargePrice(battery, prices));
      const chargeWh = Math.min(limitWh, Math.floor((targetWh - storedWh) / efficiency));
      return chargeWh > 0 ? Math.max(0, loadWh - pvWh + chargeWh) : 0;
    },
    ask: (storedWh) => ({
      energyWh: Math.max(0, -meterWh(curve, storedWh, ask, reserveWh)),
      limitMicroEurPerKwh: ask,
    }),
    bid: (storedWh) => ({
      energyWh: Math.max(0, meterWh(buyingCurve(), storedWh, bid + prices.chargesMicroEurPerKwh, 0)),
      limitMicroEurPerKwh: bid,
    }),
  };
}
