/** Signs that readings which suit a study would bill the wrong shared energy. */
import { readAllocation } from './allocation.ts';
import { ChoiceError } from './choices.ts';
import { namesOf } from './directions.ts';
import type { Column, ProfileFile } from './file.ts';
import { namesOwnUse, namesRest } from './headings.ts';
import { formOf, isSumOf, isZero } from './relations.ts';
import { judgeWhole, listTariffs, repeats } from './repetitions.ts';
import type { Channel } from './series.ts';
import type { ProfileSource } from './source.ts';

/** Comparing every pair of chosen columns is affordable up to here. */
const MAX_CHOSEN = 12;

/** Whether the column and the home's own use add up to its generation or consumption. */
function followsOwnUse(file: ProfileFile, column: Column): boolean {
  const others = file.columns.filter(({ index, meter }) => index !== column.index && meter === column.meter);
  const wholes = others.filter(({ role }) => role !== 'other');
  const ownUses = others.filter(({ name }) => namesOwnUse(name));
  return (
    namesOwnUse(column.name) ||
    ownUses.some((ownUse) => wholes.some((whole) => isSumOf(file, whole, [ownUse, column])))
  );
}

/** Whether a column holds only what is left of a flow after sharing. */
export function isRemainder(file: ProfileFile, column: Column): boolean {
  const isStated = file.layout.roles || file.columns[column.index]!.statedBy === 'code';
  return !isStated && namesRest(column.name) && !followsOwnUse(file, column);
}

function doubtRest(file: ProfileFile, column: Column, channel: Channel): ChoiceError | undefined {
  if (!isRemainder(file, column) || (channel !== 'import' && channel !== 'export')) return undefined;

  return new ChoiceError(
    file.headerLine,
    `"${column.name}" seems to be only the ${channel} that is left after sharing`,
    (nameOf) =>
      `download the meter's whole ${channel}. If other columns add up to the whole with it, name them all with ${nameOf(`${channel}Column`)}`,
  );
}

function doubtWhole(file: ProfileFile, column: Column, channel: Channel): ChoiceError | undefined {
  const tariffs = listTariffs(file, column, file.columns);
  if (judgeWhole(file, column, tariffs) === 'sum') return undefined;

  return new ChoiceError(
    file.headerLine,
    `"${column.name}" is read as the whole ${channel}, although it differs from ${namesOf(tariffs)}`,
    (nameOf) =>
      `if it holds something else, such as gas, name every tariff with ${nameOf(`${channel}Column`)}`,
  );
}

/** Chosen columns are added even if one repeats another. Two that are alike may be two meters. */
function doubtChosen(
  file: ProfileFile,
  columns: readonly Column[],
  channel: Channel,
): ChoiceError | undefined {
  if (columns.length > MAX_CHOSEN || columns.some(({ statedBy }) => statedBy !== 'user')) return undefined;

  const copy = columns.find((column) => {
    const others = columns.filter((other) => formOf(file, other) === 'energy');
    return formOf(file, column) !== 'energy' && others.length > 0 && repeats(file, column, others);
  });
  if (copy === undefined) return undefined;

  return new ChoiceError(
    file.headerLine,
    `"${copy.name}" repeats the other chosen columns, so their energy counts twice`,
    (nameOf) => `leave it out of ${nameOf(`${channel}Column`)}`,
  );
}

/** The grid operator's allocation is billed as it is, however long its intervals are. Throws TableError. */
export function needsFinerSheet(
  file: ProfileFile,
  options: ProfileSource,
  column: Column,
  channel: Channel,
): boolean {
  if (file.finerSheet === undefined || isZero(column)) return false;

  const [imported, exported] = channel === 'export' ? [undefined, column] : [column];
  const { received, supplied } = readAllocation(file, options, imported, exported) ?? {};
  return (received ?? supplied) === undefined;
}

/** `columns` add up to the channel. */
export function findDoubt(
  file: ProfileFile,
  options: ProfileSource,
  columns: readonly Column[],
  channel: Channel,
): ChoiceError | undefined {
  const [column, second] = columns;
  if (file.finerSheet !== undefined)
    return new ChoiceError(0, file.finerSheet, (nameOf) => `choose the finest with ${nameOf('sheet')}`);
  if (second) return doubtChosen(file, columns, channel);
  if (options.column !== undefined || column!.statedBy === 'user') return undefined;

  if (column!.energyRole === undefined)
    return doubtRest(file, column!, channel) ?? doubtWhole(file, column!, channel);

  return new ChoiceError(
    file.headerLine,
    `"${column!.name}" is read as energy, but its name suggests money`,
    (nameOf) =>
      `download the meter's readings. If these are they, name it with ${nameOf(`${channel}Column`)}`,
  );
}
