/** Reads a bank's CSV or spreadsheet export. Every cell but the date, amount and currency is searched as text. */
import type { BankOptions } from '../../../inputs/community/file/bank-choices.ts';
import { createOrderProver } from '../../../inputs/tables/date-order.ts';
import { type DecimalMark, isMissing } from '../../../inputs/tables/numbers.ts';
import { type Grid, type Row, TableError, textAt, wordsOf } from '../../../inputs/tables/table.ts';
import { sumCents } from '../cents.ts';
import { centsIn, findDecimalMark } from '../list-amounts.ts';
import { readDays } from '../list-rows.ts';
import { dropCollectiveParts, warnOfUnsignedParts } from './collective-rows.ts';
import { isBalanceRow, isTotalRow, readBalance } from './csv-balance-rows.ts';
import {
  checkRunningBalance,
  checkTotal,
  countBreaks,
  type EndBalances,
  findEndBalances,
  type ReadRow,
} from './csv-balances.ts';
import {
  checkReturns,
  checkSavedSign,
  checkUnmarked,
  findDirectionColumn,
  hasSign,
  isListed,
  readMark,
} from './csv-directions.ts';
import { describeReading, type TableReading } from './csv-guess.ts';
import { isDate } from './csv-headerless.ts';
import { type Columns, currencyInHeading } from './csv-headings.ts';
import { selectBooked } from './csv-status.ts';
import { type BankTable, checkFilled, findBankTable, nameColumn } from './csv-table.ts';
import { validIban } from './identifiers.ts';
import { findReasonCode, type ReturnDetails, readReturnText, splitFee } from './returns.ts';
import { type BankStatement, type BankTransaction, hashRow } from './transaction.ts';

const IBAN = /\b[A-Z]{2}\d\d(?: ?[A-Z\d]{4}){2,7}(?: ?[A-Z\d]{1,3})?\b/g;
const ACCOUNT_LABEL = /^(?:iban|(?:giro)?konto(?:nummer)?|account(?: number)?|conto(?: corrente)?|compte)$/;

/** A table with the decimal mark that its amounts show, by which `1.450` is read. */
type MarkedTable = BankTable & { readonly mark: DecimalMark | undefined };

const AMOUNT_ROLES = [
  'amount',
  'credit',
  'debit',
  'balance',
  'fee',
  'returnedAmount',
  'returnFee',
  'originalAmount',
  'partAmount',
] as const;

function findOwnAccounts({ above, below, columns }: BankTable): string[] {
  const labelled = above.filter((row) => ACCOUNT_LABEL.test(wordsOf(textAt(row, 0))));
  const texts = [
    ...labelled.map((row) => textAt(row, 1).replace(/^=/, '')),
    ...below.map((row) => textAt(row, columns.ownAccount)),
  ];
  return [...new Set(texts.flatMap((text) => validIban(text) ?? []))];
}

/** The factor from the number in the amount column to the money received. */
function signOf(row: Row, { direction }: Columns, options: BankOptions): number {
  if (direction >= 0) return readMark(textAt(row, direction), options) || 1;
  return options.creditSign === 'negative' ? -1 : 1;
}

const readCents = (row: Row, column: number, currency: string, mark: MarkedTable['mark']): number =>
  isMissing(textAt(row, column)) ? 0 : centsIn(row, textAt(row, column), currency, mark);

function signedCents(
  row: Row,
  { columns, mark }: MarkedTable,
  options: BankOptions,
  currency: string,
): number {
  const { amount, credit, debit, direction } = columns;
  const read = (column: number) => readCents(row, column, currency, mark);
  if (amount < 0) return read(credit) - Math.abs(read(debit));

  const cents = read(amount);
  const sign = signOf(row, columns, options);
  if (direction < 0 || cents >= 0) return sign * cents + 0;
  if (sign < 0) return cents;
  throw new TableError(
    row.line,
    `"${textAt(row, amount)}" has a minus, but "${textAt(row, direction)}" marks it as money in`,
    'if the signs are right, give --direction-column none',
  );
}

/**
 * Takes entries whose debits are all money out, and turns the refunds among them into money in. Banks write debits with
 * either sign, and a refund with the other. Throws TableError if neither the options nor the balances say which.
 */
