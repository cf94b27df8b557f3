/** Checks that the books are the community's only ones, and up to date. */

import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { listMarkedFolders, TRIAL_ADVICE } from '../books/bookmark.ts';
import {
  type Books,
  type Entry,
  findLastNumber,
  isTrialEntry,
  listIssues,
  readBooks,
} from '../books/journal.ts';
import { buildLedger, type EntryState, isInSuspense } from '../books/ledger.ts';
import { isOwner } from '../invoices/close.ts';
import type { IssueRequest } from '../invoices/issue.ts';
import type { Issue } from '../model/invoice.ts';
import { findNumbers } from '../payments/clues.ts';
import type { Finding } from './finding.ts';

const keepBooks = (folders: readonly string[]): string[] =>
  folders.filter((dir) => existsSync(join(dir, 'journal', '000001'))).map((dir) => realpathSync(dir));

/** The community's other books: those in its bookmark, and those beside its file. */
function listOtherBooks({ source, books }: IssueRequest): Books[] {
  if (books.bookmarkPath === undefined) return [];

  const home = dirname(source.path);
  const marked = keepBooks(listMarkedFolders(books.bookmarkPath));
  const folders = [...marked, ...keepBooks(readdirSync(home).map((name) => join(home, name)))];
  const own = existsSync(books.dir) ? realpathSync(books.dir) : null;

  return [...new Set(folders)].flatMap((dir) => {
    try {
      const other = readBooks(dir);
      // Two communities in one folder can both have a "Flat 1".
      const isSame = marked.includes(dir)
        ? isOwner(source.file, other)
        : listIssues(other).some(({ community }) => community === source.file.name);
      return dir !== own && isSame ? { ...other, dir: relative('.', dir) } : [];
    } catch (error) {
      // A damaged copy may lie beside the books that were restored in its place.
      if (error instanceof WattmeshError) return [];
      throw error;
    }
  });
}

/** Equal for the entries that one command writes to two sets of books, whenever it runs. */
function identifyEntry(entry: Entry): string {
  if (entry.kind === 'issue') return `${entry.month} ${entry.revision}`;
  return (entry.kind === 'money' ? entry.records : entry.payments).map(({ id }) => id).join();
}

function compareBooks(books: Books, other: Books, month: string): Finding[] {
  const own = new Set(books.entries.map(identifyEntry));
  const added = other.entries.filter((entry) => !own.has(identifyEntry(entry)));
  const isClosed = listIssues(other, month).length > 0;

  if (isClosed && added.every((entry) => isTrialEntry(other, entry, month))) {
    const message = `${month} is also closed in ${other.dir}, which counts as a trial because nothing was mailed or paid`;
    return [{ level: 'warning', message, remedy: `${TRIAL_ADVICE}, and delete the other folder` }];
  }

  const remedy = `use --books ${shellWord(other.dir)} (--out names the books too). If those were only a trial, delete or move them`;
  if (books.entries.length === 0) {
    const message = `${books.dir} would start second books beside ${other.dir}, which reach invoice ${findLastNumber(other)}`;
    return [{ level: 'stop', message, remedy }];
  }
  if (isClosed) {
    const message = `${month} is already closed in ${other.dir}, a second set of books beside ${books.dir}`;
    return [{ level: 'stop', message, remedy }];
  }

  // These books may be a trial that was left behind.
  if (!added.some((entry) => entry.kind === 'money' && entry.revises === undefined)) return [];
  return [{ level: 'doubt', message: `${other.dir} holds payments that ${books.dir} lacks`, remedy }];
}

/** A month must not be closed in two places, and new books would reuse numbers and drop the open balances. */
export function checkSecondBooks(request: IssueRequest, { month, revision }: Issue): Finding[] {
  return revision > 1
    ? []
    : listOtherBooks(request).flatMap((other) => compareBooks(request.books, other, month));
}

/** A bank entry that quotes a document before its issue shows that the books are an old copy. */
export function checkLostMonths({ books, rebuild }: IssueRequest, { invoices, month }: Issue): Finding[] {
  // A month that was first closed before the turn of the year had that year's numbers.
  const [year, count] = findLastNumber(books)?.split('-') ?? [];
  const lost = invoices.flatMap(({ number }, i) => [
    number,
    `${year}-${String(Number(count) + i + 1).padStart(5, '0')}`,
  ]);
  const findQuoted = ({ text }: EntryState) => findNumbers(text).find((quoted) => lost.includes(quoted));
  // A stranger's own invoice can have the same number.
  const isOurs = ({ text, cents, ibans }: EntryState) =>
    /WM-(?:DD|CT)-/.test(text) ||
    invoices.some(
      ({ recipient, dueCents, totalCents }) =>
        ibans.includes(recipient.iban ?? '') || cents === dueCents || cents === totalCents,
    );

  const quoting = [...buildLedger(books).entries.values()].filter(
    (entry) => findQuoted(entry) && isOurs(entry),
  );
  const entry = quoting.find(isInSuspense) ?? quoting[0];
  if (entry === undefined || rebuild) return [];

  const otherwise = isInSuspense(entry) ? '. If the payer mistyped the number, assign the entry first' : '';
  const message = `the books in ${books.dir} seem out of date, because bank entry ${entry.id} of ${entry.date} quotes ${findQuoted(entry)}, which they have not issued`;
  const remedy = `restore their latest copy. If it is lost, --rebuild issues ${month} again without bank files${otherwise}`;
  return [{ level: isInSuspense(entry) ? 'stop' : 'doubt', message, remedy }];
}

export function checkFirstNumber({ source, books }: IssueRequest, issue: Issue): Finding[] {
  const wanted = source.file.billing?.firstNumber;
  const first = (listIssues(books)[0] ?? issue).invoices[0]?.number;
  if (wanted === undefined || first === wanted) return [];

  const message = `the books begin with ${first}, not with billing.firstNumber ${wanted}`;
  if (books.entries.length === 0) return [{ level: 'doubt', message, remedy: 'give it the year of issue' }];
  return [{ level: 'warning', message, remedy: 'remove the key; numbers run without gaps' }];
}
