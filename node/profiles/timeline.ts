/** The intervals of a table's rows, at any resolution. */
import type { Table } from '../tables/layout.ts';
import { TableError } from '../tables/table.ts';
import { readTimeAxis, type TimeOptions } from '../tables/time-axis.ts';
import { findTimeColumns } from '../tables/time-columns.ts';
import { nearestRankQuantile } from '../util/statistics.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../util/time.ts';
import type { ParseOptions } from './source.ts';

/** Parallel arrays in order of time. */
export interface Timeline {
  readonly rowIndex: Uint32Array;
  readonly line: Uint32Array;
  readonly startMs: Float64Array;
  readonly endMs: Float64Array;
  /** When a register was read: `startMs` or `endMs`. */
  readonly stampMs: Float64Array;
  /** By row index, the times that do not exist. */
  readonly invalid: ReadonlyMap<number, TableError>;
  readonly timeZone: string | null;
}

/** This many equal distances in a row are a resolution rather than missing rows. */
const MIN_RUN = 6;
const MAX_YEARS = 30;

const distances = (times: readonly number[]): number[] => times.slice(1).map((ms, i) => ms - times[i]!);

/** The median distance between distinct sorted times; an hour if there is only one. */
export function usualDistance(times: readonly number[]): number {
  const positive = distances(times).filter((ms) => ms > 0);
  return positive.length === 0 ? HOUR_MS : nearestRankQuantile(positive, 0.5);
}

/** Removes a logger's jitter, and reads 23:59 as midnight. */
function snapped(times: number[]): number[] {
  const stepMs = Math.round(usualDistance(times) / MINUTE_MS) * MINUTE_MS;
  const near = times.map((ms) => Math.round(ms / stepMs) * stepMs);
  const isClose = near.every((ms, i) => Math.abs(ms - times[i]!) <= Math.min(MINUTE_MS, stepMs / 10));
  return isClose && new Set(near).size === new Set(times).size ? near : times;
}

/** The length of the interval at each of the sorted starts. */
function lengthsAt(starts: readonly number[]): number[] {
  const distinct = [...new Set(starts)];
  const steps = distances(distinct);
  const startsRun = (stepMs: number, i: number) => {
    const run = steps.slice(i, i + (i === 0 ? 3 : MIN_RUN));
    return stepMs <= HOUR_MS && run.length >= 3 && run.every((next) => next === stepMs);
  };
  let resolutionMs = steps.find(startsRun) ?? usualDistance(distinct);
  const lengths = new Map<number, number>();
  for (const [i, stepMs] of steps.entries()) {
    if (stepMs !== resolutionMs && startsRun(stepMs, i)) resolutionMs = stepMs;
    lengths.set(distinct[i]!, stepMs < 1.5 * resolutionMs ? stepMs : resolutionMs);
  }
  return starts.map((ms) => lengths.get(ms) ?? resolutionMs);
}

function boundsOf(stamps: number[], marks: 'start' | 'end'): [number[], number[]] {
  const times = snapped(stamps);
  if (marks === 'start') return [times, lengthsAt(times).map((lengthMs, i) => times[i]! + lengthMs)];
  // Ends are starts on a reversed time axis.
  const lengths = lengthsAt(times.map((ms) => -ms).reverse()).reverse();
  return [times.map((ms, i) => ms - lengths[i]!), times];
}

/** Throws TableError. */
export function readTimeline(
  table: Table,
  given: ParseOptions,
  usual: TimeOptions & { stamp?: 'end' },
): Timeline {
  const columns = findTimeColumns(table);
  const stamp = given.stamp ?? usual.stamp;
  const axis = readTimeAxis(
    table,
    stamp === undefined ? columns : { ...columns, marksEnd: stamp === 'end' },
    given,
    usual,
  );
  const invalid = new Map<number, TableError>();
  const periods = table.rows.flatMap(({ line }, index) => {
    try {
      const { startMs, lengthMs } = axis.periodAt(index);
      if (!(lengthMs > 0))
        throw new TableError(line, 'the interval does not end after its start', 'correct the times');
      return [{ index, line, ms: axis.marks === 'end' ? startMs + lengthMs : startMs, lengthMs }];
    } catch (error) {
      if (!(error instanceof TableError)) throw error;
      invalid.set(index, error);
      return [];
    }
  });
  periods.sort((a, b) => a.ms - b.ms);
  const stamps = periods.map(({ ms }) => ms);
  const stray = periods.find(
    ({ ms, lengthMs }) => Math.abs(ms - stamps[stamps.length >> 1]!) + lengthMs > MAX_YEARS * 365 * DAY_MS,
  );
  if (stray !== undefined)
    throw new TableError(
      stray.line,
      `the date is more than ${MAX_YEARS} years from the others`,
      'correct the year',
    );
  const [starts, ends] =
    axis.marks === 'period'
      ? [stamps, periods.map(({ ms, lengthMs }) => ms + lengthMs)]
      : boundsOf(stamps, axis.marks);
  const [startMs, endMs] = [new Float64Array(starts), new Float64Array(ends)];
  return {
    rowIndex: new Uint32Array(periods.map(({ index }) => index)),
    line: new Uint32Array(periods.map(({ line }) => line)),
    startMs,
    endMs,
    stampMs: axis.marks === 'start' ? startMs : endMs,
    invalid,
    timeZone: axis.timeZone,
  };
}
