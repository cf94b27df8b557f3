/** The `prices` section of a community file. */
import * as z from 'zod';
import { PRICE_READ_FIELDS as FIELDS, PricePublication } from '../../config/feeds-config.ts';
import { type PriceReadOptions, pickReadOptions } from '../../feeds/wholesale/options.ts';

export const PricesSection = z.strictObject({
  file: z.string().min(1).describe('A wholesale price file that covers the period.'),
  zone: FIELDS.price,
  column: FIELDS.priceColumn,
  unit: FIELDS.priceUnit,
  timeZone: FIELDS.priceTimeZone,
  timeFormat: FIELDS.priceTimeFormat,
  dateOrder: FIELDS.priceDateOrder,
  decimalMark: FIELDS.priceDecimalMark,
  sheet: FIELDS.priceSheet,
  publication: PricePublication,
});

export function priceOptionsOf(section: z.infer<typeof PricesSection>): PriceReadOptions {
  return pickReadOptions({
    price: section.zone,
    priceColumn: section.column,
    priceUnit: section.unit,
    priceTimeZone: section.timeZone,
    priceTimeFormat: section.timeFormat,
    priceDateOrder: section.dateOrder,
    priceDecimalMark: section.decimalMark,
    priceSheet: section.sheet,
  });
}
