/** The operator's decisions about bank entries and orders. Each throws USAGE if it does not fit the books. */

import { usageError } from '../../../platform/util/usage-error.ts';
import { findConfirmation, isUnconfirmed, type Order, orderState } from '../books/account.ts';
import {
  deriveHandle,
  type EntryState,
  ensureAccount,
  isInSuspense,
  listBookings,
  nameAccount,
} from '../books/ledger.ts';
import type { Booking, OrderEvent } from '../books/records.ts';
import { resolveReference } from '../books/references.ts';
import { centsText } from '../cents.ts';
import { listCandidates, quotes, readClues } from './clues.ts';
import { addFee, addRecord, addRemark, addShare, addUndo, type Draft, findUnusedId } from './draft.ts';
import { buildOrderShare, canConfirm, canReturn, findOrdersWithTotal } from './evidence.ts';

const SEE_LIST = '"billing pay --list" shows the ids';

/** The key of the member that the operator names. The draft gets a warning if another member fits too. */
export const findAccount = (draft: Draft, member: string): string =>
  resolveReference(draft, member, { warn: (warning) => draft.warnings.push(warning) });

export const isForeign = ({ source }: Draft, { currency }: EntryState): boolean =>
  currency !== null && currency !== source.file.currency;

/** With or without the bank's fee. */
export const showsAmount = (entry: EntryState, cents: number): boolean =>
  cents === entry.cents || cents === entry.originalCents;

function findListed({ ledger }: Draft, id: string): EntryState {
  const entry = ledger.entries.get(id.toLowerCase());
  if (entry === undefined) throw usageError(`the books have no bank entry "${id}"`, SEE_LIST);
  if (!isInSuspense(entry))
    throw usageError(`entry ${id} is already assigned or ignored`, `to change that, use --undo ${id} first`);
  return entry;
}

function findAssignable(draft: Draft, id: string): EntryState {
  const entry = findListed(draft, id);
  if (!isForeign(draft, entry) && entry.cents !== 0) return entry;

  throw usageError(
    `entry ${id} has no amount in ${draft.source.file.currency}`,
    `use --ignore ${id}, and book its value with --member, --amount and --reference`,
  );
}

function checkPart({ id, suspenseCents, originalCents, decisions }: EntryState, cents: number): void {
  const isWhole = decisions.length === 0 && cents === originalCents;
  if (isWhole || (cents * suspenseCents > 0 && Math.abs(cents) <= Math.abs(suspenseCents))) return;

  throw usageError(
    `${centsText(cents)} is no part of the ${centsText(suspenseCents)} that entry ${id} has left`,
    'check the id and the amount',
  );
}

/**
 * Whether money that the operator attributes to a member is this order's execution. Money that came in before the
 * execution day is the member's own transfer, whereas a payout can leave early.
 */
export const isExecution = (order: Order, cents: number, date: string): boolean =>
  order.cents === cents &&
  isUnconfirmed(order) &&
  canConfirm(order, date) &&
  date >= (cents > 0 ? order.issue.dueDate : order.issue.issueDate);

/** What a member's part of an entry does to its orders. */
function inferEvent(draft: Draft, entry: EntryState, account: string, part: number): OrderEvent | null {
  const clues = readClues(draft, entry);
  const cents = part === entry.cents ? clues.cents : part;
  const isNamed = clues.quoted.some(({ invoice }) => invoice.account === account);
  const orders = ensureAccount(draft.ledger, account).orders.filter(
    ({ number }) => !isNamed || quotes(clues, number),
  );

  // Money from another account than the order's is a transfer, and confirms no direct debit.
  const own = orders.filter(
    ({ invoice }) => cents < 0 || clues.ibans.length === 0 || clues.ibans.includes(invoice.recipient.iban!),
  );

  // A later transfer may have been taken for the order, if the statement of its execution day came late.
  const isOnItsDay = (order: Order) =>
    order.cents === cents &&
    entry.date === order.issue.dueDate &&
    findConfirmation(order) !== undefined &&
    canConfirm(order, entry.date);
  const executed = own.findLast((order) => isExecution(order, cents, entry.date)) ?? own.findLast(isOnItsDay);
  if (executed && !clues.isReturn) return { number: executed.number, state: 'confirmed' };

  const returned = orders.findLast(
    (order) => order.cents === -cents && canReturn(order) && entry.date >= order.issue.dueDate,
  );
  return returned && (isNamed || clues.isReturn) ? { number: returned.number, state: 'returned' } : null;
}

