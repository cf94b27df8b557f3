/** Gives each row of a table its period in UTC, across daylight saving changes. */

import { isTimeZone, offsetMsAt, timeZoneNamedIn, wallClockResolver } from '../../platform/time/time-zone.ts';
import { DAY_MS, HOUR_MS, QUARTER_MS } from '../../platform/util/time.ts';
import { findLateRepeats, repairInstants, repairLengths } from './clock-changes.ts';
import { detectDateOrder } from './date-order.ts';
import { placeLateInstants } from './late-instants.ts';
import type { Table } from './layout.ts';
import { countedPeriods, numberedPeriods, ordinalAt } from './numbered-periods.ts';
import { type Row, TableError, textAt } from './table.ts';
import type { TimeColumns } from './time-columns.ts';
import { type DateOrder, parseTimeCell, type TimeCell } from './timestamps.ts';

export interface TimeOptions {
  readonly timeZone?: string | undefined;
  readonly dateOrder?: DateOrder | undefined;
}

interface TimeAxis {
  /** The zone in which local times were read; null if every timestamp has a UTC offset. */
  readonly timeZone: string | null;
  /** A row's time: its whole period, or one end of it, in which case the length is inferred. */
  readonly marks: 'period' | 'start' | 'end';
  /** Repairs that the user should know of. */
  readonly notices: readonly string[];
  /** False for a time that the clocks skip. A zero in such a row is padding. */
  exists(rowIndex: number): boolean;
  /** Throws TableError for a time that does not exist. Exports leave such rows empty, so ask only for rows with values. */
  periodAt(rowIndex: number): { readonly startMs: number; readonly lengthMs: number };
}

/** A resolution holds for whole days, the shortest of which has 23 hours. */
const MIN_RUN_HOURS = 23;

/** The period length at each start, in any order: 15, 30 or 60 minutes. Tells a new resolution from missing rows. */
function inferLengths(starts: readonly number[]): (startMs: number) => number {
  if (starts.every((startMs) => (startMs - starts[0]!) % HOUR_MS === 0)) return () => HOUR_MS;
  const hourOf = (startMs: number) => Math.floor(startMs / HOUR_MS);
  const lengths = new Map<number, number>();
  for (const startMs of starts.toSorted((a, b) => a - b)) {
    const longest = [HOUR_MS, HOUR_MS / 2].find((lengthMs) => startMs % lengthMs === 0) ?? QUARTER_MS;
    lengths.set(hourOf(startMs), Math.min(longest, lengths.get(hourOf(startMs)) ?? HOUR_MS));
  }
  const runs: { lengthMs: number; hours: number[] }[] = [];
  for (const [hour, lengthMs] of lengths) {
    if (runs.at(-1)?.lengthMs === lengthMs) runs.at(-1)!.hours.push(hour);
    else runs.push({ lengthMs, hours: [hour] });
  }
  for (const [i, run] of runs.entries()) {
    const isAtEdge = i === 0 || i === runs.length - 1;
    const isOwnResolution =
      run.hours.length >= (isAtEdge ? 2 : MIN_RUN_HOURS) || (i === 0 && run.lengthMs === HOUR_MS);
    if (isOwnResolution) continue;
    run.lengthMs = Math.min(run.lengthMs, (runs[i - 1] ?? runs[i + 1] ?? run).lengthMs);
    for (const hour of run.hours) lengths.set(hour, run.lengthMs);
  }
  return (startMs) => lengths.get(hourOf(startMs))!;
}

function timeCellAt(row: Row, column: number, needs: 'date' | 'timeMs' | null): TimeCell {
  const cell = parseTimeCell(row.cells[column]);
  if (cell !== null && (needs === null || cell.start[needs] !== undefined)) return cell;
  const kind = needs === 'date' ? 'date' : 'time';
  throw new TableError(
    row.line,
    `"${textAt(row, column)}" is not a ${kind}`,
    'write it as in the other rows, or give the format of the times',
    'timeFormat',
  );
}

