/** The operator's own tables: the register of names and lists of payments. */
import { accountFromName, accountName, isSystemAccount } from '../../chain/protocol/accounts.ts';
import { hasMinorUnit } from '../../chain/protocol/locale.ts';
import { createOrderProver, detectDateOrder } from '../../inputs/tables/date-order.ts';
import { fillMerged, isCovered, nameRange } from '../../inputs/tables/merged-cells.ts';
import { parseNumber } from '../../inputs/tables/numbers.ts';
import { readGrid } from '../../inputs/tables/read.ts';
import { type Grid, type Row, TableError, textAt, wordsOf } from '../../inputs/tables/table.ts';
import { type DateOrder, parseTimeCell } from '../../inputs/tables/timestamps.ts';
import { scaleOfCurrency } from '../../inputs/tariffs/currencies.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { getOrInsert } from '../../platform/util/maps.ts';
import { NANO_PER_CENT } from './cents.ts';
import { dropTotals } from './list-totals.ts';

/** By member id. */
export type Register = ReadonlyMap<string, { name: string; address: string; meters: string[] }>;

type CellReader = (row: Row) => string;

interface PaymentReading {
  readonly currency: string;
  readAccount(row: Row, text: string): string;
  /** Whether a text names a member. An id always does. */
  readonly isMember?: ((text: string) => boolean) | undefined;
  warn(message: string): void;
}

const DATE_FLAGS: Readonly<Record<string, string>> = {
  dateOrder: '--date-order',
  timeFormat: '--time-format',
};
const PAYMENT_KINDS = ['payment', 'payout', 'deposit'] as const;
/** Times the currency's scale. */
const MAX_AMOUNT = 1_000_000;

/** Reads a CSV file or workbook. Throws BILLING_FILE. */
export const readList = <T>(path: string, parse: (grid: Grid) => T): T =>
  withListErrors(path, (options) => parse(readGrid(path, options)));

/** Runs a reader, and turns its TableError into BILLING_FILE. */
export function withListErrors<T>(path: string, read: (options: { missing(cause: unknown): Error }) => T): T {
  const missing = (cause: unknown) =>
    new TableError(0, `cannot be read (${(cause as NodeJS.ErrnoException).code})`, 'check the path');
  try {
    return read({ missing });
  } catch (error) {
    if (!(error instanceof TableError)) throw error;
    const { line, message, remedy, option } = error;
    // No command has an option that chooses the sheet of a list.
    const advice = option === 'sheet' ? 'save the table as a file of its own' : remedy;
    const flag = option && DATE_FLAGS[option];
    throw new WattmeshError({
      code: 'BILLING_FILE',
      message: `${path}${line > 0 ? `, line ${line}` : ''}: ${message}`,
      remedy: flag ? `${remedy} with ${flag}` : advice,
    });
  }
}

/** The rows below the header, and readers of their cells by the first heading that exists. */
function columnsOf(grid: Grid) {
  const headingsOf = (row: Row | undefined) =>
    row?.cells.map((cell) => wordsOf(String(cell)).replaceAll(' ', '')) ?? [];
  const start = Math.max(
    0,
    grid.rows.findIndex((row) => headingsOf(row).includes('member')),
  );
  const [header, ...below] = grid.rows.slice(start);
  const headings = headingsOf(header);
  const rows = fillMerged(below, () => true);

  const wide = rows.find(({ cells }) => cells.length > (header?.fields ?? Number.POSITIVE_INFINITY));
  if (wide)
    throw new TableError(
      wide.line,
      'the row has more cells than the header',
      'quote cells that contain the separator',
    );
  const optional = (name: string) => (row: Row) => textAt(row, headings.indexOf(name));
  const required = (...names: string[]) => {
    const name = names.find((candidate) => headings.includes(candidate));
    if (name !== undefined) return optional(name);
    throw new TableError(
      header?.line ?? 0,
      `there is no column "${names[0]}"`,
      `add it, or write "${names[0]}" above its values in the row of headings`,
    );
  };
  return { rows, headings, optional, required };
}

