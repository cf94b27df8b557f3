/** Forecast error metrics. */
import { meanBy } from '../../../platform/util/statistics.ts';

/** Levels at which every forecast states a quantile: the deciles. */
export const LEVELS: readonly number[] = [0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9];

/** One period's forecast and price, EUR/MWh. */
export interface PointScored {
  readonly price: number;
  readonly point: number;
  /** The price of the same time a week before. */
  readonly lastWeek: number;
}

export interface Scored extends PointScored {
  /** By LEVELS. */
  readonly quantiles: readonly number[];
}

/** Errors in EUR/MWh; a ratio is null if its denominator is 0. */
export interface PointMetrics {
  readonly MAE: number;
  readonly RMSE: number;
  /** 1 - squared errors / squared deviations from the period's own mean. */
  readonly R2: number | null;
  /** Mean of 2 |error| / (|price| + |forecast|), per cent (0 .. 200); 0 where both are 0. */
  readonly sMAPE: number;
  /** MAE / MAE of the same time last week (Hyndman and Koehler 2006; Lago et al. 2021). */
  readonly rMAE: number | null;
}

export interface Metrics extends PointMetrics {
  /** Share of prices between the 10 % and the 90 % quantile, both included, 0 .. 1. */
  readonly coverage80: number;
  /** Mean distance of these two quantiles. */
  readonly width80: number;
  /** Mean pinball loss over the nine deciles. */
  readonly pinball: number;
}

const ratio = (a: number, b: number): number | null => (b === 0 ? null : a / b);

function pinballOf({ price, quantiles }: Scored): number {
  const losses = LEVELS.map((level, i) => {
    const miss = price - quantiles[i]!;
    return miss >= 0 ? level * miss : (level - 1) * miss;
  });
  return losses.reduce((sum, loss) => sum + loss, 0) / LEVELS.length;
}

/** Metrics with all periods weighted equally. `scored` must not be empty. */
export function scorePoints(scored: readonly PointScored[]): PointMetrics {
  const centre = meanBy(scored, ({ price }) => price);
  const mae = meanBy(scored, ({ price, point }) => Math.abs(price - point));
  const mse = meanBy(scored, ({ price, point }) => (price - point) ** 2);
  const unexplained = ratio(
    mse,
    meanBy(scored, ({ price }) => (price - centre) ** 2),
  );

  return {
    MAE: mae,
    RMSE: Math.sqrt(mse),
    R2: unexplained === null ? null : 1 - unexplained,
    sMAPE:
      100 *
      meanBy(scored, ({ price, point }) => {
        const size = Math.abs(price) + Math.abs(point);
        return size === 0 ? 0 : (2 * Math.abs(price - point)) / size;
      }),
    rMAE: ratio(
      mae,
      meanBy(scored, ({ price, lastWeek }) => Math.abs(price - lastWeek)),
    ),
  };
}

/** The same, and the metrics of the quantiles. */
export function metricsOf(scored: readonly Scored[]): Metrics {
  const low = (one: Scored) => one.quantiles[0]!;
  const high = (one: Scored) => one.quantiles.at(-1)!;

  return {
    ...scorePoints(scored),
    coverage80: meanBy(scored, (one) => (one.price >= low(one) && one.price <= high(one) ? 1 : 0)),
    width80: meanBy(scored, (one) => high(one) - low(one)),
    pinball: meanBy(scored, pinballOf),
  };
}
