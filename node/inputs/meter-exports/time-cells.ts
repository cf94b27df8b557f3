/** Time formats that can only be interpreted from neighbouring cells. */

import { isDeepStrictEqual } from 'node:util';
import { formatIsoTime } from '../../platform/time/local-time.ts';
import { DAY_MS, MINUTE_MS } from '../../platform/util/time.ts';
import { hasDatedRows, type Table } from '../tables/layout.ts';
import { type Cell, type Grid, mapCells, type Row, textAt, wordsOf } from '../tables/table.ts';
import { findTimeColumns, type TimeColumns } from '../tables/time-columns.ts';
import { isDated, parseTimeCell } from '../tables/timestamps.ts';

const SAMPLE_ROWS = 200;
const START = /\b(?:start|begin|from|von|van|fra|inizio|debut|desde|alku)/;

export const clockColumn = ({ date, clock }: TimeColumns): number => (clock < 0 ? date : clock);
export const namesStart = (heading: string): boolean => START.test(wordsOf(heading));

/** Also finds an end column in any language: its times are those of later rows. */
export function timeColumnsOf(table: Table): TimeColumns {
  const columns = findTimeColumns(table);
  if (columns.end >= 0 || columns.marksEnd) return columns;
  const start = clockColumn(columns);
  const rows = table.rows.slice(0, SAMPLE_ROWS);
  const texts = rows.map((row) => textAt(row, start));
  const starts = new Set(texts);
  const endsRows = (column: number) => {
    const ends = rows.map((row) => textAt(row, column));
    const linked = ends.filter((text, i) => text !== texts[i] && starts.has(text));
    return column > start && new Set(ends).size > starts.size / 2 && linked.length > 0.8 * rows.length;
  };
  // Two clocks, such as UTC and local time, also share their texts, but lie more than one row apart or name a zone.
  const isNext = (column: number) => {
    const order = [...starts];
    const at = order.indexOf(textAt(rows[rows.length >> 1]!, start));
    return [order[at - 1], order[at + 1]].includes(textAt(rows[rows.length >> 1]!, column));
  };
  const namesClock = (column: number) =>
    /utc|gmt|lo[ck]al|ces?t/i.test(`${table.names[start]} ${table.names[column]}`);
  const end = columns.all.find((column) => endsRows(column) && isNext(column) && !namesClock(column));
  return { ...columns, end: end ?? -1 };
}

const MIDNIGHT = /(?<![\d:+-])0?0:00(?=(?::00)?$)/;
const LAST_HOUR = /(?<![\d:+-])23:\d\d(?=(?::00)?$)/;

/** Some portals end a day with 00:00 under that day's date. It becomes 24:00. */
export function withClosingMidnights(table: Table, columns: TimeColumns): Table {
  const clock = clockColumn(columns);
  const { rows } = table;
  const dayOf = (i: number, time: RegExp) =>
    textAt(rows[i]!, columns.date)
      .replace(time, '')
      .replace(/\s*:00$/, '');
  const isLastHour = (i: number, midnight: number) =>
    i > 0 &&
    i < rows.length - 1 &&
    LAST_HOUR.test(textAt(rows[i]!, clock)) &&
    dayOf(midnight, MIDNIGHT) === dayOf(i, LAST_HOUR);
  const readStart = (i: number, column: number) => parseTimeCell(rows[i]!.cells[column])?.start;
  const isNewestFirst = (i: number) =>
    isDeepStrictEqual(readStart(i + 2, columns.date)?.date, readStart(i, columns.date)?.date) &&
    Number(readStart(i + 2, clock)?.timeMs) < Number(readStart(i + 1, clock)?.timeMs);
  const closes = (i: number) =>
    MIDNIGHT.test(textAt(rows[i]!, clock)) &&
    (isLastHour(i - 1, i) || (isLastHour(i + 1, i) && isNewestFirst(i)));
  if (columns.end >= 0 || !rows.some((_, i) => closes(i))) return table;
  const close = (row: Row) => row.cells.with(clock, textAt(row, clock).replace(MIDNIGHT, '24:00'));
  return { ...table, rows: rows.map((row, i) => (closes(i) ? { ...row, cells: close(row) } : row)) };
}

