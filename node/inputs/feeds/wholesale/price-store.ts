/** A few days of fetched prices by quarter-hour, saved as one cache entry. */
import * as z from 'zod';
import { DAY_MS, QUARTER_MS } from '../../../platform/util/time.ts';
import type { ResponseCache } from '../weather/cache.ts';
import type { WholesalePrice } from './interface.ts';
import { priceSeries } from './series.ts';

const KEPT_MS = 3 * DAY_MS;
/** Pairs of a quarter-hour's start (UTC ms) and its price (microEUR/kWh). */
const Saved = z.array(z.tuple([z.int(), z.int32()]));

function seriesOf(quarters: ReadonlyMap<number, number>) {
  const prices = [...quarters]
    .sort(([a], [b]) => a - b)
    .map(([startUtcMs, priceMicroEurPerKwh]) => ({ startUtcMs, lengthMs: QUARTER_MS, priceMicroEurPerKwh }));
  return prices.length === 0 ? null : priceSeries(prices);
}

export function openPriceStore(cache: ResponseCache, key: string, warn: (message: string) => void) {
  let quarters = new Map<number, number>();
  try {
    quarters = new Map(Saved.parse(JSON.parse(cache.get(key)?.text ?? '[]')));
  } catch {
    warn('the price cache is corrupt: fetching the prices again');
  }
  let series = seriesOf(quarters);
  return {
    meanOver: (startMs: number, lengthMs: number) => series?.meanOver(startMs, lengthMs) ?? null,
    /** Adds prices, so a partial reply erases nothing, and drops those far from `aroundMs`. */
    merge(prices: readonly WholesalePrice[], aroundMs: number, savedAtMs: number): void {
      for (const { startUtcMs, lengthMs, priceMicroEurPerKwh } of prices) {
        for (let ms = 0; ms < lengthMs; ms += QUARTER_MS) quarters.set(startUtcMs + ms, priceMicroEurPerKwh);
      }
      quarters = new Map([...quarters].filter(([startMs]) => Math.abs(startMs - aroundMs) <= KEPT_MS));
      series = seriesOf(quarters);
      cache.put(key, { savedAtMs, text: JSON.stringify([...quarters]) });
    },
  };
}
