/** The sizes of currency units. */
import { priceLimitMicroEurPerKwh } from '../../chain/protocol/currency-scale.ts';

/**
 * Round magnitudes of units per EUR. They size limits and defaults and never convert an amount. A founding file's
 * genesis is derived from them, so an entry must not change within a protocol version.
 */
const SCALES: Readonly<Record<string, number>> = {
  ...{ BRL: 5, ILS: 5, MYR: 5, PLN: 5, RON: 5 },
  ...{ CNY: 10, DKK: 10, HKD: 10, NOK: 10, SEK: 10 },
  ...{ MDL: 20, MXN: 20, ZAR: 20, CZK: 25 },
  ...{ MKD: 50, PHP: 50, THB: 50, TRY: 50, TWD: 50, UAH: 50 },
  ...{ ALL: 100, INR: 100, RSD: 100, ISK: 150, JPY: 150, KES: 150 },
  ...{ HUF: 400, CLP: 1000, KRW: 1000 },
};

/** The `currencyScale` that a new tariff gets; 1 for a currency that is not listed. */
export const scaleOfCurrency = (currency: string): number => SCALES[currency] ?? 1;

/** The first key, at any depth, that ends in `PerKwh` and exceeds the currency's limit. */
export function highPriceOf(
  value: object,
  currency: string,
): { path: (string | number)[]; message: string } | null {
  const limit = priceLimitMicroEurPerKwh(scaleOfCurrency(currency)) / 1e6;
  for (const [key, entry] of Object.entries(value)) {
    const at = Array.isArray(value) ? Number(key) : key;
    if (key.endsWith('PerKwh') && entry > limit) {
      const message = `the highest supported price is ${limit} per kWh in ${currency}; write 30 cents as 0.30`;
      return { path: [at], message };
    }
    const inner = typeof entry === 'object' && entry !== null ? highPriceOf(entry, currency) : null;
    if (inner !== null) return { ...inner, path: [at, ...inner.path] };
  }
  return null;
}
