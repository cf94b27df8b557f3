/** The value of a battery's charge over the coming day, and its price limits for trading with neighbours. */

import { BPS_ONE } from '../../chain/protocol/units.ts';
import { type Battery, powerLimitWh } from '../household/battery.ts';
import {
  localCost,
  localIncome,
  priceAt,
  SHORTAGE_POSITION,
  type StepRates,
  SURPLUS_POSITION,
} from './effective-prices.ts';
import { findTieEnds, type TieEnds } from './levelling.ts';
import { forEachTranche, type MeterLimits, type StepForecast } from './price-ladder.ts';
import { ValueCurve } from './storage-value.ts';

/** A later trade counts as this much worse within the band, as it may not happen. */
const LATER_POSITION = 0.02;
/** Expected position of a later sale in the band: the battery raises its limit when its charge is scarce. */
const LATER_SALE_POSITION = 0.65;
/** The most aggressive limits within the band that still find partners. */
export const MAX_ASK_POSITION = 0.88;
export const MIN_BID_POSITION = 0.12;
/** If resale is unprofitable at the usual limits, the bid concedes this share of the gap and the ask the rest. */
const SELLERS_PART = 0.25;
/** Minimum expected gain per kWh on energy that the battery buys from or sells to the supplier. */
const GRID_MARGIN_MICRO_EUR_PER_KWH = 7000;

/** Factors on the forecasts, and how far a plan looks ahead; the forecast day repeats. */
interface Scenario {
  readonly load: number;
  readonly pv: number;
  readonly demand: number;
  readonly surplus: number;
  readonly days: number;
}

/**
 * Equally likely days. The charge is worth the mean of its values in them, so that the battery takes a risk only where
 * the gain outweighs the loss. A cloudy day includes the night after it.
 */
const BRIGHT: Scenario = { load: 0.55, pv: 1.3, demand: 0.5, surplus: 2.5, days: 1 };
const USUAL: Scenario = { load: 1, pv: 1, demand: 1, surplus: 1, days: 1 };
const DULL: Scenario = { load: 1.3, pv: 0.7, demand: 1.4, surplus: 0.4, days: 1.5 };
const OWN_HOME: Scenario = { load: 1, pv: 1, demand: 0, surplus: 0, days: 1 };

/** With untrained forecasts, the battery buys only what its home will need within hours even on a sunny day. */
function untrained(experience: number): Scenario {
  const between = (none: number, full: number) => none + experience * (full - none);
  return {
    load: between(0.5, 1),
    pv: between(1.3, 1),
    demand: experience,
    surplus: 1,
    days: between(0.3, 1),
  };
}

export interface PlanOptions {
  readonly battery: Battery;
  readonly durationMs: number;
  readonly limits: MeterLimits;
  /** Whether it follows set-points; otherwise it only serves its home. */
  readonly isTrading: boolean;
  /** How far its forecasts have been trained, 0..1. */
  readonly experience: number;
  /** The share of expected sales that took place, 0..1. */
  readonly salesShare: number;
  /** Energy that is never sold. */
  readonly reserveWh: number;
  /** Whether the tariff is known to be the real one. Otherwise only a levy justifies charging from the grid. */
  readonly isTariffKnown: boolean;
  /** Units of the currency per EUR, for margins. */
  readonly currencyScale: number;
}

/** Terms that hold for a whole plan; prices per kWh. */
export interface Planning {
  readonly options: PlanOptions;
  readonly efficiency: number;
  readonly gridMargin: number;
  /** Grid charging is valued at this purchase price or more. */
  readonly leastGridPrice: number;
  /** Lowers the bid where resale would not pay otherwise. */
  bidDiscount: number;
  /** Cost per discharged kWh of the cheapest energy that the battery can buy in the day. */
  refillPrice: number;
}

export interface BatteryValues {
  readonly planning: Planning;
  readonly steps: readonly StepForecast[];
  readonly tieEnds: TieEnds;
  /**
   * The value of the charge after a step, and a more cautious value for purchases. Only the steps to be planned and the
   * ends of their ties have one.
   */
  readonly curves: readonly ValueCurve[];
  readonly buyingCurves: readonly ValueCurve[];
}

