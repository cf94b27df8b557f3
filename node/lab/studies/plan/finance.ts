/** Payback, net present value and rounding. Amounts are in currency units. */
import { sum } from '../../../platform/util/sums.ts';

export const YEAR_DAYS = 365;

export const roundTo = (value: number, digits: number): number => Number(value.toFixed(digits)) || 0;
export const cents = (amount: number): number => roundTo(amount, 2);

/** Rounds to cents that add up to `total`; the amounts with the largest rounding error absorb the remainder. */
export function centsAddingUp(amounts: readonly number[], total = cents(sum(amounts))): number[] {
  const rounded = amounts.map((amount) => Math.round(100 * amount));
  const missing = Math.round(100 * total) - sum(rounded);
  const sign = Math.sign(missing);
  const error = (i: number) => sign * (100 * amounts[i]! - rounded[i]!);
  const order = [...amounts.keys()].filter((i) => amounts[i] !== 0).sort((a, b) => error(b) - error(a));
  for (let i = 0; i < Math.abs(missing); i++) rounded[order[i % order.length] ?? 0]! += sign;
  return rounded.map((each) => each / 100 || 0);
}

/** Present value of 1 at the end of each year: a spreadsheet's -PV(rate, years, 1). */
export function annuityFactor(discountPercent: number, years: number): number {
  const rate = discountPercent / 100;
  return rate === 0 ? years : (1 - (1 + rate) ** -years) / rate;
}

/** Not discounted. Null: never. */
export function paybackYears(investment: number, yearlyGain: number): number | null {
  if (investment === 0) return 0;
  return yearlyGain > 0 ? roundTo(investment / yearlyGain, 4) : null;
}
