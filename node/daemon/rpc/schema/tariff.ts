/** The regulator's proposals that schedule a tariff or renew its calendar. */
import * as z from 'zod';
import { currencySchema, holidaysSchema, timeZoneSchema } from '../../../inputs/tariffs/schema.ts';
import { uint32 } from './common.ts';

export function tariffProposals() {
  const start = {
    fromDate: z.iso
      .date('expected a date such as 2027-04-01')
      .optional()
      .describe("applies from midnight in the community's time zone"),
    fromStep: uint32().optional().describe('without this or fromDate: the earliest step possible'),
  };
  const firstTime = 'sets it on a chain that has none; otherwise it must match';
  return [
    z.strictObject({
      kind: z.literal('tariff'),
      // Text, because every number in the RPC is an integer and these prices are decimals.
      tariff: z
        .string('expected the tariff as JSON text')
        .max(16_384)
        .describe('JSON5 text of the tariff in a community file; replaces all prices and holidays'),
      timeZone: timeZoneSchema.optional().describe(firstTime),
      currency: currencySchema.optional().describe(firstTime),
      ...start,
    }),
    z.strictObject({ kind: z.literal('calendar'), holidays: holidaysSchema.optional(), ...start }),
  ] as const;
}
