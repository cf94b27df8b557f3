/** A register that never moves does not look like one, and would be billed as the energy of every interval. */
import { trendOf } from './cumulative.ts';
import type { Column, ProfileFile } from './file.ts';
import { namesRegister } from './headings.ts';
import { formOf, numbersOf } from './relations.ts';
import type { ProfileSource } from './source.ts';
import { isPower, scaleOf } from './units.ts';

const MIN_STILL_READINGS = 24;
/** A day of equal values above this energy is no home's use. */
export const MIN_REGISTER_WH = 20_000;
/** Zeros are stray in this share of the rows, or in a few outages. A load that is switched daily has more. */
const STRAY_SHARE = 0.3;
const MAX_OUTAGES = 3;

export const findFirstReadingWh = (column: Column): number | undefined =>
  namesRegister(column.name) ? trendOf(column).known[0]! * scaleOf(column.unit ?? 'kWh') : undefined;

/** Calculations 1 to 5 knew only a single column with a high reading in every row. */
function isPlainlyIdle(file: ProfileFile, options: ProfileSource, column: Column): boolean {
  const isChosen = (options.column ?? options.cumulative) !== undefined || column.statedBy === 'user';
  if (isChosen || file.finerSheet || file.skipsColumnChecks) return false;

  const { known, rises, falls } = trendOf(column);
  const isStill = known.length >= MIN_STILL_READINGS && rises.length + falls === 0;
  return isStill && (findFirstReadingWh(column) ?? 0) > MIN_REGISTER_WH && formOf(file, column) === 'energy';
}

/** Returns the column without its stray zeros if its heading names a register that never moves, and otherwise undefined. */
export function findIdleRegister(
  file: ProfileFile,
  options: ProfileSource,
  column: Column,
  isSummand: boolean,
): Column | undefined {
  if (isPower(options.unit) || options.cumulative === false) return undefined;
  if (!isSummand && isPlainlyIdle(file, options, column)) return column;

  // A portal's known layout says what its columns hold.
  const isEnergy = isPower(column.unit) || (file.layout.roles !== undefined && !file.layout.registers);
  if (file.acceptsGuesses || isEnergy || !(namesRegister(column.name) || options.cumulative))
    return undefined;

  const { known, falls } = trendOf(column);
  const readings = known.filter((value) => value !== 0);
  if (readings.length < MIN_STILL_READINGS || readings.some((value) => value !== readings[0]))
    return undefined;

  // "Total" also names the sum of phases or tariffs, which may be a small constant load.
  const isNamed = options.cumulative || namesRegister(column.name.replace(/total/gi, ''));
  if (!isNamed && readings[0]! * scaleOf(options.unit ?? column.unit ?? 'kWh') <= MIN_REGISTER_WH)
    return undefined;

  const zeros = known.length - readings.length;
  if (zeros === 0) return options.cumulative || formOf(file, column) === 'register' ? undefined : column;
  if (zeros > STRAY_SHARE * known.length && falls > MAX_OUTAGES) return undefined;
  return { ...column, values: numbersOf(column).map((value) => (value === 0 ? readings[0]! : value)) };
}
