/** Units of energy and mean power. */
import { wordsOf } from '../tables/table.ts';

export const PROFILE_UNITS = [
  'Wh',
  'kWh',
  'MWh',
  'W',
  'kW',
  'MW',
  'W/kWp',
  'kW/kWp',
  'Wh/kWp',
  'kWh/kWp',
] as const;
export type ProfileUnit = (typeof PROFILE_UNITS)[number];

export const isPower = (unit: ProfileUnit | undefined): boolean => unit !== undefined && !unit.includes('h');
export const isPerKwp = (unit: ProfileUnit | undefined): boolean => unit?.endsWith('/kWp') === true;

/** W or Wh per unit. */
export const scaleOf = (unit: ProfileUnit): number => ({ k: 1e3, M: 1e6 })[unit[0]!] ?? 1;

/** The last unit named in a heading such as `roof_kw_per_kwp` or `Verbrauch [kWh]`. */
export function unitNamedIn(text: string): ProfileUnit | undefined {
  const words = wordsOf(text)
    .replace(/\b(?:(k)ilo ?)?watts?(?: ?(h)ours?)?\b/g, '$1w$2')
    .replace(/k w(p?)\b/g, ' kw$1');
  const match = [...words.matchAll(/\b([km]?wh?)\b( +(?:per +)?kwp)?/g)].at(-1);
  const name = `${match?.[1]}${match?.[2] ? '/kwp' : ''}`;
  return PROFILE_UNITS.find((unit) => unit.toLowerCase() === name);
}
