/** The `feeds` section of `node.json`. */
import * as z from 'zod';
import { withoutUser } from './fields.ts';

/** Settings that override what is detected in the price file. */
export const PRICE_READ_FIELDS = {
  price: z.string().min(1).optional().meta({
    description:
      'Bidding zone in the price file, such as `nord` or `DE-LU`; `pun` or absent: PUN, or the only zone.',
  }),
  priceColumn: z
    .string()
    .min(1)
    .optional()
    .meta({ description: 'Name or number of the price column; absent: detected.' }),
  priceUnit: z
    .enum(['EUR/MWh', 'EUR/kWh', 'ct/kWh'])
    .optional()
    .meta({ description: 'Unit of the prices; absent: detected.' }),
  priceTimeZone: z
    .string()
    .min(1)
    .optional()
    .meta({ description: 'IANA time zone of local times in the price file; absent: detected.' }),
  priceDateOrder: z
    .enum(['dmy', 'mdy', 'ymd'])
    .optional()
    .meta({ description: 'Order of dates such as 01/02/2025 in the price file; absent: detected.' }),
  priceDecimalMark: z
    .enum(['point', 'comma'])
    .optional()
    .meta({ description: 'Decimal mark in the price file; absent: detected.' }),
  priceSheet: z
    .string()
    .min(1)
    .optional()
    .meta({ description: 'Workbook sheet with the prices; absent: detected.' }),
};

export const FeedsConfig = z
  .strictObject({
    prices: z.string().nullable().default(null).meta({
      description:
        'File of wholesale prices (CSV, workbook or XML, may be gzipped); null: the built-in synthetic year.',
    }),
    pricesFromMs: z.int().nullable().default(null).meta({
      description:
        'Instant (UTC ms) in the price file that stands for the calendar start; null: the same instant.',
    }),
    ...PRICE_READ_FIELDS,
    seed: z
      .string()
      .regex(/^\d+$/)
      .default('1')
      .meta({ description: 'Seed of the simulated weather of the community.' }),
    weather: z
      .union([z.enum(['climate', 'open-meteo']), z.string().regex(/^https?:\/\/\S+$/)])
      .check(withoutUser('name a service that asks for no password'))
      .default('climate')
      .meta({
        description:
          'Where an oracle has temperatures from: the simulated climate, Open-Meteo over the internet, or the URL of a service that answers like it. Without an answer the climate stands in.',
      }),
  })
  .meta({ description: 'Prices and weather that come from outside of the chain.' });