const EXCEL_EPOCH_MS = Date.UTC(1899, 11, 30);
/** Days since the epoch, from 1982 to 2091. */
const SERIAL = /^[3-6]\d{4}(?:[.,]\d+)?$/;
const FRACTION = /^(?:[01]|0[.,]\d+)$/;
const STEP_MINUTES = [1, 2, 5, 10, 15, 20, 30, 60];

const minutesOf = (cell: Cell): number =>
  Math.round((Number(String(cell).replace(',', '.')) * DAY_MS) / MINUTE_MS);

/** A serial date, or a workbook date with a rounding error, as a time in whole minutes. Other cells stay. */
export function toWholeMinute(cell: Cell): Cell {
  const isoMs = /^[\d-]{10}T[\d:]{8}$/.test(String(cell)) ? Date.parse(`${cell}Z`) : Number.NaN;
  const ms = SERIAL.test(String(cell)) ? EXCEL_EPOCH_MS + minutesOf(cell) * MINUTE_MS : isoMs;
  return Number.isNaN(ms) ? cell : formatIsoTime(Math.round(ms / MINUTE_MS) * MINUTE_MS, 'UTC');
}

/** Whether numbers advance by a meter's interval, which the readings of a register do not. */
function isClock(cells: readonly Cell[]): boolean {
  const minutes = [...new Set(cells.map(minutesOf))];
  const steps = minutes.slice(1).map((value, i) => Math.abs(value - minutes[i]!));
  return STEP_MINUTES.some(
    (step) =>
      steps.filter((one) => one === step).length > 0.7 * steps.length &&
      minutes.every((value) => value % Math.min(step, 15) === 0),
  );
}

/** Excel turns only the dates that it recognizes into numbers, so a column may have both. */
function withMixedDates(grid: Grid, sample: readonly Row[]): Grid {
  const column = (sample.find(({ cells }) => cells.some(isDated))?.cells ?? []).findIndex(isDated);
  const serials = sample.map((row) => textAt(row, column)).filter((text) => SERIAL.test(text));
  if (serials.length < 3 || !isClock(serials)) return grid;
  return mapCells(grid, (cell, i) =>
    i === column && SERIAL.test(String(cell)) ? toWholeMinute(cell) : cell,
  );
}

/** Turns Excel's serial dates and fractions of a day into text. */
export function withSerialDates(grid: Grid): Grid {
  const sample = grid.rows.slice(0, SAMPLE_ROWS);
  if (hasDatedRows({ ...grid, rows: sample })) return withMixedDates(grid, sample);
  const matching = (column: number, pattern: RegExp): Cell[] => {
    const cells = sample.map((row) => textAt(row, column)).filter((text) => pattern.test(text));
    return 2 * cells.length >= sample.length ? cells : [];
  };
  const columns = [...Array(Math.min(20, Math.max(0, ...sample.map(({ cells }) => cells.length)))).keys()];
  const serials = columns.filter((column) => matching(column, SERIAL).length > 0);
  if (serials.length === 0) return grid;
  const fractions = columns.filter((column) => isClock(matching(column, FRACTION)));
  const hasClock = (column: number) =>
    fractions.includes(column + 1) ||
    sample.some((row) => parseTimeCell(row.cells[column + 1])?.start.timeMs !== undefined) ||
    sample.some((row) => /^(?:hours?|or[ae]|hora|stunde)$/i.test(textAt(row, column + 1)));
  const dates = serials.filter((column) => isClock(matching(column, SERIAL)) || hasClock(column));
  const rewrite = (cell: Cell, column: number): Cell => {
    if (dates.includes(column)) return toWholeMinute(cell);
    if (!fractions.includes(column) || dates.length === 0 || !FRACTION.test(String(cell))) return cell;
    return `${Math.floor(minutesOf(cell) / 60)}:${String(minutesOf(cell) % 60).padStart(2, '0')}`;
  };
  return mapCells(grid, rewrite);
}
