/** The cheapest hours of a price forecast. */
import type { HomePrice } from '../../../daemon/rpc/home/document.ts';
import { QUARTER_MS } from '../../../platform/util/time.ts';

/** Two hours: one run of a washing machine. */
const QUARTERS = 8;
/** Relative price differences below this are not worth a household's attention. */
const NEGLIGIBLE = 0.02;

export interface Hours {
  readonly fromMs: number;
  readonly untilMs: number;
  /** The mean. */
  readonly perKwh: number;
}

const meanOf = (prices: readonly HomePrice[]): number =>
  prices.reduce((sum, { perKwh }) => sum + perKwh, 0) / prices.length;

/** The earliest cheapest run, extended while the price stays as low. `prices` are consecutive quarter-hours. Null: too few. */
export function bestHours(
  prices: readonly HomePrice[],
): { cheapest: Hours; highestPerKwh: number } | { flatPerKwh: number } | null {
  if (prices.length < QUARTERS) return null;
  const means = prices.slice(QUARTERS - 1).map((_, i) => meanOf(prices.slice(i, i + QUARTERS)));
  const lowest = Math.min(...means);
  const spread = Math.max(...means) - lowest;
  if (spread <= NEGLIGIBLE * Math.abs(meanOf(prices))) return { flatPerKwh: meanOf(prices) };
  const isAsLow = (index: number): boolean =>
    (prices[index]?.perKwh ?? Number.POSITIVE_INFINITY) <= lowest + spread / 20;
  let first = means.indexOf(lowest);
  let end = first + QUARTERS;
  while (isAsLow(first - 1)) first--;
  while (isAsLow(end)) end++;
  const run = prices.slice(first, end);
  return {
    cheapest: { fromMs: run[0]!.startMs, untilMs: run.at(-1)!.startMs + QUARTER_MS, perKwh: meanOf(run) },
    highestPerKwh: Math.max(...prices.map(({ perKwh }) => perKwh)),
  };
}