function accountIn(row: Row, text: string, { isMember }: { isMember: boolean }): string {
  const account = accountFromName(text.toLowerCase());
  if (account !== null && !(isMember && isSystemAccount(account))) return accountName(account);
  throw new TableError(row.line, `"${text}" is not a member id`, 'write it as p-0003');
}

/** Returns a check that a value occurs on one line only, ignoring case. */
function uniqueCheck(what: string) {
  const lines = new Map<string, number>();
  return ({ line }: Row, value: string): string => {
    const earlier = lines.get(value.toUpperCase());
    if (earlier !== undefined)
      throw new TableError(line, `${what} "${value}" is also on line ${earlier}`, `list each ${what} once`);
    lines.set(value.toUpperCase(), line);
    return value;
  };
}

/** Throws TableError. */
export function parseRegister(grid: Grid): Register {
  const { rows, headings, optional, required } = columnsOf(grid);
  const [member, name, address, meter] = [
    required('member'),
    required('name'),
    optional('address'),
    optional('meter'),
  ];
  const unique = uniqueCheck('member');
  const byMember = new Map<string, Row[]>();
  for (const row of rows) {
    const id = accountIn(row, member(row), { isMember: true });
    if (!isCovered(row, headings.indexOf('member'))) unique(row, id);
    getOrInsert(byMember, id, () => []).push(row);
  }

  const listTexts = (own: readonly Row[], read: CellReader) => [...new Set(own.map(read))].filter(Boolean);
  return new Map(
    [...byMember].map(([id, own]) => [
      id,
      {
        name: listTexts(own, name).join(', '),
        address: listTexts(own, address).join(', '),
        meters: listTexts(own, meter).flatMap((text) => text.split(/\s*[+,;]\s*/).filter(Boolean)),
      },
    ]),
  );
}

/** Either decimal mark is accepted. `1,250` could be either, and is refused unless the currency has no decimals. */
export function centsIn(row: Row, text: string, currency: string): number {
  const amounts = [...new Set([parseNumber(text, 'point'), parseNumber(text, 'comma')])]
    .filter(Number.isFinite)
    .sort((a, b) => Math.abs(b) - Math.abs(a));
  const exact = (amounts[0] ?? Number.NaN) * 100;
  const cents = Math.round(exact);
  // The error of a float grows with its size.
  const isWhole = Math.abs(exact - cents) < 1e-6 + Math.abs(exact) * 1e-15;
  if (!isWhole || (amounts.length > 1 && hasMinorUnit(currency)))
    throw new TableError(
      row.line,
      `"${text}" is not a clear amount`,
      'write it with two decimals, such as 1250.00',
    );
  const limit = MAX_AMOUNT * scaleOfCurrency(currency);
  if (Math.abs(cents) <= limit * 100) return cents;
  throw new TableError(
    row.line,
    `"${text}" exceeds the largest supported amount, ${limit / 1e6} million ${currency}`,
    "correct it, or remove the row if it is no member's payment",
  );
}

/** A merged amount is one payment, which its first row describes. */
function dropMergedAmounts(rows: readonly Row[], column: number, member: CellReader): Row[] {
  return rows.filter((row, i) => {
    const range = row.merged?.[column];
    if (range === undefined || range !== rows[i - 1]?.merged?.[column]) return true;
    if (member(row) === '' || member(row) === member(rows[i - 1]!)) return false;

    throw new TableError(
      row.line,
      `the amount in ${nameRange(range)} is merged over several members`,
      "unmerge the cells, and enter each member's own amount",
    );
  });
}

