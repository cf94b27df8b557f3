/** Formats the RPC's integers as kWh, EUR and ct/kWh, in English notation. */

import { formatTerm } from '../../chain/protocol/display-terms.ts';
import { DEFAULT_LOCALE, type Locale } from '../../chain/protocol/locale.ts';

const WH_PER_KWH = 1000;
const MICRO_EUR_PER_CENT = 10_000;
const NANO_EUR_PER_EUR = 1_000_000_000;
const BPS_PER_PERCENT = 100;

/** Symbol for a hundredth of each currency. */
const SUBUNITS: Readonly<Record<string, string>> = {
  EUR: 'ct',
  USD: '¢',
  CAD: '¢',
  AUD: 'c',
  NZD: 'c',
  GBP: 'p',
  CHF: 'Rp',
  DKK: 'øre',
  NOK: 'øre',
  SEK: 'öre',
  PLN: 'gr',
};

function formatsOf({ timeZone, currency }: Locale) {
  return {
    timeZone,
    currency,
    moneyUnit: currency === 'EUR' ? '€' : currency,
    priceUnit: currency in SUBUNITS ? `${SUBUNITS[currency]}/kWh` : `${currency}/100 kWh`,
    calendar: new Intl.DateTimeFormat('en-GB', {
      timeZone,
      weekday: 'short',
      day: 'numeric',
      month: 'short',
      hour: '2-digit',
      minute: '2-digit',
    }),
    timeOfDay: new Intl.DateTimeFormat('en-GB', { timeZone, timeStyle: 'short' }),
  };
}

/** A tab shows one community; `App` sets its locale before it renders a page. */
let shown = formatsOf(DEFAULT_LOCALE);

export const communityFormats = () => shown;

export function setCommunityLocale(locale: Locale): void {
  if (locale.timeZone !== shown.timeZone || locale.currency !== shown.currency) shown = formatsOf(locale);
}

/** Cached: creating a formatter takes longer than formatting a thousand numbers. */
const numbers = new Map<number, Intl.NumberFormat>();

function grouped(value: number, digits: number): string {
  let format = numbers.get(digits);
  if (format === undefined) {
    format = new Intl.NumberFormat('en-GB', {
      minimumFractionDigits: digits,
      maximumFractionDigits: digits,
      // No sign for values that round to zero.
      signDisplay: 'negative',
    });
    numbers.set(digits, format);
  }
  return format.format(value);
}

/** Wh as Wh below 1 kWh, else as kWh with two decimals. */
export function energy(energyWh: number): string {
  if (Math.abs(energyWh) < WH_PER_KWH) return `${grouped(energyWh, 0)} Wh`;
  return `${grouped(energyWh / WH_PER_KWH, 2)} kWh`;
}

export function power(powerW: number | null): string {
  if (powerW === null) return '–';
  if (Math.abs(powerW) < WH_PER_KWH) return `${grouped(powerW, 0)} W`;
  return `${grouped(powerW / WH_PER_KWH, 2)} kW`;
}

/** microEUR/kWh as ct/kWh with two decimals. */
export function price(priceMicroEurPerKwh: number | null): string {
  if (priceMicroEurPerKwh === null) return '–';
  return `${grouped(priceMicroEurPerKwh / MICRO_EUR_PER_CENT, 2)} ${shown.priceUnit}`;
}

/** Wholesale prices are in EUR, whatever the community's currency. */
export function wholesalePrice(priceMicroEurPerKwh: number | null): string {
  if (priceMicroEurPerKwh === null || shown.currency === 'EUR') return price(priceMicroEurPerKwh);
  return `${grouped(priceMicroEurPerKwh / 1000, 2)} €/MWh`;
}

/** nanoEUR (a string, because sums exceed 2^53) as EUR with two decimals, or four below a cent. */
export function money(amountNanoEur: string): string {
  const euros = Number(amountNanoEur) / NANO_EUR_PER_EUR;
  const digits = euros !== 0 && Math.abs(euros) < 0.01 ? 4 : 2;
  return `${grouped(euros, digits)} ${shown.moneyUnit}`;
}

