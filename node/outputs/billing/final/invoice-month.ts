/** Reads a chain month for its invoices, and guards against billing it twice or before it is booked. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { localDayStartUtcMs } from '../../../platform/time/local-time.ts';
import { isSameTimeZone } from '../../../platform/time/time-zone.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { listIssues, readBooks } from '../books/journal.ts';
import { billingError } from '../errors.ts';
import { findLatestInvoices, type IssueRequest } from '../invoices/issue.ts';
import type { Register } from '../lists.ts';
import type { MonthData } from '../model/totals.ts';
import { type Period, stepTime } from '../period.ts';
import { RECORD_FILE } from '../statements/documents.ts';
import { unknownBookingText } from './booking.ts';
import type { ChainSource } from './chain-month.ts';
import { History } from './history.ts';
import { invoiceData } from './invoice-data.ts';
import { NO_FILES } from './official-steps.ts';
import { listRecordedMonths } from './records.ts';
import { bookedRecord, postingsOf } from './settle-month.ts';
import { type MonthSettlement, type SettleOptions, settlePeriodAgain } from './settlement.ts';

/** The directory in which `billing reconcile` stored the official data of the month, or else of other months. */
function findRecordsDir({ books }: IssueRequest, own: string | null, month: string): string {
  const inBooks = listRecordedMonths(books.dir);
  const inOwn = listRecordedMonths(own);
  const usesBooks = inBooks.includes(month) || (inBooks.length > 0 && !inOwn.includes(month));
  return own === null || usesBooks ? books.dir : own;
}

/** Rejects a close that would bill a period twice or start a second series of invoice numbers. */
function checkBooks({ books, source }: IssueRequest, own: string | null, period: Period): void {
  const { month } = period;
  if (own !== null && books.entries.length === 0 && readBooks(own).entries.length > 0)
    throw billingError(
      'BILLING_MISMATCH',
      `${books.dir} holds no invoices, but ${own} does`,
      `add --books ${shellWord(own)}`,
    );
  const statements = [books.dir, own ?? books.dir]
    .map((dir) => join(dir, month))
    .find((folder) => existsSync(join(folder, RECORD_FILE)));
  if (statements !== undefined)
    throw billingError(
      'BILLING_MISMATCH',
      `${month} was closed as statements in ${statements}`,
      'begin invoices with the next open month; they take over the balances and later corrections',
    );
  const { currency, timeZone } = source.file;
  if (currency !== period.currency || !isSameTimeZone(timeZone, period.timeZone))
    throw billingError(
      'BILLING_MISMATCH',
      `${source.path} is in ${currency} and ${timeZone}, but the chain in ${period.currency} and ${period.timeZone}`,
      "use this community's file",
    );
  const start = stepTime(period, 0).slice(0, 10);
  if ([...findLatestInvoices(books, month).values()].some(({ from }) => from < start))
    throw billingError(
      'BILLING_MISMATCH',
      `${month} was billed from files, and the chain begins on ${start}`,
      'revise it from files too, without naming a node',
    );
}

/** Null if the chain has booked the month's settlement, or there is nothing to book. */
function unbookedText(
  { settled, records, obstacle }: MonthSettlement,
  { recalculate }: SettleOptions,
): string | null {
  const { month } = settled.month.period;
  if (settled.hasUnknownBooking)
    return `${unknownBookingText(settled)}: copy billing/final from the regulator who booked it`;
  if (obstacle !== null) return `${obstacle.message}: ${obstacle.remedy}`;
  if (records.at(-1) !== bookedRecord(settled.month, records))
    return `the latest settlement of ${month} is not on the chain: have it co-signed, or repeat "billing reconcile --book"`;
  return postingsOf(settled).length === 0
    ? null
    : `${month} has differences to book: wattmesh billing reconcile --month ${month} --book${recalculate ? ' --recalculate' : ''}`;
}

/** Settles the month from the stored official data and reports why the result is not final, if so. */
export async function settleFromRecords(history: History, period: Period, options: SettleOptions) {
  const entry = await settlePeriodAgain(history, period, NO_FILES, options);
  if (entry.settled.month.fromStep > period.fromStep)
    throw billingError(
      'BILLING_MISMATCH',
      `${period.month} has steps of protocol 5, which final settlement cannot repeat`,
      'close it as statements, without --community',
    );
  return { ...entry, unbooked: unbookedText(entry, options) };
}

function lateStartWarnings({ books }: IssueRequest, period: Period): string[] {
  const fromMs = localDayStartUtcMs(`${period.month}-01`, period.timeZone);
  if (period.calendarStartMs <= fromMs || listIssues(books, addMonths(period.month, -1)).length === 0)
    return [];
  return [
    `the chain begins at ${stepTime(period, 0)}, so the days before are on no invoice; to include them, bill this month from files`,
  ];
}

interface InvoiceSource {
  readonly chain: ChainSource;
  /** The node's own billing folder, if its data folder is known. */
  readonly ownDir: string | null;
  readonly register: Register;
  readonly acceptsEstimates: boolean;
  readonly recalculate: boolean | undefined;
}

export interface InvoiceMonth extends Awaited<ReturnType<typeof settleFromRecords>> {
  readonly data: MonthData;
  readonly recordsDir: string;
}

/** Throws BILLING_MISMATCH. */
export async function readInvoiceMonth(
  request: IssueRequest,
  month: string,
  { chain, ownDir, register, acceptsEstimates, recalculate }: InvoiceSource,
): Promise<InvoiceMonth> {
  const period = await chain.client.call('billing_getPeriod', { month });
  checkBooks(request, ownDir, period);

  const recordsDir = findRecordsDir(request, ownDir, month);
  const invoicedRoot = listIssues(request.books, month).at(-1)?.root;
  const history = new History(chain, recordsDir);
  const entry = await settleFromRecords(history, period, { recalculate, invoicedRoot });

  const data = invoiceData(request, entry.settled, register, acceptsEstimates);
  const errors = [...data.errors, ...(entry.unbooked === null ? [] : [entry.unbooked])];
  const warnings = [...data.warnings, ...entry.notices, ...lateStartWarnings(request, period)];
  return { ...entry, recordsDir, data: { ...data, errors, warnings } };
}

/** For a month that has ended. Throws BILLING_PENDING, BILLING_DATA. */
export function requireClosable({ data, unbooked }: InvoiceMonth): void {
  if (unbooked !== null)
    throw billingError('BILLING_PENDING', unbooked, 'nothing was written; close the month afterwards');
  if (data.missing.length === 0) return;

  const remedy =
    'Book the missing data with "billing reconcile FILES --book", or bill the gaps unshared with --estimate chain. The invoice will say so, and official data can still correct it.';
  throw billingError(
    'BILLING_DATA',
    `the data of ${data.totals.month} are incomplete; nothing was written`,
    [...data.missing.map((line) => `  ${line}`), remedy].join('\n'),
  );
}