function readPaymentRows(grid: Grid, { currency, readAccount, isMember, warn }: PaymentReading) {
  const { rows: all, headings, optional, required } = columnsOf(grid);
  const [member, amount, reference] = [
    required('member'),
    required('amount', 'amountdue'),
    required('reference', 'number'),
  ];
  const columns = {
    member: headings.indexOf('member'),
    amount: headings.indexOf(headings.includes('amount') ? 'amount' : 'amountdue'),
    reference: headings.indexOf(headings.includes('reference') ? 'reference' : 'number'),
  };

  const rows = dropTotals(dropMergedAmounts(all, columns.amount, member), {
    columns,
    readCents: (row) => centsIn(row, amount(row), currency),
    isMember: (text) => accountFromName(text.toLowerCase()) !== null || isMember?.(text) === true,
    warn,
  });

  const unique = uniqueCheck('reference');
  const entries = rows.flatMap((row) => {
    const account = readAccount(row, member(row));
    const cents = centsIn(row, amount(row), currency);
    if (cents === 0) return [];
    const credit = account === 'fund' ? 'deposit' : 'payment';
    const named = optional('kind')(row).toLowerCase() || (cents < 0 ? 'payout' : credit);
    const kind = PAYMENT_KINDS.find((known) => known === named);
    if (kind === undefined || (cents < 0 && kind !== 'payout')) {
      throw new TableError(
        row.line,
        `kind "${named}" does not fit the amount ${amount(row)}`,
        'use payment, payout or deposit; only a payout may be negative',
      );
    }
    if (reference(row) === '')
      throw new TableError(row.line, 'the reference is empty', "use the bank's transaction id");
    return [{ row, kind, account, cents: Math.abs(cents), reference: unique(row, reference(row)) }];
  });
  if (entries.length === 0)
    throw new TableError(0, 'there is no amount to record', 'add one row per payment');
  return entries;
}

/** Postings for a chain. Also reads a month's `statements.csv`, as if every amount due was paid. Throws TableError. */
export function parsePayments(grid: Grid, currency: string, warn: PaymentReading['warn']) {
  const readAccount = (row: Row, text: string) => accountIn(row, text, { isMember: false });
  const rows = readPaymentRows(grid, { currency, readAccount, warn });

  return rows.map(({ kind, account, cents, reference }) => ({
    kind,
    account,
    amountNanoEur: String(BigInt(cents) * NANO_PER_CENT),
    reference,
  }));
}

/** The days in a column, by row; an empty cell has none. */
function readDates(
  all: readonly Row[],
  column: number,
  warn: (message: string) => void,
  dateOrder?: DateOrder,
): Map<Row, string> {
  const rows = all.filter((row) => textAt(row, column) !== '');
  if (rows.length === 0) return new Map();

  const dates = rows.map((row) => {
    const date = parseTimeCell(textAt(row, column))?.start.date;
    if (date !== undefined) return date;
    throw new TableError(row.line, `"${textAt(row, column)}" is not a date`, 'write it as 2027-04-15');
  });
  const order = detectDateOrder({ rows, column, name: 'date', dates, warn }, dateOrder);

  return new Map(rows.map((row, i) => [row, new Date(dates[i]![order]).toISOString().slice(0, 10)]));
}

/** The same list for the books, which also know names and days. Throws TableError. */
export function parseHandPayments(
  grid: Grid,
  currency: string,
  dateOrder?: DateOrder,
  isMember?: PaymentReading['isMember'],
) {
  const warnings: string[] = [];
  const warn = (message: string) => void warnings.push(message);
  const rows = readPaymentRows(grid, { currency, readAccount: (_, text) => text, isMember, warn });

  const column = columnsOf(grid).headings.indexOf('date');
  const paid = rows.map(({ row }) => row);
  const order = dateOrder ?? createOrderProver(grid.rows, column)(paid);
  const dates = readDates(paid, column, warn, order);

  const list = rows.map(({ row, account, ...payment }) => ({
    ...payment,
    member: account,
    date: dates.get(row),
    ...(isCovered(row, column) && { isDateMerged: true }),
  }));
  return { list, ...(warnings.length > 0 && { warnings }) };
}
