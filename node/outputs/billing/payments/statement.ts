/** Books a bank statement: stores its entries, ties those whose money is in the books, and assigns or lists the rest. */
import type { BankStatement } from '../bank/transaction.ts';
import { findConfirmation, findEvent, isUnconfirmed, type Order } from '../books/account.ts';
import { findLastNumber } from '../books/journal.ts';
import {
  deriveHandle,
  type EntryState,
  ensureAccount,
  isFromChain,
  isInSuspense,
  nameAccount,
} from '../books/ledger.ts';
import { listOpenItems, openDemandCents } from '../books/open-items.ts';
import { type Booking, BY_HAND_DAYS, type Doubt } from '../books/records.ts';
import { chooseReference } from '../books/references.ts';
import { billingError } from '../errors.ts';
import { daysBetween } from '../period.ts';
import { type Clues, findNumbers, isOfAnotherMember, listCandidates, quotes, readClues } from './clues.ts';
import { isForeign, showsAmount, tieEntry } from './decisions.ts';
import { addFee, addRemark, addShare, type Draft } from './draft.ts';
import { buildOrderShare, findCollective, judgeEntry } from './evidence.ts';
import { storeEntries } from './store-entries.ts';

/** An entry that is new to the books. */
interface NewEntry {
  readonly draft: Draft;
  readonly entry: EntryState;
  readonly clues: Clues;
  readonly collective: ReturnType<typeof findCollective>;
  /** Every entry of its statement. */
  readonly statement: ReadonlySet<EntryState>;
}

/** Formats date one entry by its booking or its value day. */
const VALUE_DATE_DAYS = 5;

function checkAccount({ ownIbans }: Draft, { accounts }: BankStatement, path: string): void {
  const foreign = accounts.filter((iban) => !ownIbans.has(iban));
  if (ownIbans.size === 0 || foreign.length === 0) return;

  throw billingError(
    'BILLING_FILE',
    `${path} is a statement of ${foreign.join(', ')}, not of the community's ${[...ownIbans][0]}; nothing was booked`,
    "download a statement of the community's account alone, or correct billing.issuer.iban",
  );
}

/** The booked payments of the entry's members with its amount. */
const listEqualPayments = ({ draft, entry, clues }: NewEntry): Booking[] =>
  listCandidates(draft, clues)
    .flatMap((key) => ensureAccount(draft.ledger, key).payments)
    .filter(({ cents }) => showsAmount(entry, cents));

/** The entry that shows a payment, if there is one. */
const findEntry = ({ ledger }: Draft, { entry }: Booking) =>
  entry === null ? undefined : ledger.entries.get(entry);

/** Whether a collective entry of the same day contains the payment, and no single entry has repeated it yet. */
function isInCollective({ draft, entry }: NewEntry, payment: Booking): boolean {
  const shown = findEntry(draft, payment);
  if (shown?.date !== entry.date || shown.payments.length < 2) return false;

  return ![...draft.ledger.entries.values()].some(
    (other) => other !== shown && other.payments.includes(payment),
  );
}

/** Whether the payment is certainly this entry's money. Format 1 identified a payment by member, day and amount. */
function isSame(item: NewEntry, payment: Booking): boolean {
  const { draft, entry, clues, collective, statement } = item;
  const shown = findEntry(draft, payment);
  // Two equal entries of one statement are two payments.
  if (shown && statement.has(shown)) return false;
  if (shown && collective) return shown.date === entry.date && payment.order !== null;
  if (shown) return isInCollective(item, payment);
  if (payment.date === entry.date) return true;

  // An order is executed only once, whichever day the operator gave it.
  const order =
    payment.source === 'format-1' ? undefined : draft.ledger.orders.get(payment.order?.number ?? '');
  if (order === undefined || entry.date < order.issue.dueDate || wasReturnedBefore(item, payment))
    return false;
  return collective ? collective.orders.includes(order) : quotes(clues, order.number) && clues.isReturn;
}

function wasReturnedBefore({ draft, entry }: NewEntry, { order }: Booking): boolean {
  if (order?.state !== 'confirmed') return false;

  const returned = findEvent(draft.ledger.orders.get(order.number)!, 'returned');
  return returned !== undefined && returned.booking.date < entry.date;
}

