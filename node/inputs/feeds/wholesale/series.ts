/** Looks up wholesale prices by time. Times are UTC ms; prices are integer microEUR/kWh and may be negative. */

import { partitionPoint } from '../../../platform/util/binary-search.ts';
import type { WholesalePrice } from './interface.ts';

export interface PriceSeries {
  /** The price in force at an instant, or null. */
  at(utcMs: number): number | null;
  /** The time-weighted mean over an interval, rounded half up; null if any part of it has no price. */
  meanOver(startMs: number, lengthMs: number): number | null;
  readonly startMs: number;
  readonly endMs: number;
}

/** `prices` must be non-empty, sorted and free of overlaps, as `loadWholesaleFile` returns them. */
export function priceSeries(prices: readonly WholesalePrice[]): PriceSeries {
  const periodAt = (utcMs: number): WholesalePrice | null => {
    const started = partitionPoint(0, prices.length, (i) => prices[i]!.startUtcMs <= utcMs);
    const found = prices[started - 1];
    return found !== undefined && utcMs < found.startUtcMs + found.lengthMs ? found : null;
  };
  const last = prices.at(-1)!;
  return {
    at: (utcMs) => periodAt(utcMs)?.priceMicroEurPerKwh ?? null,
    meanOver(startMs, lengthMs) {
      const endMs = startMs + lengthMs;
      // Exact: the highest price times the longest step, a day, is below 2^51.
      let sum = 0;
      for (let atMs = startMs; atMs < endMs;) {
        const period = periodAt(atMs);
        if (period === null) return null;
        const untilMs = Math.min(endMs, period.startUtcMs + period.lengthMs);
        sum += period.priceMicroEurPerKwh * (untilMs - atMs);
        atMs = untilMs;
      }
      return Math.floor((2 * sum + lengthMs) / (2 * lengthMs));
    },
    startMs: prices[0]!.startUtcMs,
    endMs: last.startUtcMs + last.lengthMs,
  };
}
