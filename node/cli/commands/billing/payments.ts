/** `wattmesh billing pay --community FILE`. */

import { type BankOptions, bankChoiceSchema } from '../../../inputs/community/file/bank-choices.ts';
import { readPaymentFile } from '../../../outputs/billing/bank/read.ts';
import { appendEntry } from '../../../outputs/billing/books/journal.ts';
import { buildLedger, type EntryState } from '../../../outputs/billing/books/ledger.ts';
import { namesMember } from '../../../outputs/billing/books/references.ts';
import { centsOf } from '../../../outputs/billing/cents.ts';
import { changedYearWarnings } from '../../../outputs/billing/export/exported-years.ts';
import { updateBankFiles } from '../../../outputs/billing/invoices/bank-files.ts';
import {
  listMissingFileWarnings,
  listOutdatedOrderWarnings,
  listReversalWarnings,
} from '../../../outputs/billing/invoices/notices.ts';
import { bookByHand, bookList } from '../../../outputs/billing/payments/by-hand.ts';
import {
  assignToBooking,
  assignToMember,
  assignToOrder,
  findAccount,
  ignoreEntry,
  markNotExecuted,
  undo,
} from '../../../outputs/billing/payments/decisions.ts';
import { buildJournalEntry, type Draft } from '../../../outputs/billing/payments/draft.ts';
import { bookStatement } from '../../../outputs/billing/payments/statement.ts';
import { liftStops } from '../../../outputs/billing/payments/stops.ts';
import { nextDate } from '../../../platform/time/local-time.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printNote } from '../../output.ts';
import { type BooksOptions, openClosedBooks, printWarnings } from './books.ts';
import { type ConfirmOptions, confirmLayouts } from './confirm-layouts.ts';
import { confirmUnread } from './confirm-unread.ts';
import { printBooked, printList } from './payment-output.ts';

type PaymentOptions = BooksOptions &
  ConfirmOptions &
  BankOptions &
  Record<'file' | 'member' | 'amount' | 'reference' | 'date', string | undefined> &
  Record<'assign' | 'order' | 'sameAs' | 'ignore' | 'undo' | 'notExecuted' | 'liftStop', string | undefined> &
  Record<'dryRun' | 'list', boolean | undefined> & {
    kind: 'payment' | 'payout' | 'deposit' | undefined;
  };

function assign(draft: Draft, id: string, { member, amount, order, sameAs }: PaymentOptions): void {
  if (order !== undefined) assignToOrder(draft, id, order);
  else if (sameAs !== undefined) assignToBooking(draft, id, sameAs);
  else if (member !== undefined)
    assignToMember(draft, id, member, amount === undefined ? undefined : centsOf(amount));
  else throw usageError(`--assign does not say where ${id} belongs`, 'add --member, --order or --same-as');
}

function bookOne(
  draft: Draft,
  { kind = 'payment', member, amount = '0', reference, date }: PaymentOptions,
): void {
  const cents = centsOf(amount);
  if (member === undefined || cents === 0 || !reference?.trim())
    throw usageError(
      `a ${kind} needs --member, --amount and --reference`,
      'give them, or a bank statement with --file',
    );

  bookByHand(draft, { kind, member, cents, reference, date });
}

/** Returns the entries of a bank statement. */
async function bookFile(draft: Draft, path: string, args: PaymentOptions): Promise<EntryState[]> {
  const { currency, bankChoices } = draft.source.file;
  const given = Object.entries(args).filter(
    ([key, value]) => value !== undefined && (key in bankChoiceSchema.shape || key === 'sheet'),
  );
  const isMember = (text: string) => namesMember(draft, text);

  const content = readPaymentFile(path, currency, { ...Object.fromEntries(given), isMember }, bankChoices);
  if ('statement' in content) {
    // Only a draft so far, so that a statement of another account is refused before anybody is asked.
    const entries = bookStatement(draft, content.statement, path);
    await confirmUnread(args, path, content, 'books');
    await confirmLayouts(args, 'bankChoices', content.guess ? [content.guess] : []);
    return entries;
  }

  draft.warnings.push(...(content.warnings ?? []));
  bookList(draft, content.list, args.date);
  await confirmUnread(args, path, content, 'books');
  return [];
}

function decide(draft: Draft, args: PaymentOptions): void {
  if (args.assign !== undefined) assign(draft, args.assign, args);
  else if (args.ignore !== undefined) for (const id of args.ignore.split(',')) ignoreEntry(draft, id.trim());
  else if (args.undo !== undefined) undo(draft, args.undo);
  else if (args.notExecuted !== undefined) markNotExecuted(draft, args.notExecuted, args.date ?? draft.today);
  else bookOne(draft, args);
}

/** Needs no node: on a chain, the next close posts these payments to the ledger. */
export async function pay(args: PaymentOptions): Promise<void> {
  const draft = openClosedBooks(args);
  const { books } = draft;
  // Throws for a day that does not exist.
  if (args.date !== undefined) nextDate(args.date);

  if (args.list) {
    const key = args.member && findAccount(draft, args.member);
    printWarnings(draft.warnings);
    return printList(args, draft.ledger, key);
  }

  const lifted = args.liftStop === undefined ? [] : liftStops(draft, args.liftStop);
  if ((args.file ?? args.liftStop) === undefined) decide(draft, args);
  const read = args.file === undefined ? [] : await bookFile(draft, args.file, args);
  const isBooked = draft.records.length > 0 && !args.dryRun;
  const after = isBooked ? await appendEntry(books, buildJournalEntry(draft)) : books;

  const changedYears = changedYearWarnings({ source: draft.source, books: after });
  printWarnings([
    ...draft.warnings,
    ...listReversalWarnings(buildLedger(books), draft.ledger),
    ...listOutdatedOrderWarnings(draft),
    ...listMissingFileWarnings(draft),
    ...changedYears,
  ]);
  if (!args.dryRun) [...lifted, ...updateBankFiles(after)].forEach(printNote);
  printBooked(args, draft, read);
}