function signDebits(
  { header, columns, mark }: MarkedTable,
  entries: readonly ReadRow[],
  usualCurrency: string,
  { debitSign }: BankOptions,
  countOwnBreaks: (some: readonly ReadRow[]) => number,
): readonly ReadRow[] {
  if (columns.amount >= 0) return entries;

  const debits = entries.map(({ row, currency }) =>
    readCents(row, columns.debit, currency ?? usualCurrency, mark),
  );
  const applySign = (sign: number) =>
    entries.map((entry, i) => ({ ...entry, cents: entry.cents + Math.abs(debits[i]!) - sign * debits[i]! }));
  if (debitSign !== undefined) return applySign(debitSign === 'positive' ? 1 : -1);

  const [plus, minus] = [1, -1].map((sign) => entries[debits.findIndex((cents) => sign * cents > 0)]?.row);
  if (plus === undefined || minus === undefined) return entries;

  const ifPositive = countOwnBreaks(applySign(1));
  const ifNegative = countOwnBreaks(applySign(-1));
  if (countOwnBreaks(entries) < Math.min(ifPositive, ifNegative)) return entries;
  if (ifPositive !== ifNegative) return applySign(ifPositive < ifNegative ? 1 : -1);

  throw new TableError(
    minus.line,
    `"${nameColumn(header, columns.debit)}" has amounts with and without a minus, and no balance shows which are money out`,
    `if ${textAt(plus, columns.debit)} on line ${plus.line} went out, give --debit-sign positive. If it came in, give --debit-sign negative`,
  );
}