/** Per stored kWh. */
export function gridChargePrice(
  { efficiency, leastGridPrice, gridMargin }: Planning,
  { buy }: StepRates,
): number {
  return Math.max(buy, leastGridPrice) / efficiency + gridMargin;
}

export function bidOf({ bidDiscount }: Planning, { band }: StepRates): number {
  return Math.max(priceAt(band, MIN_BID_POSITION), priceAt(band, SURPLUS_POSITION) - bidDiscount);
}

const laterOf = ({ band }: StepRates): number => priceAt(band, LATER_POSITION) - band.sellMicroEurPerKwh;

/** The usual ask, or the most aggressive one if only that makes buying energy for neighbours profitable. */
export function askOf({ refillPrice }: Planning, rates: StepRates): number {
  const usual = priceAt(rates.band, SHORTAGE_POSITION);
  const keenest = priceAt(rates.band, MAX_ASK_POSITION);
  const needed = refillPrice - rates.exportReward + laterOf(rates);
  return needed < usual || needed >= keenest ? usual : keenest;
}

function planningOf(options: PlanOptions, day: readonly StepForecast[]): Planning {
  const { battery, isTrading, isTariffKnown, currencyScale } = options;
  const efficiency = battery.efficiencyBps / BPS_ONE;
  let highestTariff = Number.NEGATIVE_INFINITY;
  let ownSurplusWh = 0;
  let bestAsk = Number.NEGATIVE_INFINITY;
  for (const { loadWh, pvWh, demandWh, rates } of day) {
    highestTariff = Math.max(highestTariff, rates.tariff);
    ownSurplusWh += Math.max(0, pvWh - loadWh);
    if (demandWh > 0) bestAsk = Math.max(bestAsk, localIncome(rates, priceAt(rates.band, SHORTAGE_POSITION)));
  }

  const planning: Planning = {
    options,
    efficiency,
    gridMargin: GRID_MARGIN_MICRO_EUR_PER_KWH * currencyScale,
    leastGridPrice: isTariffKnown ? Number.NEGATIVE_INFINITY : highestTariff,
    bidDiscount: 0,
    refillPrice: Number.POSITIVE_INFINITY,
  };
  if (!isTrading) return planning;

  const needsSurplus = ownSurplusWh < battery.capacityWh;
  const refillPrice = (): number => {
    let price = Number.POSITIVE_INFINITY;
    for (const { demandWh, rates } of day) {
      price = Math.min(price, gridChargePrice(planning, rates));
      if (!needsSurplus || demandWh >= 0) continue;
      price = Math.min(price, localCost(rates, bidOf(planning, rates) + laterOf(rates)) / efficiency);
    }
    return price + battery.wearMicroEurPerKwh;
  };

  if (needsSurplus && bestAsk > Number.NEGATIVE_INFINITY) {
    planning.bidDiscount = Math.max(0, Math.round((refillPrice() - bestAsk) * SELLERS_PART));
  }
  planning.refillPrice = refillPrice();

  return planning;
}

/** The total cost or income per kWh of a later trade with neighbours. */
function laterPrice(planning: Planning, { rates, demandWh }: StepForecast): number {
  if (demandWh <= 0) return localCost(rates, bidOf(planning, rates) + laterOf(rates));
  const ask = Math.max(priceAt(rates.band, LATER_SALE_POSITION), askOf(planning, rates));
  return localIncome(rates, ask - laterOf(rates));
}

/** The value of energy left at the end: below every price at which the battery would trade, so it never hoards. */
function finalPrice(planning: Planning, day: readonly StepForecast[]): number {
  const { battery, isTrading } = planning.options;
  let lowest = Number.POSITIVE_INFINITY;
  for (const { rates } of day) {
    const traded = Math.min(
      localCost(rates, bidOf(planning, rates)),
      localIncome(rates, askOf(planning, rates)),
    );
    lowest = Math.min(lowest, isTrading ? traded - 2 * laterOf(rates) : rates.buy);
  }
  return Math.max(0, lowest - battery.wearMicroEurPerKwh - 1);
}

