/** Finds payments that seem to be recorded both on a chain and in the books. */

import { ensureAccount, isFromChain, type Ledger } from '../books/ledger.ts';
import { type Booking, BY_HAND_DAYS } from '../books/records.ts';
import type { Invoice } from '../model/invoice.ts';
import type { Payment } from '../model/totals.ts';
import { daysBetween } from '../period.ts';

/** Whether two payments have the same amount, on days that may mean the same transaction. */
export const isTwin = (a: Payment, b: Payment): boolean =>
  a.cents === b.cents && Math.abs(daysBetween(a.date, b.date)) <= BY_HAND_DAYS;

/** Pairs a chain's new payments one to one with equal ones in the books. One that the chain has reversed is no repeat. */
export function findChainRepeats(
  ledger: Ledger,
  account: string,
  recorded: readonly Payment[],
): NonNullable<Invoice['listedPayments']> {
  const added = recorded.filter(({ id }) => !ledger.bookedIds.has(id));
  const unpaired = ensureAccount(ledger, account).payments.filter(
    ({ source, entry }) => source !== 'chain' && !isFromChain(ledger.entries.get(entry ?? '')),
  );

  return added.flatMap((payment) => {
    const index = unpaired.findLastIndex((other) => isTwin(other, payment));
    if (index < 0 || added.some(({ cents }) => cents === -payment.cents)) return [];

    return { ...payment, twinDate: unpaired.splice(index, 1)[0]!.date };
  });
}

const isOnlyOnChain = ({ source, entry }: Booking): boolean => source === 'chain' && entry === null;

/**
 * Pairs that both count on an invoice but may be the same money: too much was paid, or consecutive payments were
 * recorded in different places and are equal or leave a balance. The ledger must include the invoice.
 */
export function findPossibleRepeats(ledger: Ledger, invoice: Invoice): { chain: Booking; books: Booking }[] {
  const { payments } = ensureAccount(ledger, invoice.account);

  const undecided: Booking[] = [];
  for (const payment of payments) {
    const reversed = undecided.findLastIndex(
      (other) => isOnlyOnChain(other) && other.cents === -payment.cents,
    );
    if (isOnlyOnChain(payment) && reversed >= 0) undecided.splice(reversed, 1);
    else if (!isFromChain(ledger.entries.get(payment.entry ?? ''))) undecided.push(payment);
  }

  const openCents = invoice.dueCents - invoice.totalCents;

  return undecided.flatMap((payment, i) => {
    if (!invoice.payments.some(({ id }) => id === payment.id)) return [];

    const sign = Math.sign(payment.cents);
    const earlier = undecided.slice(0, i).filter(({ cents }) => Math.sign(cents) === sign);
    const others = (sign * openCents < 0 ? earlier : earlier.slice(-1)).filter(
      (other) => isOnlyOnChain(other) !== isOnlyOnChain(payment),
    );

    const gap = ({ cents }: Booking) => Math.abs(cents - payment.cents);
    const twin = others.sort((a, b) => gap(b) - gap(a)).at(-1);
    if (twin === undefined || (openCents === 0 && gap(twin) > 0)) return [];

    return isOnlyOnChain(payment) ? { chain: payment, books: twin } : { chain: twin, books: payment };
  });
}
