/** Formats energy, prices, money and times for the CLI and reports. */
import { TZDate } from '@date-fns/tz';
import { decimalText, roundTowardsZero } from '../../chain/protocol/rounding.ts';

export const kwhText = (wh: number, { decimals = 3 } = {}): string => (wh / 1000).toFixed(decimals);
export const priceText = (microEurPerKwh: number | null, { decimals = 4 } = {}): string =>
  microEurPerKwh === null ? '-' : (microEurPerKwh / 1_000_000).toFixed(decimals);

/** EUR with four decimals, truncated towards zero. The smallest debt keeps its sign. */
export function moneyText(nanoEur: string): string {
  const size = roundTowardsZero(BigInt(nanoEur.replace('-', '')), 100_000n);
  return `${nanoEur.startsWith('-') ? '-' : ''}${decimalText(size, 4)}`;
}

/** `2025-08-15 09:00:00Z`, or `2025-08-15 11:00:00+02:00` in a time zone. */
export function timeText(utcMs: number, timeZone?: string): string {
  if (timeZone !== undefined)
    return new TZDate(utcMs, timeZone).toISOString().replace('T', ' ').replace(/\.\d+/, '');
  return new Date(utcMs)
    .toISOString()
    .replace('T', ' ')
    .replace(/\.\d+Z$/, 'Z');
}

export const withCurrency = (nanoEur: string | bigint, currency: string): string =>
  `${moneyText(String(nanoEur))} ${currency}`;
export const withKwh = (wh: number): string => `${kwhText(wh)} kWh`;
