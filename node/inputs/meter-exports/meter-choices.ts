/** What the user has said about one meter. Unlike a choice for files, it reaches no other meter in them. */
import { resolve, sep } from 'node:path';
import * as z from 'zod';
import { selectByLayout } from '../tables/layout-name.ts';
import { matchesFiles } from './choices.ts';
import {
  CHANNELS,
  type Channel,
  coverEachOther,
  type FileSeries,
  isDrawn,
  mergeSeries,
  type Origin,
  overlaps,
  periodOf,
} from './series.ts';
import { factorSchema, type ProfileSource, profileSourceSchema } from './source.ts';

const METER_DIRECTIONS = ['import', 'export', 'both', 'swapped'] as const;
export type MeterDirection = (typeof METER_DIRECTIONS)[number];

const text = z.string().min(1);
const { shape } = profileSourceSchema;
const columnsOf = (flow: string) =>
  shape.importColumn.describe(`Column that holds ${flow}; its other tariffs or phases are added`);

export const meterChoiceSchema = z
  .strictObject({
    meter: text.describe('The member\'s "meter", or its name if it has none'),
    layout: z
      .union([text, z.array(text).min(1)])
      .optional()
      .describe('Limits the entry to files with these headings, and lets its direction overrule them'),
    files: text.optional().describe('Limits the entry to files of this name; * stands for any text'),
    direction: z
      .enum(METER_DIRECTIONS)
      .optional()
      .describe('The only direction of the meter; with two, whether they are as read ("both") or swapped'),
    registerFactor: factorSchema.optional().describe('Factor of a current transformer; default 1'),
    replacedOn: z.iso
      .date()
      .optional()
      .describe('Day on which the meter was replaced, so that its register may jump'),
    exportFrom: z.iso
      .date()
      .optional()
      .describe(
        'Day on which the meter first fed in; billing from files counts missing export before it as zero',
      ),
    registerDirection: shape.registerDirection,
    checkTotals: shape.checkTotals.describe(
      'False bills values that do not add up to their register or totals',
    ),
    unit: shape.unit.describe("Unit of this meter's values"),
    importColumn: columnsOf('energy from the grid'),
    exportColumn: columnsOf('energy to the grid'),
    loadColumn: columnsOf('consumption'),
    pvColumn: columnsOf('generation'),
  })
  .refine(({ direction, layout, files }) => layout || !direction || (direction !== 'swapped' && !files), {
    message: 'swaps the directions, or gives one for some files, but names no layout',
    params: { remedy: 'add "layout"' },
  });

export type MeterChoice = z.infer<typeof meterChoiceSchema>;

/** The files of one meter, with the entries for that meter. */
export type MeterSource = ProfileSource & {
  readonly choices?: readonly MeterChoice[] | undefined;
  /** The name by which a new entry could give the meter's one direction. */
  readonly savedAs?: string | undefined;
};

type FileKey = Pick<Origin, 'path' | 'layout'>;

/** Those of a meter's entries that apply to one of its files. */
export const selectApplying = <T extends MeterChoice>(choices: readonly T[], file: FileKey): T[] =>
  selectByLayout(
    choices.filter(({ files }) => files === undefined || matchesFiles(files, file.path)),
    file.layout,
  );

const selectDirections = <T extends MeterChoice>(choices: readonly T[], file: FileKey): T[] =>
  selectApplying(
    choices.filter(({ direction }) => direction !== undefined),
    file,
  );

/** Whether an entry says more than the meter's direction. */
export const hasOptions = (choice: MeterChoice): boolean =>
  Object.keys(choice).some((key) => !['meter', 'layout', 'files', 'direction'].includes(key));

/** The last entry that gives a file's direction. */
export const findDirectionChoice = <T extends MeterChoice>(
  choices: readonly T[],
  file: FileKey,
): T | undefined => selectDirections(choices, file).at(-1);

/** The direction that overrules a file's headings. Only an entry that names the layout has seen them. */
export function findConfirmedDirection(
  choices: readonly MeterChoice[],
  file: FileKey,
): MeterDirection | undefined {
  const choice = findDirectionChoice(choices, file);
  return choice?.layout === undefined ? undefined : choice.direction;
}

