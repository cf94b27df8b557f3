/** What a file says about one of its series, apart from the energy: where it has rows, and what had to be guessed. */
import { isDraw, isFeed } from './directions.ts';
import { isRemainder } from './doubts.ts';
import type { Column, FilePart, ProfileFile } from './file.ts';
import { findMeterlessEntry } from './meterless-entry.ts';
import { isDrawn, joinPeriods, type Origin, type Period } from './series.ts';

/** A register measures from its first row to its last. */
function listRows({ timeline: { startMs, endMs, stampMs } }: Column, isRegister: boolean): Period[] {
  if (isRegister) return [{ startMs: stampMs[0]!, endMs: stampMs.at(-1)! }];
  return Array.from(startMs, (ms, i) => ({ startMs: ms, endMs: endMs[i]! }));
}

/** A direction is guessed unless a heading, a layout or an option gives it. */
function hasGuessedDirection(file: ProfileFile, { index, role, isInferred }: Column): boolean {
  return isInferred ? file.columns[index]!.role === 'unnamed' : role === 'unnamed' || role === 'other';
}

/** The title that states feed-in above columns that are headed as a draw, in a file that has no feed-in beside them. */
function findContraryTitle({ file, columns, opposite }: FilePart): string | undefined {
  const isHeadedAsDraw = columns.every(({ index }) => isDraw(file.columns[index]!));
  return isHeadedAsDraw && opposite.length === 0 ? file.feedInTitle : undefined;
}

export function describeOrigin(part: FilePart, summands: readonly { cumulative: boolean }[]): Origin {
  const { file, options, columns, channel, isConfirmed } = part;
  const lacksUnit = options.unit === undefined && columns.some(({ unit }) => unit === undefined);
  const first = columns[0]!;

  // Only the user can tell what a home's own use left of its generation from what sharing left.
  const isChosenFeed = isFeed(first) && (first.statedBy === 'user' || options.column !== undefined);

  const hasOption =
    (options.importColumn ?? options.loadColumn ?? options.direction ?? options[`${channel}Column`]) !==
    undefined;

  // Without an option, only a consumption that follows the sun has a role that counts as the user's.
  const isSolarConsumption = first.statedBy === 'user' && !hasOption && isDrawn(channel);

  return {
    path: file.path,
    layout: file.layoutName,
    columns: columns.length > 1 ? columns.map(({ name }) => name) : first.name,
    channel,
    opposite: [...new Set(part.opposite.map(({ name }) => name))],
    isChosen: isConfirmed || (first.statedBy === 'user' && hasOption),
    meterlessEntry: findMeterlessEntry(part),
    isSolar: file.layout.hasTrueDirections ? false : isSolarConsumption || undefined,
    feedInTitle: isDrawn(part.flow) && !isConfirmed ? findContraryTitle(part) : undefined,
    hasDrawTitle: isDrawn(part.flow) && part.opposite.length === 0 && file.hasDrawTitle === true,
    isRemainder: !isChosenFeed && columns.every((column) => isRemainder(file, column)),
    rows: joinPeriods(columns.flatMap((column, i) => listRows(column, summands[i]!.cumulative))),
    isDirectionGuessed: !isConfirmed && columns.some((column) => hasGuessedDirection(file, column)),
    layoutWithoutUnit: lacksUnit ? file.layoutName : undefined,
  };
}
