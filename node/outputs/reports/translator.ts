/** Words, numbers and dates in a reader's language. */
import { hasMinorUnit } from '../../chain/protocol/locale.ts';

/** Texts by key, with `{name}` placeholders; `locale` selects the formats. */
type Vocabulary<Key extends string> = Readonly<Record<Key | 'locale', string>>;

export interface Translator<Key extends string> {
  say(key: Key, values?: Readonly<Record<string, string | number>>): string;
  /** Up to two decimals. */
  number(value: number): string;
  cents(cents: number): string;
  /** With the currency. */
  money(cents: number): string;
  kwh(wh: number): string;
  price(microEurPerKwh: number): string;
  date(date: string): string;
}

export function createTranslator<Key extends string>(
  words: Vocabulary<Key>,
  currency: string,
): Translator<Key> {
  const decimals = (minimumFractionDigits: number, maximumFractionDigits: number, divisor: number) => {
    const format = new Intl.NumberFormat(words.locale, { minimumFractionDigits, maximumFractionDigits });
    // Adding 0 turns -0 into 0.
    return (value: number) => format.format(value / divisor + 0);
  };
  const cents = decimals(hasMinorUnit(currency) ? 2 : 0, 2, 100);
  const dates = new Intl.DateTimeFormat(words.locale, {
    day: '2-digit',
    month: words.locale.startsWith('en') ? 'short' : '2-digit',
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
