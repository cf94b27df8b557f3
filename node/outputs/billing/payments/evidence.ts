/** The evidence on which a bank entry is assigned without the operator. */
import { nextTargetDay, targetDayFrom } from '../bank/calendar.ts';
import {
  type Account,
  findConfirmation,
  findEvent,
  isUnconfirmed,
  listUnconfirmedOrders,
  type Order,
  orderState,
  uncoveredCents,
} from '../books/account.ts';
import { type EntryState, ensureAccount, nameAccount } from '../books/ledger.ts';
import { listOpenItems, openDemandCents } from '../books/open-items.ts';
import type { Doubt } from '../books/records.ts';
import { chooseReference } from '../books/references.ts';
import { centsText, sumCents } from '../cents.ts';
import { type Clues, isOfAnotherMember, listCandidates, quotes } from './clues.ts';
import type { Draft, Share } from './draft.ts';

export const buildOrderShare = (
  { invoice, number, cents }: Order,
  state: 'confirmed' | 'returned',
): Share => ({
  account: invoice.account,
  cents: state === 'confirmed' ? cents : -cents,
  number,
  order: { number, state },
});

/** An entry that is older than the confirmation is the real one: its statement came late. */
export function canConfirm(order: Order, date: string): boolean {
  const confirmed = findConfirmation(order);
  const returned = findEvent(order, 'returned')?.booking;
  return (!confirmed || date < confirmed.date) && (!returned || date <= returned.date);
}

export const canReturn = (order: Order): boolean => ['ordered', 'confirmed'].includes(orderState(order));

/** The orders of a SEPA file that add up to an amount: all, or all that the bank executed. */
export const findOrdersWithTotal = (orders: Order[], cents: number): Order[] | undefined =>
  [orders, orders.filter((order) => orderState(order) !== 'not-executed')].find(
    (some) => some.length > 0 && sumCents(some) === cents,
  );

/** The SEPA files whose total an entry without a payer has. */
function listBatches({ ledger }: Draft, clues: Clues) {
  const isBare = clues.quoted.length + clues.ibans.length === 0;

  return [...ledger.batches].flatMap(([id, all]) => {
    const orders = findOrdersWithTotal(all, clues.cents);
    const fits = orders && !clues.isReturn && (clues.batch ? clues.batch === id : isBare);
    return fits ? { id, orders, day: orders[0]!.issue.dueDate } : [];
  });
}

/** The orders that a collective entry executes. Some banks book it one business day late. */
export function findCollective(draft: Draft, clues: Clues): { id: string; orders: Order[] } | undefined {
  const fitting = listBatches(draft, clues).filter(
    ({ day }) => clues.date >= day && (clues.batch || clues.date <= nextTargetDay(targetDayFrom(day))),
  );
  return fitting.length === 1 ? fitting[0] : undefined;
}

const usesAccount = ({ ibans }: Clues, { invoice }: Order): boolean =>
  ibans.includes(invoice.recipient.iban!);

/** The invoice of one of the community's own suppliers can have the same number and amount. */
const mayUseAccount = (clues: Clues, order: Order): boolean =>
  clues.ibans.length === 0 || usesAccount(clues, order);

/** The orders that an entry names or, if it names no invoice, those of its bank account. */
const listNamedOrders = ({ orders }: Account, clues: Clues): Order[] =>
  orders.filter((order) =>
    clues.quoted.length > 0 ? quotes(clues, order.number) : usesAccount(clues, order),
  );

function matchOrder(account: Account, clues: Clues): Share | undefined {
  const { cents, date, isReturn, quoted } = clues;
  const due = listNamedOrders(account, clues).filter(({ issue }) => date >= issue.dueDate);

  const isOwn = (order: Order) => mayUseAccount(clues, order);

  const executed = due.filter((order) => order.cents === cents && isOwn(order) && canConfirm(order, date));
  const confirmed = executed.findLast(isUnconfirmed) ?? executed.at(-1);
  if (confirmed && !isReturn) return buildOrderShare(confirmed, 'confirmed');

  const returned = due.findLast(
    (order) =>
      order.cents === -cents && canReturn(order) && (isReturn || (quoted.length > 0 && isOwn(order))),
  );
  return returned && buildOrderShare(returned, 'returned');
}

