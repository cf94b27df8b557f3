/** The most power that a meter's readings can show, and the intervals that exceed it. */
import { nearestRankQuantile } from '../../platform/util/statistics.ts';
import { HOUR_MS, QUARTER_MS } from '../../platform/util/time.ts';
import { type Interval, intervalsOf, type Series } from './series.ts';

/** A fuse carries somewhat more than its rating. */
const CONNECTION_MARGIN = 1.25;
/** Without a stated connection: more than any home draws, and more than a low-voltage connection usually carries. */
const HOME_CONNECTION_W = 45_000;
export const LARGE_CONNECTION_W = 250_000;
const LIMIT_PER_USUAL_PEAK = 5;

/** A short interval counts as a quarter of an hour, because a fuse carries brief peaks. */
export const computePowerW = ({ startMs, endMs, wh }: Interval): number =>
  (wh * HOUR_MS) / Math.max(QUARTER_MS, endMs - startMs);

/** The 99th percentile of the power. */
export function findUsualPeakW({ startMs, endMs, wh }: Series): number {
  const powers = wh.map((own, i) => computePowerW({ startMs: startMs[i]!, endMs: endMs[i]!, wh: own }));
  return nearestRankQuantile(powers, 0.99);
}

/** Load and PV meet behind the meter, where a stated connection does not limit them. */
export function findLimitW(series: Series, connectionW?: number, isBehindMeter = false): number {
  if (connectionW !== undefined)
    return isBehindMeter ? Math.max(LARGE_CONNECTION_W, 3 * connectionW) : CONNECTION_MARGIN * connectionW;

  const ownW = LIMIT_PER_USUAL_PEAK * findUsualPeakW(series);
  return Math.min(LARGE_CONNECTION_W, Math.max(HOME_CONNECTION_W, ownW));
}

/** A chain's connection is often a guess, so it can only raise the limit. */
export const findChainLimitW = (series: Series, connectionW: number): number =>
  Math.max(findLimitW(series), CONNECTION_MARGIN * connectionW);

export const listOverloads = (series: Series, limitW: number): Interval[] =>
  intervalsOf(series).filter((interval) => computePowerW(interval) > limitW);

export const findHighest = (intervals: readonly Interval[]): Interval =>
  intervals.reduce((most, own) => (computePowerW(own) > computePowerW(most) ? own : most));

export const formatKw = (powerW: number): string => `${(powerW / 1000).toFixed(1)} kW`;
