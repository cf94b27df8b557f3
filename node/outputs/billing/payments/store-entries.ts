/** Stores each bank entry once, although statements overlap and their formats describe it differently. */

import { isSameCell } from '../../../inputs/tables/shown-numbers.ts';
import type { BankStatement, BankTransaction } from '../bank/transaction.ts';
import { type EntryState, isFromChain, shortId } from '../books/ledger.ts';
import { centsText } from '../cents.ts';
import { daysBetween } from '../period.ts';
import { quotes, readClues } from './clues.ts';
import { addRecord, addRemark, addUndo, type Draft } from './draft.ts';
import { isSameRow } from './same-row.ts';

/** How far apart two date columns of one row can be. */
const ROW_DAYS = 31;

/** Compares the bank accounts and the invoice numbers of two entries, where both have some. */
function compare(
  draft: Draft,
  ...entries: [BankTransaction, BankTransaction]
): 'agree' | 'differ' | 'unknown' {
  const [one, other] = entries.map((entry) => {
    const { ibans, quoted, batch } = readClues(draft, entry);
    return [ibans, quoted.map(({ invoice }) => invoice.number), batch ? [batch] : []];
  });

  const overlaps = one!.flatMap((marks, i) =>
    marks.length > 0 && other![i]!.length > 0 ? marks.some((mark) => other![i]!.includes(mark)) : [],
  );
  if (overlaps.length === 0) return 'unknown';
  return overlaps.includes(false) ? 'differ' : 'agree';
}

/** Releases up to 0.4.0 stored a workbook's cell that shows 0007 as 7. */
function hasSameCells(stored: BankTransaction, read: BankTransaction): boolean {
  const cells = stored.text.split(' | ');
  const others = read.text.split(' | ');
  return cells.length === others.length && cells.every((cell, i) => isSameCell(cell, others[i]!));
}

function storeEntry(draft: Draft, transaction: BankTransaction, layout: string): EntryState {
  const { entries, bookedIds } = draft.ledger;
  let id = shortId(JSON.stringify([transaction.date, transaction.cents, transaction.text]));
  while (entries.has(id) || bookedIds.has(id)) id = shortId(id);

  addRecord(draft, { type: 'entry', id, layout, ...transaction });
  return entries.get(id)!;
}

const keyOf = ({ source }: Draft, { date, cents, currency }: BankTransaction): string =>
  `${date} ${cents} ${currency ?? source.file.currency}`;

/** Returns a search among the layout's entries without a row's hash, which finds each of them once. */
function createUnhashedSearch(draft: Draft, { layout, transactions }: BankStatement) {
  const identify = (entry: BankTransaction) => `${keyOf(draft, entry)} ${entry.text}`;
  const layoutId = shortId(layout);
  const unchanged = new Set(transactions.map(identify));

  // An ignored zero must not keep its row's real amount out of the books.
  const entries = [...draft.ledger.entries.values()]
    .filter(
      (entry) => entry.row === undefined && entry.layout === layoutId && !unchanged.has(identify(entry)),
    )
    .filter(({ cents, decisions }) => cents !== 0 || decisions.length === 0);

  return (read: BankTransaction): EntryState | undefined => {
    if (read.row === undefined) return undefined;

    const index = entries.findIndex(
      (entry) => Math.abs(daysBetween(entry.date, read.date)) <= ROW_DAYS && isSameRow(entry, read),
    );
    return index < 0 ? undefined : entries.splice(index, 1)[0];
  };
}

/**
 * Finds the rows that were stored with another day or amount, because other options read them. The new reading replaces
 * an entry that nothing was decided about. Returns the ids of the other entries, by the transaction that repeats each.
 */
function resolveRereadRows(draft: Draft, statement: BankStatement): Map<BankTransaction, string> {
  const hashed = [...draft.ledger.entries.values()].filter(({ row }) => row !== undefined);
  const byRow = Map.groupBy(hashed, ({ row }) => row);

  const takeUnhashed = createUnhashedSearch(draft, statement);
  const kept = new Map<BankTransaction, string>();
  const replaced: string[] = [];
  for (const read of statement.transactions) {
    const stored = byRow.get(read.row)?.shift() ?? takeUnhashed(read);
    if (stored === undefined || keyOf(draft, stored) === keyOf(draft, read)) continue;

    if (stored.decisions.length === 0) {
      replaced.push(stored.id);
      continue;
    }

    kept.set(read, stored.id);
    draft.warnings.push(
      `the row of ${centsText(read.cents)} on ${read.date} was read before as ${centsText(stored.cents)} on ${stored.date}, and stays so. To change that, run "billing pay" with --undo ${stored.id}, and book this file again`,
    );
  }

  if (replaced.length > 0) {
    addUndo(draft, replaced);
    draft.warnings.push(
      `this reading replaces ${replaced.length} listed row(s) that had another day or amount`,
    );
  }
  return kept;
}

/**
 * Pairs the transactions one to one with stored entries of their day and amount, the closest likeness first, and stores
 * the rest. Two equal transactions in one statement are therefore two entries.
 */
export function storeEntries(
  draft: Draft,
  statement: BankStatement,
): { known: EntryState[]; added: EntryState[] } {
  const layout = shortId(statement.layout);
  const reread = resolveRereadRows(draft, statement);
  const known = [...reread.values()].map((id) => draft.ledger.entries.get(id)!);

  const others = [...draft.ledger.entries.values()].filter(
    (own) => !isFromChain(own) && !known.includes(own),
  );
  const unpaired = Map.groupBy(others, (entry) => keyOf(draft, entry));

  // Banks' own references cannot pair entries: they differ between CAMT and CSV, and CSV often has none.
  const likenesses: ((stored: EntryState, read: BankTransaction) => boolean)[] = [
    (stored, read) => read.row !== undefined && stored.row === read.row,
    (stored, read) => stored.text === read.text && stored.ibans.join() === read.ibans.join(),
    (stored, read) => hasSameCells(stored, read) && stored.ibans.join() === read.ibans.join(),
    (stored, read) => compare(draft, stored, read) === 'agree',
    // The bare total of a file with one order has the amount of any equal order of that day.
    (stored, read) =>
      stored.layout !== layout &&
      compare(draft, stored, read) === 'unknown' &&
      stored.payments.some(({ order }) => order !== null && quotes(readClues(draft, read), order.number)),
    (stored, read) => stored.layout !== layout && compare(draft, stored, read) === 'unknown',
  ];

  let rest = statement.transactions.filter(
    (read) => !reread.has(read) && (read.cents !== 0 || readClues(draft, read).quoted.length > 0),
  );
  for (const isAlike of likenesses) {
    rest = rest.filter((read) => {
      const stored = unpaired.get(keyOf(draft, read)) ?? [];
      const index = stored.findIndex((entry) => isAlike(entry, read));
      if (index < 0) return true;

      const entry = stored.splice(index, 1)[0]!;
      if (read.returnReason && !entry.returnReason)
        addRemark(draft, entry, { type: 'return-reason', code: read.returnReason });
      known.push(entry);
      return false;
    });
  }

  return { known, added: rest.map((transaction) => storeEntry(draft, transaction, layout)) };
}
