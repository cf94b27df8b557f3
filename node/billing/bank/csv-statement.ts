/** Reads a bank's CSV or spreadsheet export. Every cell but the date, amount and currency is searched as text. */
import { detectDateOrder } from '../../tables/date-order.ts';
import { isMissing } from '../../tables/numbers.ts';
import { type Grid, type Row, TableError, textAt, wordsOf } from '../../tables/table.ts';
import { type DateOrder, parseTimeCell } from '../../tables/timestamps.ts';
import { centsIn } from '../lists.ts';
import { isDate, recogniseLayout } from './csv-headerless.ts';
import { type Columns, currencyInHeading, findColumns, findHeader } from './csv-headings.ts';
import { validIban } from './identifiers.ts';
import { findReasonCode, type ReturnDetails, readReturnText, splitFee } from './returns.ts';
import type { BankStatement, BankTransaction } from './transaction.ts';

const IS_DEBIT = /^(?:s|soll|d|dr|debit|dbit|dare|af|belastung|ausgang|addebito|uscita)$/i;
/** Money out for the payer, but money in for the community that collects it. */
const IS_UNCLEAR = /^lastschrift$/i;
const IS_CREDIT = /^(?:h|haben|c|cr|credit|crdt|a|avere|bij|gutschrift|eingang|accredito|entrata)$/i;
const NOT_BOOKED =
  /^(?:pending|reverted|declined|(?:umsatz )?vorgemerkt|non contabilizzato|da contabilizzare)$/i;
const IBAN = /\b[A-Z]{2}\d\d(?: ?[A-Z\d]{4}){2,7}(?: ?[A-Z\d]{1,3})?\b/g;
const ACCOUNT_LABEL = /^(?:iban|(?:giro)?konto(?:nummer)?|account(?: number)?|conto(?: corrente)?|compte)$/;

interface Table {
  readonly layout: string;
  readonly warning?: string | undefined;
  readonly header: Row;
  readonly columns: Columns;
  readonly above: readonly Row[];
  readonly below: readonly Row[];
}

function findTable({ rows }: Grid): Table {
  const found = findHeader(rows);
  if (found !== null) {
    const { position, columns } = found;
    const header = rows[position]!;
    const layout = header.cells.map((cell) => wordsOf(String(cell))).join('|');
    return { layout, header, columns, above: rows.slice(0, position), below: rows.slice(position + 1) };
  }

  const layout = recogniseLayout(rows);
  if (layout === null)
    throw new TableError(
      0,
      'no row names a date and an amount column, and the values do not show which they are',
      'write the headings "date" and "amount" (or "credit" and "debit") above those columns, or download CAMT.053',
    );
  const { name, headings, warning } = layout;
  const header = { line: 0, cells: headings };
  return { layout: name, warning, header, columns: findColumns(header), above: [], below: rows };
}

/** An unquoted separator shifts the cells after it. Only Livebank's last column runs on by design. */
function checkWidths({ header, below }: Table, { separator }: Grid): void {
  if (separator !== ',' && wordsOf(String(header.cells.at(-1))) === 'umsatztext') return;

  const wide = below.find(({ cells }) => cells.length > (header.fields ?? Number.POSITIVE_INFINITY));
  if (wide)
    throw new TableError(
      wide.line,
      'the row has more cells than the header',
      'quote cells that contain the separator',
    );
}

function findOwnAccounts({ above, below, columns }: Table): string[] {
  const labelled = above.filter((row) => ACCOUNT_LABEL.test(wordsOf(textAt(row, 0))));
  const texts = [
    ...labelled.map((row) => textAt(row, 1).replace(/^=/, '')),
    ...below.map((row) => textAt(row, columns.ownAccount)),
  ];
  return [...new Set(texts.flatMap((text) => validIban(text) ?? []))];
}