/** A total has no date. A row with anything else in that cell may be a payment, and is not skipped. */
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
  { columns, mark }: MarkedTable,
  { text, cents }: BankTransaction,
  currency: string,
): ReturnDetails {
  const readSize = (column: number): number =>
    /[1-9]/.test(textAt(row, column)) ? Math.abs(readCents(row, column, currency, mark)) : 0;
  const inText = readReturnText(text, cents);
  const reason = textAt(row, columns.returnReason);
  const returnedCents = readSize(columns.returnedAmount);
  const feeCents = readSize(columns.returnFee);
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
function findParts({ below, columns }: BankTable): Map<Row, Row[]> {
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

function readRows(table: MarkedTable, rows: readonly Row[], usualCurrency: string, options: BankOptions) {
  const { header, columns } = table;
  const warnings: string[] = [];
  const { days, order, isAmbiguous } = readDays(
    { rows, column: columns.date, name: textAt(header, columns.date), warn: (text) => warnings.push(text) },
    options.dateOrder ?? createOrderProver(table.below, columns.date)(rows),
  );
  const tableCurrency = currencyInHeading(
    textAt(header, columns.amount < 0 ? columns.credit : columns.amount),
  );

  const entries = rows.map((row, i): ReadRow => {
    const currency =
      textAt(row, columns.currency)
        .replace(/^(?:€|euro)$/i, 'EUR')
        .toUpperCase() || tableCurrency;
    const date = days[i]!;
    return { row, date, cents: signedCents(row, table, options, currency ?? usualCurrency), currency };
  });
  const isOrderShown = /^\d\d?[/-]/.test(textAt(rows[0] ?? header, columns.date)) && isAmbiguous;
  // A saved order would silence the warning for later files.
  return { entries, warnings, dateOrder: isOrderShown && warnings.length === 0 ? order : undefined };
}

function listTransactions(
  table: MarkedTable,
  entries: readonly ReadRow[],
  usualCurrency: string,
): BankTransaction[] {
  const { columns } = table;
  const { date, amount, credit, debit, currency, direction, partAmount } = columns;
  const used = [date, amount, credit, debit, currency, direction];
  const partRows = findParts(table);

  return entries.flatMap(({ row, ...read }) => {
    const unit = read.currency ?? usualCurrency;
    const entry = { ...read, ...describe(row, used), row: hashRow(row) };

    const parts = partRows.get(row)!.map((part) => ({
      ...entry,
      cents: Math.sign(entry.cents) * Math.abs(centsIn(part, textAt(part, partAmount), unit, table.mark)),
      ...describe(part, [partAmount]),
      row: hashRow(row, part),
    }));
    if (parts.length > 0 && sumCents(parts) === entry.cents) return parts;
    return { ...entry, ...readReturn(row, table, entry, unit) };
  });
}

/** An amount without a day may be a payment, as in a sheet that has lost its merged cells. */
function warnOfUndated({ columns }: BankTable, entries: readonly ReadRow[], others: readonly Row[]) {
  const { date, amount, credit, debit } = columns;
  const sides = [entries, entries.filter(({ cents }) => cents > 0), entries.filter(({ cents }) => cents < 0)];
  const totals = sides.map((side) => Math.abs(sumCents(side)));

  const undated = others.filter((row) => {
    const amounts = [amount, credit, debit].flatMap((column) => readBalance(textAt(row, column)) || []);
    if (textAt(row, date) !== '' || amounts.length === 0 || isBalanceRow(row)) return false;
    if (row.merged?.[date] !== undefined) return true;
    if (isTotalRow(row)) return false;

    const isBare = row.cells.filter(Boolean).length === amounts.length;
    return !isBare || amounts.some((cents) => !totals.includes(Math.abs(cents)));
  });
  if (undated.length === 0) return [];

  return [
    `${undated.length} row(s) without a date of their own are taken for totals and not booked, from line ${undated[0]!.line}. Give each payment its date`,
  ];
}

/** `others` are the booked rows that are no entries. Throws TableError if the table contradicts its reading. */
function checkReading(
  table: BankTable,
  entries: readonly ReadRow[],
  others: readonly Row[],
  ends: EndBalances,
  options: BankOptions,
  isSignSaved: boolean,
) {
  const { date, amount, credit, debit, direction } = table.columns;
  const rows = entries.map(({ row }) => row);
  const warnings: string[] = [];
  const warnOf = (some: readonly Row[], what: string) => {
    if (some.length > 0)
      warnings.push(`${some.length} dated row(s) ${what} are not booked, from line ${some[0]!.line}`);
  };

  const isChecked = options.checkBalance !== false;
  const hasTotal = isChecked && checkTotal(entries, ends, warnings);
  const isProven = (isChecked && checkRunningBalance(table, entries, warnings)) || hasTotal;
  const isDatedBalance = (row: Row) => isDate(textAt(row, date)) && isBalanceRow(row);
  if (!hasTotal) warnOf(others.filter(isDatedBalance), 'that state a balance');

  const lacksAmount = (row: Row) => [amount, credit, debit].every((column) => isMissing(textAt(row, column)));
  warnOf(rows.filter(lacksAmount), 'without an amount');

  if (!isProven)
    warnings.push(...warnOfUndated(table, entries, others), ...warnOfUnsignedParts(table, entries));

  const isSigned = rows.some((row) => hasSign(textAt(row, amount)));
  const isUnmarked = amount >= 0 && direction < 0 && !isSigned && !isProven;
  const isAssumed = isUnmarked && options.creditSign === undefined;
  if (isAssumed || (isUnmarked && isSignSaved)) checkReturns(table, rows, options);
  if (isAssumed) checkUnmarked(table, rows, options);
  else if (isUnmarked && isSignSaved) checkSavedSign(table, rows, options);

  const notes = [
    isProven ? "The statement's balances confirm the amounts." : 'No balances confirm the amounts.',
    ...(isAssumed ? ['No amount has a sign, so all are read as money in.'] : []),
  ];
  return { warnings, notes, isSigned };
}

/** `usualCurrency` applies to rows that name none. Throws TableError. */
export function parseCsvStatement(
  grid: Grid,
  usualCurrency: string,
  options: BankOptions = {},
  isSignSaved = false,
): BankStatement & { readonly reading: TableReading } {
  const found = findBankTable(grid, options);
  const isSkipped = (row: Row) =>
    isBalanceRow(row) || row.cells.some((cell) => isListed(options.skipRows, String(cell)));
  const { booked, pending, warnings: ofStatus } = selectBooked(found, isSkipped, options);
  const rows = new Set(booked.filter((row) => !isSkipped(row) && isBooking(row, found.columns)));
  checkFilled(found, [...rows]);

  const direction = findDirectionColumn(found, [...rows], options);
  const amountColumns = AMOUNT_ROLES.map((role) => found.columns[role]);
  const mark = findDecimalMark(found.below, amountColumns);
  const table = { ...found, columns: { ...found.columns, direction }, mark };
  const { entries: all, dateOrder, warnings: ofDates } = readRows(table, [...rows], usualCurrency, options);
  const others = booked.filter((row) => !rows.has(row));
  const ends = findEndBalances(table, others, (row) => signOf(row, table.columns, options));
  const countOwnBreaks = (some: readonly ReadRow[]) =>
    options.checkBalance === false ? 0 : countBreaks(table, some, ends);
  const { entries: wholes, warnings: ofParts } = dropCollectiveParts(table, all, countOwnBreaks);
  const entries = signDebits(table, wholes, usualCurrency, options, countOwnBreaks);
  const { warnings, notes, isSigned } = checkReading(table, entries, others, ends, options, isSignSaved);

  const reading = describeReading(table, entries, notes);
  const shown: BankOptions = {
    ...(dateOrder && { dateOrder }),
    ...(isSigned && direction < 0 && { creditSign: 'positive' }),
  };
  const warning = [table.warning ?? [], ofStatus, ofDates, ofParts, warnings].flat().join('; ');
  return {
    layout: table.layout,
    accounts: findOwnAccounts(table),
    transactions: listTransactions(table, entries, usualCurrency),
    pending,
    ...(warning && { warning }),
    reading: { ...reading, options: { ...shown, ...options, ...reading.options } },
  };
}
