/** What a column heading or register name says about its values. Patterns match the output of `wordsOf`. */
import { wordsOf } from '../tables/table.ts';
import type { Channel } from './series.ts';

/** `consumption` is the load beside PV, and import otherwise. `other` is not used unless it is selected. */
export type Role = Channel | 'consumption' | 'unnamed' | 'other';
export type RoleRules = readonly (readonly [Role, RegExp])[];

const anyOf = (...lists: string[]): RegExp => new RegExp(`\\b(?:${lists.join('|')})\\b`);

const OTHER = anyOf(
  'costs?|coste|costo|kosten|price|\\w*preis|prezzo|precio|prix|eur|gbp|usd|chf|co2',
  'temp|temperatur\\w*|humidity|irradiance|m2|m3|gas|water|therms?|btu|[kmg]j|voltage|spannung|frequency|factor',
  'k? ?va ?r? ?h|k ?va ?r?|rea[ck]ti\\w+|reattiva|blind\\w+|capacitief|inductief',
  'batter\\w+|soc|charge|discharge|forecast|max(?:imum)? (?:k? ?w|power|demand|leistung)|l[1-3] max|self|autocons\\w*|eigen\\w+|restnetz\\w+|anteil',
  'status|qualit\\w+|flag|serial|duration|unnamed',
);
const CALENDAR = /^(?:year|month|week|weekday|day of \w+|minutes?|step|row|nr|no|interval length)$/;
const DIRECTIONS: RoleRules = [
  [
    'export',
    anyOf(
      'export(?:s|ed)?|feed ?in|to grid|return(?:ed)?|sold|2 8 \\d',
      '\\w*einspeis\\w+|inje[ck]t\\w+|terug\\w+|imm[ei]ss\\w+|vertid[ao]|excedentes?',
    ),
  ],
  [
    'import',
    anyOf(
      'import(?:s|ed)?|from grid|grid consumption|offtake|purchased|1 8 \\d',
      '\\w*bezug|afname|prel[ie]+v\\w+|soutir\\w+',
    ),
  ],
  ['load', anyOf('load|demand|hausverbrauch|carico')],
  ['consumption', anyOf('consum\\w+|consomm\\w+|usage|\\w*verbrauch|verbruik')],
  [
    'pv',
    anyOf(
      'pv|solar|[fp]h?otovolta\\w+|genera[tcd]\\w+|produ[ckz]\\w+|prodotta|yield|\\w*erzeugung|ertrag|opwek',
    ),
  ],
];
const PART = anyOf(
  '[tfl][1-3]|(?:tarif+|phase) ?[1-3abc]|[hn]t|h[pc]|(?:hoch|nieder)tarif|day|night|dag|nacht|(?:off ?)?peak|[12] 8 [1-4]',
);
const REGISTER = anyOf(
  'cumul\\w+|kumul\\w+|register|counter|index|reading|total|lettura|lectura|\\w*stand|[12] 8 \\d',
);
const QUANTITY = anyOf(
  '[km]? ?w[hp]?|watts?|per|in|energ(?:y|ie|ia)|power|leistung|potenza|active?|attiva|grid|sensor|net|from|to|feed',
);
const FILLER = anyOf(
  'values?|\\w*wert|valeur|valore?|volume|amount|\\w*menge|electricity|meter|mean|average|sum|summe|gesamt',
);

export const matchRole = (rules: RoleRules, heading: string): Role | undefined =>
  rules.find(([, pattern]) => pattern.test(wordsOf(heading)))?.[0];

export function roleNamedIn(heading: string): Role {
  const words = wordsOf(heading);
  if (OTHER.test(words) || CALENDAR.test(words) || /[%°³$£]|[[(][AV][\])]/.test(heading)) return 'other';
  const sign = /\bA([+-])(?!\w)/.exec(heading)?.[1];
  if (sign !== undefined) return sign === '+' ? 'import' : 'export';
  return matchRole(DIRECTIONS, heading) ?? 'unnamed';
}

/** A tariff period or a phase, to be added to the others. */
export const namesPart = (heading: string): boolean => PART.test(wordsOf(heading));
export const namesRegister = (heading: string): boolean => REGISTER.test(wordsOf(heading));

function without(text: string, patterns: readonly RegExp[]): string {
  const all = new RegExp(patterns.map(({ source }) => source).join('|'), 'g');
  return text
    .replace(
      /(?:1-[01]:)?[12]\.8\.\d|(?:tarif+|phase|off)[ _-](?:[1-3abc]|peak)(?![a-z])|[\p{L}\d]+/giu,
      (token) => (wordsOf(token.replace(/^1-.:/, '')).replace(all, '').trim() === '' ? '' : token),
    )
    .replace(/[[(][\s/]*[\])]/g, '')
    .replace(/^[\s_.:,/-]+|[\s_.:,/-]+$/g, '')
    .replace(/([ _-])[ _-]+/g, '$1');
}

const DIRECTION_WORDS = DIRECTIONS.map(([, pattern]) => pattern);

export const withoutDirection = (name: string): string => without(name, [...DIRECTION_WORDS, QUANTITY]);

/** What remains of a heading without direction and unit: `b01` of `b01_load_kwh`, '' of `Import (kWh)`. */
export function meterNamedIn(heading: string): string {
  const parts = roleNamedIn(heading) === 'unnamed' ? [/^(?:[hn]t|l[1-3])$/] : [PART];
  const rest = without(heading, [...DIRECTION_WORDS, QUANTITY, REGISTER, ...parts]);
  return without(rest, [FILLER]) === '' ? '' : rest;
}
