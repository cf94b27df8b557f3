/**
 * What everybody of a community can expect alike: wholesale prices, air temperature, a cloudless sky. It is told what the
 * chain shows and nothing else, so members of one process that see the same chain may share one.
 */

import { createPriceForecaster, type PriceForecaster } from '../forecast/prices/forecaster.ts';
import { cloudlessHours } from '../forecast/pv/forecaster.ts';
import type { Place } from '../forecast/solar.ts';
import { calendarMs, stepAt } from '../market/windows.ts';
import { localClock } from '../protocol/locale.ts';
import type { Genesis } from '../protocol/types.ts';
import { getOrInsert } from '../util/maps.ts';
import { HOUR_MS, QUARTER_MS } from '../util/time.ts';
import type { MarketView } from './interface.ts';

/** What is usual of an instant, UTC ms: neither is a forecast. */
export interface Priors {
  readonly priceEurPerMwh: (utcMs: number) => number;
  readonly temperatureCentiC: (utcMs: number) => number;
}

export type ObservedMarket = Pick<
  MarketView,
  'clockMs' | 'references' | 'wholesaleMicroEurPerKwh' | 'temperatureCentiC'
>;

export interface Outlook {
  /** Takes what the chain shows now. */
  observe(market: ObservedMarket): void;
  /** As reported for the step, else as forecast from what was reported before; integer. */
  wholesaleMicroEurPerKwh(step: number): number;
  /** The last accepted one, moved along the usual course of day and year. */
  temperatureCentiC(step: number): number;
  localTime(step: number): { readonly hour: number; readonly weekday: number; readonly month: number };
  /** Output of roofs at a place in a step without clouds, in hours of nominal power; one function per place. */
  cloudlessAt(place: Place): (step: number) => number;
}

const DAY_HOURS = 24;
/** More than the steps of a day that a plan looks at; a power of two. */
const KEPT_STEPS = 512;

/** A function of the step alone, remembered for steps near each other. */
function byStep<T>(of: (step: number) => T): (step: number) => T {
  const steps = new Array<number>(KEPT_STEPS).fill(Number.NaN);
  const values = new Array<T>(KEPT_STEPS);
  return (step) => {
    // The lowest bits, also of steps before the first.
    const at = step & (KEPT_STEPS - 1);
    if (steps[at] !== step) {
      values[at] = of(step);
      steps[at] = step;
    }
    return values[at]!;
  };
}

export interface OutlookOptions {
  readonly genesis: Genesis;
  readonly usual: Priors;
  /**
   * Begins a forecast of wholesale prices. Default: with the shipped weights, because to calibrate them anew every day
   * would hold up a node for seconds at times.
   */
  readonly forecastPrices?: (() => PriceForecaster) | undefined;
}

/** Reported prices go to the forecaster in its own periods: hours, or quarters for steps that are no whole hours. */
function createPrices({ genesis, usual, forecastPrices }: OutlookOptions) {
  const { stepNominalMs } = genesis.params;
  const lengthMs = stepNominalMs % HOUR_MS === 0 ? HOUR_MS : QUARTER_MS;
  const create =
    forecastPrices ?? (() => createPriceForecaster({ models: [], typicalEurPerMwh: usual.priceEurPerMwh }));
  const reported = new Map<number, number>();
  let forecaster = create();

  const put = (step: number, priceMicroEurPerKwh: number): boolean => {
    const startMs = calendarMs(genesis, step);
    const endMs = startMs + stepNominalMs;
    let isTaken = true;
    for (let at = Math.ceil(startMs / lengthMs) * lengthMs; at < endMs; at += lengthMs) {
      isTaken = forecaster.observe({ startUtcMs: at, lengthMs, priceMicroEurPerKwh }) && isTaken;
    }
    return isTaken;
  };
  return {
    observe(references: MarketView['references']): void {
      for (const [step, price] of references) {
        if (reported.get(step) === price) continue;
        const isNew = !reported.has(step);
        reported.set(step, price);
        if (reported.size > KEPT_STEPS) reported.delete(reported.keys().next().value!);
        if (put(step, price) || !isNew) continue;
        // Nobody reported anything for weeks: what was learnt is too old to go on from.
        forecaster = create();
        put(step, price);
      }
    },
    /** Null: nothing was reported yet. */
    at(step: number): number | null {
      const known = reported.get(step);
      if (known !== undefined) return known;
      const coming = forecaster.forecast();
      const [first] = coming;
      if (first === undefined) return null;
      // Days after the forecast one are taken to be like it, and so are steps before it that nobody reported.
      const hours = Math.floor((calendarMs(genesis, step) - first.startUtcMs) / HOUR_MS) % DAY_HOURS;
      return coming[(hours + DAY_HOURS) % DAY_HOURS]!.priceMicroEurPerKwh;
    },
  };
}

export function createOutlook(options: OutlookOptions): Outlook {
  const { genesis, usual } = options;
  const { stepNominalMs: stepMs } = genesis.params;
  const prices = createPrices(options);
  const usualPrice = byStep((step) => usual.priceEurPerMwh(calendarMs(genesis, step)));
  const usualTemperature = byStep((step) => usual.temperatureCentiC(calendarMs(genesis, step)));
  const clock = localClock(genesis.policy);
  const skies = new Map<string, (step: number) => number>();
  /** Null: the chain has shown nothing yet. */
  let last: { step: number; wholesaleMicroEurPerKwh: number; temperatureCentiC: number } | null = null;

  return {
    observe({ clockMs, references, wholesaleMicroEurPerKwh, temperatureCentiC }) {
      prices.observe(references);
      last = { step: Math.max(0, stepAt(genesis, clockMs)), wholesaleMicroEurPerKwh, temperatureCentiC };
    },
    wholesaleMicroEurPerKwh(step) {
      const price = prices.at(step);
      if (price !== null) return price;
      if (last === null) return Math.round(1000 * usualPrice(step));
      const [here, there] = [usualPrice(last.step), usualPrice(step)];
      if (here <= 0 || there <= 0) return last.wholesaleMicroEurPerKwh;
      return Math.round((last.wholesaleMicroEurPerKwh * there) / here);
    },
    temperatureCentiC(step) {
      const usually = usualTemperature(step);
      return last === null ? usually : last.temperatureCentiC + usually - usualTemperature(last.step);
    },
    localTime: byStep((step) => clock(calendarMs(genesis, step))),
    cloudlessAt({ latitudeMicroDeg, longitudeMicroDeg }) {
      const place = { latitudeMicroDeg, longitudeMicroDeg };
      const create = () =>
        byStep((at) => cloudlessHours(place, { startMs: calendarMs(genesis, at), stepMs }));
      return getOrInsert(skies, `${latitudeMicroDeg} ${longitudeMicroDeg}`, create);
    },
  };
}