/** `04:00-05:00` is a range, not a time with an offset, if in every row the "offset" closely follows the time. */
function offsetsAsEnds(cells: TimeCell[]): TimeCell[] {
  const isRange = ({ start: { timeMs = 0, offsetMs = 1 } }: TimeCell) =>
    offsetMs <= 0 && (2 * DAY_MS + HOUR_MS - offsetMs - timeMs) % DAY_MS <= 3 * HOUR_MS;
  if (!cells.every(isRange) || new Set(cells.map(({ start }) => start.offsetMs)).size < 2) return cells;
  return cells.map(({ start: { offsetMs, ...start } }) => ({ start, end: { timeMs: -offsetMs! } }));
}

/** Joins the date, time and end columns of each row. */
function readCells({ rows }: Table, columns: TimeColumns): TimeCell[] {
  // Hours from 0 to 23 are times of day, not ordinals.
  const hours =
    columns.hour >= 0 && columns.period < 0 ? rows.map((row) => ordinalAt(row, columns.hour)) : [];
  const isClockHours =
    hours.includes(0) && hours.includes(23) && hours.every((hour) => hour >= 0 && hour < 24);
  const isNumbered = columns.hour >= 0 || columns.period >= 0;
  const cells = rows.map((row, i): TimeCell => {
    const dated = timeCellAt(row, columns.date, 'date');
    const date = dated.start.date!;
    if (isNumbered) return { start: isClockHours ? { date, timeMs: hours[i]! * HOUR_MS } : { date } };
    const { start, end } = columns.clock < 0 ? dated : timeCellAt(row, columns.clock, 'timeMs');
    const hasEnd = textAt(row, columns.end) !== '';
    return { start: { ...start, date }, end: hasEnd ? timeCellAt(row, columns.end, null).start : end };
  });
  return offsetsAsEnds(cells);
}

/** The zone that the time columns' headings or the titles name. */
export function findStatedZone(table: Table, columns: TimeColumns): string | undefined {
  const names = [columns.clock, columns.hour, columns.date].map((column) => table.names[column] ?? '');
  // A zone beside a time of day, as in "exported 14:05 UTC", applies only to that time.
  const titles = table.titles.filter((title) => !/(?<![+\d-])\d\d?:\d\d/.test(title));
  return [...names, ...titles].map(timeZoneNamedIn).find(Boolean);
}

function timeZoneOf(table: Table, columns: TimeColumns, localRow: Row, usual: string | undefined): string {
  const timeZone = findStatedZone(table, columns) ?? usual;
  if (timeZone !== undefined) return timeZone;
  throw new TableError(
    localRow.line,
    `"${textAt(localRow, columns.date)}" has no UTC offset, and the file names no time zone`,
    'set the time zone, such as Europe/Rome or UTC,',
    'timeZone',
  );
}

/** Row order decides in the hour that DST repeats; null for a time that it skips. */
function toInstants(
  cells: readonly TimeCell[],
  walls: readonly number[],
  timeZone: string,
): (number | null)[] {
  const resolve = wallClockResolver(timeZone);
  const direction = walls.reduce((sum, wallMs, i) => sum + Math.sign(wallMs - (walls[i - 1] ?? wallMs)), 0);
  const oldestFirst = direction < 0 ? [...walls.keys()].reverse() : [...walls.keys()];
  const firstRow = new Map(oldestFirst.toReversed().map((i) => [walls[i]!, i]));
  const lastRow = new Map(oldestFirst.map((i) => [walls[i]!, i]));
  const instants = new Array<number | null>(walls.length);
  let previousMs = Number.NEGATIVE_INFINITY;
  for (const i of oldestFirst) {
    const wallMs = walls[i]!;
    const { offsetMs } = cells[i]!.start;
    const [early = null, late = early] = offsetMs === undefined ? resolve(wallMs) : [wallMs - offsetMs];
    const isRepeated = firstRow.get(wallMs) !== lastRow.get(wallMs);
    const isLate = isRepeated ? firstRow.get(wallMs) !== i : early !== null && early <= previousMs;
    instants[i] = isLate ? late : early;
    previousMs = instants[i] ?? previousMs;
  }
  return instants;
}

