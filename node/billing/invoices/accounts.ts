/** Members' balances, derived from the journal. */
import { getOrInsert } from '../../util/maps.ts';
import { type Invoice, sumOf } from './invoice.ts';
import type { BookedPayment, Books } from './journal.ts';
import type { Payment } from './totals.ts';

export interface Account {
  /** Null until the first invoice. */
  last: Invoice | null;
  /** Owed after the last document. */
  invoicedCents: number;
  /** Booked since the last document. */
  payments: Payment[];
  /** Direct debits and payouts that were put into a SEPA file and are not yet on a bank statement. */
  pending: { number: string; cents: number }[];
}

export const emptyAccount = (): Account => ({ last: null, invoicedCents: 0, payments: [], pending: [] });

export const balanceCents = ({ invoicedCents, payments }: Account): number =>
  invoicedCents - sumOf(payments, ({ cents }) => cents);

/**
 * A payment confirms the order of the invoice that it names, unless it is its return; else the oldest of the same amount.
 * A payment of zero records that the bank never executed the order.
 */
export function applyPayment(
  account: Account,
  payment: Payment & Partial<Pick<BookedPayment, 'number'>>,
): void {
  const { id, date, cents, number } = payment;
  if (cents !== 0) account.payments.push({ id, date, cents });
  const index = account.pending.findIndex((order) =>
    number ? order.number === number && order.cents * cents >= 0 : order.cents === cents,
  );
  if (index >= 0) account.pending.splice(index, 1);
}

export const isOrdered = ({ settledBy }: Invoice): boolean => settledBy === 'debit' || settledBy === 'payout';

/** Accounts by key, and the ids of all booked payments. */
export function accountsOf({ entries }: Books): { accounts: Map<string, Account>; bookedIds: Set<string> } {
  const accounts = new Map<string, Account>();
  const bookedIds = new Set<string>();
  const book = (account: string, payment: Payment) => {
    if (!bookedIds.has(payment.id)) applyPayment(getOrInsert(accounts, account, emptyAccount), payment);
    bookedIds.add(payment.id);
  };
  for (const entry of entries) {
    if (entry.kind === 'payments') {
      for (const payment of entry.payments) book(payment.account, payment);
      continue;
    }
    for (const invoice of entry.invoices) {
      const { account, number, dueCents, pending } = invoice;
      for (const { id } of invoice.payments) bookedIds.add(id);
      accounts.set(account, {
        last: invoice,
        invoicedCents: dueCents + sumOf(pending, ({ cents }) => cents),
        payments: [],
        pending: [...pending, ...(isOrdered(invoice) ? [{ number, cents: dueCents }] : [])],
      });
    }
  }
  return { accounts, bookedIds };
}
