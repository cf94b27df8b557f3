/** A payment reminder, laid out like an invoice. It has no payment code, because its invoices have theirs. */

import { readMemberNumber } from '../../../inputs/community/file/billing-schema.ts';
import { readRecipient } from '../books/parties.ts';
import { sumCents } from '../cents.ts';
import { listAddressLines } from '../model/invoice.ts';
import type { Reminder } from '../payments/reminders.ts';
import { transferFields } from './due.ts';
import { translatorOf } from './language.ts';
import { type InvoiceView, issuerLines, memberField } from './view.ts';

const cells = (text: string, amount: string): string[] => [text, '', '', '', '', '', amount];

export function reminderView({ member, id, issuer, date, dueDate, items }: Reminder): InvoiceView {
  const first = items[0]!;
  const last = items.at(-1)!;
  const language = member.language ?? last.invoice.language;
  const speaker = translatorOf(language, last.issue.terms.currency);
  const { say } = speaker;
  const { number } = last.invoice;

  const rows = items.map(({ issue, invoice, cents }) => {
    const dates = { issued: speaker.date(issue.issueDate), due: speaker.date(issue.dueDate) };
    return { cells: cells(say('reminderItem', { number: invoice.number, ...dates }), speaker.cents(cents)) };
  });
  return {
    language,
    speaker,
    title: say('reminder'),
    period: `${speaker.date(first.invoice.from)} – ${speaker.date(last.invoice.to)}`,
    issuer: issuerLines(issuer, speaker),
    recipient: listAddressLines(readRecipient(member)),
    facts: [
      { name: say('issueDate'), value: speaker.date(date) },
      memberField(readMemberNumber(member), id, speaker),
    ],
    notices: [say('reminderNotice')],
    head: cells(say('item'), say('reminderOpen')),
    rows: [...rows, { cells: cells(say('reminderTotal'), speaker.cents(sumCents(items))), isBold: true }],
    tableNote: '',
    due: {
      headline: say('toPay', { amount: speaker.money(sumCents(items)) }),
      text: `${say('transfer', { date: speaker.date(dueDate), number })} ${say('reminderPaid')}`,
      fields: transferFields(issuer, number, speaker),
      code: null,
    },
    panels: [],
    charts: [],
    notes: [],
  };
}