function splitStatedFee(draft: Draft, entry: EntryState): void {
  if (entry.assignedCents + entry.repeatedCents === entry.originalCents) addFee(draft, entry);
}

export function tieEntry(draft: Draft, entry: EntryState, { id, account, cents, order }: Booking): void {
  const event = order ?? inferEvent(draft, entry, account, cents);
  addRemark(draft, entry, { type: 'tie', payment: id, order: event });
  splitStatedFee(draft, entry);
}

/** Assigns what is left of an entry, or `partCents` of it, given without a sign. */
export function assignToMember(draft: Draft, id: string, member: string, partCents?: number): void {
  const entry = findAssignable(draft, id);
  const account = findAccount(draft, member);
  const clues = readClues(draft, entry);
  const rest = entry.decisions.length === 0 ? clues.cents : entry.suspenseCents;
  const cents = partCents === undefined ? rest : partCents * Math.sign(rest);
  checkPart(entry, cents);

  const order = inferEvent(draft, entry, account, cents);
  const quoted = clues.quoted.find(({ invoice }) => invoice.account === account)?.invoice;
  addShare(draft, entry, { account, cents, number: (order ?? quoted)?.number ?? null, order });
  splitStatedFee(draft, entry);
}

/** The booking by hand that took the place of an order which was then marked as not executed. */
function findAdvanceBooking({ ledger }: Draft, order: Order): Booking | undefined {
  if (orderState(order) !== 'not-executed') return undefined;

  return ensureAccount(ledger, order.invoice.account).payments.find(
    ({ source, entry, cents, number }) =>
      source === 'hand' && entry === null && cents === order.cents && number === order.number,
  );
}

/** An order whose amount is booked is tied, not booked again. */
function assignToBatch(draft: Draft, entry: EntryState, name: string, all: Order[]): void {
  const orders = findOrdersWithTotal(all, entry.originalCents ?? entry.cents);
  if (orders === undefined)
    throw usageError(
      `entry ${entry.id} does not have the total of ${name}`,
      'first mark each order that the bank left out with --not-executed NUMBER',
    );

  // A bank shows all orders of a file singly or none, so a lone single entry was the member's own transfer.
  const isNew = orders.some(isUnconfirmed);
  for (const order of orders) {
    const booked = findConfirmation(order) ?? findAdvanceBooking(draft, order);
    const isTransfer = isNew && (booked?.source === 'bank' || booked?.source === 'format-1');
    if (booked?.cents === order.cents && !isTransfer) tieEntry(draft, entry, booked);
    else addShare(draft, entry, buildOrderShare(order, 'confirmed'));
  }
}

/** The entry executes a SEPA file, or executes or returns an invoice's order. A difference is the bank's fee. */
export function assignToOrder(draft: Draft, id: string, name: string): void {
  const entry = findAssignable(draft, id);
  if (entry.decisions.length > 0)
    throw usageError(`a part of entry ${id} is assigned`, `use --member, or --undo ${id} first`);

  const batch = draft.ledger.batches.get(name);
  const order = draft.ledger.orders.get(name);
  if (batch) assignToBatch(draft, entry, name, batch);
  else {
    if (order === undefined)
      throw usageError(`${name} has no direct debit or payout`, 'check the invoice number');

    const isReturn = order.cents * entry.cents < 0;
    if (!(isReturn ? canReturn(order) : canConfirm(order, entry.date)))
      throw usageError(
        `the order of ${name} is already booked as ${orderState(order)}`,
        'undo that booking, or use --member',
      );

    const share = buildOrderShare(order, isReturn ? 'returned' : 'confirmed');
    // Any difference is booked as the bank's fee, which can only lower the entry.
    if (entry.cents > share.cents)
      throw usageError(
        `entry ${id} is not the ${centsText(share.cents)} of ${name} less a fee`,
        'assign it with --member',
      );
    addShare(draft, entry, share);
  }

  addFee(draft, entry);
}

