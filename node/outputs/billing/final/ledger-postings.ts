/** Collects the postings that a closed month still needs on the chain. */
import type { Posting } from '../../../chain/accounting/corrections.ts';
import { type Books, listClosedMonths, listIssues } from '../books/journal.ts';
import { findLatestInvoices } from '../invoices/issue.ts';
import { type Client, readLedger } from './chain-month.ts';
import { clearingOf, firstChainMonth, paymentsToCopy } from './clearing.ts';
import { firstInvoicedStep } from './invoice-data.ts';

/** A pruning node keeps 24 closed months. */
const CHECKED_MONTHS = 23;

async function openClearing(client: Client, books: Books, month: string) {
  const period = await client.call('billing_getPeriod', { month });
  const ledger = await readLedger(client, period);
  const invoices = [...findLatestInvoices(books, month).values()];
  return { period, ledger, invoices, clearing: clearingOf(ledger, period, invoices) };
}

/**
 * The month's clearing and, if it is the last in the books, the payments that the ledger lacks. `openMonth` is an
 * earlier month whose open clearing holds the payments back.
 */
export async function readLedgerPostings(
  client: Client,
  books: Books,
  month: string,
): Promise<{ entries: Posting[]; openMonth?: string }> {
  const { period, ledger, invoices, clearing } = await openClearing(client, books, month);
  if (listIssues(books).some((issue) => issue.month > month)) return { entries: clearing };
  const firstStep = firstInvoicedStep({ books }, period);
  const payments = paymentsToCopy(ledger, period, books, { invoices, clearing, firstStep });
  // An open difference from an earlier month would be mistaken for a payment.
  const earlier = listClosedMonths(books).filter((name) => name < month && name >= firstChainMonth(period));
  for (const name of payments.length === 0 ? [] : earlier.slice(-CHECKED_MONTHS)) {
    if ((await openClearing(client, books, name)).clearing.length > 0)
      return { entries: clearing, openMonth: name };
  }
  return { entries: [...clearing, ...payments] };
}
