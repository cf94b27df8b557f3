/** Finds what a community file says about a meter: its entries in `meterChoices` and `meterDirections`. */
import * as z from 'zod';
import type { FoundMeter } from '../../meter-exports/folder.ts';
import { findUsualChoice, isOneWay, type MeterChoice } from '../../meter-exports/meter-choices.ts';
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

export interface MeterAnswers {
  readonly meterChoices?: readonly MeterChoice[] | undefined;
  readonly meterDirections?: readonly z.infer<typeof meterDirectionsSchema>[] | undefined;
}

export interface SavedMeter {
  /** The name by which entries list the meter. */
  readonly id: string;
  readonly choices: readonly MeterChoice[];
  /** Its direction in `meterDirections`, which counts only in a folder, and yields to `choices`. */
  readonly listed?: 'import' | 'export' | undefined;
  /** Whether its member names its files, each under a direction. */
  readonly isNamed?: boolean;
  /** Whether `id` stands for several meters of one member, which only their files tell apart. */
  readonly isShared?: boolean;
  /** Whether it is known only by a file name that another meter may have in the next download. */
  readonly isNameless?: boolean;
}

export const isSameMeter = (one: string, other: string): boolean =>
  bareMeterKey(one.normalize()) === bareMeterKey(other.normalize());

export const selectMeterChoices = ({ meterChoices = [] }: MeterAnswers, ...ids: string[]): MeterChoice[] =>
  meterChoices.filter(({ meter }) => ids.some((id) => isSameMeter(meter, id)));

/** For a meter in a folder. The last entry of `meterDirections` that lists it counts. */
export function findSavedMeter(answers: MeterAnswers, id: string): SavedMeter {
  const listed = answers.meterDirections
    ?.map((entry) =>
      (['export', 'import'] as const).find((key) => entry[key]?.some((own) => isSameMeter(own, id))),
    )
    .findLast((direction) => direction !== undefined);
  return { id, choices: selectMeterChoices(answers, id), listed };
}

/** The meter behind a member's named files, which state the ids `stated`. Undefined if it may be any of several. */
export function nameNamedMeter(
  { meter, name }: { readonly meter?: string | string[] | undefined; readonly name: string },
  stated: readonly string[],
): string | undefined {
  const ids = [meter ?? name].flat();
  if (ids.length === 1) return ids[0];
  return stated.length === 1 ? ids.find((id) => isSameMeter(id, stated[0]!)) : undefined;
}

/** Its entries, after `listed` as the oldest. */
export const listAnswers = ({ id, choices, listed }: SavedMeter): readonly MeterChoice[] =>
  listed === undefined ? choices : [{ meter: id, direction: listed }, ...choices];

export interface DirectionGuess {
  /** Whether the meter seems to have both directions. */
  readonly isPaired: boolean;
  readonly isAnswered: boolean;
}

/** A meter's flows as its entries direct them. They have a `guess` if a download within `span` states no direction. */
export function directFlows(meter: FoundMeter, saved: SavedMeter, span: Period) {
  const answers = listAnswers(saved);
  const { flows, guessed, notices } = meter.apply(answers);
  const open = guessed.filter((period) => overlaps(period, span));
  const isPaired = open.some((own) => own.isPaired);

  // One direction cannot answer for two. In `meterDirections`, "export" only says that a meter feeds in.
  const answer = findUsualChoice(answers);
  const feedsIn = answer?.direction === 'export' && !saved.choices.includes(answer);
  const isAnswered = isPaired ? feedsIn || answer?.direction === 'both' : isOneWay(answer?.direction);

  const guess: DirectionGuess | undefined = open.length === 0 ? undefined : { isPaired, isAnswered };
  return { flows: flows.map((flow) => ({ ...flow, span, saved, guess })), notices };
}
