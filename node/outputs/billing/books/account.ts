/** A member's documents, payments and orders. What the member owes is positive. */

import { sumBy } from '../../../platform/util/sums.ts';
import { sumCents } from '../cents.ts';
import type { Invoice, Issue } from '../model/invoice.ts';
import type { BankEntry, Booking, OrderEvent } from './records.ts';

export interface IssuedDocument {
  readonly issue: Issue;
  readonly invoice: Invoice;
}

/** A direct debit (positive) or payout in a SEPA file. Its execution day is the issue's due date. */
export interface Order extends IssuedDocument {
  readonly number: string;
  readonly cents: number;
  readonly events: {
    readonly state: OrderEvent['state'];
    readonly booking: Booking;
    readonly entry: BankEntry | undefined;
  }[];
}

export interface WriteOff extends Booking {
  /** In a reversal, which is derived and has the opposite sign: the id of the write-off. */
  readonly reverses?: string;
}

export interface Account {
  /** Owed before the first document, by a chain or the community file. */
  openingCents: number;
  readonly documents: IssuedDocument[];
  readonly payments: Booking[];
  /** The payments booked since the last document. */
  unprinted: Booking[];
  readonly orders: Order[];
  readonly writeOffs: WriteOff[];
  /** By id of a write-off: what it cleared of the opening balance (null) and of each document before it. */
  readonly writtenOffItems: Map<string, { readonly number: string | null; readonly cents: number }[]>;
}

export const emptyAccount = (): Account => ({
  openingCents: 0,
  documents: [],
  payments: [],
  unprinted: [],
  orders: [],
  writeOffs: [],
  writtenOffItems: new Map(),
});

export const balanceCents = ({ openingCents, documents, payments, writeOffs }: Account): number =>
  openingCents +
  sumBy(documents, ({ invoice }) => invoice.totalCents) -
  sumCents([...payments, ...writeOffs]);

/** The part of `openingCents` that came from the community file. */
export const fileOpeningCents = ({ documents }: Account): number =>
  documents.findLast(({ invoice }) => invoice.openingCents !== undefined)?.invoice.openingCents ?? 0;

export const findEvent = ({ events }: Order, state: OrderEvent['state']) =>
  events.findLast((event) => event.state === state);

/** An entry dated after the return is the member's repayment, in whichever order the statements were read. */
export function findConfirmation(order: Order): Booking | undefined {
  const returned = findEvent(order, 'returned')?.booking;

  return order.events.findLast(
    ({ state, booking }) =>
      state === 'confirmed' && !(returned && booking.source === 'bank' && booking.date > returned.date),
  )?.booking;
}

/** Whether a statement has yet to show the order's execution. That includes one of which only the return was read. */
export const isUnconfirmed = (order: Order): boolean =>
  findConfirmation(order) === undefined && findEvent(order, 'not-executed') === undefined;

export const listUnconfirmedOrders = ({ orders }: Account): Order[] => orders.filter(isUnconfirmed);

/** The part of the balance that no order covers. */
export const uncoveredCents = (account: Account): number =>
  balanceCents(account) - sumCents(listUnconfirmedOrders(account));

export function orderState(order: Order): OrderEvent['state'] | 'ordered' {
  if (findEvent(order, 'returned')) return 'returned';
  if (findConfirmation(order)) return 'confirmed';
  return isUnconfirmed(order) ? 'ordered' : 'not-executed';
}
