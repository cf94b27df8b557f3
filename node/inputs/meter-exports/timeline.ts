/** The intervals of a table's rows, at any resolution. */

import { offsetMsAt } from '../../platform/time/time-zone.ts';
import { partitionPoint } from '../../platform/util/binary-search.ts';
import { createLru } from '../../platform/util/lru.ts';
import { nearestRankQuantile } from '../../platform/util/statistics.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../platform/util/time.ts';
import type { Table } from '../tables/layout.ts';
import { TableError } from '../tables/table.ts';
import { findStatedZone, readTimeAxis, type TimeOptions } from '../tables/time-axis.ts';
import type { TimeColumns } from '../tables/time-columns.ts';
import { parseTimeCell } from '../tables/timestamps.ts';
import type { ParseOptions } from './source.ts';
import { clockColumn, withClosingMidnights } from './time-cells.ts';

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
  readonly marks: 'period' | 'start' | 'end';
  /** The UTC offsets with which the first and the last time are written. */
  readonly offsetsMs: readonly [number, number];
  /** Rows that repeat shorter intervals as a total. They are not in the arrays. */
  readonly totals: readonly RowPeriod[];
  readonly notices: readonly string[];
}

interface RowPeriod {
  readonly index: number;
  readonly line: number;
  /** The timestamp. */
  readonly ms: number;
  readonly lengthMs: number;
}

/** This many equal distances in a row are a resolution rather than missing rows. */
const MIN_RUN = 6;
/** A wrong year moves a row by at least this much. */
const YEAR_GAP_MS = 300 * DAY_MS;
const MAX_GAP_MS = 8 * 365 * DAY_MS;
const MAX_SPAN_MS = 60 * 365 * DAY_MS;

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

/** Throws TableError for a few rows that lie about a year or more from the others. */
function checkYears(periods: readonly RowPeriod[]): void {
  const times = periods.map(({ ms }) => ms);
  const usualMs = usualDistance(times);
  for (let i = 1; i < times.length; i++) {
    const gapMs = times[i]! - times[i - 1]!;
    const beforeMs = times[i - 1]! - times[0]!;
    const afterMs = times.at(-1)! - times[i]!;
    const isStray = gapMs > YEAR_GAP_MS && gapMs > 20 * usualMs && Math.min(beforeMs, afterMs) <= 2 * DAY_MS;
    if (!isStray && gapMs < MAX_GAP_MS && times[i]! - times[0]! < MAX_SPAN_MS) continue;
    const { line, ms } = periods[beforeMs < afterMs ? i - 1 : i]!;
    const problem = `the year ${new Date(ms).getUTCFullYear()} puts this row ${Math.round(gapMs / DAY_MS)} days from its neighbours`;
    throw new TableError(line, problem, 'correct the year, or save each period as a file of its own');
  }
}

/** The rows that repeat shorter intervals as the total of a day or more. Throws TableError for a mistyped end. */
function totalsAmong(periods: readonly RowPeriod[]): Set<RowPeriod> {
  const short = periods.filter(({ lengthMs }) => lengthMs <= HOUR_MS).map(({ ms }) => ms);
  const long = periods.filter(({ lengthMs }) => lengthMs >= DAY_MS - 2 * HOUR_MS);
  const firstFrom = (ms: number) =>
    short[partitionPoint(0, short.length, (i) => short[i]! < ms)] ?? Number.POSITIVE_INFINITY;
  const mistyped = long.find(
    ({ ms, lengthMs }) =>
      lengthMs > MAX_GAP_MS || (lengthMs > YEAR_GAP_MS && short.length > 0 && firstFrom(ms) !== ms),
  );
  if (mistyped !== undefined)
    throw new TableError(
      mistyped.line,
      `the interval lasts ${Math.round(mistyped.lengthMs / DAY_MS)} days`,
      'correct the year',
    );
  return new Set(long.some(({ ms, lengthMs }) => firstFrom(ms) < ms + lengthMs) ? long : []);
}

type UsualTimes = TimeOptions & { readonly stamp?: 'end' };

function buildTimeline(
  source: Table,
  columns: TimeColumns,
  given: ParseOptions,
  usual: UsualTimes,
): Timeline {
  const table = withClosingMidnights(source, columns);
  const stamp = given.stamp ?? usual.stamp;
  const doubts: string[] = [];
  const stamped = stamp === undefined ? columns : { ...columns, marksEnd: stamp === 'end' };
  const axis = readTimeAxis(table, stamped, given, usual, (message) => doubts.push(message));
  const invalid = new Map<number, TableError>();
  const all = table.rows.flatMap(({ line }, index): RowPeriod[] => {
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
  all.sort((a, b) => a.ms - b.ms);
  const totals = totalsAmong(axis.marks === 'period' ? all : []);
  const periods = all.filter((period) => !totals.has(period));
  checkYears(periods);
  const stamps = periods.map(({ ms }) => ms);
  const [starts, ends] =
    axis.marks === 'period'
      ? [stamps, periods.map(({ ms, lengthMs }) => ms + lengthMs)]
      : boundsOf(stamps, axis.marks);
  const startMs = new Float64Array(starts);
  const endMs = new Float64Array(ends);
  const offsetAt = (period: RowPeriod | undefined) =>
    period === undefined
      ? 0
      : (parseTimeCell(table.rows[period.index]!.cells[clockColumn(columns)])?.start.offsetMs ??
        offsetMsAt(period.ms, axis.timeZone ?? 'UTC'));
  return {
    rowIndex: new Uint32Array(periods.map(({ index }) => index)),
    line: new Uint32Array(periods.map(({ line }) => line)),
    startMs,
    endMs,
    stampMs: axis.marks === 'start' ? startMs : endMs,
    invalid,
    timeZone: axis.timeZone,
    marks: axis.marks,
    notices: [...doubts, ...axis.notices],
    offsetsMs: [offsetAt(periods[0]), offsetAt(periods.at(-1))],
    totals: [...totals],
  };
}

/** A community's downloads have one time column per portal and period. */
const timelines = createLru<string, Timeline>(16);

/** Tables with the same times on the same lines share the result. Throws TableError. */
export function readTimeline(
  table: Table,
  columns: TimeColumns,
  given: ParseOptions,
  usual: UsualTimes,
): Timeline {
  const key = JSON.stringify([
    [given, usual].map(({ timeZone, dateOrder, stamp }) => [timeZone, dateOrder, stamp]),
    columns,
    table.names[columns.date],
    findStatedZone(table, columns),
    table.rows.map(({ line }) => line),
    columns.all.map((column) => table.rows.map(({ cells }) => cells[column])),
  ]);

  const timeline = timelines.get(key) ?? buildTimeline(table, columns, given, usual);
  timelines.set(key, timeline);
  return timeline;
}
