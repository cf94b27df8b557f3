/** Values whose meaning a reader can only guess. A study goes on with a notice, and an invoice stops. */
import { ChoiceError } from './choices.ts';
import { trendOf } from './cumulative.ts';
import type { Column, ProfileFile } from './file.ts';
import type { ProfileSource } from './source.ts';

/** A nearly empty home has 8 to 14 Wh in an hour, and a workshop as many kWh. */
function doubtUnit(file: ProfileFile, column: Column, isRegister: boolean): ChoiceError | undefined {
  const { known, rises } = trendOf(column);
  const hasEnergy = isRegister ? rises.length > 0 : known.some(Boolean);
  if (!hasEnergy || !known.every(Number.isInteger)) return undefined;

  return new ChoiceError(
    file.headerLine,
    `"${column.name}" names no unit and has only whole numbers, so it may be in Wh or in kWh`,
    (nameOf) => `compare a value with the portal, and choose Wh or kWh with ${nameOf('unit')}`,
  );
}

const hasDecimals = (column: Column): boolean => !trendOf(column).known.every(Number.isInteger);

/** Measured export varies, and has decimals as the import does, in the same column or beside it. */
function doubtCode(file: ProfileFile, column: Column): ChoiceError | undefined {
  const { known } = trendOf(column);
  const code = known.find((value) => value < 0);
  const isCode = Number.isInteger(code) && known.every((value) => value >= 0 || value === code);
  if (!isCode || column.values instanceof Error) return undefined;

  const beside = file.columns.filter(({ role, unit }) => role !== 'other' && unit === column.unit);
  if (![column, ...beside].some(hasDecimals)) return undefined;

  return new ChoiceError(
    column.timeline.line[column.values.indexOf(code!)]!,
    `every negative value of "${column.name}" is ${code}, which may be a code for a missing reading`,
    (nameOf) => `empty those cells. If they are measured export, set ${nameOf('importSign')} to positive`,
  );
}

export function findGuess(
  file: ProfileFile,
  column: Column,
  options: ProfileSource,
  isRegister: boolean,
): ChoiceError | undefined {
  if (file.acceptsGuesses) return undefined;

  const unit = options.unit ?? column.unit;
  const mayHaveCode = !isRegister && options.importSign === undefined && /^kWh?$/.test(unit ?? 'kWh');
  const doubt = unit === undefined ? doubtUnit(file, column, isRegister) : undefined;
  return doubt ?? (mayHaveCode ? doubtCode(file, column) : undefined);
}
