/** `wattmesh billing remind|write-off`. */

import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { accountKey } from '../../../inputs/community/file/billing-schema.ts';
import { balanceCents } from '../../../outputs/billing/books/account.ts';
import { appendEntry } from '../../../outputs/billing/books/journal.ts';
import {
  deriveHandle,
  ensureAccount,
  listSuspense,
  nameAccount,
} from '../../../outputs/billing/books/ledger.ts';
import { chooseReference } from '../../../outputs/billing/books/references.ts';
import { centsOf, centsText, sumCents } from '../../../outputs/billing/cents.ts';
import { listScriptWarnings } from '../../../outputs/billing/invoices/documents.ts';
import { type Mail, statusOf } from '../../../outputs/billing/mail.ts';
import { findAccount } from '../../../outputs/billing/payments/decisions.ts';
import { buildJournalEntry, type Draft } from '../../../outputs/billing/payments/draft.ts';
import { listReminders, type Reminder } from '../../../outputs/billing/payments/reminders.ts';
import { writeOff } from '../../../outputs/billing/payments/write-off.ts';
import { daysBetween } from '../../../outputs/billing/period.ts';
import { invoicePdf } from '../../../outputs/billing/print/pdf.ts';
import { reminderView } from '../../../outputs/billing/print/reminder.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printResult } from '../../output.ts';
import { type BooksOptions, openClosedBooks, printWarnings } from './books.ts';
import { runMailing, statusText } from './mailing.ts';

type ReminderMail = Mail & Reminder;

/** A member gets no second reminder while the deadline of the first runs, unless `isRepeat`. */
async function writeReminder(
  { books, source }: Draft,
  reminder: Reminder,
  isRepeat: boolean,
): Promise<ReminderMail> {
  const { id, date, dueDate, member } = reminder;
  const sent = join(books.dir, 'sent');
  const recent = (existsSync(sent) && !isRepeat ? readdirSync(sent) : [])
    .map((name) => new RegExp(`^reminder-(.{10})-${id}\\.txt$`).exec(name)?.[1])
    .find((day) => day !== undefined && daysBetween(day, date) <= daysBetween(date, dueDate));

  const name = `reminder-${recent ?? date}-${id}`;
  const marker = join(sent, `${name}.txt`);
  const attachment = join(books.dir, 'reminders', `${name}.pdf`);
  const view = reminderView(reminder);
  if (recent === undefined) {
    mkdirSync(dirname(attachment), { recursive: true });
    writeFileAtomic(attachment, await invoicePdf(view, Date.now()), { mode: 0o600 });
  }

  const to = (source.file.billing?.smtp && member.email?.trim()) ?? null;
  return { ...reminder, view, attachment, marker, to, status: statusOf(marker, to, isRepeat) };
}

/** A reminder is only as right as the payments in the books. */
function unbookedWarnings({ ledger }: Draft, reminders: readonly Reminder[]): string[] {
  const lastDue = reminders
    .flatMap(({ items }) => items.map(({ issue }) => issue.dueDate))
    .sort()
    .at(-1);
  if (lastDue === undefined) return [];

  const listed = listSuspense(ledger).filter(({ cents }) => cents > 0).length;
  return [
    [...ledger.entries.values()].every(({ date }) => date < lastDue) &&
      `the books have no bank entry from ${lastDue} on: book the latest statement first`,
    listed > 0 &&
      `${listed} incoming bank entries are not assigned, and may be these payments: see "billing pay --list"`,
  ].filter((warning) => warning !== false);
}

const table = (mails: readonly ReminderMail[]): string[] =>
  mails.length === 0
    ? ['No transfer is overdue.']
    : tableLines(
        ['NAME', '>OVERDUE', 'SINCE', 'FILE', 'STATUS'],
        mails.map((mail) => [
          mail.member.name,
          centsText(sumCents(mail.items)),
          mail.items[0]!.issue.dueDate,
          mail.attachment,
          statusText(mail),
        ]),
      );

const describe = ({ member, items, attachment, to, status, error }: ReminderMail) => ({
  name: member.name,
  overdue: sumCents(items) / 100,
  numbers: items.map(({ invoice }) => invoice.number),
  file: attachment,
  to,
  status,
  error: error ?? null,
});

export async function remind(
  args: BooksOptions & { member: string | undefined; confirm: boolean; again: boolean | undefined },
): Promise<void> {
  const draft = openClosedBooks(args);
  const key = args.member && findAccount(draft, args.member);
  const reminders = listReminders(draft).filter(({ member }) => !key || accountKey(member) === key);
  printWarnings([...draft.warnings, ...unbookedWarnings(draft, reminders)]);

  const isRepeat = args.again === true;
  const mails: ReminderMail[] = [];
  for (const reminder of reminders) mails.push(await writeReminder(draft, reminder, isRepeat));
  printWarnings(listScriptWarnings(mails.map(({ view }) => view)));

  // `--again` alone would also repeat the reminders that have just left.
  const listResumptions = (left: readonly ReminderMail[]): string[][] => {
    if (!isRepeat && !key) return [['remind']];

    const again = isRepeat ? ['--again'] : [];
    return left.map(({ member }) => [
      'remind',
      '--member',
      chooseReference(draft, accountKey(member)),
      ...again,
    ]);
  };
  const { source, books } = draft;
  await runMailing(args, { source, books, mails, isRepeat, table, describe, listResumptions });
}

export async function bookWriteOff(
  args: BooksOptions & { member: string; amount: string | undefined; reason: string },
): Promise<void> {
  const { member, amount } = args;
  const reason = args.reason.trim();
  if (reason === '') throw usageError('--reason is empty', 'say why the amount is given up');

  const draft = openClosedBooks(args);
  const booking = writeOff(draft, {
    member,
    reason,
    cents: amount === undefined ? undefined : centsOf(amount),
  });
  printWarnings(draft.warnings);

  const isNew = draft.records.length > 0;
  if (isNew) await appendEntry(draft.books, buildJournalEntry(draft));

  const { account, cents, date } = booking;
  const id = deriveHandle(booking);
  const restCents = balanceCents(ensureAccount(draft.ledger, account));
  const name = nameAccount(draft.ledger, account);
  printResult(args.json, { id, account, name, date, cents, restCents, alreadyBooked: !isNew }, () => [
    `${isNew ? 'Wrote off' : 'Already written off today:'} ${centsText(cents)} of "${name}". Its balance is ${centsText(restCents)}.`,
    `To take it back, run "billing pay" with --undo ${id}`,
  ]);
}
