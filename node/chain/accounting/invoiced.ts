/** What a member was invoiced for a month, as far as the chain shows it: by the month's clearing. */

import { type Booked, overlaps, partIn, type Span, sumBooked } from './corrections.ts';

const CENT_NANO_EUR = 10_000_000n;

export interface Ledger {
  /** Payments, payouts and corrections. */
  readonly postings: readonly { readonly step: number; readonly amountNanoEur: bigint }[];
  readonly corrections: readonly Booked[];
}

/** The ledger's charge for a span: its own lines plus its corrections, whenever they were booked. */
export function computeCharge({ postings, corrections }: Ledger, span: Span, linesNanoEur: bigint): bigint {
  const booked = postings.filter(({ step }) => step >= span.fromStep && step < span.untilStep);
  const parts = corrections.filter((entry) => overlaps(entry, span)).map((entry) => partIn(entry, span));
  return sumBooked(booked) - linesNanoEur - sumBooked(parts);
}

export const isCleared = ({ corrections }: Ledger, span: Span): boolean =>
  corrections.some((entry) => entry.purpose === 'clearing' && overlaps(entry, span));

/**
 * The invoice's total for a whole month; null if there is none. A clearing leaves whole cents, so any other charge is a
 * revised settlement that awaits its invoice.
 */
export function findInvoiced(ledger: Ledger, month: Span, linesNanoEur: bigint): bigint | null {
  const charge = computeCharge(ledger, month, linesNanoEur);
  return isCleared(ledger, month) && charge % CENT_NANO_EUR === 0n ? charge : null;
}
