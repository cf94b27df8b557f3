/** `meterDirections`: the directions of the meters whose downloads state none. */
import * as z from 'zod';
import type { FoundMeter } from '../../meter-exports/folder.ts';
import { overlaps, type Period } from '../../meter-exports/series.ts';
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

export interface DirectionGuess {
  /** The name by which an answer lists the meter. */
  readonly id: string;
  /** Whether the meter seems to have both directions. */
  readonly isPaired: boolean;
  readonly answer: keyof MeterDirections | undefined;
}

/** A meter's flows in the direction that `entries` give it. They have a `guess` if a download within `span` states none. */
export function directFlows(
  meter: FoundMeter,
  id: string,
  span: Period,
  entries?: readonly MeterDirections[],
) {
  const answer = findMeterDirection(entries, id);
  const guessed = meter.guessed.filter((period) => overlaps(period, span));
  const guess =
    guessed.length === 0 ? undefined : { id, isPaired: guessed.some((own) => own.isPaired), answer };
  return meter.direct(answer).map((flow) => ({ ...flow, span, guess }));
}
