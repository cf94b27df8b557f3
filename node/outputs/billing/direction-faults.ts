/** Signs that a meter's headings name the wrong direction, and the entries that settle it. */
import { listAnswers, type SavedMeter } from '../../inputs/community/file/saved-meters.ts';
import { followsSun } from '../../inputs/meter-exports/daylight.ts';
import {
  areTwins,
  findDirectionChoice,
  findUsualChoice,
  isOneWay,
  type MeterDirection,
} from '../../inputs/meter-exports/meter-choices.ts';
import {
  type Channel,
  type FileSeries,
  isDrawn,
  type MeterlessEntry,
  type Period,
  type Series,
  sliceSeries,
} from '../../inputs/meter-exports/series.ts';
import { listOf } from '../../inputs/tables/table.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import { type Fault, formatEntry, nameLayouts, selectFiles } from './meter-entries.ts';
import { measureIn } from './spans.ts';

export interface DirectedFlow {
  /** Such as "import of meter 123". */
  readonly name: string;
  readonly channel: Channel;
  readonly series: Series;
  readonly byFile: readonly FileSeries[];
  readonly span: Period;
  readonly saved: SavedMeter;
  /** The meter's flows in the other direction. */
  readonly opposite: readonly Pick<DirectedFlow, 'series' | 'byFile'>[];
}

const listOppositeFiles = ({ opposite, span }: DirectedFlow): FileSeries[] =>
  opposite.flatMap(({ byFile }) => selectFiles(byFile, span));

/** Also those that the member's named sources leave unread. */
const listOppositeColumns = (flow: DirectedFlow): string[] => [
  ...new Set([
    ...selectFiles(flow.byFile, flow.span).flatMap(({ origin }) => origin!.opposite),
    ...listOppositeFiles(flow).flatMap(({ origin }) => origin!.columns),
  ]),
];

function offerOneDirection({ channel, byFile, span, saved }: DirectedFlow, file: FileSeries): string {
  // All files of a named source change their direction together.
  const layout = nameLayouts(saved.isNamed ? byFile : selectFiles(byFile, span));
  const offer = (direction: 'import' | 'export') => {
    const isRenamed = saved.isNamed && isDrawn(channel) !== isDrawn(direction);
    const renaming = isRenamed ? `, and rename the member's "${channel}" to "${direction}"` : '';
    return `append ${formatEntry(saved, file, { layout, direction })} to "meterChoices"${renaming}`;
  };
  return `if it is fed in, ${offer('export')}. If it is drawn from the grid, ${offer('import')}`;
}

function offerTwoDirections(flow: DirectedFlow, file: FileSeries): string {
  const { channel, byFile, span, saved, opposite } = flow;
  const all = [...byFile, ...opposite.flatMap((other) => other.byFile)];
  const layout = nameLayouts(saved.isNamed ? all : selectFiles(all, span));
  const offer = (direction: MeterDirection) =>
    `append ${formatEntry(saved, undefined, { layout, direction })} to "meterChoices"`;

  const own = listOf([file.origin!.columns].flat());
  const other = listOf(listOppositeColumns(flow));
  const [draw, feed] = isDrawn(channel) ? [own, other] : [other, own];
  const nameSources = (imported: string, exported: string) =>
    `, and give the member an "import" with the files of ${imported}, and an "export" with those of ${exported}`;

  const swapping = saved.isNamed ? nameSources(feed, draw) : '';
  const completing = saved.isNamed && opposite.length === 0 ? nameSources(draw, feed) : '';
  const question =
    own === other ? `the signs of ${own} are reversed` : `${draw} is fed in and ${feed} is drawn`;
  return `if ${question}, ${offer('swapped')}${swapping}. If the headings are right, ${offer('both')}${completing}`;
}

const offerDirections = (flow: DirectedFlow, file: FileSeries): string =>
  listOppositeColumns(flow).length > 0 ? offerTwoDirections(flow, file) : offerOneDirection(flow, file);

const listEntries = (files: readonly FileSeries[]): MeterlessEntry[] =>
  files.flatMap(({ origin }) => origin!.meterlessEntry ?? []);

/** Without an entry's other options, such as its time zone, the files would be misread. */
const adviseDeletion = ({ text, hasOtherOptions, channel }: MeterlessEntry): string =>
  hasOtherOptions
    ? `delete only "${channel}Column" from ${text} in "fileChoices"`
    : `delete ${text} from "fileChoices"`;

/** The omitted columns would not be billed, or would be billed in the other direction. */
export function describeOmittedColumns(flow: DirectedFlow): Fault | undefined {
  const { channel, byFile, span } = flow;
  const origin = selectFiles(byFile, span).find(
    (file) => file.origin!.meterlessEntry?.omitted.length,
  )?.origin;
  const entry = origin?.meterlessEntry;
  if (origin === undefined || entry === undefined) return undefined;

  // The meter's other flow would repeat this message.
  const isRepeated = listEntries(listOppositeFiles(flow)).some(({ text }) => text === entry.text);
  if (isRepeated && !isDrawn(channel)) return undefined;

  const [named, omitted] = [entry.columns, entry.omitted].map(listOf);
  const isExport = entry.channel === 'export';
  const rest = isExport ? `and ${omitted} as import` : `without ${omitted}`;
  const claim = isExport ? `feeds in ${named} and draws ${omitted}` : `is billed only for ${named}`;

  return {
    problem: `an entry that names no meter reads ${named} as ${entry.channel}, ${rest}`,
    remedy: `if every meter in those files ${claim}, add "layout":${JSON.stringify(origin.layout)} to that entry. Otherwise ${adviseDeletion(entry)}, and repeat the command`,
  };
}

