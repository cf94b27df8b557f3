/** Detects series whose clocks disagree with those of the others. */
import { offsetMsAt } from '../../platform/time/time-zone.ts';
import { nearestRankQuantile } from '../../platform/util/statistics.ts';
import { DAY_MS, HOUR_MS, QUARTER_MS } from '../../platform/util/time.ts';
import { localClock, timeOfDay } from './daylight.ts';
import { measure, periodOf, resolutionsOf, type Series } from './series.ts';

/** Positive if `series` is later than the reference. */
interface Shift {
  readonly shiftMs: number;
  readonly evidence: 'clouds' | 'daylight';
}

const MAX_SHIFT_MS = 3 * HOUR_MS;
const MAX_DAYS = 60;
const MIN_CORRELATION = 0.5;
/** Roofs that face different ways move the edges of the day a little. */
const MIN_DAYLIGHT_SHIFT_MS = 45 * 60_000;

/** Energy per step in whole local days; NaN where it is not measured. */
type Days = readonly Float64Array[];

function daysOf(series: Series, midnights: readonly number[], stepMs: number): Days {
  return midnights.map((midnightMs) =>
    Float64Array.from({ length: DAY_MS / stepMs }, (_, step) => {
      const { wh, coveredMs } = measure(series, midnightMs + step * stepMs, midnightMs + (step + 1) * stepMs);
      return coveredMs === stepMs ? wh : Number.NaN;
    }),
  );
}

/** Second differences: they keep passing clouds and drop the smooth course of the sun. */
const ripples = (days: Days): Days =>
  days.map((day) => day.map((wh, i) => 2 * wh - day[i - 1]! - day[i + 1]!));

function correlation(a: Days, b: Days, lag: number): number {
  let product = 0;
  let squaresA = 0;
  let squaresB = 0;
  let count = 0;
  for (const [d, day] of a.entries()) {
    for (let i = 0; i < day.length; i++) {
      const x = day[i]!;
      const y = b[d]![i - lag]!;
      if (!Number.isFinite(x + y) || (x === 0 && y === 0)) continue;
      product += x * y;
      squaresA += x * x;
      squaresB += y * y;
      count++;
    }
  }
  const value = product / Math.sqrt(squaresA * squaresB);
  // With several lags tried, a small sample may correlate by chance.
  return value * Math.sqrt(count) > 5 ? value : 0;
}

/** The median delay of the first and of the last generation of a day, in steps. */
function edgeDelays(a: Days, b: Days): number[] {
  const isOn = (wh: number) => wh > 0;
  const pairs = a
    .map((day, d) => [day, b[d]!] as const)
    .filter((pair) => pair.every((day) => day.some(isOn) && !day.some(Number.isNaN)));
  if (pairs.length === 0) return [0, 0];
  return [
    pairs.map(([x, y]) => x.findIndex(isOn) - y.findIndex(isOn)),
    pairs.map(([x, y]) => x.findLastIndex(isOn) - y.findLastIndex(isOn)),
  ].map((delays) => nearestRankQuantile(delays, 0.5));
}

/** Compares two series of solar generation on up to 60 common days. Undefined if they agree. */
export function generationShift(series: Series, reference: Series, timeZone: string): Shift | undefined {
  const periods = [series, reference].map(periodOf);
  const fromMs = Math.max(...periods.map(({ startMs }) => startMs));
  const toMs = Math.min(...periods.map(({ endMs }) => endMs));
  const lengthMs = Math.max(...[series, reference].map((one) => resolutionsOf(one)[0]!.lengthMs));
  if (toMs <= fromMs || lengthMs > HOUR_MS) return undefined;
  const stepMs = [QUARTER_MS, HOUR_MS / 2].find((ms) => ms >= lengthMs) ?? HOUR_MS;
  const firstMs = fromMs - timeOfDay(localClock(timeZone)(fromMs));
  const dayCount = Math.ceil((toMs - firstMs) / DAY_MS);
  const stride = Math.ceil(dayCount / MAX_DAYS);
  const midnights: number[] = [];
  for (let day = 0; day < dayCount; day += stride) midnights.push(firstMs + day * DAY_MS);
  const a = daysOf(series, midnights, stepMs);
  const b = daysOf(reference, midnights, stepMs);
  const ripplesA = ripples(a);
  const ripplesB = ripples(b);
  const most = MAX_SHIFT_MS / stepMs;
  const scores = Array.from({ length: 2 * most + 1 }, (_, i) => correlation(ripplesA, ripplesB, i - most));
  const best = Math.max(...scores);
  if (scores[most]! > best / 2) return undefined;
  if (best >= MIN_CORRELATION) return { shiftMs: (scores.indexOf(best) - most) * stepMs, evidence: 'clouds' };
  const [dawn = 0, dusk = 0] = edgeDelays(a, b).map((steps) => steps * stepMs);
  const commonMs = Math.min(Math.abs(dawn), Math.abs(dusk));
  if (dawn * dusk <= 0 || commonMs < MIN_DAYLIGHT_SHIFT_MS) return undefined;
  return { shiftMs: Math.sign(dawn) * commonMs, evidence: 'daylight' };
}

/**
 * For each series, how far its whole days lie from local midnight, if another one's start at midnight; otherwise 0.
 * Downloads cover whole days, so a day from 00:15 to 00:15 shows a wrong stamp and one from 01:00 a wrong zone.
 */
export function dayBoundaryShifts(all: readonly { series: Series }[], timeZone: string): number[] {
  const fromMidnight = (utcMs: number) =>
    timeOfDay(utcMs + offsetMsAt(utcMs, timeZone) + DAY_MS / 2) - DAY_MS / 2;
  const shifts = all.map(({ series }) => {
    const { startMs, endMs } = periodOf(series);
    const shiftMs = fromMidnight(startMs);
    const isWholeDays = shiftMs === fromMidnight(endMs) && Math.abs(shiftMs) <= MAX_SHIFT_MS;
    // Some devices cut their downloads at midnight UTC.
    return isWholeDays && (shiftMs === 0 || startMs % DAY_MS !== 0) ? shiftMs : undefined;
  });
  return shifts.map((shiftMs) => (shifts.includes(0) ? (shiftMs ?? 0) : 0));
}
