/** A year as a double-entry journal for hledger, with one account per member. */

import { sumBy } from '../../../platform/util/sums.ts';
import { centsText } from '../cents.ts';
import type { Amount, Year } from './year.ts';

type Posting = readonly [account: string, cents: number, assertedBalanceCents?: number];

interface Transaction {
  readonly date: string;
  /** Begins with a word of ours, so that no user's text is read as a status or code. */
  readonly text: string;
  readonly postings: readonly Posting[];
}

const BANK = 'assets:bank';
const NET_ACCOUNTS = { sale: 'revenues', purchase: 'expenses', other: 'liabilities:passed-on' };

const memberAccount = ({ id }: { id: string }): string => `assets:members:${id}`;

/** Removes what would start a line, a comment or a tag. */
const plainText = (text: string): string => text.replace(/[\s\p{C};:|]+/gu, ' ').trim();

const postAmount = ({ kind, direction, vatBps, netCents, vatCents }: Amount): Posting[] => [
  [`${NET_ACCOUNTS[direction]}:${kind}`, -netCents],
  [`${direction === 'purchase' ? 'assets:input-vat' : 'liabilities:output-vat'}:${vatBps / 100}%`, -vatCents],
];

const balanceWith = (account: string, postings: readonly Posting[]): Posting[] => [
  ...postings,
  [account, -sumBy(postings, ([, cents]) => cents)],
];

function listTransactions({ year, currency, members, documents, payments, entries }: Year): Transaction[] {
  const opening = members.map(
    (member): Posting => [memberAccount(member), member.openingCents + member.takenOverCents],
  );
  const issued = documents.map(
    ({ date, issue, invoice, member, amounts }): Transaction => ({
      date,
      text: `${invoice.corrects ? 'Correction' : 'Invoice'} ${invoice.number} for ${issue.month}, ${invoice.recipient.name}`,
      postings: [[memberAccount(member), invoice.totalCents], ...amounts.flatMap(postAmount)],
    }),
  );
  const paid = payments.map(({ date, cents, member, number, entry, source }) => ({
    date,
    text: `Payment ${cents > 0 ? 'from' : 'to'} ${member.name}${number ? `, ${number}` : ''}`,
    postings: balanceWith(entry !== null || source === 'format-1' ? BANK : 'assets:other-payments', [
      [memberAccount(member), -cents],
    ]),
  }));
  const writtenOff = members.flatMap((member) =>
    member.writeOffs.map(({ date, cents, reference, reverses }) => ({
      date,
      text: `Write-off ${reverses ? 'reversed ' : ''}for ${member.name}, ${reference}`,
      postings: balanceWith('expenses:written-off', [[memberAccount(member), -cents]]),
    })),
  );
  const unassigned = entries
    .filter((entry) => (entry.currency ?? currency) === currency)
    .map(({ id, date, text, feeCents, ignoredCents, suspenseCents }) => ({
      date,
      text: `Bank entry ${id}, ${text}`,
      postings: balanceWith(BANK, [
        ['expenses:bank-fees', -feeCents],
        ['equity:ignored', -ignoredCents],
        ['liabilities:suspense', -suspenseCents],
      ]),
    }));
  const closing = members.map((member): Posting => [memberAccount(member), 0, member.closingCents]);

  return [
    { date: `${year}-01-01`, text: 'Opening balances', postings: balanceWith('equity:opening', opening) },
    ...issued,
    ...paid,
    ...writtenOff,
    ...unassigned,
    { date: `${year}-12-31`, text: 'Closing balances', postings: closing },
  ];
}

export function hledgerJournal(year: Year): string {
  const transactions = listTransactions(year)
    .map((own) => ({
      ...own,
      postings: own.postings.filter(([, cents, asserted]) => cents !== 0 || asserted !== undefined),
    }))
    .filter(({ postings }) => postings.length > 0)
    .sort((a, b) => a.date.localeCompare(b.date));
  const accounts = new Set(transactions.flatMap(({ postings }) => postings.map(([account]) => account)));
  const comments = new Map(
    year.members.map((member) => [memberAccount(member), `  ; ${plainText(member.name)}`]),
  );

  const money = (cents: number) => `${centsText(cents)} ${year.currency}`;
  const postingLine = ([account, cents, asserted]: Posting) =>
    `    ${account.padEnd(36)}  ${money(cents).padStart(14)}${asserted === undefined ? '' : ` = ${money(asserted)}`}`;
  return [
    `; ${plainText(year.community)}, ${year.year}`,
    `commodity ${money(100_000)}`,
    '',
    ...[...accounts].sort().map((account) => `account ${account}${comments.get(account) ?? ''}`),
    '',
    ...transactions.flatMap(({ date, text, postings }) => [
      `${date} ${plainText(text)}`,
      ...postings.map(postingLine),
      '',
    ]),
  ].join('\n');
}
