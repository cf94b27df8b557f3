/** The open amount of each document, and the money that no document explains. */

import { sumBy } from '../../../platform/util/sums.ts';
import { sumCents } from '../cents.ts';
import type { Account } from './account.ts';
import type { BookedPayment } from './records.ts';

interface OpenItem {
  /** Null for the opening balance. */
  readonly number: string | null;
  cents: number;
}

/** Reduces the items of the amount's sign, oldest first. Returns the rest of the amount. */
function applyAmount(items: readonly OpenItem[], cents: number): number {
  let rest = cents;
  for (const item of items) {
    if (Math.sign(item.cents) !== Math.sign(rest)) continue;
    const part = rest > 0 ? Math.min(rest, item.cents) : Math.max(rest, item.cents);
    item.cents -= part;
    rest -= part;
  }
  return rest;
}

/**
 * A payment settles the document that it names, then the oldest; credit notes are set off against invoices. The orders
 * in `expected` count as paid. `unappliedCents` is an overpayment, or negative if the member received too much.
 */
export function listOpenItems(
  { openingCents, documents, payments, writeOffs }: Account,
  expected: readonly Pick<BookedPayment, 'number' | 'cents'>[] = [],
): { items: OpenItem[]; unappliedCents: number } {
  const paid = [...payments, ...writeOffs, ...expected];
  const items: OpenItem[] = [
    { number: null, cents: openingCents },
    ...documents.map(({ invoice }) => ({ number: invoice.number, cents: invoice.totalCents })),
  ];

  const rest = sumBy(items, (item) =>
    applyAmount([item], sumCents(paid.filter(({ number }) => number === item.number))),
  );
  const unappliedCents = applyAmount(items, rest);

  for (const item of items) if (item.cents < 0) item.cents = 0 - applyAmount(items, -item.cents);

  return { items, unappliedCents };
}

/** What is still open of the amount that a document demanded, which includes the documents before it. */
export const openDemandCents = (items: readonly OpenItem[], number: string): number =>
  sumCents(items.slice(0, items.findIndex((item) => item.number === number) + 1));
