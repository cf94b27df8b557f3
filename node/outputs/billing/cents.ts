/** Whole cents, as bills print them. */

import { hasMinorUnit } from '../../chain/protocol/locale.ts';
import { type Rounding, roundHalfAway, roundHalfUp } from '../../chain/protocol/rounding.ts';
import { sumBy } from '../../platform/util/sums.ts';

export const NANO_PER_CENT = 10_000_000n;

/** The smallest payable amount, in cents. A currency without decimals is rounded to whole units. */
export const unitCentsOf = (currency: string): bigint => (hasMinorUnit(currency) ? 1n : 100n);

function payableCents(round: Rounding, value: bigint, divisor: bigint, currency: string): number {
  const unit = unitCentsOf(currency);
  return Number(round(value, divisor * unit) * unit);
}

/** A balance as a payable amount. */
export const centsOf = (nanoEur: bigint | string, currency = 'EUR'): number =>
  payableCents(roundHalfUp, BigInt(nanoEur), NANO_PER_CENT, currency);

/** `value / divisor` cents as the payable amount of an invoice line. */
export const lineCents = (value: bigint, divisor: bigint, currency: string): number =>
  payableCents(roundHalfAway, value, divisor, currency);

export const centsText = (cents: number): string => (cents / 100).toFixed(2);

export const balanceText = (nanoEur: bigint | string): string => centsText(centsOf(nanoEur));

export const sumCents = (rows: readonly { readonly cents: number }[]): number =>
  sumBy(rows, ({ cents }) => cents);
