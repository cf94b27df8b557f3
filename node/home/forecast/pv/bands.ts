/** Quantiles of an hour's PV output, from the recent forecast errors of similar hours. */

import { partitionPoint } from '../../../platform/util/binary-search.ts';
import { weibullQuantile } from '../../../platform/util/statistics.ts';
import { DAY_HOURS } from './history.ts';

/** Older errors belong to another season and are dropped. */
const KEPT_DAYS = 75;
/** Share of the errors at this time of day to use: those with the nearest forecast clearness. */
const ALIKE_SHARE = 0.3;
const FEWEST_ALIKE = 40;
/** Spread until there are enough errors: half the forecast on either side, linear in the quantile level. */
const FIRST_SPREAD = 0.5;

/** Learning rate of the quantile levels, per observed hour. */
const ADAPTION = 0.001;

interface ScoredForecast {
  readonly day: number;
  /** Forecast over the cloudless output. */
  readonly clearness: number;
  /** Output minus forecast, over the cloudless output. */
  readonly error: number;
}

export interface ForecastHour {
  /** Hours since the history's start. */
  readonly index: number;
  /** Clear-sky output; 0 at night and for roofs without any output so far. */
  readonly clear: number;
  /** kW per kW peak, >= 0. */
  readonly forecast: number;
}

export interface ErrorBands {
  /** Records the actual value of an hour against its forecast and quantiles. */
  recordOutcome(hour: ForecastHour, quantiles: readonly number[], value: number): void;
  /** Quantiles of an hour's output, in the order of the shares: within zero and a fifth above cloudless, 0 at night. */
  quantiles(hour: ForecastHour): number[];
}

/** First position whose clearness is not below the given one. */
function lowerBound(sorted: readonly ScoredForecast[], clearness: number): number {
  return partitionPoint(0, sorted.length, (i) => sorted[i]!.clearness < clearness);
}

/** Errors of the forecasts whose clearness was nearest, ascending; empty while there are too few. */
function nearestErrors(sorted: readonly ScoredForecast[], clearness: number): Float64Array {
  if (sorted.length < FEWEST_ALIKE) return new Float64Array();

  const count = Math.max(FEWEST_ALIKE, Math.ceil(ALIKE_SHARE * sorted.length));
  let end = lowerBound(sorted, clearness);
  let begin = end;
  while (end - begin < count) {
    const below = begin > 0 ? clearness - sorted[begin - 1]!.clearness : Number.POSITIVE_INFINITY;
    const above = end < sorted.length ? sorted[end]!.clearness - clearness : Number.POSITIVE_INFINITY;
    if (below < above) begin--;
    else end++;
  }

  const errors = new Float64Array(count);
  for (let i = 0; i < count; i++) errors[i] = sorted[begin + i]!.error;
  return errors.sort();
}

/**
 * Empirical quantiles of the last 75 days' errors for this hour of the day and its two neighbours, relative to
 * clear-sky output. Uses the forecasts nearest in clearness, because sunny forecasts err high and cloudy ones low. The
 * levels adapt until each has its nominal coverage (Gibbs and Candes 2021, "Adaptive conformal inference under
 * distribution shift"), since errors drift with the season. `shares` must be ascending, in (0, 1).
 */
export function createErrorBands(shares: readonly number[]): ErrorBands {
  /** Per hour of the day, its own and its neighbours' forecasts in order of clearness. */
  const near: ScoredForecast[][] = Array.from({ length: DAY_HOURS }, () => []);
  const adapted = [...shares];
  let today = 0;

  const keep = (hour: number, scored: ScoredForecast): void => {
    if (scored.day > today) {
      today = scored.day;
      for (let h = 0; h < DAY_HOURS; h++) near[h] = near[h]!.filter(({ day }) => day > today - KEPT_DAYS);
    }

    for (let h = Math.max(0, hour - 1); h <= Math.min(DAY_HOURS - 1, hour + 1); h++) {
      near[h]!.splice(lowerBound(near[h]!, scored.clearness), 0, scored);
    }
  };

  return {
    recordOutcome({ index, clear, forecast }, quantiles, value) {
      if (clear <= 0 || Number.isNaN(value)) return;
      const day = Math.floor(index / DAY_HOURS);
      keep(index % DAY_HOURS, { day, clearness: forecast / clear, error: (value - forecast) / clear });

      shares.forEach((share, i) => {
        const moved = adapted[i]! + ADAPTION * (share - (value < quantiles[i]! ? 1 : 0));
        adapted[i] = Math.min(0.995, Math.max(0.005, moved));
      });
    },
    quantiles({ index, clear, forecast }) {
      if (clear <= 0) return shares.map(() => 0);

      const errors = nearestErrors(near[index % DAY_HOURS]!, forecast / clear);
      const values = adapted.map((share) => {
        const value =
          errors.length === 0
            ? forecast * (1 + FIRST_SPREAD * (2 * share - 1))
            : forecast + clear * weibullQuantile(errors, share);
        return Math.min(1.2 * clear, Math.max(0, value));
      });
      return values.sort((a, b) => a - b);
    },
  };
}