/** The entry for the files whose layout no entry names: the last that gives the meter a direction. */
export const findUsualChoice = <T extends MeterChoice>(choices: readonly T[]): T | undefined =>
  choices.findLast(({ direction }) => direction !== undefined);

export const COLUMN_KEYS = CHANNELS.map((channel) => `${channel}Column` as const);

export const isOneWay = (direction: MeterDirection | undefined): direction is 'import' | 'export' =>
  direction === 'import' || direction === 'export';

type Channels = Partial<Record<Channel, { readonly byFile: readonly FileSeries[] }>>;

type Twin = Pick<FileSeries, 'series' | 'origin'>;

/**
 * Whether two downloads may be a meter's two directions: their titles say so, they are of the same time, or they mostly
 * differ where they overlap.
 */
export function areTwins(one: Twin, other: Twin): boolean {
  const origins = [one.origin!, other.origin!];
  if (origins.some((own) => own.hasDrawTitle) && origins.some((own) => own.feedInTitle)) return true;

  if (!overlaps(periodOf(one.series), periodOf(other.series))) return false;
  if (coverEachOther(periodOf(one.series), periodOf(other.series))) return true;

  const { conflicts, overlaps: common } = mergeSeries([one.series, other.series]);
  return 2 * conflicts > common;
}

/**
 * The period of each direction in each file. Of twins that are both headed as consumption, the one whose title states
 * feed-in is the other direction.
 */
export function listFileFlows(meters: readonly { readonly channels: Channels }[]) {
  const flows = meters.flatMap(({ channels }) =>
    CHANNELS.flatMap((channel) =>
      (channels[channel]?.byFile ?? []).map(({ series, origin }) => ({
        ...periodOf(series),
        series,
        origin: origin!,
        path: origin!.path,
        layout: origin!.layout,
        isDraw: isDrawn(channel),
        isTitled: origin!.feedInTitle !== undefined,
      })),
    ),
  );

  const untitled = flows.filter(({ isDraw, isTitled }) => isDraw && !isTitled);
  return flows.map((flow) =>
    flow.isTitled && untitled.some((other) => areTwins(flow, other)) ? { ...flow, isDraw: false } : flow,
  );
}

/**
 * Gives each direction for single files, because only all of a meter's files show whether it has two. One download of a
 * pair is never turned without the other. `flows` are as the files state them.
 */
export function bindToFiles(
  choices: readonly MeterChoice[],
  flows: ReturnType<typeof listFileFlows>,
): MeterChoice[] {
  const options = choices.filter(hasOptions).map(({ direction: _, ...choice }) => choice);

  const directions = flows.flatMap((flow): MeterChoice[] => {
    const latest = findConfirmedDirection(choices, flow);
    if (latest === undefined) return [];

    // A meter that gains a second direction keeps its one direction in the files from before.
    const isBeside = (other: typeof flow) =>
      flow.isTitled || other.isTitled ? areTwins(flow, other) : coverEachOther(flow, other);
    const partners = flows.filter((other) => other.isDraw !== flow.isDraw && isBeside(other));
    const oneWay = selectDirections(choices, flow).filter(({ direction }) => isOneWay(direction));
    const given = partners.length > 0 ? latest : (findConfirmedDirection(oneWay, flow) ?? latest);
    if (isOneWay(given) && partners.length > 0) return [];
    if (given === 'both' && flow.isTitled && partners.length === 0) return [];
    if (given === 'swapped' && partners.some((other) => findConfirmedDirection(choices, other) !== given))
      return [];

    // A file with one direction may have it from its name, which a reader does not see.
    const isAlone = flows.every(({ path, isDraw }) => path !== flow.path || isDraw === flow.isDraw);
    const own = flow.isDraw === (given === 'both') ? 'import' : 'export';
    const direction = isAlone && !isOneWay(given) ? own : given;
    return [
      {
        meter: choices[0]!.meter,
        files: resolve(flow.path).replaceAll(sep, '/'),
        layout: flow.layout,
        direction,
      },
    ];
  });
  return [...options, ...directions];
}
