/** The unconfirmed direct debits and payouts that a revision makes wrong, and their replacement. */
import { accountKey } from '../../../inputs/community/file/billing-schema.ts';
import { validIban } from '../bank/identifiers.ts';
import { type Order, orderState, uncoveredCents } from '../books/account.ts';
import type { Entry } from '../books/journal.ts';
import { buildLedger, ensureAccount } from '../books/ledger.ts';
import { centsText } from '../cents.ts';
import type { IssueRequest } from '../invoices/issue.ts';
import type { Issue } from '../model/invoice.ts';
import { markNotExecuted } from '../payments/decisions.ts';
import { sumCorrectionsSince } from '../payments/demands.ts';
import { buildJournalEntry, openDraft } from '../payments/draft.ts';

interface WrongOrders {
  /** Before their execution day. */
  readonly replaceable: Order[];
  /** Those of `replaceable` that are only too small. A further order adds the rest, so they may stand. */
  readonly raised: Order[];
  /** Too large, and probably executed. */
  readonly past: Order[];
}

/** `issue` is a revision that is not in the books yet. It may have no documents. */
export function findWrongOrders({ source, books }: IssueRequest, issue: Issue): WrongOrders {
  const ledger = buildLedger({ entries: [...books.entries, issue] });
  const members = new Map(source.file.members.map((member) => [accountKey(member), member]));
  const isBilled = (key: string) =>
    ensureAccount(ledger, key).documents.some((document) => document.issue.month === issue.month);
  const open = [...ledger.orders.values()].filter(
    (order) => order.issue !== issue && orderState(order) === 'ordered' && isBilled(order.invoice.account),
  );

  const sumCorrections = (order: Order) =>
    sumCorrectionsSince(ensureAccount(ledger, order.invoice.account), order);
  const isCorrected = (order: Order) => sumCorrections(order) !== 0;
  const isRaised = (order: Order) => sumCorrections(order) * order.cents > 0;
  const isTooLarge = ({ invoice, cents }: Order) =>
    uncoveredCents(ensureAccount(ledger, invoice.account)) * cents < 0;
  const hasOtherBank = ({ invoice: { account, recipient, mandate }, issue: { issuer } }: Order) => {
    const member = members.get(account);
    return (
      issuer.iban !== issue.issuer.iban ||
      recipient.iban !== validIban(member?.iban ?? '') ||
      (mandate !== null &&
        (mandate.id !== member?.mandate?.id || issuer.creditorId !== issue.issuer.creditorId))
    );
  };

  // The due date of a rebuilt month is later than the day on which the bank executed its orders.
  const isPast = (order: Order) => order.issue.isRebuilt || order.issue.dueDate <= issue.issueDate;

  const replaceable = open.filter((order) => !isPast(order) && (isCorrected(order) || hasOtherBank(order)));
  return {
    replaceable,
    raised: replaceable.filter((order) => isRaised(order) && !isTooLarge(order) && !hasOtherBank(order)),
    past: open.filter((order) => isPast(order) && isCorrected(order) && isTooLarge(order)),
  };
}

export const describeOrder = ({ cents, number, invoice }: Order): string =>
  `the ${cents > 0 ? 'direct debit' : 'payout'} of ${centsText(Math.abs(cents))} for "${invoice.recipient.name}" (${number})`;

/** The journal entry that withdraws the orders, and the request for a revision that follows it. */
export function withdrawOrders(
  request: IssueRequest,
  month: string,
  orders: readonly Order[],
): [Entry, IssueRequest] {
  const draft = openDraft(request);
  for (const { number } of orders) markNotExecuted(draft, number, draft.today);

  const entry = { ...buildJournalEntry(draft), revises: month };
  const books = { ...request.books, entries: [...request.books.entries, entry] };
  return [entry, { ...request, books }];
}
