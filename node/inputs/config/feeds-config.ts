/** The `feeds` section of `node.json`. */
import * as z from 'zod';
import { isTimeZone } from '../../platform/time/time-zone.ts';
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
  priceTimeFormat: z.string().min(1).optional().meta({
    description: 'Format of the times in the price file, such as DD.MM.YYYY HH:mm; absent: detected.',
  }),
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

export const PricePublication = z
  .strictObject({
    hour: z.int().min(0).max(24).optional().meta({ description: 'Hour of the day before; absent: 13.' }),
    timeZone: z
      .string()
      .refine(isTimeZone, 'unknown time zone; use an IANA name, such as Europe/Rome')
      .optional()
      .meta({
        description:
          "The market's time zone; absent: Central European time in Europe, and elsewhere the community's.",
      }),
  })
  .optional()
  .meta({ description: "When homes learn the next day's prices: {hour: 13}." });

const PriceServiceConfig = z.strictObject({
  service: z.enum(['energy-charts', 'entsoe']).meta({ description: 'Provider of the prices.' }),
  tokenFile: z.string().min(1).optional().meta({
    description: 'File with the ENTSO-E token, relative to the data folder; absent: `entsoe-token`.',
  }),
  url: z
    .string()
    .refine(
      (url) => /^https?:\/\/[^\s?#]+$/.test(url) && URL.canParse(url),
      'expected an HTTP or HTTPS URL without a query',
    )
    .check(withoutUser('use feeds.dayAhead.tokenFile instead'))
    .optional()
    .meta({ description: "Endpoint of a mirror, including its path; absent: the provider's." }),
  // Node's HTTP client has its own timeout of 300 s.
  timeoutSeconds: z.int().min(1).max(290).optional().meta({
    description: 'Time allowed for one reply; absent: 120.',
  }),
});

const DayAheadConfig = PriceServiceConfig.extend({
  zone: z.string().min(1).meta({ description: 'Bidding zone, such as `DE-LU` or `IT-North`.' }),
  fallback: PriceServiceConfig.optional().meta({
    description:
      'Second service for the same zone, used while the first fails or lacks prices; absent: none.',
  }),
});

export const FeedsConfig = z
  .strictObject({
    prices: z.string().nullable().default(null).meta({
      description:
        'File of wholesale prices (CSV, workbook or XML, may be gzipped); null: the built-in synthetic year.',
    }),
    pricesFromMs: z.int().nullable().default(null).meta({
      description: 'Time (UTC ms) in the price file that maps to the calendar start; null: no shift.',
    }),
    ...PRICE_READ_FIELDS,
    pricePublication: PricePublication,
    dayAhead: DayAheadConfig.optional().meta({
      description:
        'Online prices that an oracle reports and a home plans on, instead of `feeds.prices`; absent: none are fetched.',
    }),
    seed: z
      .string()
      .regex(/^\d+$/)
      .default('1')
      .meta({ description: 'Random seed for the simulated weather.' }),
    homeModel: z.string().min(1).optional().meta({
      description:
        'Data, devices and weather of a simulated home, relative to the data folder; written by `testnet`. Absent: synthetic.',
    }),
    weather: z
      .union([z.enum(['climate', 'open-meteo']), z.string().regex(/^https?:\/\/\S+$/)])
      .check(withoutUser('use a service that requires no password'))
      .default('climate')
      .meta({
        description:
          'Oracle temperature source: the simulated climate, Open-Meteo, or the URL of a compatible service. Falls back to the simulated climate if the service does not respond.',
      }),
  })
  .meta({ description: 'External price and weather feeds.' });
