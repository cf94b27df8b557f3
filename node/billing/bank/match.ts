/** Assigns bank transactions to members. Ambiguous transactions are listed but not booked. */
import { createHash } from 'node:crypto';
import { accountKey } from '../../community/file/billing-schema.ts';
import type { CommunityFile } from '../../community/file/schema.ts';
import { getOrInsert } from '../../util/maps.ts';
import { centsText } from '../cents.ts';
import { accountsOf, balanceCents } from '../invoices/accounts.ts';
import { type Invoice, sumOf } from '../invoices/invoice.ts';
import { type BookedPayment, type Books, bookedPayments, issuesOf } from '../invoices/journal.ts';
import { daysBetween } from '../period.ts';
import { validIban } from './identifiers.ts';
import { batchId, ordersOf } from './sepa.ts';
import type { BankTransaction } from './transaction.ts';

export interface Matches {
  /** New to the books. */
  readonly payments: BookedPayment[];
  readonly alreadyBooked: BookedPayment[];
  readonly unmatched: (BankTransaction & { readonly reason: string })[];
}

type Owner = Pick<BookedPayment, 'account' | 'number'>;

/** Year and running number, however the payer or the bank separated them. */
const NUMBER = /(?<!\d)(2\d{3})[-_/. ]{0,3}(\d{5})(?!\d)/g;
const BANK_ID = 'bank:';
/** Booking and value dates of one transaction differ by a few days; a payment is booked by hand within weeks. */
const SAME_PAYMENT_DAYS = { bank: 5, byHand: 45 };

/** The hash keeps names out of ids, which become references on a chain. */
const idStem = (date: string, cents: number, account: string): string =>
  `${BANK_ID}${date}:${cents}:${createHash('sha256').update(account).digest('hex').slice(0, 12)}`;

function indexOf(file: CommunityFile, books: Books) {
  const issues = issuesOf(books);
  const invoices = new Map(
    issues.flatMap((issue) => issue.invoices.map((invoice) => [invoice.number, invoice])),
  );
  const holders = new Map<string, string[]>();
  for (const member of file.members) {
    const iban = validIban(member.iban ?? '');
    if (iban !== null) getOrInsert(holders, iban, () => []).push(accountKey(member));
  }
  const batches = issues.flatMap((issue) =>
    (['debit', 'payout'] as const).map((kind) => ({
      id: batchId(issue, kind),
      orders: ordersOf(issue, kind),
    })),
  );
  return { invoices, holders, batches, ...accountsOf(books) };
}
type Index = ReturnType<typeof indexOf>;

/** A bank may book a whole SEPA file as one entry. */
function splitBatch(transaction: BankTransaction, { batches }: Index): BankTransaction[] {
  const text = transaction.text.replaceAll(' ', '').toUpperCase();
  const batch = batches.find(
    ({ id, orders }) => text.includes(id) && sumOf(orders, ({ dueCents }) => dueCents) === transaction.cents,
  );
  return (
    batch?.orders.map(({ number, dueCents }) => ({
      ...transaction,
      cents: dueCents,
      text: number,
      ibans: [],
    })) ?? [transaction]
  );
}

function quotedInvoices(text: string, { invoices, batches }: Index): Invoice[] {
  const own = batches.reduce((rest, { id }) => rest.replaceAll(id, ''), text);
  // Banks wrap the purpose at a fixed width, also within a number.
  const numbers = [own, own.replaceAll(' ', '')].flatMap((form) =>
    [...form.matchAll(NUMBER)].map(([, year, count]) => `${year}-${count}`),
  );
  return [...new Set(numbers)].flatMap((number) => invoices.get(number) ?? []);
}

