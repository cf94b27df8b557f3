/** Quantiles around any point forecast, from that forecast's own recent errors. */

import { weibullQuantile } from '../../../platform/util/statistics.ts';
import { LEVELS } from './metrics.ts';

/** Days of errors used for the quantiles. */
const KEPT_DAYS = 91;
/** Half-life of the recent error scale, days. */
const HALF_LIFE_DAYS = 10;
/** Weight of the long-run scale in the current scale, so that a calm week does not narrow intervals too much. */
const LONG_RUN_SHARE = 0.35;
/** Gain with which the width adapts to over- or under-coverage. */
const CONTROL_GAIN = 0.25;
const TARGET_MISSES = 0.2;
const HOURS = 24;
/** Errors of neighbouring hours are included: 91 days alone leave only 9 errors beyond a decile. */
const NEIGHBOURS = 1;
const MIN_SIZE = 0.01;

/** A day's errors (price minus point forecast) by wall-clock hour, EUR/MWh; NaN for hours that were not traded. */
export type DayErrors = readonly number[];

export interface Intervals {
  /** Quantiles by LEVELS of the price in an hour (0..23) of the next day, ascending. */
  quantiles(hour: number, point: number): number[];
  /** Records a day's errors; `quantiles` then refers to the next day. */
  observe(errors: DayErrors): void;
}

/** Error scale per hour: a blend of recent and long-run exponential averages. */
function createSizes() {
  const recent = new Float64Array(HOURS);
  const longRun = new Float64Array(HOURS);
  let days = 0;

  return {
    at(hour: number): number {
      if (days === 0) return MIN_SIZE;
      const now = (1 - LONG_RUN_SHARE) * recent[hour]! + LONG_RUN_SHARE * longRun[hour]!;
      return Math.max(now, MIN_SIZE);
    },
    observe(errors: DayErrors): void {
      days += 1;

      const keep = Math.max(1 - 1 / days, 0.5 ** (1 / HALF_LIFE_DAYS));
      const keepLong = Math.max(1 - 1 / days, 1 - 1 / KEPT_DAYS);
      const sizes = errors.map(Math.abs).filter((size) => !Number.isNaN(size));
      const mean = sizes.reduce((sum, size) => sum + size, 0) / Math.max(sizes.length, 1);

      for (let hour = 0; hour < HOURS; hour++) {
        const own = Math.abs(errors[hour]!);
        const size = Number.isNaN(own) ? mean : own;
        recent[hour] = days === 1 ? size : keep * recent[hour]! + (1 - keep) * size;
        longRun[hour] = days === 1 ? size : keepLong * longRun[hour]! + (1 - keepLong) * size;
      }
    },
  };
}

/**
 * Conformal intervals: empirical quantiles of the last 91 days' errors for the hour and its neighbours, each normalised
 * by the error scale at its time and multiplied by the current scale (locally weighted conformal prediction, Lei et al.
 * 2018). The width is adjusted daily so that the 80 % interval has 80 % long-run coverage (adaptive conformal
 * inference, Gibbs and Candes 2021, here on the logarithm of the width).
 */
export function createIntervals(): Intervals {
  const sizes = createSizes();
  /** Normalised errors by hour, newest last. */
  const ratios: number[][] = Array.from({ length: HOURS }, () => []);
  const sorted: (number[] | null)[] = Array.from({ length: HOURS }, () => null);
  let logWidth = 0;

  const sortedAround = (hour: number): number[] => {
    sorted[hour] ??= ratios
      .slice(Math.max(0, hour - NEIGHBOURS), hour + NEIGHBOURS + 1)
      .flat()
      .sort((a, b) => a - b);
    return sorted[hour];
  };

  const quantiles = (hour: number, point: number): number[] => {
    const around = sortedAround(hour);
    if (around.length === 0) return LEVELS.map(() => point);

    const size = sizes.at(hour);
    const middle = weibullQuantile(around, 0.5);
    const width = Math.exp(logWidth);
    return LEVELS.map((level) => point + size * (middle + width * (weibullQuantile(around, level) - middle)));
  };

  return {
    quantiles,
    observe(errors) {
      const isFirst = ratios.every((list) => list.length === 0);
      if (!isFirst) {
        let misses = 0;
        let traded = 0;
        errors.forEach((error, hour) => {
          if (Number.isNaN(error)) return;
          const bounds = quantiles(hour, 0);
          traded += 1;
          if (error < bounds[0]! || error > bounds.at(-1)!) misses += 1;
        });
        if (traded > 0) logWidth += CONTROL_GAIN * (misses / traded - TARGET_MISSES);
      }

      // The first day has no earlier scale, so its errors are normalised by their own.
      if (isFirst) sizes.observe(errors);
      errors.forEach((error, hour) => {
        if (Number.isNaN(error)) return;
        const list = ratios[hour]!;
        list.push(error / sizes.at(hour));
        if (list.length > KEPT_DAYS) list.shift();
        sorted[hour] = null;
      });

      if (!isFirst) sizes.observe(errors);
    },
  };
}
