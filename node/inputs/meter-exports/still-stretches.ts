/** Judges the runs of empty cells beside a register that stands still, by what the register does before and after. */
import { nearestRankQuantile } from '../../platform/util/statistics.ts';
import { listRises } from './relations.ts';

/** Positions of a column, without `end`. */
export interface Stretch {
  readonly first: number;
  readonly end: number;
  /**
   * - `idle`: the register goes on without a jump.
   * - `outage`: it dropped before, or moves afterwards by more than the values explain.
   * - `summed`: the next value holds the energy of the whole stretch.
   * - `edge`: the file has no movement before the stretch, or none after it.
   */
  readonly kind: 'idle' | 'outage' | 'summed' | 'edge';
}

/** A larger difference between a value and the register's rise is a fault, and no rounding. */
const MAX_ROUNDING_SHARE = 0.1;
/** A value of this many times the largest other one is not the energy of one interval. */
const SUM_FACTOR = 3;

/** How the register's rises relate to the values. A row after a missing value does not show the rounding. */
function compareRises(values: Float64Array, rises: Float64Array) {
  const active = [...values.keys()].filter((i) => Math.abs(values[i]!) > 0 && rises[i]! > 0);
  const findMedian = (read: (i: number) => number) => nearestRankQuantile(active.map(read), 0.5);
  const factor = findMedian((i) => rises[i]! / Math.abs(values[i]!));
  const usualRise = findMedian((i) => rises[i]!);

  // Subtracting large readings leaves an error even in a file without rounding.
  let rounding = 1e-5 * usualRise;
  for (const i of active.filter((position) => !Number.isNaN(values[position - 1]))) {
    const error = Math.abs(rises[i]! - factor * Math.abs(values[i]!));
    if (error <= MAX_ROUNDING_SHARE * Math.max(rises[i]!, usualRise))
      rounding = Math.max(rounding, 1.5 * error);
  }

  const sorted = Float64Array.from(active, (i) => rises[i]!).sort();
  return { factor, rounding, usualRise, secondLargest: sorted.at(-2) ?? Number.NaN };
}

function listRuns(positions: readonly number[]): { first: number; end: number }[] {
  const runs: { first: number; end: number }[] = [];
  for (const position of positions) {
    const last = runs.at(-1);
    if (last?.end === position) last.end++;
    else runs.push({ first: position, end: position + 1 });
  }
  return runs;
}

/**
 * For each position, the register's nearest movement in one direction, and the sum of the values up to it. A position
 * that lacks a reading of the register may have no entry.
 */
function findMovements(values: Float64Array, bounds: Float64Array, step: 1 | -1) {
  const movements = new Array<Record<'at' | 'rise' | 'explained', number>>(values.length);

  // Walking against the direction gives each position what lies ahead of it in one pass.
  let ahead = { at: Number.NaN, rise: Number.NaN, explained: 0 };
  let known = Number.NaN;
  let unjudged = 0;
  for (let k = 0; k < values.length; k++) {
    const i = step === 1 ? values.length - 1 - k : k;
    const [near, far] = step === 1 ? [bounds[i]!, bounds[i + 1]!] : [bounds[i + 1]!, bounds[i]!];
    if (!Number.isNaN(far)) [known, unjudged] = [far, 0];
    unjudged += Math.abs(values[i]!) || 0;
    if (Number.isNaN(near)) continue;

    const change = step * (known - near);
    ahead = change
      ? { at: i, rise: change, explained: unjudged }
      : { ...ahead, explained: ahead.explained + unjudged };
    movements[i] = ahead;
  }
  return movements;
}

/** `bounds` are the register's readings at the start of each interval, and at the end of the last. */
export function findStillStretches(
  values: Float64Array,
  emptyCells: readonly number[],
  bounds: Float64Array,
): Stretch[] {
  const rises = listRises(bounds);
  const { factor, rounding, usualRise, secondLargest } = compareRises(values, rises);
  const before = findMovements(values, bounds, -1);
  const after = findMovements(values, bounds, 1);

  const judge = (first: number, end: number): Stretch['kind'] => {
    const earlier = before[first]!.rise;
    const later = after[first]!.rise;

    // During an outage a portal may write 0 for the register, or repeat its last reading and catch up afterwards.
    if (earlier < 0 || later < 0 || later - factor * after[first]!.explained > rounding) return 'outage';

    // A boiler starts with a large value every day, and a sum must be large enough to fill its stretch.
    const sumLimit = Math.max(SUM_FACTOR * secondLargest, ((end - first) * usualRise) / 2);
    if (after[first]!.at === end && rises[end]! > sumLimit && end - first >= SUM_FACTOR) return 'summed';

    return Number.isNaN(earlier) || Number.isNaN(later) ? 'edge' : 'idle';
  };

  const runs = listRuns(emptyCells.filter((i) => rises[i] === 0));
  return runs.map(({ first, end }) => ({ first, end, kind: judge(first, end) }));
}