/** The member, or the reason why there is none. */
function ownerOf({ text, ibans, cents, date }: BankTransaction, index: Index): Owner | string {
  if (cents === 0) return 'it has no amount';
  const quoted = quotedInvoices(text, index);
  const holders = [...new Set(ibans.flatMap((iban) => index.holders.get(iban) ?? []))];
  if (new Set(quoted.map(({ account }) => account)).size > 1) return 'it quotes invoices of several members';
  const invoice = quoted.find(({ dueCents }) => Math.abs(dueCents) === Math.abs(cents)) ?? quoted[0];
  if (invoice !== undefined) {
    const { account, number, dueCents } = invoice;
    if (holders.length > 0 && !holders.includes(account))
      return `it quotes ${number} of "${account}", but the account is that of "${holders[0]}"`;
    // Any amount may pay a debt. Money that leaves must be the payout or the returned debit, because the invoice of one
    // of the community's own suppliers can have the same number.
    if (cents > 0 ? dueCents > 0 : -cents === Math.abs(dueCents)) return { account, number };
    return `it quotes ${number} of "${account}", whose amount due is ${centsText(dueCents)}`;
  }
  if (holders.length === 0) return 'no invoice number and no account of a member';
  // The balance may have changed since the transaction was first matched.
  const booked = holders.find((key) => index.bookedIds.has(`${idStem(date, cents, key)}:1`));
  if (booked !== undefined) return { account: booked, number: null };
  const fitting = holders.filter((key) => {
    const account = index.accounts.get(key);
    return (
      account !== undefined &&
      [
        balanceCents(account),
        account.last?.dueCents,
        ...account.pending.map((order) => order.cents),
      ].includes(cents)
    );
  });
  if (fitting.length === 1) return { account: fitting[0]!, number: null };
  return `the account is that of "${holders.join('" and "')}", but there is no invoice number and the amount does not decide`;
}

function resembles(booked: BookedPayment, { account, cents, date, number }: BookedPayment): boolean {
  if (booked.account !== account || booked.cents !== cents) return false;
  if (booked.number !== null && number !== null && booked.number !== number) return false;
  const daysEarlier = daysBetween(date, booked.date);
  return (
    daysEarlier >= -SAME_PAYMENT_DAYS.bank &&
    daysEarlier <= SAME_PAYMENT_DAYS[booked.id.startsWith(BANK_ID) ? 'bank' : 'byHand']
  );
}

/**
 * A payment's id derives from its member, day, amount and position among equal ones, not the bank's reference. It is
 * therefore the same in overlapping statements and in every format.
 */
export function matchTransactions(
  transactions: readonly BankTransaction[],
  file: CommunityFile,
  books: Books,
): Matches {
  const index = indexOf(file, books);
  const matches: Matches = { payments: [], alreadyBooked: [], unmatched: [] };
  const counts = new Map<string, number>();
  const found = transactions
    .filter(({ cents, text }) => cents !== 0 || quotedInvoices(text, index).length > 0)
    .flatMap((transaction) => splitBatch(transaction, index))
    .flatMap((transaction) => {
      const { date, cents, currency } = transaction;
      const owner =
        (currency ?? file.currency) === file.currency ? ownerOf(transaction, index) : `it is in ${currency}`;
      if (typeof owner === 'string') {
        matches.unmatched.push({ ...transaction, reason: owner });
        return [];
      }
      const key = idStem(date, cents, owner.account);
      counts.set(key, (counts.get(key) ?? 0) + 1);
      return [{ transaction, payment: { id: `${key}:${counts.get(key)}`, date, cents, ...owner } }];
    });
  const ids = new Set(found.map(({ payment }) => payment.id));
  const others = bookedPayments(books).filter(({ id }) => !ids.has(id));
  for (const { transaction, payment } of found) {
    const twin = others.find((booked) => resembles(booked, payment));
    if (index.bookedIds.has(payment.id)) matches.alreadyBooked.push(payment);
    else if (twin === undefined) matches.payments.push(payment);
    else
      matches.unmatched.push({
        ...transaction,
        reason: `the same amount of "${twin.account}" is booked on ${twin.date}; this may be that payment`,
      });
  }
  return matches;
}
