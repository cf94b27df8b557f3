/** Amounts of money in the cells of lists and bank tables. */
import { hasMinorUnit } from '../../chain/protocol/locale.ts';
import { type DecimalMark, parseNumber } from '../../inputs/tables/numbers.ts';
import { roundAsShown } from '../../inputs/tables/shown-numbers.ts';
import { type Cell, type Row, TableError, textAt } from '../../inputs/tables/table.ts';
import { scaleOfCurrency } from '../../inputs/tariffs/currencies.ts';

/** Times the currency's scale. */
const MAX_AMOUNT = 1_000_000;

function showsMark(cell: Cell | undefined, mark: DecimalMark): boolean {
  // A workbook's number has no thousands separator, so its point is a decimal mark.
  if (typeof cell !== 'string') return mark === 'point' && cell !== undefined && !Number.isInteger(cell);

  const other = mark === 'point' ? 'comma' : 'point';
  return Number.isFinite(parseNumber(cell, mark)) && Number.isNaN(parseNumber(cell, other));
}

/** The decimal mark that the amounts in these columns show. Undefined if they show both, or none. */
export function findDecimalMark(rows: readonly Row[], columns: readonly number[]): DecimalMark | undefined {
  const cells = rows.flatMap((row) => columns.map((column) => row.cells[column]));
  const shown = (['point', 'comma'] as const).filter((mark) => cells.some((cell) => showsMark(cell, mark)));
  return shown.length === 1 ? shown[0] : undefined;
}

/**
 * Reads an amount with either decimal mark. `1.250` could have either, and is null unless the currency has no decimals,
 * or the table's `mark` makes it a group of thousands.
 */
function parseCents(text: string, currency: string, mark?: DecimalMark): number | null {
  const amounts = [...new Set([parseNumber(text, 'point'), parseNumber(text, 'comma')])]
    .filter(Number.isFinite)
    .sort((a, b) => Math.abs(b) - Math.abs(a));
  const exact = (amounts[0] ?? Number.NaN) * 100;
  const cents = Math.round(exact);

  // The error of a float grows with its size.
  const isWhole = Math.abs(exact - cents) < 1e-6 + Math.abs(exact) * 1e-15;
  const isGrouped = mark !== undefined && parseNumber(text, mark) === amounts[0];
  return isWhole && (amounts.length === 1 || isGrouped || !hasMinorUnit(currency)) ? cents : null;
}

/** `mark` is the decimal mark of the table's other amounts. Throws TableError. */
export function centsIn(row: Row, text: string, currency: string, mark?: DecimalMark): number {
  const cents = parseCents(text, currency, mark);
  const remedy = 'write it with two decimals, such as 1250.00';
  if (cents === null) throw new TableError(row.line, `"${text}" is not a clear amount`, remedy);

  const limit = MAX_AMOUNT * scaleOfCurrency(currency);
  if (Math.abs(cents) <= limit * 100) return cents;
  throw new TableError(
    row.line,
    `"${text}" exceeds the largest supported amount, ${limit / 1e6} million ${currency}`,
    "correct it, or remove the row if it is no member's payment",
  );
}

/**
 * Reads an amount of a list. A workbook's number with more decimals counts as shown, if its format shows two; the
 * workbook's own totals add `unroundedCents`. Throws TableError.
 */
export function readListAmount(
  row: Row,
  column: number,
  currency: string,
): { cents: number; unroundedCents: number } {
  const cell = row.cells[column];
  const text = textAt(row, column);

  const isRounded = typeof cell === 'number' && row.roundedColumns?.includes(column);
  if (isRounded && parseCents(text, currency) === null) {
    const shown = (roundAsShown(100 * cell) / 100).toFixed(2);
    return { cents: centsIn(row, shown, currency), unroundedCents: 100 * cell };
  }

  const cents = centsIn(row, text, currency);
  return { cents, unroundedCents: cents };
}