/** An entry for a roof's file also turns the homes in that file, and in files of a similar name, into producers. */
export function describeMeterlessExport(flow: DirectedFlow): Fault | undefined {
  const { name, channel, byFile, span } = flow;
  const [entry] = listEntries(selectFiles(byFile, span));
  if (entry === undefined || isDrawn(channel) || listOppositeColumns(flow).length > 0) return undefined;

  return {
    problem: `${listOf(entry.columns)} is read as the ${name} only because of an entry that names no meter`,
    remedy: `${adviseDeletion(entry)}, and repeat the command. If it chooses among several columns, rename "exportColumn" to "importColumn" instead`,
  };
}

interface TitleConflict {
  readonly file: FileSeries;
  /** The meter's download that holds its import: one of the same time without such a title, or one titled so. */
  readonly twin: FileSeries | undefined;
}

const isTitled = ({ origin }: FileSeries): boolean => origin!.feedInTitle !== undefined;

/** Finds a file that is read as a draw, although its title states feed-in. The meter's own export explains such a title. */
function findTitleConflict(flow: DirectedFlow): TitleConflict | undefined {
  const titled = selectFiles(flow.byFile, flow.span).filter(isTitled);
  const file = titled.find((own) => !listOppositeFiles(flow).some((other) => areTwins(own, other)));
  return file && { file, twin: flow.byFile.findLast((other) => !isTitled(other) && areTwins(file, other)) };
}

/** Some portals head a feed-in meter's values as consumption, and a battery hides that they follow the sun. */
export function describeTitleConflict(flow: DirectedFlow): Fault | undefined {
  const { file, twin } = findTitleConflict(flow) ?? {};
  if (file === undefined) return undefined;

  const { path, columns, feedInTitle } = file.origin!;
  const problem = `${path} has the title "${feedInTitle}", but ${listOf([columns].flat())} is headed as consumption`;
  if (twin === undefined) {
    // One direction would also turn the meter's other downloads, and hide that its import is missing.
    const pairing = "the meter has both directions, add the download of this month's import";
    const offer = offerOneDirection(flow, file);
    const remedy = flow.byFile.every(isTitled)
      ? `${offer}. If ${pairing} instead`
      : `if ${pairing}. If it has only one, also in its other downloads: ${offer}`;
    return { problem, remedy };
  }
  if (flow.saved.isNamed)
    return { problem, remedy: 'if it is fed in, name that file under the member\'s "export"' };

  const entry = formatEntry(flow.saved, undefined, { layout: nameLayouts([file, twin]), direction: 'both' });
  return {
    problem,
    remedy: `if it is fed in and ${twin.origin!.path} is drawn, append ${entry} to "meterChoices". Otherwise keep only the valid download, or correct that title`,
  };
}

const isAnswered = ({ origin }: FileSeries): boolean =>
  origin!.isChosen && origin!.meterlessEntry === undefined;

/** A roof that is billed as consumption owes what it should earn. Only the user can tell it from a pool's pump. */
export function describeSolarDraw(flow: DirectedFlow, timeZone: string): Fault | undefined {
  const { name, channel, series, byFile, span } = flow;
  const file = selectFiles(byFile, span).find((own) => !isAnswered(own) && own.origin!.isSolar !== false);
  if (file === undefined || !isDrawn(channel)) return undefined;

  const billed = sliceSeries(series, span)!;
  const hasWholeDay = billed.endMs.at(-1)! - billed.startMs[0]! >= DAY_MS - HOUR_MS;
  const isSolar =
    file.origin!.isSolar || (hasWholeDay && followsSun({ ...billed, values: billed.wh }, timeZone));
  if (!isSolar) return undefined;

  const problem = `the ${name} is zero at night and peaks around noon, like solar generation`;
  return { problem, remedy: offerDirections(flow, file) };
}

/** A saved direction that the headings contradict, and that may not overrule them. */
export function describeContradiction(flow: DirectedFlow): Fault | undefined {
  const { name, channel, series, byFile, span, saved, opposite } = flow;
  const answers = listAnswers(saved);
  if (answers.length === 0) return undefined;

  const isTwoWay = listOppositeColumns(flow).length > 0;
  const hasAllEnergy =
    measureIn(series, span).wh > 0 && opposite.every((other) => measureIn(other.series, span).wh === 0);

  for (const file of selectFiles(byFile, span).filter(({ origin }) => !origin!.isChosen)) {
    const own = findDirectionChoice(answers, file.origin!);
    const answer = own?.layout === undefined ? findUsualChoice(answers) : own;
    if (answer === undefined || !isOneWay(answer.direction)) continue;

    const list = saved.choices.includes(answer) ? 'meterChoices' : 'meterDirections';
    const entry = `"${list}" lists "${saved.id}" as ${answer.direction}`;
    const remedy = offerDirections(flow, file);

    // The meter's other flow would repeat this message.
    if (isTwoWay && own?.layout !== undefined) {
      const isFirst = isDrawn(channel) || listOppositeFiles(flow).length === 0;
      return isFirst ? { problem: `${entry} only, but it has two directions`, remedy } : undefined;
    }

    if (!hasAllEnergy || isDrawn(channel) === isDrawn(answer.direction)) continue;
    const pairing = isTwoWay ? '' : '. If the meter has both directions, add the download of the other';
    return { problem: `${file.origin!.path} holds the ${name}, but ${entry}`, remedy: remedy + pairing };
  }
  return undefined;
}
