/** Localised text, numbers and dates. */

import { hasMinorUnit } from '../../../chain/protocol/locale.ts';
import { centsOf } from '../../billing/cents.ts';
import { DE } from './words-de.ts';
import { EN, type Words } from './words-en.ts';
import { IT } from './words-it.ts';

export const LANGUAGES = {
  en: { name: 'English', locale: 'en-GB', words: EN },
  de: { name: 'Deutsch', locale: 'de-DE', words: DE },
  it: { name: 'Italiano', locale: 'it-IT', words: IT },
} as const;
export type Language = keyof typeof LANGUAGES;

/** The first supported language among these tags; otherwise English. */
export function languageOf(tags: readonly string[]): Language {
  const codes = tags.map((tag) => tag.toLowerCase().split('-')[0]!);
  return codes.find((code): code is Language => Object.hasOwn(LANGUAGES, code)) ?? 'en';
}

export interface HomeLocale {
  readonly words: Words;
  /** Rounded as on an invoice. */
  cents(nanoEur: string): number;
  /** Without a sign: the label says which way the money goes. */
  money(cents: number): string;
  price(perKwh: number): string;
  energy(wh: number): string;
  /** Formats a YYYY-MM month. */
  month(month: string): string;
  monthAndYear(month: string): string;
  instant(utcMs: number): string;
  time(utcMs: number): string;
  /** With the weekday of its start. */
  hours(fromMs: number, untilMs: number): string;
}

export function homeLocaleOf(language: Language, given: { currency: string; timeZone: string }): HomeLocale {
  const { locale, words } = LANGUAGES[language];
  const { currency, timeZone } = given;
  const digits = (count: number) => ({ minimumFractionDigits: count, maximumFractionDigits: count });
  const amounts = (count: number) =>
    new Intl.NumberFormat(locale, { style: 'currency', currency, ...digits(count) });
  const money = amounts(hasMinorUnit(currency) ? 2 : 0);
  const kwh = new Intl.NumberFormat(locale, digits(1));
  const dates = (options: Intl.DateTimeFormatOptions) =>
    new Intl.DateTimeFormat(locale, { timeZone, ...options }).format;
  const months = (options: Intl.DateTimeFormatOptions) => (month: string) =>
    dates({ month: 'long', ...options })(Date.parse(`${month}-15`));
  const clock = { hour: '2-digit', minute: '2-digit' } as const;
  const time = dates(clock);
  return {
    words,
    cents: (nanoEur) => centsOf(nanoEur, currency),
    money: (cents) => money.format(Math.abs(cents) / 100),
    price: amounts(2).format,
    energy: (wh) => `${kwh.format(wh / 1000)}\u00a0kWh`,
    month: months({}),
    monthAndYear: months({ year: 'numeric' }),
    instant: dates({ day: 'numeric', month: 'short', ...clock }),
    time,
    hours: (fromMs, untilMs) => `${dates({ weekday: 'long' })(fromMs)} ${time(fromMs)}–${time(untilMs)}`,
  };
}