/** By id, or by the reference of a booking by hand. */
function findBookings({ ledger }: Draft, name: string): Booking[] {
  const found = listBookings(ledger).filter((booking) =>
    [deriveHandle(booking), booking.reference?.toLowerCase()].includes(name.trim().toLowerCase()),
  );

  const handles = [...new Set(found.map(deriveHandle))];
  if (handles.length === 0) throw usageError(`the books have no booking "${name}"`, SEE_LIST);
  if (handles.length > 1)
    throw usageError(
      `several bookings have the reference "${name}"`,
      `give one of the ids ${handles.join(', ')}`,
    );
  return found;
}

/** The entry shows money that is already booked. */
export function assignToBooking(draft: Draft, id: string, name: string): void {
  const entry = findAssignable(draft, id);
  const all = findBookings(draft, name);

  // A single entry repeats only its own part of a collective one.
  const members = listCandidates(draft, readClues(draft, entry));
  const own = all.find(({ account, cents }) => members.includes(account) && showsAmount(entry, cents));
  for (const booking of own ? [own] : all) {
    if (entry.payments.includes(booking))
      throw usageError(`entry ${id} already shows "${name}"`, 'check the ids');
    checkPart(entry, booking.cents);
    tieEntry(draft, entry, booking);
  }
}

/** What is left of the entry concerns no member. */
export function ignoreEntry(draft: Draft, id: string): void {
  const entry = findListed(draft, id);
  addRemark(draft, entry, { type: 'ignore', cents: entry.suspenseCents });
}

/** Undoes every decision about a bank entry, which returns to the suspense list, or one other booking. */
export function undo(draft: Draft, name: string): void {
  const entry = draft.ledger.entries.get(name.toLowerCase());
  if (entry === undefined) {
    const { id, source } = findBookings(draft, name)[0]!;
    if (source === 'chain')
      throw usageError(`"${name}" is recorded on the chain`, 'reverse it there, without --community');
    addUndo(draft, [id]);
    return;
  }

  if (entry.decisions.length === 0)
    throw usageError(`entry ${name} is not assigned`, 'there is nothing to undo');

  for (const payment of entry.payments.filter(({ id }) => !entry.decisions.includes(id)))
    draft.warnings.push(
      `the payment of "${nameAccount(draft.ledger, payment.account)}" that ${name} showed stays booked; its id is ${deriveHandle(payment)}`,
    );
  addUndo(draft, entry.decisions);
}

/** Records that the bank never executed an invoice's order, or the open orders of a SEPA file. */
export function markNotExecuted(draft: Draft, name: string, date: string): void {
  const { batches, orders } = draft.ledger;
  const named = batches.get(name) ?? [orders.get(name) ?? []].flat();
  const open = named.filter((order) => orderState(order) === 'ordered');

  if (open.length === 0 && named.some(isUnconfirmed))
    throw usageError(
      `${name} was returned, so the bank executed it`,
      'book the statement of its execution day',
    );
  if (open.length === 0)
    throw usageError(`${name} has no unconfirmed direct debit or payout`, 'check the invoice number');

  for (const { number, invoice } of open) {
    addRecord(draft, {
      type: 'booking',
      id: findUnusedId(draft, `unexecuted:${number}`),
      date,
      cents: 0,
      account: invoice.account,
      number,
      source: 'hand',
      entry: null,
      order: { number, state: 'not-executed' },
    });
  }
}