/** Why a transfer cannot be assigned to this member; null if it can. */
function findTransferProblem(key: string, account: Account, clues: Clues): string | null {
  const { cents, date, quoted, holders } = clues;
  const { items } = listOpenItems(account, listUnconfirmedOrders(account));
  const uncovered = uncoveredCents(account);
  const isHolder = holders.includes(key);
  const issued = (quoted.length > 0 ? quoted : account.documents)
    .filter(({ issue }) => issue.issueDate <= date)
    .map(({ invoice }) => invoice);

  if (clues.isReturn) return 'it is a return that fits no order';
  if (issued.length === 0) return 'it is older than the invoice';

  const openAmounts = issued.flatMap(({ number }) => [
    items.find((item) => item.number === number)!.cents,
    openDemandCents(items, number),
  ]);

  // Money that left is the member's only if it equals a credit that no order covers.
  if (cents < 0) {
    const isCredit =
      quoted.length > 0 ? issued.some(({ dueCents }) => dueCents === cents) : isHolder && cents === uncovered;
    return isCredit && cents >= uncovered ? null : 'it fits no payout, return or credit';
  }

  // Without an invoice number, the evidence is the member's account together with an open amount.
  if (quoted.length === 0)
    return isHolder && [uncovered, ...openAmounts].includes(cents)
      ? null
      : 'it quotes no invoice and equals no open amount';

  // From an unknown account, a quoted number is evidence only for a debt that is still open.
  if (isHolder) return null;
  if (!openAmounts.some((open) => open > 0)) return 'that invoice is not open, and the payer is unknown';
  return cents <= uncovered ? null : `only ${centsText(uncovered)} is open, and the payer is unknown`;
}

/** An order that the entry may execute early, or return with a fee that the statement does not state. */
function suggestOrder(account: Account, clues: Clues): Order | undefined {
  // Money that came in early, or well short of a debit, is more likely the member's own transfer.
  const isIncoming = clues.cents > 0 && !clues.isReturn;
  const maxFeeCents = isIncoming ? 100 : 2000;
  const isNear = (cents: number) =>
    cents * clues.cents > 0 && cents >= clues.cents && cents - clues.cents <= maxFeeCents;

  return listNamedOrders(account, clues)
    .filter(({ issue }) => !isIncoming || clues.date >= issue.dueDate)
    .filter((order) => mayUseAccount(clues, order))
    .findLast(
      (order) => (isUnconfirmed(order) && isNear(order.cents)) || (canReturn(order) && isNear(-order.cents)),
    );
}

function judgeMember(draft: Draft, key: string, clues: Clues): Share | Doubt {
  const account = ensureAccount(draft.ledger, key);
  const share = matchOrder(account, clues);
  if (share) return share;

  const { cents, quoted } = clues;
  const number =
    (quoted.find(({ invoice }) => invoice.dueCents === cents) ?? quoted[0])?.invoice.number ?? null;
  const problem = findTransferProblem(key, account, clues);
  if (problem === null) return { account: key, cents, number, order: null };

  const name = nameAccount(draft.ledger, key);
  const reason = `${number ? `it quotes ${number} of` : 'the account is that of'} "${name}", but ${problem}`;
  const order = suggestOrder(account, clues);
  if (order) return { reason, hint: ['order', order.number] };
  return clues.holders.includes(key)
    ? { reason, hint: ['member', chooseReference(draft, key, name)] }
    : { reason };
}

/** A member's own statement shows an order reversed, on its execution day, with the community as the other party. */
function isMirrored({ ledger, ownIbans }: Draft, entry: EntryState, clues: Clues, { order }: Share): boolean {
  if (order?.state !== 'returned' || clues.isReturn) return false;

  const day = targetDayFrom(ledger.orders.get(order.number)!.issue.dueDate);
  return entry.date <= day && entry.ibans.some((iban) => ownIbans.has(iban));
}

function explainUnknown(draft: Draft, clues: Clues): Doubt {
  const batch = listBatches(draft, clues).findLast(({ orders }) => orders.some(isUnconfirmed));
  if (batch === undefined) return { reason: 'no invoice number and no account of a member' };

  return { reason: `it has the total of the SEPA file due on ${batch.day}`, hint: ['order', batch.id] };
}

/** The member to whom a single entry belongs, or the reason why that is uncertain. */
export function judgeEntry(draft: Draft, entry: EntryState, clues: Clues): Share | Doubt {
  const invoice = clues.quoted[0]?.invoice;
  const name = (key: string) => nameAccount(draft.ledger, key);
  if (clues.cents === 0) return { reason: 'it has no amount' };
  if (clues.quoted.some((other) => other.invoice.account !== invoice!.account))
    return { reason: 'it quotes invoices of several members' };
  if (invoice && isOfAnotherMember(clues, invoice.account))
    return {
      reason: `it quotes ${invoice.number} of "${name(invoice.account)}", but the account is that of "${name(clues.holders[0]!)}"`,
    };

  const candidates = listCandidates(draft, clues);
  if (candidates.length === 0) return explainUnknown(draft, clues);

  const verdicts = candidates.map((key) => judgeMember(draft, key, clues));
  const [share, second] = verdicts.filter((verdict) => 'account' in verdict);
  if (share === undefined && verdicts.length === 1) return verdicts[0]!;
  // A wrong guess would become the next bank order, so the operator decides unless exactly one member fits.
  if (share === undefined || second !== undefined)
    return {
      reason: `the account is that of "${candidates.map(name).join('" and "')}", and the amount does not decide`,
    };

  if (!isMirrored(draft, entry, clues, share)) return share;
  return {
    reason: `it reverses ${share.number} on its execution day, as the member's own statement would`,
    hint: ['order', share.number!],
  };
}