/** Whether an invoice of the entry was issued before the payment, and is no longer open for that amount. */
function hasSettled({ draft, clues, collective }: NewEntry, { account, date, cents }: Booking): boolean {
  const { items } = listOpenItems(ensureAccount(draft.ledger, account));

  return (collective?.orders ?? clues.quoted).some(
    ({ issue, invoice }) =>
      invoice.account === account &&
      issue.issueDate <= date &&
      openDemandCents(items, invoice.number) / cents < 1,
  );
}

/**
 * Whether other options may have given a table's row another day, where the row's hash cannot tell: day and month are
 * exchanged, or an earlier release read another date column, which changes the text.
 */
function mayBeReread(stored: EntryState, read: EntryState): boolean {
  if (read.row === undefined) return false;

  const [year, month, day] = read.date.split('-');
  if (day !== month && stored.date === `${year}-${day}-${month}`) return true;

  const isNear = Math.abs(daysBetween(stored.date, read.date)) <= VALUE_DATE_DAYS;
  return stored.row === undefined && isNear && stored.text !== read.text;
}

/** Whether the payment may be this entry's money under another date. */
function mayBeSame(item: NewEntry, payment: Booking): boolean {
  const { draft, entry, clues, statement } = item;
  const namesOther = payment.number !== null && clues.quoted.length > 0 && !quotes(clues, payment.number);
  if (namesOther || wasReturnedBefore(item, payment)) return false;
  if (isInCollective(item, payment)) return true;

  const shown = findEntry(draft, payment);
  if (shown && statement.has(shown)) return false;
  if (shown && mayBeReread(shown, entry)) return true;
  // Otherwise only a statement of another format can give the same entry another day.
  if (shown?.layout === entry.layout) return false;

  const daysLater = daysBetween(entry.date, (shown ?? payment).date);
  if ((shown && !isFromChain(shown)) || payment.source === 'format-1')
    return Math.abs(daysLater) <= VALUE_DATE_DAYS;

  const isOfOrder = payment.order !== null && quotes(clues, payment.order.number);
  return (
    isOfOrder || (daysLater >= -VALUE_DATE_DAYS && daysLater <= BY_HAND_DAYS) || hasSettled(item, payment)
  );
}

const suspectRepeat = ({ ledger }: Draft, twin: Booking): Doubt => ({
  reason: `the same amount of "${nameAccount(ledger, twin.account)}" is booked on ${twin.date}; this may be that payment`,
  hint: ['same-as', deriveHandle(twin)],
});

const listOrderPayments = ({ ledger }: Draft, { invoice, cents }: Order): Booking[] =>
  ensureAccount(ledger, invoice.account).payments.filter((payment) => payment.cents === cents);

/** Ties an entry all of whose money is booked. */
function tieBooked(item: NewEntry): void {
  const { draft, entry, collective } = item;
  const groups = collective?.orders.map((order) => listOrderPayments(draft, order)) ?? [
    listEqualPayments(item),
  ];

  const same = groups.flatMap((payments) => payments.find((payment) => isSame(item, payment)) ?? []);
  if (same.length === groups.length) for (const payment of same) tieEntry(draft, entry, payment);
}

function assignCollective(item: NewEntry, { id, orders }: NonNullable<NewEntry['collective']>): Doubt | null {
  const { draft, entry } = item;

  for (const order of orders) {
    const confirmed = findConfirmation(order);
    const twin =
      confirmed && confirmed.date <= entry.date
        ? confirmed
        : listOrderPayments(draft, order).find((payment) => mayBeSame(item, payment));
    if (twin)
      return {
        reason: `it has the total of a SEPA file, but the amount of "${nameAccount(draft.ledger, twin.account)}" is booked on ${twin.date}`,
        ...((twin.entry === null || orders.some(isUnconfirmed)) && { hint: ['order', id] }),
      };
  }

  for (const order of orders) addShare(draft, entry, buildOrderShare(order, 'confirmed'));
  addFee(draft, entry);
  return null;
}

/**
 * Whether a statement with payments of format 1, the last on `readUntil`, may have shown this entry then. That release
 * listed every fee, total without an id, and money received for a credit note.
 */
