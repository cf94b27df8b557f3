/** What a new document asks of a member, given what earlier documents have asked or announced. */

import { sumBy } from '../../../platform/util/sums.ts';
import {
  type Account,
  fileOpeningCents,
  listUnconfirmedOrders,
  type Order,
  orderState,
} from '../books/account.ts';
import { sumCents } from '../cents.ts';
import { type Invoice, requestedCents } from '../model/invoice.ts';

interface Demand {
  readonly number: string;
  readonly cents: number;
}

/** The requests for a transfer that no later document has replaced, oldest first. */
function listDemands({ documents }: Account): Demand[] {
  let demands: Demand[] = [];
  for (const { invoice } of documents) {
    demands = demands.filter(({ number }) => invoice.repeats?.numbers.includes(number));
    if (invoice.settledBy === 'transfer')
      demands.push({ number: invoice.number, cents: requestedCents(invoice) });
  }
  return demands;
}

/** The demands that `openCents` stems from. A payment settles the one that it quotes, then the oldest. */
export function listOpenDemands(account: Account, openCents: number): Demand[] {
  const open: Demand[] = [];
  for (const { number, cents: demanded } of listDemands(account).toReversed()) {
    const paid = sumCents(account.payments.filter((payment) => payment.number === number));
    const restCents = openCents - sumCents(open);
    const cents = Math.min(restCents, Math.max(0, demanded - paid));
    if (cents > 0) open.unshift({ number, cents });
  }
  return open;
}

/**
 * Earlier demands stand, and the payment code is for the rest, so that all codes add up to the debt. A document replaces
 * the demand that it corrects, and all of them if it leaves nothing more to transfer, or if a write-off or a corrected
 * opening balance has made them too high.
 */
function relateDemands(
  account: Account,
  invoice: Invoice,
  writtenOffCents: number,
): Pick<Invoice, 'replaces' | 'repeats'> {
  const { settledBy, corrects, dueCents, totalCents, openingCents } = invoice;
  const openingChange = openingCents === undefined ? 0 : openingCents - fileOpeningCents(account);
  const open = listOpenDemands(account, dueCents - totalCents - openingChange);

  const others = open.filter(({ number }) => number !== corrects);
  const isReduced = writtenOffCents > 0 || openingChange < 0;
  const standing =
    settledBy === 'transfer' && !isReduced && sumCents(others) < requestedCents(invoice) ? others : [];

  const numbers = (demands: Demand[]) => demands.map(({ number }) => number);
  return {
    replaces: numbers(open.filter((demand) => !standing.includes(demand))),
    ...(standing.length > 0 && { repeats: { numbers: numbers(standing), cents: sumCents(standing) } }),
  };
}

/** By how much later corrections, `next` included, change the months that an order settles. */
export function sumCorrectionsSince({ documents }: Account, { number }: Order, next?: Invoice): number {
  const invoices = [...documents.map(({ invoice }) => invoice), ...(next ? [next] : [])];
  const end = invoices.findIndex((invoice) => invoice.number === number) + 1;
  const months = new Set(invoices.slice(0, end).map(({ to }) => to.slice(0, 7)));

  return sumBy(invoices.slice(end), ({ to, totalCents }) => (months.has(to.slice(0, 7)) ? totalCents : 0));
}

/** A payout that a correction has made too large is asked back only once a statement shows that it was paid. */
function awaitPayout(account: Account, invoice: Invoice): Invoice {
  const { dueCents, settledBy } = invoice;
  const payouts = listUnconfirmedOrders(account).filter(
    (order) => order.cents < 0 && orderState(order) === 'ordered',
  );
  if (payouts.length === 0 || (settledBy !== 'transfer' && settledBy !== 'debit')) return invoice;

  const excessCents = Math.max(...payouts.map((order) => sumCorrectionsSince(account, order, invoice)));
  const cents = Math.min(dueCents, excessCents, -sumCents(payouts));
  if (cents <= 0) return invoice;

  const carried = { cents, reason: 'payout' } as const;
  if (cents < dueCents) return { ...invoice, carried };

  const { bank: _, ...unordered } = invoice;
  return { ...unordered, settledBy: 'deferred', mandate: null, carried };
}

/** The orders on which the account's last document counted in vain. */
function listWithdrawn({ documents, orders }: Account): Demand[] {
  const last = documents.at(-1)?.invoice;
  const counted = last ? [last, ...last.pending].map(({ number }) => number) : [];

  return orders
    .filter((order) => counted.includes(order.number) && orderState(order) === 'not-executed')
    .map(({ number, cents }) => ({ number, cents }));
}

/** Completes a document whose amount due is known. `account` does not hold it yet. */
export function stateDemand(account: Account, settled: Invoice): Invoice {
  const invoice = awaitPayout(account, settled);
  const withdrawn = listWithdrawn(account);
  const shownCents = sumBy(account.documents, (earlier) => earlier.invoice.writtenOffCents ?? 0);
  const writtenOffCents = sumCents(account.writeOffs) - (invoice.reversedCents ?? 0) - shownCents;

  return {
    ...invoice,
    ...relateDemands(account, invoice, writtenOffCents),
    ...(withdrawn.length > 0 && { withdrawn }),
    ...(writtenOffCents !== 0 && { writtenOffCents }),
    ...(writtenOffCents * shownCents < 0 && { showsReversal: true }),
  };
}
