/** Finds the times in which the counted columns of a flow lack energy that its other columns have. */
import { sumBy } from '../../platform/util/sums.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import { ChoiceError } from './choices.ts';
import { isNightHour, localClock, timeOfDay } from './daylight.ts';
import { isDraw, isFeed, isPart, isTariffPeriod, isUnnamed, namesOf } from './directions.ts';
import type { Column, ProfileFile } from './file.ts';
import { formOf, isZero } from './relations.ts';
import { agree, CATCH_UP_INTERVALS, findDigitWh, LAGS, readSum, readSums } from './repetitions.ts';
import {
  type Channel,
  intervalsOf,
  joinPeriods,
  measure,
  overlaps,
  type Period,
  periodOf,
  periodText,
  type Series,
  totalWh,
} from './series.ts';
import { isPower } from './units.ts';

/** Netting shows on at least this many days. */
const MIN_NETTED_DAYS = 3;

function isInDaylight({ startMs, endMs }: Period, local: (utcMs: number) => number): boolean {
  for (let atMs = startMs; atMs < endMs; atMs += HOUR_MS)
    if (isNightHour(timeOfDay(local(atMs)) / HOUR_MS)) return false;
  return true;
}

/** The series of a column's meter in the other direction. */
function readOpposite(file: ProfileFile, { index }: Column): Series[] {
  const own = file.columns[index]!;
  return file.columns
    .filter((column) => column.meter === own.meter && (isFeed(own) ? isDraw(column) : isFeed(column)))
    .flatMap((column) => readSum(file, [column], isPower(own.unit) ? undefined : own.unit) ?? []);
}

/** The first time in which `counted` lack energy that `others` have. A month's sums would hide it. */
export function findOutage(
  file: ProfileFile,
  counted: readonly Column[],
  others: readonly Column[],
): Period | undefined {
  const sums = readSums(file, counted, others);
  if (sums === undefined) return undefined;

  const [own, other] = sums;
  const whole = periodOf(other);
  const meanIntervalMs = (whole.endMs - whole.startMs) / other.wh.length;
  const halfDayWh = (totalWh(other) * DAY_MS) / (whole.endMs - whole.startMs) / 2;
  const digitWh = findDigitWh(own);
  const areRegisters = counted.every((column) => formOf(file, column) === 'register');

  function lacksEnergy({ startMs, endMs }: Period): boolean {
    // Billing reports a short gap, and can estimate it.
    const lackingWh = measure(other, startMs, endMs).wh;
    if (measure(own, startMs, endMs).coveredMs === 0 && lackingWh < halfDayWh) return false;

    // A clock may be late, and a register a digit behind. A value per interval may lose half a digit each time.
    const roundedIntervals = areRegisters ? 0 : (endMs - startMs) / meanIntervalMs;
    const roundingWh = digitWh * (counted.length + roundedIntervals / 2);
    const isRounding = (lagMs: number) => measure(other, startMs + lagMs, endMs + lagMs).wh <= roundingWh;
    if (endMs - startMs < HOUR_MS || LAGS.some((lag) => isRounding(lag * HOUR_MS))) return false;

    // Columns that catch up afterwards have lost nothing.
    const untilMs = endMs + CATCH_UP_INTERVALS * meanIntervalMs;
    const caughtUpWh = measure(own, endMs, untilMs).wh - measure(other, endMs, untilMs).wh;
    return 2 * caughtUpWh < lackingWh;
  }

  // Before the first value and after the last, there is a gap, which billing reports.
  const isIdle = (time: Period) =>
    overlaps(time, periodOf(own)) && measure(own, time.startMs, time.endMs).wh === 0;
  const idle = intervalsOf(other).filter(isIdle);
  if (idle.length === 0) return undefined;

  // A battery on one phase feeds in what the others draw, also at night.
  const opposite = readOpposite(file, counted[0]!);
  const measureBackWh = ({ startMs, endMs }: Period) =>
    sumBy(opposite, (series) => measure(series, startMs, endMs).wh);
  const unexplained = idle.filter(
    (interval) => interval.wh === 0 || 2 * measureBackWh(interval) < interval.wh,
  );
  const lacking = joinPeriods(unexplained).filter(lacksEnergy);

  // A solar home's netted import rests on sunny days, while a phase draws what another feeds in.
  const local = localClock(file.localZone);
  const sunny = lacking.filter(
    (time) => isInDaylight(time, local) && measure(other, time.startMs, time.endMs).wh < halfDayWh,
  );
  const days = new Set(sunny.map(({ startMs }) => Math.floor(local(startMs) / DAY_MS)));
  const isNetted = (time: Period) =>
    sunny.includes(time) && (days.size >= MIN_NETTED_DAYS || measureBackWh(time) > 0);
  return lacking.find((time) => !isNetted(time));
}

/** The uncounted columns that may hold the same flow per interval: its tariffs, its phases, or its power. */
function listOtherForms(file: ProfileFile, counted: readonly Column[]): Column[][] {
  const { meter, role, owner } = file.columns[counted[0]!.index]!;
  const columns = file.columns
    .filter((column) => column.meter === meter && (column.role === role || isUnnamed(column)))
    .filter((column) => column.owner === owner || column.owner === '' || owner === '')
    .filter((column) => !column.isMarked && counted.every(({ index }) => index !== column.index))
    .filter((column) => isPart(column) || isPower(column.unit))
    .filter((column) => !isZero(column) && formOf(file, column) !== 'register');

  const groups = Map.groupBy(columns, (column) =>
    isPart(column)
      ? [column.owner, column.role, formOf(file, column), isTariffPeriod(column)].join()
      : column.index,
  );
  return [...groups.values()];
}

/** A logger may write zeros while another column of the same flow goes on. Throws ChoiceError. */
export function checkOutage(file: ProfileFile, counted: readonly Column[], channel: Channel): void {
  // A register catches up by itself.
  const isExempt = (column: Column) => column.statedBy === 'user' || formOf(file, column) === 'register';
  if (counted.every(isExempt)) return;

  for (const others of listOtherForms(file, counted)) {
    // This compares only the times in which `counted` have energy, so a long outage does not disturb it.
    const outage = agree(file, others, counted) && findOutage(file, counted, others);
    if (!outage) continue;

    throw new ChoiceError(
      file.headerLine,
      `from ${periodText(outage)}, there is energy in ${namesOf(others)}, but none in ${namesOf(counted)}`,
      (nameOf) =>
        `download the file again, or name the right one of the two with ${nameOf(`${channel}Column`)}`,
    );
  }
}
