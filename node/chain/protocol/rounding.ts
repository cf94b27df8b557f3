/**
 * The rules for rounding money that is billed or shown. Each divides by a positive `divisor`. Consensus amounts use
 * `floorDiv` and `ceilDiv` instead: the payer's amount rounds up and the payee's down.
 */
import { floorDiv } from './units.ts';

export type Rounding = (value: bigint, divisor: bigint) => bigint;

/** For balances: -0.125 becomes -0.12, so paying a rounded balance always leaves one that rounds to 0. */
export const roundHalfUp: Rounding = (value, divisor) => floorDiv(2n * value + divisor, 2n * divisor);

/** For invoice lines, VAT and all that is shown: -0.125 becomes -0.13, so a credit mirrors the same charge. */
export const roundHalfAway: Rounding = (value, divisor) =>
  value < 0n ? -roundHalfUp(-value, divisor) : roundHalfUp(value, divisor);

/** A whole number of 10^-`decimals` units as a decimal number. */
export function decimalText(units: bigint, decimals: number): string {
  const digits = String(units < 0n ? -units : units).padStart(decimals + 1, '0');
  return `${units < 0n ? '-' : ''}${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`;
}
