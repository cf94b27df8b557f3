/** Compares the tariffs in a file with its phases, interval by interval. Both may divide the same flow. */
import { sumBy } from '../../platform/util/sums.ts';
import { isPart, isTariffPeriod } from './directions.ts';
import type { Column, ProfileFile } from './file.ts';
import { formOf, isZero } from './relations.ts';
import { agree, findDigitWh, LAGS, readSums } from './repetitions.ts';
import { intervalsOf, measure, type Series } from './series.ts';

/** Columns with energy. Routes count as phases. */
export interface Divisions {
  readonly tariffs: readonly Column[];
  readonly phases: readonly Column[];
}

/** Two devices may differ by this much in their values. */
const MATCHING_PERCENT = 5;

/** Undefined without both. */
export function findDivisions(columns: readonly Column[]): Divisions | undefined {
  const parts = columns.filter((column) => isPart(column) && !isZero(column));
  const tariffs = parts.filter(isTariffPeriod);
  const phases = parts.filter((column) => !isTariffPeriod(column));

  return tariffs.length > 0 && phases.length > 0 ? { tariffs, phases } : undefined;
}

/** Each comparison covers only the times in which its second side has energy. */
export const agreeByDay = (file: ProfileFile, { tariffs, phases }: Divisions): boolean =>
  agree(file, phases, tariffs) && agree(file, tariffs, phases);

/** Whether one division ends where the other begins, as after a change of meter. They may share that interval. */
export function areSuccessive(file: ProfileFile, { tariffs, phases }: Divisions): boolean {
  const sums = readSums(file, tariffs, phases);
  if (sums === undefined) return false;

  const [byTariff, byPhase] = sums;
  const shared = intervalsOf(byPhase).filter(
    ({ startMs, endMs, wh }) => wh > 0 && measure(byTariff, startMs, endMs).wh > 0,
  );
  return shared.length <= 1 && byPhase.wh.length > 1;
}

/** Whether two thirds of the energy lie in intervals in which both series have the same value. */
function matchMostly(a: Series, b: Series, lag: number, roundingWh: number): boolean {
  const rows = intervalsOf(a).map(({ startMs, endMs, wh }) => {
    const lagMs = lag * (endMs - startMs);
    const otherWh = measure(b, startMs + lagMs, endMs + lagMs).wh;
    return { largerWh: Math.max(wh, otherWh), differenceWh: Math.abs(wh - otherWh) };
  });
  const matches = rows.filter(
    ({ largerWh, differenceWh }) =>
      differenceWh <= roundingWh || 100 * differenceWh <= MATCHING_PERCENT * largerWh,
  );
  return 3 * sumBy(matches, (row) => row.largerWh) > 2 * sumBy(rows, (row) => row.largerWh);
}

/** Whether the values suggest one flow, whatever the headings say. */
export function mayBeOneFlow(file: ProfileFile, divisions: Divisions): boolean {
  const { tariffs, phases } = divisions;
  const sums = readSums(file, tariffs, phases);
  if (sums === undefined) return false;

  // Only values per interval in the same rows can tell apart two flows with like days.
  const haveLikeDays = agreeByDay(file, divisions);
  const isComparable = (column: Column) =>
    column.timeline === tariffs[0]!.timeline && formOf(file, column) !== 'register';
  if (haveLikeDays && ![...tariffs, ...phases].every(isComparable)) return true;

  // Coarse values of any two flows are within rounding of each other, so that counts only with like days.
  const [byTariff, byPhase] = sums;
  const roundingWh = tariffs.length * findDigitWh(byTariff.wh) + phases.length * findDigitWh(byPhase.wh);
  return LAGS.some((lag) => matchMostly(byPhase, byTariff, lag, haveLikeDays ? roundingWh : 0));
}
