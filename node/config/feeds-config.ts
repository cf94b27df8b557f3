/** The `feeds` section of `node.json`. */
import * as z from 'zod';
import { withoutUser } from './fields.ts';

export const FeedsConfig = z
  .strictObject({
    prices: z.string().nullable().default(null).meta({
      description:
        'File of wholesale prices (CSV, GME workbook or ENTSO-E XML, may be gzipped); null: the built-in synthetic year.',
    }),
    pricesFromMs: z.int().nullable().default(null).meta({
      description:
        'Instant (UTC ms) in the price file that stands for the calendar start; null: the same instant.',
    }),
    price: z.enum(['pun', 'nord']).optional().meta({
      description:
        'Which price of the file: the single national one, also when left out, or that of the zone NORD.',
    }),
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