function statedLength(
  { start, end }: TimeCell,
  order: DateOrder,
  startMs: number,
  timeZone: string,
): number | undefined {
  if (end === undefined) return undefined;
  const hasOffsets = start.offsetMs !== undefined && end.offsetMs !== undefined;
  let lengthMs = (end.timeMs ?? 0) - (start.timeMs ?? 0) - (hasOffsets ? end.offsetMs! - start.offsetMs! : 0);
  if (end.date !== undefined) lengthMs += end.date[order] - start.date![order];
  else if (lengthMs < -HOUR_MS) lengthMs += DAY_MS;
  // Inclusive ends: 00:59 and 00:59:59.
  const rounded = Math.ceil(lengthMs / QUARTER_MS) * QUARTER_MS;
  if (rounded - lengthMs <= 60_000 && (end.timeMs ?? 0) % QUARTER_MS !== 0) lengthMs = rounded;
  if (hasOffsets || (lengthMs > 0 && lengthMs <= HOUR_MS)) return lengthMs;
  // Exports differ in whether the end of the last period before a clock change is in the old or the new time.
  return lengthMs + offsetMsAt(startMs, timeZone) - offsetMsAt(startMs + HOUR_MS, timeZone);
}

/** An end at a clock change may be in the new or the old time. Picks the one that yields more distinct instants. */
function toEndInstants(cells: readonly TimeCell[], walls: readonly number[], timeZone: string) {
  const inNewTime = toInstants(cells, walls, timeZone);
  const distinct = (instants: (number | null)[]) => new Set(instants.filter((ms) => ms !== null)).size;
  if (distinct(inNewTime) === walls.length) return inNewTime;
  const justBefore = walls.map((wallMs) => wallMs - 1);
  const inOldTime = toInstants(cells, justBefore, timeZone).map((ms) => (ms === null ? null : ms + 1));
  return distinct(inOldTime) > distinct(inNewTime) ? inOldTime : inNewTime;
}

function marksOf(cells: readonly TimeCell[], columns: TimeColumns): TimeAxis['marks'] {
  if (cells[0]!.end !== undefined) return 'period';
  const times = cells.map(({ start }) => start.timeMs ?? 0);
  return columns.marksEnd || (times.includes(DAY_MS) && !times.includes(0)) ? 'end' : 'start';
}

function stampedPeriods(stamps: readonly TimeCell[], order: DateOrder, marksEnd: boolean, timeZone: string) {
  const toWall = ({ start }: TimeCell) => start.date![order] + (start.timeMs ?? 0);
  const delays = findLateRepeats(stamps.map(toWall), timeZone);
  const cells = stamps.map((cell, i) =>
    delays.has(i) ? { ...cell, start: { ...cell.start, timeMs: cell.start.timeMs! - delays.get(i)! } } : cell,
  );

  const walls = cells.map(toWall);
  const instants = (marksEnd ? toEndInstants : toInstants)(cells, walls, timeZone);
  const moved = repairInstants(instants, timeZone);
  const lengths = instants.map((ms, i) =>
    ms === null ? undefined : statedLength(cells[i]!, order, ms, timeZone),
  );
  const repaired = [...new Set([...delays.keys(), ...moved, ...repairLengths(instants, lengths, timeZone)])];

  // Ends are starts on a reversed time axis.
  const sign = marksEnd ? -1 : 1;
  const lengthAt = inferLengths(instants.filter((ms) => ms !== null).map((ms) => sign * ms));
  const periods = instants.map((ms, i) => {
    if (ms === null) return { startMs: null, lengthMs: 0 };
    const lengthMs = lengths[i] ?? lengthAt(sign * ms);
    return { startMs: marksEnd ? ms - lengthMs : ms, lengthMs };
  });
  return { periods, repaired };
}

