/** Payments that the operator books without a bank statement. */
import { dropLeadingZeros } from '../../../inputs/tables/shown-numbers.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { balanceCents, listUnconfirmedOrders } from '../books/account.ts';
import { deriveHandle, ensureAccount, type Ledger, listSuspense, nameAccount } from '../books/ledger.ts';
import { listOpenItems, openDemandCents } from '../books/open-items.ts';
import type { Booking, OrderEvent } from '../books/records.ts';
import { centsText } from '../cents.ts';
import { billingError } from '../errors.ts';
import { isTwin } from './chain-repeats.ts';
import { isOfAnotherMember, readClues } from './clues.ts';
import { findAccount, isExecution, isForeign, showsAmount, tieEntry } from './decisions.ts';
import { addRecord, addRemark, type Draft, findUnusedId } from './draft.ts';
import { canReturn } from './evidence.ts';

interface HandPayment {
  readonly kind: 'payment' | 'payout' | 'deposit';
  /** A name, or the id on the member's invoices. */
  readonly member: string;
  /** Without a sign. */
  readonly cents: number;
  /** Identifies the payment, ignoring case. An invoice's number can serve for each of its instalments. */
  readonly reference: string;
  /** Default: today. */
  readonly date?: string | undefined;
  /** Whether a list shows the date in a cell that is merged with the row above. */
  readonly isDateMerged?: boolean;
}

const OWN_ENTRY = 'if this is a second payment, assign its own entry or give another --date';
const OWN_REFERENCE = 'give each payment, and each instalment, its own reference';

function refuseDuplicate(ledger: Ledger, what: string, booked: Booking, remedy: string): never {
  const { date, cents, account } = booked;
  const message = `${what} on ${date} for ${centsText(cents)} of "${nameAccount(ledger, account)}"; nothing was booked`;
  throw billingError('POSTING_DUPLICATE', message, remedy);
}

function wasBookedAfter({ payments }: Ledger, booking: Booking, other: Booking): boolean {
  const ids = [...payments.keys()];
  return ids.indexOf(booking.id) > ids.indexOf(other.id);
}

const suggestBookedDay = ({ date }: Booking): string => `if this is that payment, date it ${date}`;

/** The booking that this one repeats. Throws POSTING_DUPLICATE where that is uncertain. */
function findRepeated(
  { ledger, warnings }: Draft,
  booking: Booking,
  isDated: boolean,
  above?: Booking,
): Booking | undefined {
  const { date, cents, number, reference } = booking;
  const account = ensureAccount(ledger, booking.account);
  const hasReference = (other: Booking) =>
    number === null ? other.reference?.toUpperCase() === reference!.toUpperCase() : other.number === number;
  const equal = account.payments.filter((other) => other.cents === cents);

  // Releases up to 0.4.0 read a list's reference 0007 as 7.
  const named = equal.filter(
    (other) => hasReference(other) || other.reference === dropLeadingZeros(reference!),
  );
  const same = named.find((other) => other.date === date);
  if (same) return same;

  // Releases up to 0.5.0 read a merged date only in its first row, and booked the rows below it on the default day.
  const misdated =
    above && named.find((other) => other.source === 'hand' && wasBookedAfter(ledger, other, above));
  if (misdated) {
    warnings.push(
      `"${reference}" of ${date} is taken for the payment that is booked on ${misdated.date}. If it is another one, give it its own reference`,
    );
    return misdated;
  }

  // A payment that a statement has booked for this day and amount would count twice.
  const shown = equal.find(
    (other) => other.date === date && (other.entry !== null || other.source === 'format-1'),
  );
  if (shown) refuseDuplicate(ledger, 'a bank statement shows a payment', shown, OWN_ENTRY);

  // Each payment needs its own reference; only an invoice number serves for several instalments.
  if (number === null) {
    const used = [...ledger.payments.values()].find(hasReference);
    if (used === undefined) return undefined;

    const redate = equal.some(({ id }) => id === used.id) ? `${suggestBookedDay(used)}; otherwise ` : '';
    refuseDuplicate(ledger, 'this reference was used', used, `${redate}${OWN_REFERENCE}`);
  }

  const earlier = equal.findLast(hasReference);
  if (earlier === undefined) return undefined;

  // An instalment has its own day and a debt left to pay; a repeated command has neither.
  const isOwed = openDemandCents(listOpenItems(account).items, number) / cents >= 1;
  if (isOwed && isDated) return undefined;
  if (!isOwed && !isDated) return earlier;

  const remedy = `${suggestBookedDay(earlier)}; if this is another one, give it its own ${isOwed ? '--date' : 'reference'}`;
  refuseDuplicate(ledger, `${number} has a payment`, earlier, remedy);
}

