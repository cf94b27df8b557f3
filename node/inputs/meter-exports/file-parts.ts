/** Applies a meter's entries to one of its files: their options, and the direction that overrules its headings. */
import { namesLayout } from '../tables/layout-name.ts';
import { TableError } from '../tables/table.ts';
import type { Allocation } from './allocation.ts';
import type { ChannelColumns } from './channels.ts';
import { isPart, isSiblingPart } from './directions.ts';
import type { FilePart, OpenFile, ProfileFile } from './file.ts';
import {
  COLUMN_KEYS,
  findConfirmedDirection,
  hasOptions,
  isOneWay,
  type MeterChoice,
  type MeterDirection,
  selectApplying,
} from './meter-choices.ts';
import { findChannel, findMeter } from './meters.ts';
import { findRegisterFactor } from './register-factor.ts';
import { CHANNELS, type Channel, isDrawn } from './series.ts';

const OPPOSITES = { import: 'export', export: 'import', load: 'pv', pv: 'load' } as const;

const keyOf = ({ path, layoutName }: ProfileFile) => ({ path, layout: layoutName });

/** Completes a chosen tariff or phase with its siblings, because those may have been empty when it was chosen. */
function addParts(file: ProfileFile, chosen: string | string[]): string | string[] {
  const columns = file.columns.filter(({ name }) => [chosen].flat().includes(name));
  const [first] = columns;
  if (first === undefined || !columns.every(isPart)) return chosen;

  const siblings = file.columns.filter((own) => isSiblingPart(file, own, first));
  return [...new Set([...columns, ...siblings].map(({ name }) => name))];
}

/** Completes the columns that an entry with `allParts` has chosen for a file. */
export function completeParts(opened: OpenFile): OpenFile {
  const { file, confirmed } = opened;
  const options = { ...opened.options };
  for (const key of COLUMN_KEYS) {
    const chosen = options[key];
    if (chosen && confirmed.some((entry) => entry.allParts && entry[key] === chosen))
      options[key] = addParts(file, chosen);
  }
  return { ...opened, options };
}

/** Checks that the meter has one transformer factor. Throws TableError if the file's options give it another. */
function checkOneFactor({ file, options }: OpenFile, { meter, registerFactor }: MeterChoice): void {
  const columns = file.columns.filter((own) => [own.meter, own.owner, undefined].includes(options.meter));
  const other = columns.map((own) => findRegisterFactor(file, own, options)).find(Boolean);
  if (registerFactor === undefined || other === undefined || other === registerFactor) return;

  throw new TableError(
    0,
    `"meterChoices" gives "${meter}" the factor ${registerFactor}, but its file has the factor ${other}`,
    'correct that entry, or remove "registerFactor" from "fileChoices", the data source or the command',
  );
}

/** Selects the meter's entries with options for a file. Those for other dates yield to an option saved for its own. */
function selectOptions({ file, confirmed, meterChoices }: OpenFile): MeterChoice[] {
  const isExact = (entry: Pick<MeterChoice, 'layout'>) => namesLayout(entry, file.layoutName);
  const saved = confirmed.filter(isExact).flatMap(Object.keys);
  const yields = ({ meter: _meter, files: _files, layout, ...options }: MeterChoice) =>
    layout !== undefined && !isExact({ layout }) && Object.keys(options).some((key) => saved.includes(key));

  return selectApplying(meterChoices.filter(hasOptions), keyOf(file)).filter((choice) => !yields(choice));
}

/** Adds a meter's entries to a file's options. They outrank the choices for its files. Throws TableError. */
export function applyMeterChoices(opened: OpenFile): OpenFile {
  const { file } = opened;
  const own = selectOptions(opened);
  if (own.length === 0) return opened;

  const merged: MeterChoice = Object.assign({}, ...own);
  checkOneFactor(opened, merged);

  const {
    meter: _meter,
    files: _files,
    layout: _layout,
    direction: _direction,
    replacedOn: _replacedOn,
    exportFrom: _exportFrom,
    ...chosen
  } = merged;
  for (const key of COLUMN_KEYS) if (chosen[key] !== undefined) chosen[key] = addParts(file, chosen[key]);

  // Confirm a unit that was chosen for this layout, so that it stands against the headings.
  const confirmed = own.flatMap(({ layout, unit }) =>
    layout && unit ? { layout: file.layoutName, unit } : [],
  );
  return {
    ...opened,
    options: { ...opened.options, ...chosen },
    confirmed: [...opened.confirmed, ...confirmed],
  };
}

