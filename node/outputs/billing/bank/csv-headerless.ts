/** Names the columns of a bank's table that has no header, from its values. */
import { isNumeric } from '../../../inputs/tables/numbers.ts';
import { type Row, TableError, textAt } from '../../../inputs/tables/table.ts';
import { DATE_ORDERS, parseTimeCell } from '../../../inputs/tables/timestamps.ts';
import { countColumns, isCurrency } from './csv-headings.ts';

interface Layout {
  readonly name: string;
  /** By column. Other headings than those of `FITS` stand for any text. */
  readonly headings: readonly string[];
  readonly warning?: string;
}

export const isDate = (text: string): boolean => parseTimeCell(text)?.start.date !== undefined;

const FITS: Readonly<Record<string, (text: string) => boolean>> = {
  datum: isDate,
  valuta: isDate,
  amount: isNumeric,
  'balance before': isNumeric,
  currency: (text) => isCurrency(text.toUpperCase()),
  'own account': (text) => /^(?:[A-Z]{2}\d\d[A-Z\d ]{10,}|\d{9,11})$/.test(text),
};

/** The heading "datum" puts the day before the month. */
const LAYOUTS: readonly Layout[] = [
  { name: 'Raiffeisen Austria', headings: ['datum', 'text', 'valuta', 'amount', 'currency'] },
  { name: 'easybank', headings: ['own account', 'text', 'datum', 'valuta', 'amount', 'currency'] },
  {
    name: 'ASN',
    headings: [
      ...['datum', 'own account', 'iban', 'name', 'street', 'postcode', 'town'],
      ...['balance currency', 'balance before', 'currency', 'amount', 'journal day', 'valuta'],
    ],
  },
];

/** Each of `LAYOUTS` has one. */
export const findBookingDayColumn = ({ headings }: Layout): number => headings.indexOf('datum');

const MAX_COLUMNS = 50;

const hasCents = (text: string): boolean => /[.,]\d\d-?$/.test(text) && isNumeric(text);
const toCents = (text: string): number => Number(text.replace(/\D/g, '')) * (/[-−–]/.test(text) ? -1 : 1);

/** Whether one column is the balance after each amount of another, oldest or newest first. */
function isRunningBalance(balances: readonly string[], amounts: readonly string[]): boolean {
  const changes = balances.slice(1).map((text, i) => toCents(text) - toCents(balances[i]!));
  return (
    changes.length > 0 &&
    (changes.every((cents, i) => cents === toCents(amounts[i + 1]!)) ||
      changes.every((cents, i) => -cents === toCents(amounts[i]!)))
  );
}

/** The only column of money if it has signs, or the one that a running balance confirms; otherwise -1. */
function findAmounts(columns: readonly string[][]): number {
  const money = columns.filter((cells) => cells.some(hasCents));
  const complete = money.filter((cells) => cells.every(hasCents));
  const proven = complete.filter((cells) =>
    money.length === 1
      ? cells.some((text) => /[-−–+]/.test(text))
      : complete.some((other) => other !== cells && isRunningBalance(other, cells)),
  );
  return proven.length === 1 ? columns.indexOf(proven[0]!) : -1;
}

const namesCurrency = (text: string): boolean => /^(?:€|euro)$/i.test(text) || isCurrency(text.toUpperCase());

/** A symbol, a sign in the wrong encoding, or EUR with a wrong letter. */
const UNCLEAR_CURRENCY = /^(?:\D{0,3}[\p{Sc}?¬\uFFFD]\D{0,3}|EU.{0,2}|E.R|.UR)$/u;

/** The column of currencies, or -1. Throws TableError if one of its cells names none. */
function findCurrencies(rows: readonly Row[], columns: readonly string[][]): number {
  const counts = columns.map(
    (cells) => cells.filter((text) => namesCurrency(text) || UNCLEAR_CURRENCY.test(text)).length,
  );
  const most = Math.max(...counts);
  if (2 * most < rows.length) return -1;

  const column = counts.indexOf(most);
  const unclear = rows.find((row) => !namesCurrency(textAt(row, column)));
  if (unclear === undefined) return column;
  throw new TableError(
    unclear.line,
    `"${textAt(unclear, column)}" in column ${column + 1} is not a currency code`,
    'write a code such as EUR there, or download the statement again',
  );
}

/** A column of dates, some perhaps empty, that gives another day than column `date`; otherwise -1. */
function findOtherDates(rows: readonly Row[], date: number, headings: readonly string[]): number {
  const dayAt = (row: Row, column: number) => parseTimeCell(textAt(row, column))?.start.date;
  return headings.findIndex((_, column) => {
    const filled = rows.filter((row) => textAt(row, column) !== '');
    return (
      filled.every((row) => isDate(textAt(row, column)) && !isNumeric(textAt(row, column))) &&
      DATE_ORDERS.every((order) =>
        filled.some((row) => dayAt(row, column)?.[order] !== dayAt(row, date)?.[order]),
      )
    );
  });
}

export const nameByPositions = (date: number, amount: number): Layout => ({
  name: `date in column ${date + 1}, amount in column ${amount + 1}`,
  headings: [],
});

function inferLayout(rows: readonly Row[]): Layout | null {
  const width = countColumns(rows);
  if (width > MAX_COLUMNS) return null;

  const columns = Array.from({ length: width }, (_, column) => rows.map((row) => textAt(row, column)));
  const date = columns.findIndex((cells) => cells.every((text) => isDate(text) && !isNumeric(text)));
  const amount = findAmounts(columns);
  const hasText = columns.some((cells) => cells.some((text) => /\p{L}{4}|\d{4}-\d{5}/u.test(text)));
  if (date < 0 || amount < 0 || !hasText) return null;

  const currency = findCurrencies(rows, columns);
  const names = { [date]: 'date', [amount]: 'amount', [currency]: 'currency' };
  const headings = columns.map((_, column) => names[column] ?? 'text');
  const other = findOtherDates(rows, date, headings);
  if (other >= 0)
    throw new TableError(
      0,
      `columns ${date + 1} and ${other + 1} hold different dates, and no header says which is the booking day`,
      `give the booking day with --date-column and add --amount-column ${amount + 1}${currency < 0 ? '' : ` --currency-column ${currency + 1}`}, or download CAMT.053`,
    );
  return { ...nameByPositions(date, amount), headings };
}

const listDated = (rows: readonly Row[]): Row[] =>
  rows.filter(({ cells }) => cells.length > 1 && cells.some((cell) => isDate(String(cell))));

export function findKnownLayout(rows: readonly Row[]): Layout | undefined {
  const dated = listDated(rows);
  return LAYOUTS.find(({ headings }) =>
    dated.every((row) => headings.every((heading, column) => FITS[heading]?.(textAt(row, column)) ?? true)),
  );
}

/** A known bank's layout, or one that the values prove. Null if neither fits every row. Throws TableError. */
export function recogniseLayout(rows: readonly Row[]): Layout | null {
  const dated = listDated(rows);
  if (dated.length === 0) return null;

  const known = findKnownLayout(rows);
  if (known === undefined) return inferLayout(rows);

  const date = findBookingDayColumn(known);
  const warning = `the table has no header and is read as one of ${known.name}, with the booking day in column ${date + 1}. If your bank has it elsewhere, give --date-column and --amount-column`;
  return findOtherDates(dated, date, known.headings) < 0 ? known : { ...known, warning };
}
