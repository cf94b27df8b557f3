/** Finds collective entries whose parts follow in the same column under a merged date, so that they count once. */
import { textAt, wordsOf } from '../../../inputs/tables/table.ts';
import { mentionsTotal, readBalance } from './csv-balance-rows.ts';
import type { ReadRow } from './csv-balances.ts';
import { hasSign } from './csv-directions.ts';
import type { BankTable } from './csv-table.ts';

interface Collective {
  readonly total: ReadRow;
  readonly parts: readonly ReadRow[];
}

const COLLECTIVE = /\b(?:collective|batch|bulk|sammel\w+|cumulativ[ao]|verzamel\w+)\b/;

const sharesMergedDate = ({ columns }: BankTable, total: ReadRow, next: ReadRow): boolean =>
  next.row.line <= (total.row.merged?.[columns.date]?.lastLine ?? 0);

/** Whether an entry is money in only for want of a sign, below one that is money out. */
function lacksSign({ columns }: BankTable, total: ReadRow, next: ReadRow): boolean {
  const amount = textAt(next.row, columns.amount);
  const isMarked = hasSign(amount) || amount.includes('+') || textAt(next.row, columns.direction) !== '';
  return total.cents < 0 && next.cents > 0 && amount !== '' && !isMarked;
}

/** The entries directly below the one at `position` that pass `mayBePart`, if their magnitudes add up to it. */
function listAddends(
  entries: readonly ReadRow[],
  position: number,
  mayBePart: (entry: ReadRow) => boolean,
): ReadRow[] {
  const total = entries[position]!;
  const parts: ReadRow[] = [];
  let sum = 0;

  while (Math.abs(sum) < Math.abs(total.cents)) {
    const next = entries[position + 1 + parts.length];
    if (next === undefined || next.currency !== total.currency) return [];
    if (next.cents * sum < 0 || !mayBePart(next)) return [];

    parts.push(next);
    sum += next.cents;
  }
  return Math.abs(sum) === Math.abs(total.cents) ? parts : [];
}

/** The entries directly below the one at `position` that share its merged date and add up to it. */
function listParts(table: BankTable, entries: readonly ReadRow[], position: number): ReadRow[] {
  const total = entries[position]!;
  const fitsSign = (next: ReadRow) => next.cents * total.cents >= 0 || lacksSign(table, total, next);
  const parts = listAddends(
    entries,
    position,
    (next) => sharesMergedDate(table, total, next) && fitsSign(next),
  );

  // Two equal payments on one day are ordinary.
  const isItemised = parts.filter(({ cents }) => cents !== 0).length > 1 || mentionsTotal(total.row);
  return isItemised ? parts : [];
}

/** Warns of entries that are booked as money in, but may be the unsigned parts of the negative one above them. */
export function warnOfUnsignedParts(table: BankTable, entries: readonly ReadRow[]): string[] {
  return entries.flatMap((total, i) => {
    const mayBePart = (entry: ReadRow) => entry.date === total.date && lacksSign(table, total, entry);
    const next = entries[i + 1];
    if (next === undefined || !mayBePart(next)) return [];

    // Money in after money out is ordinary, so a warning needs two clues.
    const addends = listAddends(entries, i, mayBePart);
    const second = entries[i + 2];
    const holdsTwo = second !== undefined && mayBePart(second) && next.cents + second.cents <= -total.cents;
    const clues = [
      sharesMergedDate(table, total, next),
      mentionsTotal(total.row) || COLLECTIVE.test(wordsOf(total.row.cells.join(' '))),
      addends.length > 0,
      holdsTwo,
    ];
    if (clues.filter(Boolean).length < 2) return [];

    return `the amounts without a sign from line ${next.row.line} are read as money in. If they are the details of line ${total.row.line}, remove them and undo their bookings`;
  });
}

function haveOwnBalances({ columns }: BankTable, entries: readonly ReadRow[]): boolean {
  const balances = entries.flatMap(({ row }) => readBalance(textAt(row, columns.balance)) ?? []);
  return new Set(balances).size === entries.length;
}

function listCollectives(table: BankTable, entries: readonly ReadRow[]): Collective[] {
  const found: Collective[] = [];
  for (let i = 0; i < entries.length; i++) {
    const total = entries[i]!;
    const parts = listParts(table, entries, i);
    if (parts.length === 0 || haveOwnBalances(table, [total, ...parts])) continue;

    found.push({ total, parts });
    i += parts.length;
  }
  return found;
}

/** The entries to compare with the balances. A part that states its group's only balance stays, without an amount. */
function foldParts(table: BankTable, entries: readonly ReadRow[], some: readonly Collective[]): ReadRow[] {
  const folded = new Map<ReadRow, ReadRow[]>();
  for (const { total, parts } of some) {
    const [first, second] = [total, ...parts].filter(({ row }) => textAt(row, table.columns.balance) !== '');
    for (const part of parts) folded.set(part, part === first && !second ? [{ ...part, cents: 0 }] : []);
  }
  return entries.flatMap((entry) => folded.get(entry) ?? entry);
}

function describeDoubt({ total, parts }: Collective): string {
  const first = parts[0]!.row.line;
  const last = parts.at(-1)!.row.line;
  const subject = first === last ? `line ${first} is` : `lines ${first} to ${last} are`;
  return `${subject} taken for the details of line ${total.row.line} and not booked. If these are separate payments, unmerge the date and write it in each row`;
}

/**
 * Keeps each total rather than its parts, because books of release 0.5.0 may hold it. A sum can be a coincidence, so
 * the balances decide; where they do not, there is a warning.
 */
export function dropCollectiveParts(
  table: BankTable,
  entries: readonly ReadRow[],
  countBreaks: (entries: readonly ReadRow[]) => number,
): { entries: readonly ReadRow[]; warnings: string[] } {
  const candidates = listCollectives(table, entries);
  if (candidates.length === 0) return { entries, warnings: [] };

  const countWith = (some: readonly Collective[]) => countBreaks(foldParts(table, entries, some));
  const breaks = countWith(candidates);
  const breaksIfSeparate = candidates.map((_, i) => countWith(candidates.toSpliced(i, 1)));
  const collectives = candidates.filter((_, i) => breaksIfSeparate[i]! >= breaks);

  // A closing balance shows several coincidences only together.
  if (countBreaks(entries) < countWith(collectives)) return { entries, warnings: [] };

  const dropped = new Set(collectives.flatMap(({ parts }) => parts));
  const doubtful = candidates.filter((_, i) => breaksIfSeparate[i] === breaks);
  return { entries: entries.filter((entry) => !dropped.has(entry)), warnings: doubtful.map(describeDoubt) };
}