function mayHaveBeenListed({ entry, clues, collective }: NewEntry, readUntil: string | undefined): boolean {
  if (readUntil === undefined) return false;
  if (entry.date <= readUntil || clues.cents !== entry.cents) return true;

  return collective
    ? !clues.batch
    : clues.cents > 0 && clues.quoted.some(({ invoice }) => invoice.dueCents <= 0);
}

/** A member's entry that quotes a number beyond the journal. */
function describeUnissued({ draft, entry, clues }: NewEntry): Doubt | undefined {
  const last = findLastNumber(draft.books) ?? '';
  const later = findNumbers(entry.text).find((number) => number > last && number.slice(0, 4) <= entry.date);
  if (later === undefined || clues.quoted.length > 0 || clues.holders.length === 0) return undefined;

  return {
    reason: `it quotes ${later}, but the books end with ${last}: they are an old copy, or the number is mistyped`,
  };
}

/** Returns the reason if the entry stays in suspense. */
function assignEntry(item: NewEntry, readUntil: string | undefined): Doubt | null {
  const { draft, entry, clues, collective } = item;
  const reason = 'an earlier release may have listed it; check that nobody booked it by hand';
  const wasListed = mayHaveBeenListed(item, readUntil);

  if (collective) {
    return wasListed ? { reason, hint: ['order', collective.id] } : assignCollective(item, collective);
  }

  const twin = listEqualPayments(item).find((payment) => mayBeSame(item, payment));
  if (twin) return suspectRepeat(draft, twin);

  const verdict = judgeEntry(draft, entry, clues);
  if ('reason' in verdict) return describeUnissued(item) ?? verdict;
  if (wasListed)
    return { reason, hint: ['member', chooseReference(draft, verdict.account, verdict.account)] };

  addShare(draft, entry, verdict);
  addFee(draft, entry);
  return null;
}

/** Lists an entry, unless the operator has booked its day and amount by hand. */
function listEntry(item: NewEntry, doubt: Doubt): void {
  const { draft, entry, clues } = item;
  const untied = [...draft.ledger.payments.values()].filter(
    ({ entry: shown, cents, account }) =>
      shown === null && showsAmount(entry, cents) && !isOfAnotherMember(clues, account),
  );

  const same = untied.find(({ date, source }) => date === entry.date && source === 'hand');
  const twin = untied.find((payment) => payment.source !== 'format-1' && mayBeSame(item, payment));

  const shown = twin && !doubt.hint ? suspectRepeat(draft, twin) : doubt;
  if (same) tieEntry(draft, entry, same);
  else addRemark(draft, entry, { type: 'doubt', doubt: shown });
}

/** Returns the statement's entries. Throws BILLING_FILE for a statement of another account. */
export function bookStatement(draft: Draft, read: BankStatement, path: string): EntryState[] {
  checkAccount(draft, read, path);
  if (read.warning) draft.warnings.push(read.warning);
  if (read.pending > 0)
    draft.warnings.push(
      `${read.pending} transaction(s) that the bank has not booked yet are left for a later statement`,
    );

  const earlier = new Set(draft.ledger.payments.keys());
  // Only new entries are judged, so that reading a statement again never overrules the operator.
  const { known, added } = storeEntries(draft, read);
  const statement = new Set([...known, ...added]);

  const items: NewEntry[] = [];
  for (const entry of added) {
    const clues = readClues(draft, entry);
    if (isForeign(draft, entry))
      addRemark(draft, entry, { type: 'doubt', doubt: { reason: `it is in ${entry.currency}` } });
    else items.push({ draft, entry, clues, collective: findCollective(draft, clues), statement });
  }

  // Within a day, single entries come before a total that may repeat them.
  const rank = ({ entry, collective }: NewEntry) => `${entry.date} ${collective ? 1 : 0}`;
  items.sort((a, b) => rank(a).localeCompare(rank(b)));
  for (const item of items) tieBooked(item);

  const lastRead = items.findLast(({ entry }) => entry.payments.some(({ source }) => source === 'format-1'));
  const open = items.filter(({ entry }) => isInSuspense(entry));
  const doubts = open.map((item) => assignEntry(item, lastRead?.entry.date));
  for (const [i, doubt] of doubts.entries()) if (doubt) listEntry(open[i]!, doubt);

  const shown = new Set([...statement].flatMap(({ payments }) => payments));
  draft.alreadyBooked.push(...[...shown].filter((payment) => earlier.has(payment.id)));
  return [...statement];
}
