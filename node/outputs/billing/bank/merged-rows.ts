/** Merged cells in a bank's table: a date or a text applies to each row, and an amount counts once. */
import { fillMerged, isCovered } from '../../../inputs/tables/merged-cells.ts';
import { isNumeric } from '../../../inputs/tables/numbers.ts';
import { type Row, textAt } from '../../../inputs/tables/table.ts';
import type { RewrittenRow } from '../../../inputs/tables/time-format.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { isTotalRow, mentionsTotal, readBalance } from './csv-balance-rows.ts';
import { isDate } from './csv-headerless.ts';
import { type Columns, findHeader, isCurrency } from './csv-headings.ts';

const HEADER_ROWS = 40;

/** The lower of two rows of headings, if it needs those merged down into it: "Date" beside "Debit" and "Credit". */
export function findMergedHeader(rows: readonly Row[]): Row | undefined {
  const top = rows.slice(0, HEADER_ROWS);
  const addsColumns = (row: Row, i: number) => {
    const own = top[i]!;
    if (own === row || own.cells.some(isNumeric) || findHeader([own])) return false;

    const inherited = {
      ...row,
      cells: row.cells.map((cell, column) => (isCovered(row, column) ? cell : '')),
    };
    return findHeader([row]) !== undefined && findHeader([inherited]) === undefined;
  };
  return fillMerged(top, () => true).find(addsColumns);
}

/** A day may be merged across the value date and the booking date. */
function fillDateAcross(row: Row, column: number): Row {
  const shown = textAt(row, row.merged?.[column]?.column ?? -1);
  if (textAt(row, column) !== '' || !isDate(shown)) return row;

  const length = Math.max(row.cells.length, column + 1);
  return { ...row, cells: Array.from({ length }, (_, i) => (i === column ? shown : (row.cells[i] ?? ''))) };
}

/** Adds a further line of an entry to its texts. A column with a role keeps its first value. */
function appendLine(entry: Row, line: Row, roles: readonly number[]): Row {
  const cells = Array.from({ length: Math.max(entry.cells.length, line.cells.length) }, (_, column) => {
    const first = entry.cells[column] ?? '';
    const further = line.cells[column] ?? '';
    if (first === '') return further;
    return further === '' || further === first || roles.includes(column) ? first : `${first} ${further}`;
  });
  return { ...entry, cells };
}

/** Whether the last row of a merged day adds up the others, and either says so or is the only one without a text. */
function isDayTotal(row: Row, rows: readonly Row[], date: number, amounts: readonly number[]): boolean {
  const day = row.merged?.[date];
  const isBare = ({ cells }: Row) => cells.every((cell, column) => cell === '' || amounts.includes(column));
  if (day?.lastLine !== row.line || !(isBare(row) || mentionsTotal(row))) return false;

  const above = rows.filter(({ line }) => line >= day.line && line < row.line);
  if (above.length < (isBare(row) ? 2 : 1) || above.some(isBare)) return false;

  return amounts.every((column) => {
    const readCents = (own: Row) => readBalance(textAt(own, column)) ?? 0;
    return sumBy(above, readCents) === readCents(row);
  });
}

/** The rows below the header, with one row for each entry. */
export function resolveMergedRows(rows: readonly RewrittenRow[], columns: Columns): readonly RewrittenRow[] {
  if (!rows.some(({ merged }) => merged)) return rows;

  const { date, amount, credit, debit, partAmount, fee, returnFee, returnedAmount, originalAmount } = columns;
  const amounts = amount < 0 ? [credit, debit] : [amount];
  const countedOnce = [amount, credit, debit, partAmount, fee, returnFee, returnedAmount, originalAmount];
  const hasAmount = (row: Row) =>
    amounts.some((column) => textAt(row, column) !== '' && !isCovered(row, column));
  const isPart = (row: Row) => !hasAmount(row) && textAt(row, partAmount) !== '';

  const isNoEntry = (row: Row) =>
    isTotalRow(row) || isDayTotal(row, rows, date, amounts) || isCurrency(textAt(row, amount));
  const unfilled = new Set(rows.filter((row) => isPart(row) || isNoEntry(row)).map(({ line }) => line));
  const applies = (column: number, row: Row) => !countedOnce.includes(column) && !unfilled.has(row.line);

  const stored = rows.map((row) => ({ ...row, cells: row.original ?? row.cells }));
  const shown = fillMerged(stored, applies);
  const byLine = new Map<number, RewrittenRow>();

  for (const [i, row] of fillMerged(rows, applies).entries()) {
    const entry = amounts.map((column) => byLine.get(row.merged?.[column]?.line ?? 0)).find(Boolean);
    if (entry !== undefined && !hasAmount(row) && !isPart(row)) {
      byLine.set(entry.line, appendLine(entry, rows[i]!, Object.values(columns)));
      continue;
    }

    // Books know a row by its stored cells. Without a day of its own, it would equal a row of another day.
    const { cells: original } = (textAt(rows[i]!, date) === '' ? shown : stored)[i]!;
    byLine.set(row.line, { ...fillDateAcross(row, date), original });
  }
  return [...byLine.values()];
}
