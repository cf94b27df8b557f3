/** `meterDirections`: the directions of the meters whose downloads state none. */
import * as z from 'zod';
import { bareMeterKey } from './billing-schema.ts';

const meters = (what: string) =>
  z
    .array(z.string().min(1))
    .optional()
    .describe(`Meters that ${what}; for a member without "meter", its name`);

export const meterDirectionsSchema = z.strictObject({
  export: meters('feed in'),
  import: meters('only draw from the grid'),
});

export type MeterDirections = z.infer<typeof meterDirectionsSchema>;

export const isSameMeter = (one: string, other: string): boolean =>
  bareMeterKey(one.normalize()) === bareMeterKey(other.normalize());

/** The last entry that lists the meter counts. */
export function findMeterDirection(
  entries: readonly MeterDirections[] | undefined,
  meter: string,
): keyof MeterDirections | undefined {
  const findIn = (entry: MeterDirections) =>
    (['export', 'import'] as const).find((direction) =>
      entry[direction]?.some((id) => isSameMeter(id, meter)),
    );
  return entries?.map(findIn).findLast((direction) => direction !== undefined);
}
