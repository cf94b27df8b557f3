/** A register that hardly moves does not look like one, and would be billed as the energy of every interval. */
import { trendOf } from './cumulative.ts';
import type { Column, FilePart } from './file.ts';
import { namesRegister } from './headings.ts';
import { formOf, numbersOf } from './relations.ts';
import { isPower, scaleOf } from './units.ts';

const MIN_STILL_READINGS = 24;
/** A day of equal values above this energy is no home's use. */
export const MIN_REGISTER_WH = 20_000;
/** Zeros are stray in this share of the rows, or in a few outages. A load that is switched daily has more. */
const STRAY_SHARE = 0.3;
const MAX_FALLS = 3;
/** Values that are rounded to whole kWh have the coarsest last digit. */
const MAX_DIGIT_WH = 1000;

export const findFirstReadingWh = (column: Column): number | undefined =>
  namesRegister(column.name) ? trendOf(column).known[0]! * scaleOf(column.unit ?? 'kWh') : undefined;

/** Puts the reading before each zero in its place. */
function withoutZeros(column: Column, firstReading: number): Column {
  let last = firstReading;
  const values = numbersOf(column).map((value) => {
    if (value > 0) last = value;
    return value === 0 ? last : value;
  });
  return { ...column, values };
}

interface QuietRegister {
  /** Without its stray zeros. */
  readonly column: Column;
  /** Whether it never moves. */
  readonly isIdle: boolean;
}

/** Undefined unless the heading names a register, and the values move too seldom to show that by themselves. */
export function findQuietRegister({ file, options }: FilePart, column: Column): QuietRegister | undefined {
  if (isPower(options.unit) || options.cumulative === false) return undefined;

  // A portal's known layout says what its columns hold.
  const isEnergy = isPower(column.unit) || (file.layout.roles !== undefined && !file.layout.registers);
  if (isEnergy || !(namesRegister(column.name) || options.cumulative)) return undefined;

  const { known, falls } = trendOf(column);
  const readings = known.filter((value) => value !== 0);
  if (known.length < MIN_STILL_READINGS || readings.length === 0 || readings.some((value) => value < 0))
    return undefined;

  // "Reading" also names energy per interval, which in a vacant home switches between zero and its last digit.
  const scale = scaleOf(options.unit ?? column.unit ?? 'kWh');
  const areZerosStray = readings.length >= (1 - STRAY_SHARE) * known.length || falls <= MAX_FALLS;
  if (!options.cumulative && !areZerosStray && readings.every((value) => value * scale <= MAX_DIGIT_WH))
    return undefined;

  const isNamed = options.cumulative || namesRegister(column.name.replace(/total/gi, ''));
  const isRecognised = options.cumulative || formOf(file, column) === 'register';
  const isIdle = readings.every((value) => value === readings[0]);
  const quiet = { column: withoutZeros(column, readings[0]!), isIdle };

  // Energy per interval falls about as often as it rises. A register falls only at a glitch or a new meter.
  if (!isIdle) {
    const lower = readings.filter((value, i) => value < readings[i - 1]!);
    const seldomFalls = readings.length >= MIN_STILL_READINGS && lower.length <= MAX_FALLS;
    return isNamed && !isRecognised && seldomFalls ? quiet : undefined;
  }

  if (isRecognised && readings.length === known.length) return undefined;

  // "Total" also names the sum of phases or tariffs, which may be a small constant load, or one that is switched daily.
  return isNamed || (areZerosStray && readings[0]! * scale > MIN_REGISTER_WH) ? quiet : undefined;
}
