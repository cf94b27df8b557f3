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

const UNIT_HEADING =
  /^(?:units?|uom|unit (?:type|of measure\w*)|\S*einheit|eenheid|unite|unita(?: di misura)?|unidade?|\w*enhe[dt]|\w*yksikko|jednos?tka)$/;
const OTHER_UNIT = /^(?:[km]?va?r?h?|m?a|hz|m[3³]|l|[kmg]j|therms?|ccf|%|°[cf]|eur|€|\S+\/\S+)$/i;
const CURRENCIES = new Set(Intl.supportedValuesOf('currency'));
const NUMERATOR = /^(?:.*\p{Sc}.*|euros?|\w*cents?|cts?|c|snt|senti|[øö]re|kr|kč|zł|gr|ft|rp|pence|k?g)$/iu;

/** Whether a heading says that its column holds units. */
export const namesUnit = (heading: string): boolean => UNIT_HEADING.test(wordsOf(heading));

/** Whether all texts are units, and some of energy or power. Several single letters are status codes. */
export function areUnits(texts: readonly string[]): boolean {
  const isEnergy = (text: string) => PROFILE_UNITS.some((unit) => unit.toLowerCase() === text.toLowerCase());
  const areLetters = texts.length > 1 && texts.every(({ length }) => length === 1);
  return (
    texts.some(isEnergy) && !areLetters && texts.every((text) => isEnergy(text) || OTHER_UNIT.test(text))
  );
}

/** Whether a text has a quotient such as `snt/kWh` or `W/m²`. In `Energy/kWh`, the slash only introduces the unit. */
export function namesRate(text: string): boolean {
  if (/\b(?:per|pro|je) [km]wh\b/.test(wordsOf(text)) || /Wh? ?\/ ?m[2²]/.test(text)) return true;
  const [, numerator = ''] = /([\p{L}\p{Sc}]+)\.? ?\/ ?[km]wh/iu.exec(text) ?? [];
  return numerator === 'p' || NUMERATOR.test(numerator) || CURRENCIES.has(numerator.toUpperCase());
}

/** The last unit named in a heading such as `roof_kw_per_kwp` or `Verbrauch [kWh]`. */
export function unitNamedIn(text: string): ProfileUnit | undefined {
  const words = wordsOf(text)
    .replace(/\b(?:(k)ilo ?)?watts?(?: ?(h)ours?)?\b/g, '$1w$2')
    .replace(/k w(p?)\b/g, ' kw$1');
  const match = [...words.matchAll(/\b([km]?wh?)\b( +(?:per +)?kwp)?/g)].at(-1);
  const name = `${match?.[1]}${match?.[2] ? '/kwp' : ''}`;
  return PROFILE_UNITS.find((unit) => unit.toLowerCase() === name);
}
