/** Finds collective entries whose parts follow in the same column under a merged date, so that they count once. */
import { textAt } from '../../../inputs/tables/table.ts';
import { mentionsTotal, readBalance } from './csv-balance-rows.ts';
import type { ReadRow } from './csv-balances.ts';
import type { BankTable } from './csv-table.ts';

interface Collective {
  readonly total: ReadRow;
  readonly parts: readonly ReadRow[];
}

/** The entries directly below the one at `position` that share its merged date and add up to it. */
function listParts({ columns }: BankTable, entries: readonly ReadRow[], position: number): ReadRow[] {
  const total = entries[position]!;
  const lastLine = total.row.merged?.[columns.date]?.lastLine ?? 0;
  const parts: ReadRow[] = [];
  let sum = 0;

  while (Math.abs(sum) < Math.abs(total.cents)) {
    const next = entries[position + 1 + parts.length];
    if (next === undefined || next.row.line > lastLine) return [];
    if (next.currency !== total.currency || next.cents * total.cents < 0) return [];

    parts.push(next);
    sum += next.cents;
  }

  // Two equal payments on one day are ordinary.
  const isItemised = parts.filter(({ cents }) => cents !== 0).length > 1 || mentionsTotal(total.row);
  return sum === total.cents && isItemised ? parts : [];
}

function haveOwnBalances({ columns }: BankTable, entries: readonly ReadRow[]): boolean {
  const balances = entries.flatMap(({ row }) => readBalance(textAt(row, columns.balance)) ?? []);
  return new Set(balances).size === entries.length;
}

function listCollectives(table: BankTable, entries: readonly ReadRow[]): Collective[] {
  const found: Collective[] = [];
  for (let i = 0; i < entries.length; i++) {
    const [total, parts] = [entries[i]!, listParts(table, entries, i)];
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
  const [first, last] = [parts[0]!.row.line, parts.at(-1)!.row.line];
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
