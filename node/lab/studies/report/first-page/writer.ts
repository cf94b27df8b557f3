/** Words and numbers of the page for neighbours in one language. */
import type { Language } from '../../../../inputs/community/file/billing-schema.ts';
import { createTranslator } from '../../../../outputs/reports/translator.ts';
import type { FirstPage, Range } from '../../savings/first-page-types.ts';
import { DE } from './words-de.ts';
import { EN, type Words } from './words-en.ts';
import { IT } from './words-it.ts';

const WORDS: Record<Language, Words> = { en: EN, de: DE, it: IT };
export const YEAR_DAYS = 365;
const MAX_NAMES = 6;

export interface TableView {
  readonly title: string;
  readonly lead?: string;
  readonly columns: readonly { readonly title: string; readonly isNumber: boolean }[];
  readonly rows: readonly { readonly cells: readonly string[]; readonly mark?: 'loss' | 'sum' | undefined }[];
  readonly notes: readonly string[];
}

export const centsOf = (amount: number): number => Math.sign(amount) * Math.round(Math.abs(amount) * 100);
export const scaled = ([a, b]: Range, scale: (value: number) => number): Range => [
  scale(Math.min(a, b)),
  scale(Math.max(a, b)),
];

export function createWriter(page: FirstPage, language: Language) {
  const speaker = createTranslator(WORDS[language], page.currency);
  const range = (values: Range, text: (value: number) => string): string => {
    const low = text(Math.min(...values));
    const high = text(Math.max(...values));
    return low === high ? low : speaker.say('range', { low, high });
  };
  const oneDecimal = new Intl.NumberFormat(WORDS[language].locale, { minimumFractionDigits: 1 });
  return {
    ...speaker,
    // Adding 0 turns -0 into 0.
    tenths: (value: number): string => oneDecimal.format(Math.round(10 * value) / 10 + 0),
    range,
    priceRange: (perKwh: Range): string =>
      range(perKwh, (value) => speaker.price(Math.round(value * 1e4) * 100)),
    /** A long list becomes a count. */
    names: (names: readonly string[]): string =>
      names.length > MAX_NAMES ? speaker.say('memberCount', { count: names.length }) : names.join(', '),
    moneyRange: (cents: Range): string => `${range(cents, speaker.cents)} ${page.currency}`,
    perYear: (amount: number): number => centsOf((amount * YEAR_DAYS) / page.days),
  };
}
export type Writer = ReturnType<typeof createWriter>;
