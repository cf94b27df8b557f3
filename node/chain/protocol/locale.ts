/** A community's time zone and currency, from chain data alone. */
import { type CivilTime, centralEuropeanTime, utcTime } from '../../platform/util/calendar.ts';
import { COMMUNITY_TIME_ZONE, MINUTE_MS } from '../../platform/util/time.ts';
import type { LocalCalendar } from './local-terms.ts';
import { decimalText, roundHalfAway } from './rounding.ts';
import type { Policy } from './types.ts';

export interface Locale {
  /** IANA name. */
  readonly timeZone: string;
  /** ISO 4217 code. */
  readonly currency: string;
}

/** Applies where a tariff has no local terms, as in all of version 5. */
export const DEFAULT_LOCALE: Locale = { timeZone: COMMUNITY_TIME_ZONE, currency: 'EUR' };

export const asciiText = (bytes: Uint8Array): string => String.fromCharCode(...bytes);
export const asciiBytes = (text: string): Uint8Array => Uint8Array.from(text, (char) => char.charCodeAt(0));

export function localeOf({ tariff: { local } }: Pick<Policy, 'tariff'>): Locale {
  if (local === undefined) return DEFAULT_LOCALE;
  return { timeZone: asciiText(local.calendar.timeZone), currency: asciiText(local.currency) };
}

/** Civil time at a UTC instant; `offsetMs` is local minus UTC. */
export type LocalClock = (utcMs: number) => CivilTime & { readonly offsetMs: number };

export function localClock({ tariff: { local } }: Pick<Policy, 'tariff'>): LocalClock {
  if (local === undefined) return centralEuropeanTime;
  return (utcMs) => {
    const offsetMs = offsetMsOf(local.calendar, utcMs);
    return Object.assign(utcTime(utcMs + offsetMs), { offsetMs });
  };
}

/** Local time minus UTC by the calendar's table. */
export function offsetMsOf({ offsets }: LocalCalendar, utcMs: number): number {
  let index = 0;
  while (index + 1 < offsets.length && offsets[index + 1]!.fromMs <= utcMs) index++;
  return offsets[index]!.offsetMinutes * MINUTE_MS;
}

/** The currency of an RPC result or a summary, which omits the default. */
export const currencyOf = (source: { readonly currency?: string | undefined } | undefined): string =>
  source?.currency ?? DEFAULT_LOCALE.currency;

/** The ISO 4217 currencies with 0 decimals. */
const WHOLE_CURRENCIES = 'BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF'.split(' ');

/** False if amounts can only be paid in whole units. */
export const hasMinorUnit = (currency: string): boolean => !WHOLE_CURRENCIES.includes(currency);

/** An amount for a message, rounded half away from zero to two decimals: `-4.92 EUR`. */
export function amountText(nanoEur: bigint, currency: string): string {
  return `${decimalText(roundHalfAway(nanoEur, 10_000_000n), 2)} ${currency}`;
}