const COUNTED = 'the rows have no time of day, so those of each day are read in order from midnight';

/** Whether the rows have only dates, and about a row for each hour or more. Spreadsheets write a date as midnight. */
function repeatsBareDates(cells: readonly TimeCell[]): boolean {
  if (cells.some(({ start, end }) => start.timeMs || start.offsetMs !== undefined || end)) return false;

  const days = new Set(cells.map(({ start }) => Object.values(start.date!).join()));
  return cells.length >= (MIN_RUN_HOURS / 2) * days.size;
}

function describeRepairs(rows: readonly Row[]): string[] {
  if (rows.length === 0) return [];
  return [
    `rows at a clock change that take the only interval left free: ${rows.length}, from line ${rows[0]!.line}`,
  ];
}

export function checkTimeZone(name: string | undefined): void {
  if (name !== undefined && !isTimeZone(name))
    throw new TableError(0, `"${name}" is not a time zone`, 'give a name such as Europe/Rome', 'timeZone');
}

/**
 * `given` holds the user's choices, which override headings; `usual` the conventions of a recognized format, which
 * headings override. A UTC offset in a cell always takes precedence. Throws TableError.
 */
export function readTimeAxis(
  table: Table,
  columns: TimeColumns,
  given: TimeOptions = {},
  usual: TimeOptions = {},
  warnOfOrder?: (message: string) => void,
): TimeAxis {
  checkTimeZone(given.timeZone);

  const { rows } = table;
  const cells = readCells(table, columns);
  const isNumbered = columns.hour >= 0 || columns.period >= 0;
  const isCounted = !isNumbered && repeatsBareDates(cells);
  const hasTimes = !isCounted && cells.some(({ start }) => start.timeMs !== undefined);
  if (!hasTimes && !isNumbered && !isCounted) {
    throw new TableError(
      rows[0]!.line,
      'the rows have dates but no time of day',
      'daily values are not supported; if a column has the time, name it Hour, or give a format such as "DD.MM.YYYY HHmm"',
      'timeFormat',
    );
  }
  const dates = cells.map(({ start }) => start.date!);
  const order = detectDateOrder(
    { rows, column: columns.date, name: table.names[columns.date]!, dates, warn: warnOfOrder },
    given.dateOrder,
    usual.dateOrder,
  );

  const placed = placeLateInstants(rows, cells, order, given.timeZone);
  const localRow = rows[placed.cells.findIndex(({ start }) => start.offsetMs === undefined)];
  const timeZone =
    localRow === undefined ? 'UTC' : (given.timeZone ?? timeZoneOf(table, columns, localRow, usual.timeZone));
  const marks = hasTimes ? marksOf(cells, columns) : 'period';
  const midnights = dates.map((date) => date[order]);
  const listPeriods = () =>
    isCounted
      ? countedPeriods(rows, midnights, timeZone)
      : numberedPeriods(rows, midnights, columns, timeZone);
  const { periods, repaired } = hasTimes
    ? stampedPeriods(placed.cells, order, marks === 'end', timeZone)
    : { periods: listPeriods(), repaired: [] };
  const repairs = describeRepairs([...placed.moved, ...repaired].map((i) => rows[i]!));

  return {
    timeZone: localRow === undefined ? null : timeZone,
    marks,
    notices: isCounted ? [COUNTED] : [placed.notice ?? [], repairs].flat(),
    exists: (i) => periods[i]!.startMs !== null,
    periodAt(i) {
      const { startMs, lengthMs } = periods[i]!;
      if (startMs !== null) return { startMs, lengthMs };
      const time = [columns.date, columns.clock, columns.hour, columns.period]
        .map((column) => textAt(rows[i]!, column))
        .filter(Boolean);
      const cause = hasTimes ? 'daylight saving skips it' : 'that day has no period with this number';
      throw new TableError(
        rows[i]!.line,
        `"${time.join(' ')}" does not exist in ${timeZone}: ${cause}`,
        'correct the row, or set the time zone',
        'timeZone',
      );
    },
  };
}
