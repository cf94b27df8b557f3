/** Returned orders that would fail again, and the bookkeeper's decision to order nevertheless. */
import { isDeepStrictEqual } from 'node:util';
import { isSameIdentifier } from '../../../inputs/tables/shown-numbers.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { findReturnStop, type OrderDetail, returnText, type Stop } from '../bank/return-reasons.ts';
import { type Account, findEvent, type Order, orderState } from '../books/account.ts';
import { type EntryState, ensureAccount, nameAccount } from '../books/ledger.ts';
import type { Invoice, Issuer } from '../model/invoice.ts';
import { findAccount } from './decisions.ts';
import { addRemark, type Draft } from './draft.ts';

/** What an order tells the bank about both parties. */
type Parties = Pick<Invoice, 'recipient' | 'mandate' | 'bank'> & { readonly issuer: Issuer };

interface StoppedOrder {
  readonly order: Order;
  /** The bank entry of its return. */
  readonly entry: EntryState;
  readonly stop: Stop;
}

const listDetails = ({ recipient, mandate, bank, issuer }: Parties): Record<OrderDetail, unknown[]> => ({
  iban: [recipient.iban],
  bic: [bank?.bic, issuer.bic],
  mandate: [mandate?.id, mandate?.signed],
  holder: [bank?.holder ?? recipient.name, bank?.address],
  issuer: [issuer.name, issuer.address],
  creditorId: [issuer.creditorId],
});

/** A reference that gained the zeros of its cell, such as 7 and 0007, is still the one mandate. */
export const isSameMandate = (one: Invoice['mandate'], other: Invoice['mandate']): boolean =>
  one !== null &&
  other !== null &&
  (one.id === other.id || (one.signed === other.signed && isSameIdentifier(one.id, other.id)));

/** Whether an order would repeat the details that the bank objected to. */
function repeats({ order, stop }: StoppedOrder, parties: Parties, isDebit: boolean): boolean {
  const before = listDetails({ ...order.invoice, issuer: order.issue.issuer });
  const former = order.invoice.mandate;
  const present = parties.mandate;
  const isKept = isSameMandate(former, present) && former!.signed === present!.signed;
  const now = listDetails(isKept ? { ...parties, mandate: former } : parties);

  return (
    (stop.isBothWays || isDebit === order.cents > 0) &&
    stop.until.every((detail) => isDeepStrictEqual(before[detail], now[detail]))
  );
}

/** A stop ends when it is lifted, or when the bank executes a later order with the same details. */
function listStops({ orders }: Account): StoppedOrder[] {
  return orders.flatMap((order) => {
    const { entry, booking } = findEvent(order, 'returned') ?? {};
    const stop = findReturnStop(entry?.returnReason ?? '', order.cents > 0);
    if (stop === undefined) return [];

    const stopped = { order, entry: entry as EntryState, stop };
    const isDisproved = orders.some(
      (later) =>
        later.issue.issueDate > booking!.date &&
        orderState(later) === 'confirmed' &&
        repeats(stopped, { ...later.invoice, issuer: later.issue.issuer }, later.cents > 0),
    );
    return stopped.entry.isStopLifted || isDisproved ? [] : stopped;
  });
}

/** The returned order whose reason also applies to the next one, with advice. */
export function findStop(account: Account, parties: Parties, isDebit: boolean) {
  const stopped = listStops(account).findLast((some) => repeats(some, parties, isDebit));
  if (stopped === undefined) return undefined;

  const { order, entry, stop } = stopped;
  return {
    returnedOrder: order.number,
    problem: `${order.number} was returned (${returnText(entry.returnReason!)}); ${stop.remedy}. If the cause is gone, run "billing pay" with --lift-stop ${order.number}`,
  };
}

/** Allows further orders after the returns of a member, named by itself or by one of its returned orders. */
export function liftStops(draft: Draft, name: string): string[] {
  const key = draft.ledger.orders.get(name)?.invoice.account ?? findAccount(draft, name);
  const stops = listStops(ensureAccount(draft.ledger, key));
  if (stops.length === 0)
    throw usageError(
      `no return stops the orders of "${nameAccount(draft.ledger, key)}"`,
      'run "billing preview" to see why a member is left out of the SEPA files',
    );

  for (const { entry } of stops) addRemark(draft, entry, { type: 'lift-stop' });
  return stops.map(
    ({ order, entry }) =>
      `The return of ${order.number} (${returnText(entry.returnReason!)}) no longer stops the orders of "${nameAccount(draft.ledger, key)}".`,
  );
}
