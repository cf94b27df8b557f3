/** Closes or revises a month in the books. Billing from files and from a chain both end here. */

import { existsSync } from 'node:fs';
import type { CommunityFile } from '../../../inputs/community/file/schema.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import type { WattmeshError } from '../../../platform/util/errors.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { appendEntry, type Books, listClosedMonths, listIssues, readBooks } from '../books/journal.ts';
import { buildLedger } from '../books/ledger.ts';
import { readRecipient } from '../books/parties.ts';
import { billingError } from '../errors.ts';
import type { Issue } from '../model/invoice.ts';
import type { MonthData } from '../model/totals.ts';
import { deriveBankFiles, updateBankFiles } from './bank-files.ts';
import { issueFolder, writeDocuments } from './documents.ts';
import type { IssueRequest } from './issue.ts';

/** Whether the books are empty or this community's: its name or a member must match. */
export function isOwner(file: CommunityFile, books: Books): boolean {
  const last = listIssues(books).at(-1);
  if (last === undefined || last.community === file.name) return true;

  // Any community has a member number 1, so a numbered account counts by its name.
  const listed = new Set(
    file.members
      .flatMap((member) => [member.account ?? member.name, readRecipient(member).name])
      .map((name) => name.normalize().trim()),
  );
  return last.invoices.some(({ account, memberNumber, recipient }) =>
    listed.has(account === memberNumber ? recipient.name.normalize().trim() : account),
  );
}

/** Throws BILLING_MISMATCH for the books of another community. */
export function checkOwner({ books, source: { file } }: IssueRequest): void {
  if (isOwner(file, books)) return;
  throw billingError(
    'BILLING_MISMATCH',
    `${books.dir} holds the books of "${listIssues(books).at(-1)!.community}"`,
    'choose another folder with --books',
  );
}

/** Checks that months close in order and in one currency. Throws BILLING_ORDER, BILLING_MISMATCH. */
export function checkOrder({ books, source, nowMs }: IssueRequest, month: string): void {
  const last = listIssues(books).at(-1);
  if (last === undefined) return;

  const { currency, timeZone } = source.file;
  if (last.terms.currency !== currency)
    throw billingError(
      'BILLING_MISMATCH',
      `the books in ${books.dir} are in ${last.terms.currency}, not ${currency}`,
      'use another folder',
    );

  // Numbers run without gaps within the year of issue, so issue dates must not go back.
  const today = localDateAt(nowMs, timeZone);
  if (today < last.issueDate)
    throw billingError(
      'BILLING_ORDER',
      `today is ${today}, but the last invoice is dated ${last.issueDate}`,
      "check this computer's clock",
    );

  // Months close in order, because each invoice starts from the balance after the one before.
  const months = listClosedMonths(books);
  const next = addMonths(months.at(-1)!, 1);
  if (month === next || months.includes(month)) return;

  if (month > next)
    throw billingError('BILLING_ORDER', `${next} is not closed yet`, `close it first, with --month ${next}`);
  throw billingError(
    'BILLING_ORDER',
    `the books in ${books.dir} begin with ${months[0]}`,
    `an earlier month cannot be added. If nothing was mailed or uploaded, delete ${books.dir} and ${books.bookmarkPath}, and close ${month} first. Otherwise bill its amounts as one-off "charges" of the next month`,
  );
}

/** Updates the bank files, then writes the folders of a month that a crash or a deletion left missing. Says what changed. */
export async function restoreDocuments(books: Books, month: string): Promise<string[]> {
  const changes = updateBankFiles(books);

  const ledger = buildLedger(books);
  for (const issue of listIssues(books, month)) {
    if (await writeDocuments(books.dir, issue, deriveBankFiles(ledger, issue)))
      changes.push(
        `Wrote the missing ${issueFolder(books.dir, issue)} from the journal. Upload any SEPA file in it that your bank does not have yet.`,
      );
  }

  // A restored folder may lack withdrawn orders, whose originals are then kept too.
  return [...changes, ...updateBankFiles(books)];
}

/**
 * Books an issue from `prepareIssue`, then writes its documents. An issue without invoices changes nothing.
 * Throws BILLING_ORDER, BILLING_MISMATCH, BILLING_PENDING.
 */
export async function commitIssue(request: IssueRequest, issue: Issue): Promise<Books> {
  if (issue.invoices.length === 0) return request.books;
  checkOrder(request, issue.month);

  const { dir } = request.books;
  // A concurrent close creates the folder too, but after its journal entry, which `appendEntry` reports.
  if (existsSync(issueFolder(dir, issue)) && readBooks(dir).entries.length === request.books.entries.length) {
    throw billingError(
      'BILLING_MISMATCH',
      `${issueFolder(dir, issue)} exists, but the journal in ${dir} does not list it`,
      'restore the journal from a backup, or use another folder if these are not the books of this community',
    );
  }

  const books = await appendEntry(request.books, issue);
  await writeDocuments(dir, issue, deriveBankFiles(buildLedger(books), issue));
  return books;
}

const MAX_LISTED = 20;
const ERROR_REMEDY = 'Correct the data or the community file, and repeat the command.';
export const MISSING_REMEDY =
  'Add the missing downloads (--readings FOLDER reads a whole folder), or set "joined" or "left" for the member. To bill anyway, add --estimate similar-days or --estimate zero; the invoice will say so. A first month can start late with --from DATE.';

function refuseData(month: string, problem: string, lines: readonly string[], remedy: string): WattmeshError {
  const listed = lines.slice(0, MAX_LISTED).map((line) => `  ${line}`);
  if (lines.length > MAX_LISTED)
    listed.push(`  and ${lines.length - MAX_LISTED} more; "billing preview" lists all`);

  const message = `the meter data of ${month} are ${problem}; nothing was written`;
  return billingError('BILLING_DATA', message, [...listed, remedy].join('\n'));
}

/** Checks that the month is over and its data are complete. Throws BILLING_NOT_FINAL, BILLING_DATA. */
export function checkComplete(data: MonthData): void {
  const { totals, isOver, missing, errors, stop } = data;
  const { month } = totals;
  if (!isOver)
    throw billingError('BILLING_NOT_FINAL', `${month} is not over`, 'use "billing preview" until it is');

  if (stop !== undefined)
    throw billingError('BILLING_DATA', `${stop.message}; nothing was written`, stop.remedy);

  if (errors.length > 0) throw refuseData(month, 'unreadable or implausible', errors, ERROR_REMEDY);
  if (missing.length > 0) throw refuseData(month, 'incomplete', missing, data.remedy ?? MISSING_REMEDY);
}
