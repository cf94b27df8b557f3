/** Reads the currency and the energy unit of prices from labels. */
import { nearestRankQuantile } from '../../../platform/util/statistics.ts';
import { TableError, wordsOf } from '../../tables/table.ts';
import { optionName, PRICE_UNITS, type PriceUnit } from './options.ts';

export const EUR_PER_MWH: Readonly<Record<PriceUnit, number>> = {
  'EUR/MWh': 1,
  'EUR/kWh': 1000,
  'ct/kWh': 10,
};

const CENTS =
  /\b(?:cts?|cents?|centesimi|centimes|centimos|snt|euro?(?:cents?|ct)|c ?euro?|c(?= (?:per )?kwh))\b/;
const EURO = /\beur(?:os?)?\b/;
const FOREIGN =
  /\b(?:dkk|sek|nok|isk|gbp|chf|pln|czk|huf|ron|bgn|hrk|rsd|uah|usd|cad|aud|nzd|jpy|try|rub|inr|cny|brl|zar|mkd|bam|mdl|kr|kron[eo]r|pence|rappen|kc|lei)\b|zł|øre|\b(?:ore|p|rp|ft|tl|zl|gr(?= kwh))(?= (?:per )?[km]wh)/;
const ISO_CURRENCIES = new Set(Intl.supportedValuesOf('currency'));
const CHOOSE = `choose among ${PRICE_UNITS.join(', ')} with ${optionName('priceUnit')}, or with prices.unit in a community file`;
/** A median below this may be in EUR/MWh or in ct/kWh. */
const MIN_CLEAR_MEDIAN = 50;

/** The currency that a label names: `EUR`, another, or undefined. */
export function currencyIn(label: string): string | undefined {
  const words = wordsOf(label);
  const code = /\b([a-z]{3}) (?:per )?[km]wh/.exec(words)?.[1]?.toUpperCase();
  if (code !== undefined && ISO_CURRENCIES.has(code)) return code;
  const foreign = FOREIGN.exec(words)?.[0].toUpperCase() ?? /[$£¥₺₴₹]/.exec(label)?.[0];
  if (foreign !== undefined) return foreign === '£' || foreign === 'P' ? 'GBP' : foreign;
  return EURO.test(words) || CENTS.test(words) ? 'EUR' : undefined;
}

/** A name without its unit, as words. */
export const withoutUnit = (name: string): string =>
  wordsOf(
    wordsOf(name)
      .replace(CENTS, '')
      .replace(/\b(?:euro?|per|in|[km]wh)\b/g, ''),
  );

/** Throws TableError for a currency other than the euro. */
export function checkCurrency(currency: string | undefined, line: number): void {
  if (currency === undefined || currency === 'EUR') return;
  throw new TableError(
    line,
    `the currency of the prices is ${currency}, not EUR`,
    `export or convert them to EUR, or choose a column in EUR with ${optionName('priceColumn')}`,
  );
}

function unitIn(label: string, line: number): PriceUnit | undefined {
  const words = wordsOf(label);
  const [isKwh, isMwh, isCents] = [/\bkw ?h\b/, /\bmw ?h\b/, CENTS].map((pattern) => pattern.test(words));
  if ((isMwh && (isKwh || isCents)) || /\b(?:g?wh|micro|milli|[mkuµ]eur)\b/.test(words)) {
    throw new TableError(line, `the unit of "${label}" is ambiguous or not supported`, CHOOSE);
  }
  if (isCents) return 'ct/kWh';
  if (isKwh) return 'EUR/kWh';
  return isMwh ? 'EUR/MWh' : undefined;
}

/** The unit in the first of the labels that states one. Throws TableError for a foreign currency or an unclear unit. */
export function statedUnit(
  labels: readonly string[],
  given: PriceUnit | undefined,
  line: number,
): PriceUnit | undefined {
  checkCurrency(labels.map(currencyIn).find(Boolean), line);
  return labels.reduce((unit, label) => unit ?? unitIn(label, line), given);
}

/** Prices without a unit count as EUR/MWh. Throws TableError if they look like EUR/kWh instead. */
export function checkAssumedUnit(values: readonly number[], line: number): void {
  const sizes = values.map(Math.abs).filter((size) => size > 0);
  const areMost = (test: (size: number) => boolean) => 2 * sizes.filter(test).length > sizes.length;
  // Exchanges quote a MWh to the cent. Small prices with more decimals are per kWh, often in crowns.
  const isPerKwh = (size: number) => size < 5 && /\.\d{4}/.test(String(size));
  if (areMost(isPerKwh) || (sizes.every((size) => size < 5) && areMost((size) => size < 1))) {
    throw new TableError(
      line,
      'the file states no unit, and its prices are unusually small for EUR/MWh',
      `if they are in euros, ${CHOOSE}; other currencies are not supported`,
    );
  }
}

/** For prices without a unit: why they may not be in EUR/MWh, with the remedy. Undefined if they are too high for cents. */
export function describeUnitDoubt(values: readonly number[]): string | undefined {
  const median = values.some(Boolean) ? nearestRankQuantile(values, 0.5) : MIN_CLEAR_MEDIAN;
  if (median >= MIN_CLEAR_MEDIAN) return undefined;
  return `the file states no unit, and its median price of ${median} may be in EUR/MWh or in ct/kWh; ${CHOOSE}`;
}
