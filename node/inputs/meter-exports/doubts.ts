/** Signs that readings which suit a study would bill the wrong shared energy. */
import { readAllocation } from './allocation.ts';
import { ChoiceError } from './choices.ts';
import { namesOf } from './directions.ts';
import type { Column, FilePart, ProfileFile } from './file.ts';
import { namesOwnUse, namesRest } from './headings.ts';
import { formOf, isSumOf, isZero } from './relations.ts';
import { judgeWhole, listTariffs, repeats } from './repetitions.ts';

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

function doubtRest({ file, channel }: FilePart, column: Column): ChoiceError | undefined {
  if (!isRemainder(file, column) || (channel !== 'import' && channel !== 'export')) return undefined;

  return new ChoiceError(
    file.headerLine,
    `"${column.name}" seems to be only the ${channel} that is left after sharing`,
    (nameOf) =>
      `download the meter's whole ${channel}. If other columns add up to the whole with it, name them all with ${nameOf(`${channel}Column`)}`,
  );
}

function doubtWhole({ file, channel }: FilePart, column: Column): ChoiceError | undefined {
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
function doubtChosen({ file, columns, channel }: FilePart): ChoiceError | undefined {
  if (columns.length > MAX_CHOSEN || columns.some(({ statedBy }) => statedBy !== 'user')) return undefined;

  const energies = columns.filter((column) => formOf(file, column) === 'energy');
  const copy = columns.find(
    (column) => energies.length > 0 && !energies.includes(column) && repeats(file, column, energies),
  );
  if (copy === undefined) return undefined;

  return new ChoiceError(
    file.headerLine,
    `"${copy.name}" repeats the other chosen columns, so their energy counts twice`,
    (nameOf) => `leave it out of ${nameOf(`${channel}Column`)}`,
  );
}

/** The grid operator's allocation is billed as it is, however long its intervals are. Throws TableError. */
export function needsFinerSheet(part: FilePart): boolean {
  const column = part.columns[0]!;
  if (part.file.finerSheet === undefined || isZero(column)) return false;

  const flows = part.channel === 'export' ? { exported: column } : { imported: column };
  const { received, supplied } = readAllocation(part, flows) ?? {};
  return (received ?? supplied) === undefined;
}

export function findDoubt(part: FilePart): ChoiceError | undefined {
  const { file, options, columns, channel } = part;
  const column = columns[0]!;
  if (file.finerSheet !== undefined)
    return new ChoiceError(0, file.finerSheet, (nameOf) => `choose the finest with ${nameOf('sheet')}`);
  if (columns.length > 1) return doubtChosen(part);
  if (options.column !== undefined || column.statedBy === 'user') return undefined;

  if (column.energyRole === undefined) return doubtRest(part, column) ?? doubtWhole(part, column);

  return new ChoiceError(
    file.headerLine,
    `"${column.name}" is read as energy, but its name suggests money`,
    (nameOf) =>
      `download the meter's readings. If these are they, name it with ${nameOf(`${channel}Column`)}`,
  );
}
