/** A few days of fetched prices by quarter-hour, saved as one cache entry. */
import * as z from 'zod';
import { DAY_MS, HOUR_MS, QUARTER_MS } from '../../../platform/util/time.ts';
import type { ResponseCache } from '../weather/cache.ts';
import { listQuarters, type WholesalePrice } from './interface.ts';
import { priceSeries } from './series.ts';

const KEPT_MS = 3 * DAY_MS;
/** An auction does not repeat one price for this long, but a reply that lacks its other points does. */
const FLAT_MS = 16 * HOUR_MS;
/** Pairs of a quarter-hour's start (UTC ms) and its price (microEUR/kWh). */
const Saved = z.array(z.tuple([z.int(), z.int32()]));

function seriesOf(quarters: ReadonlyMap<number, number>) {
  const prices = [...quarters]
    .sort(([a], [b]) => a - b)
    .map(([startUtcMs, priceMicroEurPerKwh]) => ({ startUtcMs, lengthMs: QUARTER_MS, priceMicroEurPerKwh }));
  return prices.length === 0 ? null : priceSeries(prices);
}

/** The starts of the quarter-hours in each run of one price that is too long to believe. */
function findFlatQuarters(quarters: ReadonlyMap<number, number>): Set<number> {
  const flat = new Set<number>();
  for (const [startMs, price] of quarters) {
    if (quarters.get(startMs - QUARTER_MS) === price) continue;

    const run: number[] = [];
    for (let ms = startMs; quarters.get(ms) === price; ms += QUARTER_MS) run.push(ms);
    if (run.length * QUARTER_MS >= FLAT_MS) for (const ms of run) flat.add(ms);
  }
  return flat;
}

const splitIntoQuarters = (prices: readonly WholesalePrice[]): Map<number, number> =>
  new Map(prices.flatMap((price) => listQuarters(price).map((ms) => [ms, price.priceMicroEurPerKwh])));

export function openPriceStore(cache: ResponseCache, key: string, warn: (message: string) => void) {
  let quarters = new Map<number, number>();
  let fetchedMs = 0;
  try {
    const saved = cache.get(key);
    quarters = new Map(Saved.parse(JSON.parse(saved?.text ?? '[]')));
    fetchedMs = saved?.savedAtMs ?? 0;
  } catch {
    warn('the price cache is corrupt: fetching the prices again');
  }

  let series = seriesOf(quarters);
  let flat = findFlatQuarters(quarters);

  return {
    meanOver: (startMs: number, lengthMs: number) => series?.meanOver(startMs, lengthMs) ?? null,
    /** The first quarter-hour of the interval that belongs to a flat day. */
    findFlat: (startMs: number, lengthMs: number): number | undefined =>
      [...flat].find((ms) => ms + QUARTER_MS > startMs && ms < startMs + lengthMs),
    /** When the newest reply arrived, also before a restart. */
    fetchedMs: () => fetchedMs,
    /** Adds prices, so a partial or flat reply erases nothing, and drops those far from `aroundMs`. */
    merge(prices: readonly WholesalePrice[], aroundMs: number, savedAtMs: number): void {
      const replied = splitIntoQuarters(prices);
      const doubted = findFlatQuarters(replied);
      for (const [ms, price] of replied) {
        if (!doubted.has(ms) || !quarters.has(ms) || flat.has(ms)) quarters.set(ms, price);
      }

      quarters = new Map([...quarters].filter(([startMs]) => Math.abs(startMs - aroundMs) <= KEPT_MS));
      series = seriesOf(quarters);
      flat = findFlatQuarters(quarters);
      fetchedMs = savedAtMs;
      cache.put(key, { savedAtMs, text: JSON.stringify([...quarters]) });
    },
  };
}
