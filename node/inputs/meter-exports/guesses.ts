/** Values whose meaning a reader can only guess. A study goes on with a notice, and an invoice stops. */
import { nearestRankQuantile } from '../../platform/util/statistics.ts';
import { DAY_MS } from '../../platform/util/time.ts';
import { ChoiceError } from './choices.ts';
import { trendOf } from './cumulative.ts';
import type { Column, FilePart, ProfileFile } from './file.ts';
import { periodOf, ROUNDING_WH, type Series } from './series.ts';

/** Street lights and routers draw less, and may well be constant. */
const MIN_CONSTANT_WH = 1000;
const MIN_ROWS = 12;
const NEARLY_ALL = 0.9;
/** A shorter file may show a load that really was steady. */
const MIN_NOTICED_MS = 7 * DAY_MS;

/** The value of nearly all rows, if it is large enough for a meter reading. */
export function findConstantWh({ wh }: Series): number | undefined {
  const medianWh = nearestRankQuantile(wh, 0.5);
  const equal = wh.filter((value) => Math.abs(value - medianWh) <= ROUNDING_WH).length;
  const isConstant = wh.length >= MIN_ROWS && equal >= NEARLY_ALL * wh.length;
  return isConstant && medianWh >= MIN_CONSTANT_WH ? medianWh : undefined;
}

/** For readers that only warn. Billing judges such a column itself, once it knows the member's connection. */
export function doubtConstant(file: ProfileFile, column: Column, series: Series): ChoiceError | undefined {
  const { startMs, endMs } = periodOf(series);
  if (endMs - startMs < MIN_NOTICED_MS || findConstantWh(series) === undefined) return undefined;

  return new ChoiceError(
    file.headerLine,
    `"${column.name}" has one value in nearly every row, and is read as the energy of each interval`,
    (nameOf) => `set ${nameOf('cumulative')} to true if it is a meter reading, or to false if it is energy`,
  );
}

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

export function findGuess(part: FilePart, column: Column, isRegister: boolean): ChoiceError | undefined {
  const { file, options } = part;
  const unit = options.unit ?? column.unit;
  const mayHaveCode = options.importSign === undefined && /^kWh?$/.test(unit ?? 'kWh');
  const doubt = unit === undefined ? doubtUnit(file, column, isRegister) : undefined;
  return doubt ?? (mayHaveCode && !isRegister ? doubtCode(file, column) : undefined);
}
