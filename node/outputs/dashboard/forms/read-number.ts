/** Reads a number as people type it, with a decimal comma or point, whatever the browser's language. */
import { messages } from '../messages.ts';

const text = messages.app.number;

/** The limits are in units of the last decimal, like the value: with two decimals, 1250 is 12.50. */
export interface NumberRule {
  readonly min: number;
  readonly max: number;
  readonly decimals?: number;
}

export type Reading =
  | { readonly value: number; readonly problem?: undefined }
  | { readonly value?: undefined; readonly problem: string };

/** Writes a value so that `readNumber` reads it back. */
export const writeNumber = (value: number, { decimals = 0 }: NumberRule): string =>
  String(value / 10 ** decimals);

/** The value is an integer, in units of the rule's last decimal. */
export function readNumber(typed: string, rule: NumberRule): Reading {
  const { min, max, decimals = 0 } = rule;

  // Normalising turns a superscript into a digit, and 15² into 152.
  if (/\p{No}/u.test(typed)) return { problem: text.notNumber(decimals > 0) };
  const plain = typed.normalize('NFKC').trim().replace('−', '-');

  const parts = /^([+-]?)(\d*)(?:[.,](\d*))?$/.exec(plain);
  if (parts === null && /^[+-]?\d[\d.,'’ ]*$/.test(plain)) return { problem: text.grouped };
  if (parts === null || !/\d/.test(plain)) return { problem: text.notNumber(decimals > 0) };

  // Both signs also separate thousands, each in the countries that use the other for decimals.
  const [, sign, whole = '', fraction = ''] = parts;
  if (Number(whole) > 0 && fraction.length === 3) {
    const asDecimal = Number(`${sign}${whole}.${fraction}`);
    return { problem: text.ambiguous(plain, asDecimal, Number(`${sign}${whole}${fraction}`)) };
  }

  if (/[1-9]/.test(fraction.slice(decimals))) return { problem: text.decimals(decimals) };

  // Adding zero turns a negative zero into zero.
  const value = Number(`${sign}0${whole}${fraction.slice(0, decimals).padEnd(decimals, '0')}`) + 0;
  if (value < min || value > max)
    return { problem: text.range(writeNumber(min, rule), writeNumber(max, rule)) };

  return { value };
}