/** Numbers without units, for columns whose header names the unit. */
export function kilowattHours(energyWh: number): string {
  return grouped(energyWh / WH_PER_KWH, 3);
}

export function cents(priceMicroEurPerKwh: number): string {
  return grouped(priceMicroEurPerKwh / MICRO_EUR_PER_CENT, 2);
}

export function euros(amountNanoEur: number): string {
  return grouped(amountNanoEur / NANO_EUR_PER_EUR, 4);
}

/** Basis points as a percentage with one decimal; a dash for null (an undefined ratio). */
export function share(bps: number | null): string {
  return bps === null ? '–' : `${grouped(bps / BPS_PER_PERCENT, 1)} %`;
}

/** A factor in basis points, such as 10 500, as 1.05. */
export function factor(bps: number, digits = 2): string {
  return `×${grouped(bps / 10_000, digits)}`;
}

export function count(value: number | null, digits = 0): string {
  return value === null ? '–' : grouped(value, digits);
}

export function temperature(centiC: number | null): string {
  return centiC === null ? '–' : `${grouped(centiC / 100, 1)} °C`;
}

const CLOCK = new Intl.DateTimeFormat('en-GB', { timeZone: 'UTC', timeStyle: 'medium' });

export function calendar(atMs: number): string {
  return shown.calendar.format(atMs);
}

/** Time of day in the community's calendar. */
export function timeOfDay(atMs: number): string {
  return shown.timeOfDay.format(atMs);
}

/** An instant on the nodes' clock, as the CLI and the logs show it. A step's time takes `calendar`. */
export function clock(atMs: number): string {
  return `${CLOCK.format(atMs)} UTC`;
}

/** As `clock`, for a column whose title names the zone. */
export function clockCell(atMs: number): string {
  return CLOCK.format(atMs);
}

export function duration(ms: number | null): string {
  if (ms === null) return '–';
  if (ms < 1000) return `${Math.round(ms)} ms`;
  if (ms < 60_000) return `${grouped(ms / 1000, 1)} s`;
  return `${grouped(ms / 60_000, 1)} min`;
}

export const capitalise = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`;

/** A message of the node as a sentence. A name at its start, such as `n01` or `lab_act`, keeps its case. */
export function toSentence(text: string): string {
  const begun = /^(?!wattmesh )[a-z]+(?:[ ,:]|$)/.test(text) ? capitalise(text) : text;
  return text === '' || /[.!?]$/.test(text) ? begun : `${begun}.`;
}

/** A protocol identifier, such as `yearBuilt` or `TRADED_WITH_MEMBER`, as words. */
export function inWords(name: string): string {
  return formatTerm(name)
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .replaceAll(/[_-]/g, ' ')
    .toLowerCase();
}

/** Formatters by the unit suffix of a protocol field's name, such as `feeNanoEur`. */
const MEASURES: readonly (readonly [string, (value: string | number) => string])[] = [
  ['MicroEurPerKwh', (value) => price(Number(value))],
  ['NanoEur', (value) => money(String(value))],
  ['Wh', (value) => energy(Number(value))],
  ['W', (value) => power(Number(value))],
  ['Bps', (value) => share(Number(value))],
  ['Ms', (value) => clock(Number(value))],
  ['CentiC', (value) => temperature(Number(value))],
];

/** A protocol field's name as words, without its unit suffix. */
export function fieldName(name: string): string {
  const unit = MEASURES.find(([end]) => name.endsWith(end))?.[0] ?? '';
  return inWords(name.slice(0, name.length - unit.length));
}

/** A protocol field's value with its unit. */
export function fieldValue(name: string, value: string | number): string {
  if (name === 'wholesaleMicroEurPerKwh') return wholesalePrice(Number(value));
  const measure = MEASURES.find(([end]) => name.endsWith(end));
  if (measure !== undefined) return measure[1](value);
  return typeof value === 'number' ? count(value) : value;
}

/** The first ten digits of a hash. */
export function shortHash(hash: string): string {
  return hash.slice(0, 10);
}