const listSide = (columns: ChannelColumns, isDraw: boolean): Channel[] =>
  CHANNELS.filter((channel) => isDrawn(channel) === isDraw && columns[channel].length > 0);

/**
 * Finds the direction that an entry gives this layout, and whether the headings say the opposite. An entry with one
 * direction, such as "export", is ignored for a file that has both an import and an export column.
 */
function judgeHeadings(
  { file, meterChoices }: OpenFile,
  columns: ChannelColumns,
): { direction?: MeterDirection; isSwapped: boolean } {
  const direction = findConfirmedDirection(meterChoices, keyOf(file));
  if (direction === undefined) return { isSwapped: false };
  if (!isOneWay(direction)) return { direction, isSwapped: direction === 'swapped' };

  const draws = listSide(columns, true).length > 0;
  if (draws && listSide(columns, false).length > 0) return { isSwapped: false };
  return { direction, isSwapped: draws !== (direction === 'import') };
}

function createPart(
  opened: OpenFile,
  all: ChannelColumns,
  read: Pick<FilePart, 'channel' | 'flow' | 'columns'>,
): FilePart {
  const { direction, isSwapped } = judgeHeadings(opened, all);
  const { options } = opened;
  const registerDirection =
    isSwapped && options.registerDirection ? OPPOSITES[options.registerDirection] : options.registerDirection;

  // List the other direction's columns. A file's only series is read for either direction, so it is not among them.
  const opposite = listSide(all, !isDrawn(read.channel))
    .flatMap((channel) => all[channel])
    .filter((column) => column.isSigned || !read.columns.includes(column));
  return {
    ...opened,
    ...read,
    options: { ...options, registerDirection },
    opposite,
    isConfirmed: direction !== undefined,
  };
}

/** Lists a part for every channel of one meter in a file. */
export function listParts(opened: OpenFile, all: ChannelColumns): FilePart[] {
  const { direction, isSwapped } = judgeHeadings(opened, all);
  const present = CHANNELS.filter((channel) => all[channel].length > 0);
  const toPart = (channel: Channel, flow: Channel) =>
    createPart(opened, all, { channel, flow, columns: all[channel] });

  if (isSwapped && isOneWay(direction))
    return present.slice(0, 1).map((channel) => toPart(channel, direction));
  return present.map((channel) => toPart(channel, isSwapped ? OPPOSITES[channel] : channel));
}

/** Adds the entry that overrules the headings to the error of a file that has only the other direction. */
function offerEntry(
  { file, options }: OpenFile,
  flow: Channel,
  { line, message, remedy, option }: TableError,
): TableError {
  const entry = JSON.stringify({ meter: options.savedAs, layout: file.layoutName, direction: flow });
  const offer = `if it holds the ${flow} all the same, append ${entry} to "meterChoices"`;
  return new TableError(line, message, `${offer}. Otherwise ${remedy}`, option);
}

/** Finds one channel of the meter that a file's options select. Throws TableError. */
export function findRequestedPart(given: OpenFile, flow: Channel): FilePart {
  const opened = { ...given, options: { ...given.options, isRequested: true as const } };
  const { file, options } = opened;
  const all = findMeter(file, options, flow);
  const { direction, isSwapped } = judgeHeadings(opened, all);

  if (isOneWay(direction) && isDrawn(flow) !== isDrawn(direction)) {
    const problem = `it is read as ${flow}, but "meterChoices" says that its meter has only ${direction}`;
    throw new TableError(
      0,
      problem,
      `rename the member's "${flow}" to "${direction}", or correct that entry`,
    );
  }

  const channel = isSwapped ? OPPOSITES[flow] : flow;
  try {
    return createPart(opened, all, { channel, flow, columns: findChannel(opened, all, channel) });
  } catch (error) {
    const isOpposite = options.savedAs !== undefined && listSide(all, isDrawn(flow)).length === 0;
    throw error instanceof TableError && isOpposite && (flow === 'import' || flow === 'export')
      ? offerEntry(opened, flow, error)
      : error;
  }
}

/** Swaps received and supplied energy for a column that is read in the opposite direction, because they belong to it. */
export function directAllocation(
  allocation: Allocation | undefined,
  { channel, flow }: FilePart,
): Allocation | undefined {
  if (allocation === undefined || channel === flow) return allocation;

  const { received, supplied, ...rest } = allocation;
  return { ...rest, ...(supplied && { received: supplied }), ...(received && { supplied: received }) };
}
