/**
 * The books: an append-only journal in `DIR/journal/`. One rename creates an entry whole and fails if its number is
 * taken, so neither a crash nor a concurrent command can repeat or skip an invoice number.
 */
import { join } from 'node:path';
import * as z from 'zod';
import type { CommunitySource } from '../../../inputs/community/file/read.ts';
import { syncDirectory } from '../../../platform/files/atomic-write.ts';
import { billingError } from '../errors.ts';
import type { Invoice, Issue } from '../model/invoice.ts';
import { createFolder, listFiles, readStoredJson, sha256, writePrivateFile } from '../stored-files.ts';
import { writeBookmark } from './bookmark.ts';
import type { BookedPayment, MoneyRecord } from './records.ts';

/**
 * One entry of the journal. `payments` is format 1; such entries are never rewritten, because references on a chain
 * contain journal positions.
 */
export type Entry =
  | Issue
  | {
      readonly kind: 'money';
      readonly date: string;
      readonly records: readonly MoneyRecord[];
      /** The month whose revision withdraws these orders, and is the next entry unless it was interrupted. */
      readonly revises?: string;
    }
  | { readonly kind: 'payments'; readonly payments: readonly BookedPayment[] };

export interface Books {
  readonly dir: string;
  readonly entries: readonly Entry[];
  /** The file outside `dir` that records how far the journal has grown. */
  readonly bookmarkPath?: string;
}

/** A community's file, and its books. */
export interface Community {
  readonly source: CommunitySource;
  readonly books: Books;
}

const FORMAT_VERSION = 4;

const Stored = z.object({
  format: z.literal('wattmesh-books'),
  version: z.int().min(1),
  sha256: z.string(),
  entry: z.unknown(),
});

const ENTRY_FILE = 'entry.json';
const entryFolder = (dir: string, index: number): string =>
  join(dir, 'journal', String(index + 1).padStart(6, '0'));
const computeChecksum = (entry: unknown): string => sha256(JSON.stringify(entry));

function readEntry(dir: string, index: number): Entry {
  const path = join(entryFolder(dir, index), ENTRY_FILE);
  const remedy = 'restore it from a backup; to change an invoice, use "billing close --revise"';
  const { version, entry } = readStoredJson(path, 'missing, edited or damaged', remedy, (json) => {
    const stored = Stored.parse(json);
    if (computeChecksum(stored.entry) !== stored.sha256) throw new Error('wrong checksum');
    return stored;
  });
  if (version <= FORMAT_VERSION) return entry as Entry;

  throw billingError(
    'BILLING_FILE',
    `${path} has books format ${version}, which a later release wrote`,
    'upgrade wattmesh',
  );
}

/** Reads and verifies every entry; a folder without a journal gives empty books. Throws BILLING_FILE. */
export function readBooks(dir: string): Books {
  const names = listFiles(join(dir, 'journal'), /^\d{6}$/);
  return { dir, entries: names.map((_, index) => readEntry(dir, index)) };
}

/** Writes the next entry durably. Throws BILLING_PENDING if the journal grew after `books` was read. */
export async function appendEntry(books: Books, entry: Entry): Promise<Books> {
  const { dir, entries } = books;
  const text = `${JSON.stringify({ format: 'wattmesh-books', version: FORMAT_VERSION, sha256: computeChecksum(entry), entry })}\n`;

  const isNew = await createFolder(entryFolder(dir, entries.length), (staging) =>
    writePrivateFile(join(staging, ENTRY_FILE), text),
  );
  if (!isNew) {
    throw billingError(
      'BILLING_PENDING',
      `another command changed the books in ${dir}; this one booked nothing`,
      'repeat the command',
    );
  }

  syncDirectory(dir);
  const grown = { ...books, entries: [...entries, entry] };
  markBooks(grown);
  return grown;
}

export const listIssues = ({ entries }: Books, month?: string): Issue[] =>
  entries.filter((entry): entry is Issue => entry.kind === 'issue' && (month ?? entry.month) === entry.month);

export const listInvoices = (books: Books, month?: string): Invoice[] =>
  listIssues(books, month).flatMap(({ invoices }) => invoices);

/** Oldest first. */
export const listClosedMonths = (books: Books): string[] =>
  [...new Set(listIssues(books).map(({ month }) => month))].sort();

export const listRecords = (entries: readonly Entry[]): MoneyRecord[] =>
  entries.flatMap((entry) => (entry.kind === 'money' ? entry.records : []));

export const findLastNumber = (books: Books): string | undefined => listInvoices(books).at(-1)?.number;

/** Whether an entry only closes or revises the month, and none of its invoices or reminders of them was mailed. */
export function isTrialEntry({ dir }: Books, entry: Entry, month: string): boolean {
  if (entry.kind !== 'issue') return entry.kind === 'money' && entry.revises === month;

  const sent = listFiles(join(dir, 'sent'), /./);
  const isReminded = sent.some((name) => name.startsWith('reminder-') && name > `reminder-${entry.dueDate}`);
  return (
    entry.month === month &&
    !isReminded &&
    !entry.invoices.some(({ number }) => sent.includes(`${number}.txt`))
  );
}

/** Records in the bookmark how far the books reach, and whether their end may be a trial. */
export function markBooks(books: Books): void {
  const month = listIssues(books).at(-1)?.month ?? '';
  const after = books.entries.findLastIndex((entry) => !isTrialEntry(books, entry, month)) + 1;

  writeBookmark(books, {
    lastNumber: findLastNumber(books),
    trial: after < books.entries.length ? { month, after } : undefined,
  });
}
