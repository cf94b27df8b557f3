/** Synthetic test prices: daily shape, weekend effect, slowly drifting level and seeded noise. */
import { createRng } from '../../../../platform/util/rng.ts';
import { HOUR_MS } from '../../../../platform/util/time.ts';
import { centralEuropeanClock, type PricePeriod, tableOf } from '../market-days.ts';

/** Hourly or finer prices from `startUtcMs`, EUR/MWh with two decimals. */
export function syntheticPrices(
  startUtcMs: number,
  hours: number,
  seed = 1n,
  lengthMs = HOUR_MS,
): PricePeriod[] {
  const rng = createRng(seed);
  let level = 100;
  const periods: PricePeriod[] = [];
  for (let ms = startUtcMs; ms < startUtcMs + hours * HOUR_MS; ms += lengthMs) {
    const { day, msOfDay } = centralEuropeanClock(ms);
    if (msOfDay === 0) level += 12 * (rng.next() - 0.5) + 0.1 * (100 - level);
    const hour = msOfDay / HOUR_MS;
    const shape = 20 * Math.sin(((hour - 7) * Math.PI) / 6) - ((day + 3) % 7 >= 5 ? 15 : 0);
    const eurPerMwh = Math.round(100 * (level + shape + 6 * (rng.next() - 0.5))) / 100;
    periods.push({ startUtcMs: ms, lengthMs, eurPerMwh });
  }
  return periods;
}

export const tableOfPrices = (periods: readonly PricePeriod[]) =>
  tableOf({ periods, clock: centralEuropeanClock });
