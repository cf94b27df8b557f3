/** A tariff's local terms in JSON-RPC. */
import * as z from 'zod';
import type { LocalTerms } from '../../chain/protocol/local-terms.ts';
import { asciiBytes, asciiText } from '../../chain/protocol/locale.ts';
import { DAY_MS } from '../../platform/util/time.ts';
import { dateOfDay } from './holidays.ts';
import { currencySchema } from './schema.ts';

const dayOfDate = (date: string): number => Date.parse(date) / DAY_MS;

export function localRowSchema() {
  const date = z.iso.date().refine((text) => text >= '1970', 'expected a date from 1970 on');
  const offset = z.strictObject({ fromMs: z.int().min(0), offsetMinutes: z.int().min(-1440).max(1440) });
  const index = z.int().min(0).max(100_000_000);
  return z.strictObject({
    currency: currencySchema,
    timeZone: z.string().max(64),
    offsets: z.array(offset).min(1).max(128).describe('local time minus UTC, from each instant on'),
    holidays: z.array(date).max(1024).describe('priced as Sundays'),
    untilDate: date.describe('first day that offsets and holidays do not cover'),
    buyIndexBps: index.describe("share of the reference price added to a band's price"),
    feedInIndexBps: index.describe('share of the reference price added to the feed-in price'),
    feedInFeeMicroEurPerKwh: z.int().min(0).max(1_000_000_000),
    pricing: z
      .strictObject({
        currencyScale: z.int().min(1).max(1000).describe('roughly the units per EUR; multiplies the limits'),
        suspendsFeedIn: z.boolean().describe('the feed-in price is 0 while the reference price is negative'),
      })
      .optional()
      .describe('from protocol 7; with these terms the feed-in price may exceed the purchase price'),
  });
}

type LocalRow = z.infer<ReturnType<typeof localRowSchema>>;

export function localRow({ currency, calendar, ...index }: LocalTerms): LocalRow {
  return {
    currency: asciiText(currency),
    timeZone: asciiText(calendar.timeZone),
    offsets: calendar.offsets.map((offset) => ({ ...offset })),
    holidays: calendar.holidays.map(dateOfDay),
    untilDate: dateOfDay(calendar.untilDay),
    ...index,
  };
}

export function localTermsOf({
  currency,
  timeZone,
  offsets,
  holidays,
  untilDate,
  pricing,
  ...index
}: LocalRow): LocalTerms {
  const days = { holidays: holidays.map(dayOfDate), untilDay: dayOfDate(untilDate) };
  return {
    currency: asciiBytes(currency),
    calendar: { timeZone: asciiBytes(timeZone), offsets, ...days },
    ...index,
    ...(pricing && { pricing }),
  };
}