interface Day {
  readonly steps: readonly StepForecast[];
  readonly laterPrices: readonly number[];
  readonly finalPrice: number;
  readonly tieEnds: TieEnds;
}

/** The value of the charge after each of the first `count` steps. */
function curvesOf(planning: Planning, day: Day, scenario: Scenario, count: number): ValueCurve[] {
  const { efficiency, gridMargin } = planning;
  const { battery, durationMs, limits, isTrading, isTariffKnown, salesShare } = planning.options;
  const limitWh = powerLimitWh(battery.powerW, durationMs);

  const curve = new ValueCurve(battery.capacityWh, day.finalPrice);
  let cheapest = 0;

  const store = (wh: number, pricePerStoredKwh: number): void => {
    if (pricePerStoredKwh < cheapest) cheapest = pricePerStoredKwh;
    curve.offerCharge(wh * efficiency, pricePerStoredKwh);
  };
  const charge = (wh: number, price: number): void => store(wh, price / efficiency);
  // At a negative price, losses would otherwise make charging and discharging at once look profitable.
  const discharge = (wh: number, price: number): void =>
    curve.offerDischarge(wh, Math.min(cheapest, price - battery.wearMicroEurPerKwh));

  const curves: ValueCurve[] = [];
  for (let t = Math.max(count, Math.round(scenario.days * day.steps.length)) - 1; t >= 1; t--) {
    if (t < count || day.tieEnds.buy.includes(t) || day.tieEnds.sell.includes(t)) curves[t] = curve.copy();

    const index = t % day.steps.length;
    const step = day.steps[index]!;
    const { rates } = step;
    const netWh = Math.round(scenario.load * step.loadWh - scenario.pv * step.pvWh);
    const demandWh = Math.round(
      step.demandWh * (step.demandWh > 0 ? scenario.demand * salesShare : scenario.surplus),
    );
    const ladder = { rates, limits, demandWh, localPrice: day.laterPrices[index]! };

    // Between these flows the battery trades with its home and the neighbours; beyond them, with the supplier.
    const highWh = Math.min(netWh + limitWh, Math.max(netWh, 0, -demandWh));
    const lowWh = Math.max(netWh - limitWh, Math.min(netWh, 0, -demandWh));

    cheapest = Number.POSITIVE_INFINITY;
    forEachTranche(ladder, netWh, highWh, charge);
    if (isTrading)
      store(Math.min(netWh + limitWh, limits.importWh) - highWh, gridChargePrice(planning, rates));

    forEachTranche(ladder, lowWh, netWh, discharge);
    if (isTrading && isTariffKnown) {
      discharge(
        lowWh - Math.max(netWh - limitWh, -limits.exportWh, -limits.connectionWh),
        rates.sell - gridMargin,
      );
    }

    curve.stepBack();
  }

  curves[0] = curve;
  return curves;
}

/** Values the charge for the first `count` of the day's steps. */
export function valueBattery(options: PlanOptions, steps: readonly StepForecast[], count = 1): BatteryValues {
  const { isTrading, experience } = options;
  const planning = planningOf(options, steps);
  const laterPrices = steps.map((step) => laterPrice(planning, step));
  const tieEnds = findTieEnds(steps, count);
  const day = { steps, laterPrices, finalPrice: finalPrice(planning, steps), tieEnds };

  const scenarios = (isTrading ? [BRIGHT, USUAL, DULL] : [OWN_HOME]).map((scenario) =>
    curvesOf(planning, day, scenario, count),
  );
  const curves = scenarios[0]!.map((_, t) => ValueCurve.mean(scenarios.map((each) => each[t]!)));

  const isTraining = isTrading && experience < 1;
  return {
    planning,
    steps,
    tieEnds,
    curves,
    buyingCurves: isTraining ? curvesOf(planning, day, untrained(experience), count) : curves,
  };
}