/** Only an order's own number and amount confirm or return it. */
function inferEvent({ ledger }: Draft, number: string, cents: number, date: string): OrderEvent | null {
  const order = ledger.orders.get(number);
  if (order === undefined) return null;

  if (isExecution(order, cents, date)) return { number, state: 'confirmed' };
  return order.cents === -cents && canReturn(order) && date >= order.issue.dueDate
    ? { number, state: 'returned' }
    : null;
}

/** Ties a new booking to the listed entry of its day and amount, and warns of whatever else it may repeat. */
function connectToListed(draft: Draft, booking: Booking): void {
  const { ledger, warnings } = draft;
  const { account, cents, date } = booking;
  const listed = listSuspense(ledger).filter(
    (entry) =>
      entry.decisions.length === 0 &&
      showsAmount(entry, cents) &&
      !isForeign(draft, entry) &&
      !isOfAnotherMember(readClues(draft, entry), account),
  );

  const sameDay = listed.filter((entry) => entry.date === date);
  if (sameDay.length === 1) tieEntry(draft, sameDay[0]!, booking);
  else {
    for (const entry of listed) {
      const reason = `the same amount of "${nameAccount(ledger, account)}" is booked by hand on ${date}; this may be that payment`;
      addRemark(draft, entry, { type: 'doubt', doubt: { reason, hint: ['same-as', deriveHandle(booking)] } });
    }
  }

  const order = listUnconfirmedOrders(ensureAccount(ledger, account)).find((open) => open.cents === cents);
  if (order && booking.order === null)
    warnings.push(
      `the order of ${order.number} for the same amount is still expected. If this payment is that order or replaces it, run "billing pay" with --not-executed ${order.number}`,
    );
}

/** Warns of a booking that exceeds the balance, if a statement or a chain has an equal payment on another day. */
function warnOfRepeat({ ledger, warnings }: Draft, booking: Booking): void {
  const account = ensureAccount(ledger, booking.account);
  const twin = account.payments.findLast((other) => other.source !== 'hand' && isTwin(other, booking));
  if (twin === undefined || balanceCents(account) * booking.cents >= 0) return;

  warnings.push(
    `the same amount of "${nameAccount(ledger, booking.account)}" is booked on ${twin.date}. If this is that payment, run "billing pay" with --undo ${deriveHandle(booking)}`,
  );
}

/**
 * A repeated payment changes nothing, and returns its earlier booking. In a list, `above` is that result for the row
 * above. Throws USAGE, POSTING_DUPLICATE.
 */
export function bookByHand(draft: Draft, payment: HandPayment, above?: Booking): Booking | undefined {
  const { kind, member, date = draft.today } = payment;
  if (kind === 'deposit')
    throw usageError('a deposit goes to the fund of a chain', 'book it without --community');

  const cents = kind === 'payout' ? -payment.cents : payment.cents;
  const account = findAccount(draft, member);
  const reference = payment.reference.trim();
  const invoice = draft.ledger.documents.get(reference)?.invoice;
  if (invoice !== undefined && invoice.account !== account)
    throw usageError(
      `${reference} is an invoice of "${nameAccount(draft.ledger, invoice.account)}", not of "${nameAccount(draft.ledger, account)}"`,
      'correct the member or the reference',
    );

  const booking: Booking = {
    id: findUnusedId(draft, `hand:${reference.toUpperCase()}`),
    date,
    cents,
    account,
    number: invoice?.number ?? null,
    source: 'hand',
    entry: null,
    order: inferEvent(draft, reference, cents, date),
    reference,
  };
  const isDated = payment.date !== undefined;
  const repeated = findRepeated(draft, booking, isDated, payment.isDateMerged ? above : undefined);
  if (repeated) {
    draft.alreadyBooked.push(repeated);
    return repeated;
  }

  addRecord(draft, { type: 'booking', ...booking });
  connectToListed(draft, draft.ledger.payments.get(booking.id)!);
  warnOfRepeat(draft, booking);
  return undefined;
}

/** `defaultDate` applies to rows without a date. Throws as `bookByHand` does. */
export function bookList(draft: Draft, payments: readonly HandPayment[], defaultDate?: string): void {
  let above: Booking | undefined;
  for (const payment of payments)
    above = bookByHand(draft, { ...payment, date: payment.date ?? defaultDate }, above);
}
