/** Repairs rows at a clock change from their neighbours: an odd row takes the one interval that they leave free. */
import { offsetMsAt, wallClockResolver } from '../../platform/time/time-zone.ts';
import { HOUR_MS, MINUTE_MS, QUARTER_MS } from '../../platform/util/time.ts';

/** In row order; null for a time that does not exist. */
type Instants = (number | null)[];

/** An hour of rows of one minute. */
const MAX_ODD_ROWS = 60;

const isAtClockChange = (ms: number, timeZone: string): boolean =>
  offsetMsAt(ms - 2 * HOUR_MS - 1, timeZone) !== offsetMsAt(ms + 2 * HOUR_MS, timeZone);

/** Negative if the newest row comes first; NaN if either row has no time. */
const distance = (instants: Instants, from: number, to: number): number =>
  (instants[to] ?? Number.NaN) - (instants[from] ?? Number.NaN);

/**
 * Some tables keep their times unique by stamping the repeated hour up to a minute late: 02:00, 02:01, 03:00. Returns
 * those rows with their delays, if all other rows are on a quarter hour.
 */
export function findLateRepeats(walls: readonly number[], timeZone: string): Map<number, number> {
  const late = walls.flatMap((wallMs, i) =>
    wallMs % QUARTER_MS === 0 ? [] : [[i, wallMs % QUARTER_MS] as const],
  );
  if (late.length === 0 || late.some(([, delayMs]) => delayMs > MINUTE_MS)) return new Map();

  const resolve = wallClockResolver(timeZone);
  const stamped = new Set(walls);
  const isRepeat = (wallMs: number) =>
    stamped.has(wallMs) && [wallMs, wallMs - 1].some((ms) => resolve(ms).length === 2);
  return new Map(late.every(([i, delayMs]) => isRepeat(walls[i]! - delayMs)) ? late : []);
}

/** The times that continue the table's step from row `first` on, if a row within an hour rejoins it. */
function findFreeTimes(instants: Instants, first: number): number[] {
  for (let count = 1; count <= MAX_ODD_ROWS; count++) {
    const next = first + count;
    const stepMs = distance(instants, first - 1, next) / (count + 1);
    const usualMs = distance(instants, first - 2, first - 1) || distance(instants, next, next + 1);
    if (stepMs === usualMs && count * Math.abs(stepMs) <= HOUR_MS)
      return Array.from({ length: count }, (_, i) => instants[first - 1]! + (i + 1) * stepMs);
  }
  return [];
}

/** Moves rows with a skipped or duplicate time in place, and returns their indexes. */
export function repairInstants(instants: Instants, timeZone: string): number[] {
  const taken = new Set(instants);
  const repaired: number[] = [];
  if (taken.size === instants.length && !taken.has(null)) return repaired;

  for (let i = 1; i < instants.length; i++) {
    const beforeMs = instants[i - 1] ?? null;
    const keepsStep = distance(instants, i - 1, i) === distance(instants, i - 2, i - 1);
    if (beforeMs === null || keepsStep || !isAtClockChange(beforeMs, timeZone)) continue;

    const times = findFreeTimes(instants, i);
    if (times.some((ms) => taken.has(ms))) continue;
    for (const [k, ms] of times.entries()) {
      instants[i + k] = ms;
      taken.add(ms);
      repaired.push(i + k);
    }
  }
  return repaired;
}

/** Corrects in place the stated lengths that contradict both neighbours, and returns their indexes. */
export function repairLengths(
  instants: Instants,
  lengths: (number | undefined)[],
  timeZone: string,
): number[] {
  const repaired: number[] = [];
  for (let i = 1; i < instants.length - 1; i++) {
    const stepMs = Math.abs(distance(instants, i - 1, i));
    const isOdd = lengths[i] !== stepMs && lengths[i - 1] === stepMs && lengths[i + 1] === stepMs;
    const isOneFree = stepMs <= HOUR_MS && distance(instants, i - 1, i) === distance(instants, i, i + 1);
    if (!isOdd || !isOneFree || !isAtClockChange(instants[i]!, timeZone)) continue;

    lengths[i] = stepMs;
    repaired.push(i);
  }
  return repaired;
}
