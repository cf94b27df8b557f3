/** Bands that apply in some months only. The chain holds one week of bands, so it holds one season at a time. */
import { coverageOf, parseRanges, type WrittenBand } from './bands.ts';

export const MONTH_NAMES = [
  'jan',
  'feb',
  'mar',
  'apr',
  'may',
  'jun',
  'jul',
  'aug',
  'sep',
  'oct',
  'nov',
  'dec',
];

type Band = WrittenBand & { readonly months?: string | string[] | undefined };

/** The month bits of `nov-mar`, `jun,dec` or a list of such, January first; null if a month is unknown. */
export const parseMonths = (months: string | string[]): number | null => parseRanges(months, MONTH_NAMES);

export const hasSeasons = ({ bands = [] }: { bands?: readonly Band[] | undefined }): boolean =>
  bands.some(({ months }) => months !== undefined);

/** The bands in force in a month (1 to 12), without those that earlier ones hide completely. */
export function bandsOfMonth<T extends Band>(bands: readonly T[], month: number): T[] {
  const kept: T[] = [];
  for (const band of bands) {
    const applies = band.months === undefined || (parseMonths(band.months)! >> (month - 1)) & 1;
    if (applies && coverageOf([...kept, band]).hidden === null) kept.push(band);
  }
  return kept;
}

/** The bands of each month, January first. */
export const listSeasons = <T extends Band>(bands: readonly T[] = []): T[][] =>
  MONTH_NAMES.map((_, index) => bandsOfMonth(bands, index + 1));
