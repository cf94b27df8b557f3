/** Words, numbers and dates in a member's language. */
import type { Language } from '../../community/file/billing-schema.ts';
import { getOrInsert } from '../../util/maps.ts';
import { DE } from './words-de.ts';
import { EN, type Words } from './words-en.ts';
import { IT } from './words-it.ts';

const WORDS: Record<Language, Words> = { en: EN, de: DE, it: IT };

export interface Speaker {
  say(key: keyof Words, values?: Readonly<Record<string, string | number>>): string;
  /** Up to two decimals. */
  number(value: number): string;
  cents(cents: number): string;
  /** With the currency. */
  money(cents: number): string;
  kwh(wh: number): string;
  price(microEurPerKwh: number): string;
  date(date: string): string;
}

function createSpeaker(language: Language, currency: string): Speaker {
  const words = WORDS[language];
  const decimals = (minimumFractionDigits: number, maximumFractionDigits: number, divisor: number) => {
    const format = new Intl.NumberFormat(words.locale, { minimumFractionDigits, maximumFractionDigits });
    // Adding 0 turns -0 into 0.
    return (value: number) => format.format(value / divisor + 0);
  };
  const cents = decimals(2, 2, 100);
  const month = language === 'en' ? 'short' : '2-digit';
  const dates = new Intl.DateTimeFormat(words.locale, {
    day: '2-digit',
    month,
    year: 'numeric',
    timeZone: 'UTC',
  });
  return {
    say: (key, values = {}) =>
      words[key].replace(/\{(\w+)\}/g, (_, name: string) =>
        name === 'currency' ? currency : String(values[name]),
      ),
    number: decimals(0, 2, 1),
    cents,
    money: (value) => `${cents(value)} ${currency}`,
    kwh: decimals(3, 3, 1000),
    price: decimals(2, 6, 1e6),
    date: (date) => dates.format(Date.parse(date)),
  };
}

/** Creating formatters takes longer than formatting an invoice. */
const speakers = new Map<string, Speaker>();

export const speakerOf = (language: Language, currency: string): Speaker =>
  getOrInsert(speakers, `${language} ${currency}`, () => createSpeaker(language, currency));
