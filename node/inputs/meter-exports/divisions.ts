/** Compares the tariffs in a file with its phases, interval by interval. Both may divide the same flow. */
import { sumBy } from '../../platform/util/sums.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import { isNightHour, localClock, timeOfDay } from './daylight.ts';
import { isDraw, isFeed, isPart, isTariffPeriod } from './directions.ts';
import type { Column, ProfileFile } from './file.ts';
import { formOf, isZero } from './relations.ts';
import { agree, CATCH_UP_INTERVALS, MAX_DIGIT_WH, readSum, readSums } from './repetitions.ts';
import {
  intervalsOf,
  joinPeriods,
  measure,
  overlaps,
  type Period,
  periodOf,
  type Series,
  totalWh,
} from './series.ts';

/** Columns with energy. Routes count as phases. */
export interface Divisions {
  readonly tariffs: readonly Column[];
  readonly phases: readonly Column[];
}

/** Two devices may differ by some intervals in their clocks, and by some percent in their values. */
const LAGS = [0, -1, 1, -2, 2];
const MATCHING_PERCENT = 5;
/** Netting shows on at least this many days. */
const MIN_NETTED_DAYS = 3;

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

/** The energy of one unit in the last digit of a series. */
function findDigitWh({ wh }: Series): number {
  let digitWh = MAX_DIGIT_WH;
  while (digitWh > 1 && wh.some((value) => value % digitWh !== 0)) digitWh /= 10;
  return digitWh;
}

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
  const roundingWh = tariffs.length * findDigitWh(byTariff) + phases.length * findDigitWh(byPhase);
  return LAGS.some((lag) => matchMostly(byPhase, byTariff, lag, haveLikeDays ? roundingWh : 0));
}

function isInDaylight({ startMs, endMs }: Period, local: (utcMs: number) => number): boolean {
  for (let atMs = startMs; atMs < endMs; atMs += HOUR_MS)
    if (isNightHour(timeOfDay(local(atMs)) / HOUR_MS)) return false;
  return true;
}

/** Whether the meter of `phases` has energy in the other direction during a period. */
function flowsBack(file: ProfileFile, phases: readonly Column[], { startMs, endMs }: Period): boolean {
  const own = file.columns[phases[0]!.index]!;
  const opposite = file.columns.filter(
    (column) => column.meter === own.meter && (isFeed(own) ? isDraw(column) : isFeed(column)),
  );
  return opposite.some((column) => {
    const series = readSum(file, [column], own.unit);
    return series !== undefined && measure(series, startMs, endMs).wh > 0;
  });
}

/** The first time in which the tariffs lack energy that the phases have. A month's sums would hide it. */
export function findTariffOutage(file: ProfileFile, { tariffs, phases }: Divisions): Period | undefined {
  const sums = readSums(file, tariffs, phases);
  if (sums === undefined) return undefined;

  const [byTariff, byPhase] = sums;
  const whole = periodOf(byPhase);
  const meanIntervalMs = (whole.endMs - whole.startMs) / byPhase.wh.length;
  const halfDayWh = (totalWh(byPhase) * DAY_MS) / (whole.endMs - whole.startMs) / 2;
  const digitWh = findDigitWh(byTariff);
  const areRegisters = tariffs.every((column) => formOf(file, column) === 'register');

  function lacksEnergy({ startMs, endMs }: Period): boolean {
    // Billing reports a short gap, and can estimate it.
    const lackingWh = measure(byPhase, startMs, endMs).wh;
    if (measure(byTariff, startMs, endMs).coveredMs === 0 && lackingWh < halfDayWh) return false;

    // A clock may be late, and a register a digit behind. A value per interval may lose half a digit each time.
    const roundedIntervals = areRegisters ? 0 : (endMs - startMs) / meanIntervalMs;
    const roundingWh = digitWh * (tariffs.length + roundedIntervals / 2);
    const isRounding = (lagMs: number) => measure(byPhase, startMs + lagMs, endMs + lagMs).wh <= roundingWh;
    if (endMs - startMs < HOUR_MS || LAGS.some((lag) => isRounding(lag * HOUR_MS))) return false;

    // Tariffs that catch up afterwards have lost nothing.
    const untilMs = endMs + CATCH_UP_INTERVALS * meanIntervalMs;
    const caughtUpWh = measure(byTariff, endMs, untilMs).wh - measure(byPhase, endMs, untilMs).wh;
    return 2 * caughtUpWh < lackingWh;
  }

  // Before the tariffs' first value and after their last, there is a gap, which billing reports.
  const isIdle = (own: Period) =>
    overlaps(own, periodOf(byTariff)) && measure(byTariff, own.startMs, own.endMs).wh === 0;
  const lacking = joinPeriods(intervalsOf(byPhase).filter(isIdle)).filter(lacksEnergy);

  // A solar home's tariffs rest on sunny days, while a phase draws what another feeds in.
  const local = localClock(file.localZone);
  const sunny = lacking.filter(
    (own) => isInDaylight(own, local) && measure(byPhase, own.startMs, own.endMs).wh < halfDayWh,
  );
  const days = new Set(sunny.map(({ startMs }) => Math.floor(local(startMs) / DAY_MS)));
  const isNetted = (own: Period) =>
    sunny.includes(own) && (days.size >= MIN_NETTED_DAYS || flowsBack(file, phases, own));
  return lacking.find((own) => !isNetted(own));
}