/** A column that marks unsigned amounts as credit or debit; -1 if there is none. Throws if it marks only some. */
function directionColumn(header: Row, all: readonly Row[], amount: number): number {
  const rows = all.filter((row) => /[1-9]/.test(textAt(row, amount)));
  if (rows.length === 0 || rows.some((row) => /[-−–(]/.test(textAt(row, amount)))) return -1;
  const columns = [...header.cells.keys()];
  const isMarked = (row: Row, column: number) =>
    [IS_DEBIT, IS_CREDIT].some((mark) => mark.test(textAt(row, column)));
  const has = (column: number, mark: RegExp) => rows.some((row) => mark.test(textAt(row, column)));
  const complete = columns.filter((column) => rows.every((row) => isMarked(row, column)));
  const decided = complete.find((column) => has(column, IS_DEBIT));
  if (decided !== undefined) return decided;
  const partial = columns.find(
    (column) => has(column, IS_DEBIT) || (complete.length === 0 && has(column, IS_UNCLEAR)),
  );
  if (partial === undefined) return -1;
  throw new TableError(
    rows.find((row) => !isMarked(row, partial))!.line,
    `no amount has a sign, and "${textAt(header, partial)}" does not say whether this one came in or went out`,
    'write "credit" or "debit" in every row of that column, or download CAMT.053',
  );
}

function signedCents(
  row: Row,
  { amount, credit, debit }: Columns,
  direction: number,
  currency: string,
): number {
  const read = (column: number) =>
    isMissing(textAt(row, column)) ? 0 : centsIn(row, textAt(row, column), currency);
  if (amount < 0) return read(credit) - Math.abs(read(debit));
  return IS_DEBIT.test(textAt(row, direction)) ? 0 - read(amount) : read(amount);
}

/** A total or a balance has no date. A row with anything else in that cell may be a payment, and is not skipped. */
function isBooking(row: Row, columns: Columns): boolean {
  const text = textAt(row, columns.date);
  if (isDate(text)) return true;
  const hasAmount = [columns.amount, columns.credit, columns.debit].some((column) =>
    /\d/.test(textAt(row, column)),
  );
  if (!hasAmount || !/\d/.test(text)) return false;
  throw new TableError(
    row.line,
    `"${text}" is not a date`,
    'write it as 2027-04-15, or give a format such as DDMMYYYY',
    'timeFormat',
  );
}

function readReturn(
  row: Row,
  columns: Columns,
  { text, cents }: BankTransaction,
  currency: string,
): ReturnDetails {
  const readSize = (column: number): number =>
    /[1-9]/.test(textAt(row, column)) ? Math.abs(centsIn(row, textAt(row, column), currency)) : 0;
  const inText = readReturnText(text, cents);
  const reason = textAt(row, columns.returnReason);
  const [returnedCents, feeCents] = [readSize(columns.returnedAmount), readSize(columns.returnFee)];
  if (!inText.isReturn && isMissing(reason) && returnedCents + feeCents === 0) return {};

  const returnReason = findReasonCode(reason.toUpperCase());
  const originalSizeCents =
    returnedCents || readSize(columns.originalAmount) || Math.sign(cents) * (cents + feeCents);
  return {
    ...inText,
    isReturn: true,
    ...(returnReason && { returnReason }),
    ...splitFee(cents, originalSizeCents),
  };
}

function describe(row: Row, usedColumns: readonly number[]): Pick<BankTransaction, 'text' | 'ibans'> {
  const cells = row.cells.filter((cell, column) => cell !== '' && !usedColumns.includes(column)).map(String);
  return {
    text: cells.join(' | '),
    ibans: cells
      .flatMap((cell) => [cell, ...(cell.match(IBAN) ?? [])])
      .flatMap((text) => validIban(text) ?? []),
  };
}

/** The undated rows that itemise a collective entry, by that entry's row. */
function findParts({ below, columns }: Table): Map<Row, Row[]> {
  const byEntry = new Map<Row, Row[]>();
  let parts: Row[] = [];
  for (const row of below) {
    if (textAt(row, columns.date) !== '') {
      parts = [];
      byEntry.set(row, parts);
    } else if (textAt(row, columns.partAmount) !== '') parts.push(row);
  }
  return byEntry;
}

/** `usualCurrency` applies to rows that name none. Throws TableError. */
export function parseCsvStatement(grid: Grid, usualCurrency: string, dateOrder?: DateOrder): BankStatement {
  const table = findTable(grid);
  const { layout, warning, header, columns, below } = table;
  checkWidths(table, grid);

  const booked = below.filter(({ cells }) => !cells.some((cell) => NOT_BOOKED.test(String(cell))));
  const rows = booked.filter((row) => isBooking(row, columns));
  const dates = rows.map((row) => parseTimeCell(textAt(row, columns.date))!.start.date!);
  const order = detectDateOrder(
    { rows, column: columns.date, name: textAt(header, columns.date), dates },
    dateOrder,
  );

  const direction = directionColumn(header, rows, columns.amount);
  const used = [columns.date, columns.amount, columns.credit, columns.debit, columns.currency, direction];
  const tableCurrency = currencyInHeading(
    textAt(header, columns.amount < 0 ? columns.credit : columns.amount),
  );
  const partRows = findParts(table);

  const transactions = rows.flatMap((row, i) => {
    const currency =
      textAt(row, columns.currency)
        .replace(/^(?:€|euro)$/i, 'EUR')
        .toUpperCase() || tableCurrency;
    const unit = currency ?? usualCurrency;
    const date = new Date(dates[i]![order]).toISOString().slice(0, 10);
    const entry = {
      date,
      cents: signedCents(row, columns, direction, unit),
      currency,
      ...describe(row, used),
    };

    const parts = partRows.get(row)!.map((part) => ({
      ...entry,
      cents: Math.sign(entry.cents) * Math.abs(centsIn(part, textAt(part, columns.partAmount), unit)),
      ...describe(part, [columns.partAmount]),
    }));
    if (parts.length > 0 && parts.reduce((sum, { cents }) => sum + cents, 0) === entry.cents) return parts;
    return { ...entry, ...readReturn(row, columns, entry, unit) };
  });
  const pending = below.length - booked.length;
  return { layout, accounts: findOwnAccounts(table), transactions, pending, ...(warning && { warning }) };
}
