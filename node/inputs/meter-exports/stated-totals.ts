/** Checks a column against the totals that its file states: in rows of their own, or beside each day's values. */

import { partitionPoint } from '../../platform/util/binary-search.ts';
import { getOrInsert } from '../../platform/util/maps.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { isSummaryRow, type Table } from '../tables/layout.ts';
import { parseNumber } from '../tables/numbers.ts';
import { type Cell, type Grid, textAt, wordsOf } from '../tables/table.ts';
import type { Column } from './file.ts';

interface StatedTotal {
  readonly line: number;
  readonly cell: Cell;
  /** The sets of values that it may be the sum of. */
  readonly blocks: readonly (readonly number[])[];
}

const TOTAL = /\b(?:(?:sub|tages)?(?:total\w*|summe)|totaal|sum|somma|gesamt)\b/;

/** A total in a row follows or precedes its values, or is that of the whole file. */
function listRowTotals(
  grid: Grid,
  table: Table,
  { timeline }: Column,
  values: Float64Array,
  position: number,
) {
  const skipped = new Set(table.skippedLines);
  const rows = grid.rows.filter(
    (row) =>
      skipped.has(row.line) && isSummaryRow(row) && TOTAL.test(wordsOf(String(row.cells.find(Boolean)))),
  );

  const all = rows.length > 0 ? [...values] : [];
  const between = (from = 0, to = Number.POSITIVE_INFINITY) =>
    all.filter((_, i) => timeline.line[i]! > from && timeline.line[i]! < to);
  return rows.map(({ line, cells }, i): StatedTotal => {
    const blocks = [between(rows[i - 1]?.line, line), between(line, rows[i + 1]?.line), all];
    return { line, cell: cells[position] ?? '', blocks };
  });
}

/** Rows for a day or a month among shorter ones. One whose period the others do not fill cannot be checked. */
function listPeriodTotals(
  { rows }: Table,
  { timeline }: Column,
  values: Float64Array,
  position: number,
): StatedTotal[] {
  const { startMs, endMs } = timeline;
  const firstFrom = (ms: number) => partitionPoint(0, startMs.length, (i) => startMs[i]! < ms);

  return timeline.totals.flatMap(({ index, line, ms, lengthMs }) => {
    const [from, to] = [firstFrom(ms), firstFrom(ms + lengthMs)];
    const coveredMs = endMs.subarray(from, to).reduce((sum, end, i) => sum + end - startMs[from + i]!, 0);
    const cell = textAt(rows[index]!, position);
    return coveredMs === lengthMs ? { line, cell, blocks: [[...values.subarray(from, to)]] } : [];
  });
}

/** A file with a row per day was turned into a row per interval, which left out its column of totals. */
function listDayTotals(raw: Grid, table: Table, { timeline }: Column, values: Float64Array): StatedTotal[] {
  const header = raw.rows.find(({ line }) => line === table.headerLine);
  if (header === undefined || header.cells.length <= 24 || table.names.length >= 24) return [];

  const column = header.cells.findIndex((cell) => TOTAL.test(wordsOf(String(cell))));
  const byLine = new Map<number, number[]>();
  for (const [i, value] of values.entries()) getOrInsert(byLine, timeline.line[i]!, () => []).push(value);
  return raw.rows.flatMap((row) =>
    byLine.has(row.line)
      ? { line: row.line, cell: textAt(row, column), blocks: [byLine.get(row.line)!] }
      : [],
  );
}

/** The unit of the totals' last digit. Zeros at the end of every one of several totals are padding. */
function findPrecision(totals: readonly StatedTotal[]): number {
  const fraction = totals.length > 2 ? /[.,](\d*?)0*\D*$/ : /[.,](\d+)\D*$/;
  return (
    10 ** -totals.reduce((most, { cell }) => Math.max(most, fraction.exec(String(cell))?.[1]?.length ?? 0), 0)
  );
}

/** A total may be in another unit, and rounded or cut off, and each value may be rounded. A block with gaps fits any total. */
function isSum(total: number, block: readonly number[], hours: number, precision: number): boolean {
  const sum = Math.abs(block.reduce((sofar, value) => sofar + value, 0));
  const isRoundedTo = (step: number) =>
    block.every((value) => Math.abs(value / step - Math.round(value / step)) < 1e-6);
  const rounding = (block.length * ([1, 0.1, 0.01].find(isRoundedTo) ?? 0.001)) / 2;

  const factors = [1, 1e-3, 1e3].flatMap((scale) => [scale, scale * hours]);
  const fits = (factor: number) =>
    Math.abs(sum * factor - total) <=
    rounding * factor + 0.005 * total + Math.max(0.005, sum * factor > total ? precision : precision / 2);
  return block.length > 0 && (Number.isNaN(sum) || factors.some(fits));
}

/** The first total that is not the sum of its values, as a clause. `grid` is `raw` as it was reshaped into `table`. */
export function findWrongTotal(
  { raw, grid, table }: Record<'raw' | 'grid', Grid> & { table: Table },
  column: Column,
  position: number,
  isOnlyColumn: boolean,
): string | undefined {
  const { values, timeline } = column;
  if (!(values instanceof Float64Array)) return undefined;

  const hours = (timeline.endMs[0]! - timeline.startMs[0]!) / HOUR_MS;
  const stated = [
    ...listPeriodTotals(table, column, values, position),
    ...listRowTotals(grid, table, column, values, position),
    ...(isOnlyColumn ? listDayTotals(raw, table, column, values) : []),
  ];

  const precision = findPrecision(stated);
  const wrong = stated.find(({ cell, blocks }) => {
    const totals = [parseNumber(cell, 'point'), parseNumber(cell, 'comma')].filter(Number.isFinite);
    return (
      totals.length > 0 &&
      !totals.some((total) => blocks.some((block) => isSum(Math.abs(total), block, hours, precision)))
    );
  });
  return wrong && `the total ${wrong.cell} on line ${wrong.line} is not the sum of "${column.name}"`;
}
