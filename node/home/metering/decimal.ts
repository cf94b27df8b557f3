/** Exact decimal arithmetic on what meters print: 1234.567 kWh is 1 234 567 Wh, although no double is 1234.567. */

const DECIMAL = /^([+-]?)(\d{1,40})(?:\.(\d{0,40}))?(?:[eE]([+-]?\d{1,4}))?$/;

interface Scaled {
  negative: boolean;
  whole: bigint;
  /** The first fractional digit, for rounding, and whether the fraction is non-zero. */
  tenths: number;
  hasRest: boolean;
}

function scale(value: number | string, shift: number): Scaled | null {
  const match = DECIMAL.exec(typeof value === 'number' ? String(value) : value.trim());
  if (match === null) return null;

  const [, sign, integer = '', fraction = '', exponent = '0'] = match;
  const digits = BigInt(integer + fraction);
  const power = Number(exponent) - fraction.length + shift;
  const negative = sign === '-' && digits > 0n;

  if (power >= 0) {
    // 10^40 lies far beyond every bound.
    return { negative, whole: digits * 10n ** BigInt(Math.min(power, 40)), tenths: 0, hasRest: false };
  }

  const divisor = 10n ** BigInt(Math.min(-power, 90));
  const rest = digits % divisor;
  return { negative, whole: digits / divisor, tenths: Number((rest * 10n) / divisor), hasRest: rest > 0n };
}

/** An integer that needs no scaling, as in most messages. */
function isExact(value: number | string, shift: number): value is number {
  return shift === 0 && Number.isSafeInteger(value) && !Object.is(value, -0);
}

function toNumber(value: bigint): number | null {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : null;
}

/**
 * The floor of `value * 10^shift`: a register never shows uncounted energy, and the truncated part appears in the next
 * reading. A number is read as its shortest decimal representation. Null if the value is not a decimal number or the
 * result exceeds 2^53 - 1.
 */
export function scaledFloor(value: number | string, shift: number): number | null {
  if (isExact(value, shift)) return value;
  const scaled = scale(value, shift);
  if (scaled === null) return null;
  const { negative, whole, hasRest } = scaled;
  return toNumber(negative ? -whole - (hasRest ? 1n : 0n) : whole);
}

/** Like `scaledFloor`, but rounds to nearest, halves away from zero. For power, which settlement does not use. */
export function scaledRound(value: number | string, shift: number): number | null {
  if (isExact(value, shift)) return value;
  const scaled = scale(value, shift);
  if (scaled === null) return null;
  const magnitude = scaled.whole + (scaled.tenths >= 5 ? 1n : 0n);
  return toNumber(scaled.negative ? -magnitude : magnitude);
}
