/** The postings that bring a chain's ledger into line with the invoices and payments in the books. */
import {
  type Booked,
  clearingReference,
  correction,
  creditOf,
  listCorrections,
  overlaps,
  type Posting,
  partIn,
  type Span,
  sumBooked,
} from '../../../chain/accounting/corrections.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import { sumBigints } from '../../../platform/util/sums.ts';
import type { Activity } from '../activity.ts';
import { balanceCents } from '../books/account.ts';
import type { Books } from '../books/journal.ts';
import { buildLedger } from '../books/ledger.ts';
import { NANO_PER_CENT, unitCentsOf } from '../cents.ts';
import { grossCents, type Invoice } from '../model/invoice.ts';
import type { Period } from '../period.ts';
import type { Ledger } from './chain-month.ts';

export const firstChainMonth = ({ calendarStartMs, timeZone }: Period): string =>
  localDateAt(calendarStartMs, timeZone).slice(0, 7);

const NO_ENERGY = { importWh: 0, exportWh: 0 };

/** `entries` is the length of the journal. */
const booksReference = (member: string, entries: number): string => `books/${member}/${entries}`;

/** Payments and payouts that were recorded on the chain, and not copied to it from the books. */
export function chainPayments({ hashOf }: Ledger, { member, postings }: Activity, books: Books) {
  const payments = postings.filter(({ kind }) => kind === 'payment' || kind === 'payout');
  const copied = new Set(
    payments.length === 0 ? [] : books.entries.map((_, n) => hashOf(booksReference(member, n + 1))),
  );
  return payments
    .filter(({ posting }) => !copied.has(posting!.reference))
    .map(({ posting, step, amountNanoEur }) => ({
      id: `chain/${posting!.reference}/${step}`,
      step,
      amountNanoEur: BigInt(amountNanoEur),
    }));
}

/** The parts of the corrections that concern the steps of a span. */
const sumPartsIn = (corrections: readonly Booked[], span: Span): bigint =>
  sumBooked(corrections.filter((entry) => overlaps(entry, span)).map((entry) => partIn(entry, span)));

const sumPosted = (lines: Activity['postings']): bigint =>
  sumBigints(lines, (line) => BigInt(line.amountNanoEur));

/** The credit for steps before the first invoiced one, from corrections booked within a span. */
export function earlierCorrections(ledger: Ledger, account: Activity, firstStep: number, span: Span): bigint {
  const booked = listCorrections(ledger, account).filter(
    ({ bookedStep }) => span.fromStep <= bookedStep && bookedStep < span.untilStep,
  );
  return sumPartsIn(booked, { fromStep: 0, untilStep: firstStep });
}

/** The month's own entries, and its corrections whenever they were booked. */
const ledgerNanoEur = (ledger: Ledger, account: Activity, month: Span): bigint =>
  BigInt(account.totals.amountNanoEur) -
  sumPosted(account.postings.filter(({ step }) => step < month.untilStep)) +
  sumPartsIn(listCorrections(ledger, account), month);

/**
 * Afterwards a member's ledger has charged for the month what its invoice does: without the supplier's part under
 * `own-suppliers`, and with fixed prices, fee and VAT. `invoices` are each member's latest of the month.
 */
export function clearingOf(ledger: Ledger, month: Span, invoices: readonly Invoice[]): Posting[] {
  const { fromStep, untilStep } = month;
  return [...ledger.accounts].flatMap(([member, account]) => {
    const invoice = invoices.find((entry) => entry.member === member);
    if (invoice === undefined) return [];
    const invoiced =
      BigInt(grossCents(invoice.lines.filter(({ kind }) => kind !== 'earlier'))) * NANO_PER_CENT;
    const creditNanoEur = -invoiced - ledgerNanoEur(ledger, account, month);
    if (creditNanoEur === 0n) return [];

    const earlier = listCorrections(ledger, account).filter(
      (entry) => entry.purpose === 'clearing' && entry.fromStep === fromStep,
    );
    const reference = clearingReference(member, fromStep, earlier.length + 1);
    return correction(creditNanoEur, { account: member, reference, fromStep, untilStep, ...NO_ENERGY });
  });
}

/**
 * One payment or payout per member for off-chain entries: bank statements, and balances from before the chain.
 * `month` must be the last in the books, and every earlier one must be cleared.
 */
export function paymentsToCopy(
  ledger: Ledger,
  month: Span & Pick<Period, 'currency'>,
  books: Books,
  given: { invoices: readonly Invoice[]; clearing: readonly Posting[]; firstStep: number },
): Posting[] {
  const { accounts, bookedIds } = buildLedger(books);
  // The books round the ledger's opening balance and payments to a payable amount.
  const unitNanoEur = unitCentsOf(month.currency) * NANO_PER_CENT;
  const later = { fromStep: month.untilStep, untilStep: Number.POSITIVE_INFINITY };
  return given.invoices.flatMap(({ member, account: key }): Posting | [] => {
    const account = ledger.accounts.get(member);
    if (account === undefined) return [];
    const notInvoiced =
      BigInt(account.laterNanoEur) -
      sumPosted(account.postings.filter(({ step }) => step >= month.untilStep)) +
      sumPartsIn(listCorrections(ledger, account), later) +
      earlierCorrections(ledger, account, given.firstStep, later) +
      sumBooked(chainPayments(ledger, account, books).filter(({ id }) => !bookedIds.has(id)));
    const cleared = sumBigints(given.clearing, (posting) =>
      posting.account === member ? creditOf(posting) : 0n,
    );
    const paid =
      -BigInt(balanceCents(accounts.get(key)!)) * NANO_PER_CENT -
      (BigInt(account.balanceNanoEur) + cleared - notInvoiced);
    if (paid > -unitNanoEur && paid < unitNanoEur) return [];
    return {
      kind: paid > 0n ? 'payment' : 'payout',
      account: member,
      amountNanoEur: String(paid > 0n ? paid : -paid),
      reference: booksReference(member, books.entries.length),
      fromStep: 0,
      untilStep: 0,
      ...NO_ENERGY,
    };
  });
}
