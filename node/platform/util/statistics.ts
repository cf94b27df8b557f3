/**
 * Means and sample quantiles. Quantile definitions differ on small samples, so each has its own name. An empty sample
 * gives NaN. The oracle median and the market clock are consensus rules and do not depend on this module.
 */
const BPS_ONE = 10_000;

export function meanBy<T>(items: readonly T[], value: (item: T) => number): number {
  return items.reduce((sum, item) => sum + value(item), 0) / items.length;
}

export const mean = (values: readonly number[]): number => meanBy(values, (value) => value);

function orderStatistic(values: ArrayLike<number>, index: number): number {
  return new Float64Array(values).sort()[Math.min(values.length - 1, Math.max(0, index))] ?? Number.NaN;
}

/** Smallest value with at least `share` of the sample at or below it (R type 1). At 0.5, the lower median. */
export function nearestRankQuantile(values: ArrayLike<number>, share: number): number {
  return orderStatistic(values, Math.ceil(values.length * share) - 1);
}

/** Smallest value with more than `share` of the sample at or below it; at 1, the maximum. At 0.5, the upper median. */
export function upperRankQuantile(values: ArrayLike<number>, share: number): number {
  return orderStatistic(values, Math.floor(values.length * share));
}

/** Interpolates an ascending sample whose i-th of n values lies at i / (n + 1) (R type 6). */
export function weibullQuantile(sorted: ArrayLike<number>, share: number): number {
  const last = sorted.length - 1;
  const at = Math.min(last, Math.max(0, share * (sorted.length + 1) - 1));
  const index = Math.floor(at);
  return sorted[index]! + (at - index) * (sorted[Math.min(last, index + 1)]! - sorted[index]!);
}

/** Interpolates ascending integers whose i-th of n lies at (i - 1/2) / n (R type 5); exact, rounded down. */
export function hazenQuantile(sorted: ArrayLike<number>, shareBps: number): number {
  const last = sorted.length - 1;
  const atBps = Math.max(0, Math.min(last * BPS_ONE, shareBps * sorted.length - BPS_ONE / 2));
  const index = Math.floor(atBps / BPS_ONE);
  const gap = sorted[Math.min(last, index + 1)]! - sorted[index]!;
  return sorted[index]! + Math.floor((gap * (atBps % BPS_ONE)) / BPS_ONE);
}
