/**
 * The books: an append-only journal in `DIR/journal/`. One rename creates an entry whole and fails if its number is
 * taken, so neither a crash nor a concurrent command can repeat or skip an invoice number.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as z from 'zod';
import { renameWhenFree, syncDirectory, writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { Issue } from '../model/invoice.ts';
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
const computeChecksum = (entry: unknown): string =>
  createHash('sha256').update(JSON.stringify(entry)).digest('hex');

function readStored(path: string): z.infer<typeof Stored> {
  try {
    const stored = Stored.parse(JSON.parse(readTextFile(path, MAX_BYTES.records)));
    if (computeChecksum(stored.entry) !== stored.sha256) throw new Error('wrong checksum');
    return stored;
  } catch (cause) {
    throw new WattmeshError({
      code: 'BILLING_FILE',
      message: `${path} is missing, edited or damaged`,
      remedy: 'restore it from a backup; to change an invoice, use "billing close --revise"',
      cause,
    });
  }
}

function readEntry(dir: string, index: number): Entry {
  const path = join(entryFolder(dir, index), ENTRY_FILE);
  const { version, entry } = readStored(path);
  if (version <= FORMAT_VERSION) return entry as Entry;

  throw new WattmeshError({
    code: 'BILLING_FILE',
    message: `${path} has books format ${version}, which a later release wrote`,
    remedy: 'upgrade wattmesh',
  });
}

/** Reads and verifies every entry; a folder without a journal gives empty books. Throws BILLING_FILE. */
export function readBooks(dir: string): Books {
  const journal = join(dir, 'journal');
  const names = existsSync(journal) ? readdirSync(journal).filter((name) => /^\d{6}$/.test(name)) : [];
  return { dir, entries: names.map((_, index) => readEntry(dir, index)) };
}

/** Creates a folder whole or not at all. False if it exists. */
export async function createFolder(
  path: string,
  fill: (staging: string) => void | Promise<void>,
): Promise<boolean> {
  const parent = dirname(path);
  mkdirSync(parent, { recursive: true });
  const staging = mkdtempSync(join(parent, '.closing-'));

  try {
    await fill(staging);
    renameWhenFree(staging, path);
  } catch (error) {
    rmSync(staging, { recursive: true, force: true });
    if (existsSync(path)) return false;
    throw error;
  }

  syncDirectory(parent);
  return true;
}

/** Writes the next entry durably. Throws BILLING_PENDING if the journal grew after `books` was read. */
export async function appendEntry(books: Books, entry: Entry): Promise<Books> {
  const { dir, entries } = books;
  const text = `${JSON.stringify({ format: 'wattmesh-books', version: FORMAT_VERSION, sha256: computeChecksum(entry), entry })}\n`;

  const isNew = await createFolder(entryFolder(dir, entries.length), (staging) =>
    writeFileAtomic(join(staging, ENTRY_FILE), text, { mode: 0o600 }),
  );
  if (!isNew) {
    throw new WattmeshError({
      code: 'BILLING_PENDING',
      message: `another command changed the books in ${dir}; this one booked nothing`,
      remedy: 'repeat the command',
    });
  }

  syncDirectory(dir);
  const grown = { ...books, entries: [...entries, entry] };
  markBooks(grown);
  return grown;
}

export const listIssues = ({ entries }: Books, month?: string): Issue[] =>
  entries.filter((entry): entry is Issue => entry.kind === 'issue' && (month ?? entry.month) === entry.month);

export const findLastNumber = (books: Books): string | undefined =>
  listIssues(books)
    .flatMap(({ invoices }) => invoices)
    .at(-1)?.number;

/** Whether an entry only closes or revises the month, and none of its invoices or reminders of them was mailed. */
export function isTrialEntry({ dir }: Books, entry: Entry, month: string): boolean {
  if (entry.kind !== 'issue') return entry.kind === 'money' && entry.revises === month;

  const sent = existsSync(join(dir, 'sent')) ? readdirSync(join(dir, 'sent')) : [];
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
