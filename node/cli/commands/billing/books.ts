/** Helpers for the commands that take `--community`: locating the books and printing. */
import { dirname, join } from 'node:path';
import { readCommunityFile } from '../../../inputs/community/file/read.ts';
import { bindAccounts } from '../../../outputs/billing/books/bind-accounts.ts';
import { checkBookmark, locateBookmark } from '../../../outputs/billing/books/bookmark.ts';
import { readBooks } from '../../../outputs/billing/books/journal.ts';
import { listWriteOffWarnings } from '../../../outputs/billing/checks/write-offs.ts';
import { checkOwner } from '../../../outputs/billing/invoices/close.ts';
import type { IssueRequest } from '../../../outputs/billing/invoices/issue.ts';
import { type Draft, openDraft } from '../../../outputs/billing/payments/draft.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printWarning } from '../../output.ts';

export interface BooksOptions {
  community: string;
  books?: string | undefined;
  /** Alias of `books`. */
  out?: string | undefined;
  json: boolean;
}

/**
 * The books default to `billing` beside the community file. `closing` is the month that the command closes or previews.
 * Throws CONFIG_INVALID, BILLING_FILE, BILLING_MISMATCH.
 */
export function openBooks(
  { community, out, books = out, undo }: BooksOptions & { undo?: string | undefined },
  closing?: string,
): IssueRequest {
  if ((out ?? books) !== books)
    throw usageError('--out and --books both name the folder of the books', 'give one of them');

  const source = readCommunityFile(community);
  const opened = {
    ...readBooks(books ?? join(dirname(community), 'billing')),
    bookmarkPath: locateBookmark(community),
  };
  const request = { source: bindAccounts(source, opened), books: opened, nowMs: Date.now() };
  checkOwner(request);
  printWarnings(checkBookmark(request.books, closing));

  // A close prints these with the month's other warnings.
  if (closing === undefined) printWarnings(source.copyWarnings ?? []);

  // An undo is the remedy that this warning names.
  if (undo === undefined) printWarnings(listWriteOffWarnings(request));
  return request;
}

export function printWarnings(warnings: readonly string[]): void {
  for (const warning of new Set(warnings)) printWarning(warning);
}

/** A draft of the next journal entry. Throws USAGE if no month is closed. */
export function openClosedBooks(args: BooksOptions): Draft {
  const draft = openDraft(openBooks(args));
  if (draft.books.entries.length > 0) return draft;
  throw usageError(
    `there are no books in ${draft.books.dir}`,
    'close a month first, or give its folder with --books',
  );
}
