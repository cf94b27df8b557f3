/** Reads hourly PV output: timestamps and one column of kW per kW peak for every roof. */

import { DAY_HOURS, type PvHistory } from '../../../home/forecast/pv/history.ts';
import { findTable, type Table, valuesOf } from '../../../inputs/tables/layout.ts';
import { isMissing, isNumeric, readNumbers } from '../../../inputs/tables/numbers.ts';
import { readGrid } from '../../../inputs/tables/read.ts';
import { TableError } from '../../../inputs/tables/table.ts';
import { readTimeAxis } from '../../../inputs/tables/time-axis.ts';
import { findTimeColumns, narrow, type TimeColumns } from '../../../inputs/tables/time-columns.ts';
import {
  describeUnreadColumns,
  describeUnreadSheets,
  listUnreadColumns,
} from '../../../inputs/tables/unread.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';

/** A file of hourly output and the names of its columns, without their unit. */
export interface PvFile {
  readonly history: PvHistory;
  readonly names: readonly string[];
}

const UNIT_SUFFIX = /_kw_per_kwp$/;
const DAY_MS = DAY_HOURS * HOUR_MS;
/** Panels exceed their nominal power only briefly, so a larger value must be in another unit. */
const MAX_KW_PER_KWP = 2;
/** Tolerance for rounding; lower values are rejected. */
const MIN_KW_PER_KWP = -0.01;
/** A file of hourly values longer than this has a wrong date somewhere. */
const MAX_DAYS = 40 * 366;

const REMEDY =
  'use a table with a column of hourly times like 2023-06-01T09:10Z and, for every roof, a column of kW per kW peak like 0.25';

const warn = (message: string): void => process.emitWarning(`PV file, ${message}`);

/** The timestamp of each row, oldest first. Gaps are allowed, but all rows must have the same minute. */
function readStamps(table: Table, columns: TimeColumns) {
  const axis = readTimeAxis(table, columns, {}, {}, warn);
  const stamps = table.rows
    .map(({ line }, index) => ({ line, index, utcMs: axis.periodAt(index).startMs }))
    .sort((a, b) => a.utcMs - b.utcMs);

  for (const [i, { line, utcMs }] of stamps.slice(1).entries()) {
    const before = stamps[i]!;
    if (utcMs === before.utcMs)
      throw new TableError(
        line,
        `duplicate of the timestamp on line ${before.line}`,
        'remove one of the rows',
      );
    if ((utcMs - before.utcMs) % HOUR_MS !== 0)
      throw new TableError(line, 'not a whole number of hours after the row before', REMEDY);
  }

  return stamps;
}

function outputOf(value: number | null, line: number): number {
  if (value === null) return Number.NaN;
  if (value < MIN_KW_PER_KWP) throw new TableError(line, `${value} kW: output must not be negative`, REMEDY);
  if (value > MAX_KW_PER_KWP)
    throw new TableError(line, `${value} kW per kW peak: is the column in another unit?`, REMEDY);
  return Math.max(0, value);
}

/** Whether a column has text and no number in any of several rows. */
const holdsRemarks = (table: Table, column: number): boolean =>
  table.rows.length > 1 &&
  !table.rows.some(({ cells }) => isNumeric(cells[column])) &&
  !valuesOf(table, column).every(isMissing);

/** Every column of numbers with a heading is a roof. The rows may be numbered on the left of their times. */
function warnOfUnread(table: Table): void {
  const { names, rows, dateColumn } = table;
  const isRead = (column: number) =>
    column <= dateColumn || Boolean(names[column]) || holdsRemarks(table, column);

  for (const warning of describeUnreadSheets(table, 'move the rows of a sheet to the one that is read'))
    warn(warning);
  for (const warning of describeUnreadColumns(
    listUnreadColumns(names, rows, isRead),
    'give a column a heading',
  ))
    warn(warning);
}

function pvFileOf(table: Table): PvFile {
  const columns = findTimeColumns(table);
  const named = [...table.names.keys()].filter(
    (column) => table.names[column] !== '' && !columns.all.includes(column) && !holdsRemarks(table, column),
  );
  const roofColumns = narrow(named, (column) => !table.marked[column]);
  if (roofColumns.length === 0) throw new TableError(table.headerLine, 'the header has no PV column', REMEDY);

  const short = table.rows.find(({ fields }) => fields !== undefined && fields <= roofColumns.at(-1)!);
  if (short !== undefined)
    throw new TableError(short.line, `expected ${table.names.length} columns, found ${short.fields}`, REMEDY);

  warnOfUnread(table);

  const stamps = readStamps(table, columns);
  const first = stamps[0]!;
  const last = stamps.at(-1)!;
  const startMs = Math.floor(first.utcMs / DAY_MS) * DAY_MS;
  const days = Math.floor((last.utcMs - startMs) / DAY_MS) + 1;
  if (days > MAX_DAYS)
    throw new TableError(last.line, `${days} days after the first row`, 'correct the year');

  const roofs = roofColumns.map((column) => {
    const values = readNumbers(table, column);
    const roof = new Float64Array(days * DAY_HOURS).fill(Number.NaN);
    for (const { line, index, utcMs } of stamps)
      roof[Math.floor((utcMs - startMs) / HOUR_MS)] = outputOf(values[index] ?? null, line);
    return roof;
  });

  const names = roofColumns.map((column) => table.names[column]!.replace(UNIT_SUFFIX, ''));
  return { history: { startMs, stampMs: first.utcMs % HOUR_MS, roofs }, names };
}

/**
 * Reads a table of hourly times and kW per kW peak; absent hours and empty cells are missing values. Times are rounded
 * down to the hour. Throws PV_FILE_MISSING and PV_FILE_FORMAT (with the line).
 */
export function readPvFile(path: string, timeFormat?: string): PvFile {
  const missing = (cause: unknown) =>
    new WattmeshError({
      code: 'PV_FILE_MISSING',
      message: `cannot read the PV file ${path}`,
      remedy: 'check the path given with --pv',
      details: { path },
      cause,
    });

  try {
    return pvFileOf(findTable(readGrid(path, { missing, timeFormat, holdsRates: true })));
  } catch (error) {
    if (!(error instanceof TableError)) throw error;

    const { line, message: problem, remedy, option } = error;
    const withOption =
      option === 'timeFormat'
        ? `${remedy} with --time-format`
        : option === 'sheet'
          ? 'save the table as a file of its own'
          : REMEDY;
    throw new WattmeshError({
      code: 'PV_FILE_FORMAT',
      message: `${path}${line > 0 ? `, line ${line}` : ''}: ${problem}`,
      remedy: option === undefined ? remedy : withOption,
      details: { path, line },
    });
  }
}
