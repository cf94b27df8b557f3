/** Finds the times in which the counted columns of a flow lack energy that its other columns have. */
import { sumBy } from '../../platform/util/sums.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import { isNightHour, localClock, timeOfDay } from './daylight.ts';
import { isDraw, isFeed, isPart, isTariffPeriod, isUnnamed } from './directions.ts';
import type { Column, FilePart, ProfileFile } from './file.ts';
import { UNCOUNTED_W } from './power-check.ts';
import { formOf, isReversedNet, isZero, numbersOf } from './relations.ts';
import { agree, CATCH_UP_INTERVALS, LAGS, MAX_DIGIT_WH, readSum, readSums } from './repetitions.ts';
import {
  intervalsOf,
  joinPeriods,
  measure,
  overlaps,
  type Period,
  periodOf,
  type Series,
  totalWh,
  type ZeroOutage,
} from './series.ts';
import { isPower } from './units.ts';

/** The days with zeros in daylight from which a meter is taken to net its phases. */
const MIN_NETTED_DAYS = 3;

function isInDaylight({ startMs, endMs }: Period, local: (utcMs: number) => number): boolean {
  for (let atMs = startMs; atMs < endMs; atMs += HOUR_MS)
    if (isNightHour(timeOfDay(local(atMs)) / HOUR_MS)) return false;
  return true;
}

const findDivisor = (a: number, b: number): number => (b === 0 ? a : findDivisor(b, a % b));

/** Finds the step in which a counter moves, in Wh. Behind a current transformer, that is no power of ten. */
const findStepWh = ({ wh }: Series): number =>
  Math.min(MAX_DIGIT_WH, Array.from(wh, Math.round).reduce(findDivisor, 0) || MAX_DIGIT_WH);

function listOpposite({ columns }: ProfileFile, own: Column): Column[] {
  return columns.filter((column) => column.meter === own.meter && (isFeed(own) ? isDraw : isFeed)(column));
}

/** Reads what flows the other way: in columns of that direction, or as the other sign of `compared`. */
function readOpposite(file: ProfileFile, compared: readonly Column[], isGridFlow: boolean): Series[] {
  const own = file.columns[compared[0]!.index]!;
  const unit = isPower(own.unit) ? undefined : own.unit;
  const signed = compared.map(({ index }) => file.columns[index]!).filter(({ isSigned }) => isSigned);

  // Only a grid meter nets its directions. A load of 300 W stays 300 W while the PV beside it generates.
  const directed = isGridFlow ? listOpposite(file, own) : [];
  return [
    ...directed.flatMap((column) => readSum(file, [column], unit) ?? []),
    ...signed.flatMap((column) => readSum(file, [column], unit, isFeed(own) ? 'import' : 'export') ?? []),
  ];
}

/** Lists the times in which `counted` lack energy that `others` have. A month's sums would hide them. */
export function listOutages(
  file: ProfileFile,
  counted: readonly Column[],
  others: readonly Column[],
  isGridFlow = true,
): Period[] {
  const sums = readSums(file, counted, others);
  if (sums === undefined) return [];

  const [own, other] = sums;
  const whole = periodOf(other);
  const meanIntervalMs = (whole.endMs - whole.startMs) / other.wh.length;
  const halfDayWh = (totalWh(other) * DAY_MS) / (whole.endMs - whole.startMs) / 2;
  const stepWh = findStepWh(own);
  const areRegisters = counted.every((column) => formOf(file, column) === 'register');

  function lacksEnergy({ startMs, endMs }: Period): boolean {
    // Leave a short gap to billing, which reports it and can estimate it.
    const lackingWh = measure(other, startMs, endMs).wh;
    if (measure(own, startMs, endMs).coveredMs === 0 && lackingWh < halfDayWh) return false;

    // Allow for rounding: a clock may be late, a register a step behind, and each value half a step short.
    const roundedIntervals = areRegisters ? 0 : (endMs - startMs) / meanIntervalMs;
    const uncountedWh = (UNCOUNTED_W * (endMs - startMs)) / HOUR_MS;
    const roundingWh = stepWh * (counted.length + roundedIntervals / 2) + uncountedWh;
    const isRounding = (lagMs: number) => measure(other, startMs + lagMs, endMs + lagMs).wh <= roundingWh;
    if (endMs - startMs < HOUR_MS || LAGS.some((lag) => isRounding(lag * HOUR_MS))) return false;

    // Accept columns that catch up afterwards, because they have lost nothing.
    const untilMs = endMs + CATCH_UP_INTERVALS * meanIntervalMs;
    const caughtUpWh = measure(own, endMs, untilMs).wh - measure(other, endMs, untilMs).wh;
    return 2 * caughtUpWh < lackingWh;
  }

  // Look for zeros only between the first value and the last. Billing reports the rest as a gap.
  const isIdle = (time: Period) =>
    overlaps(time, periodOf(own)) && measure(own, time.startMs, time.endMs).wh === 0;
  const idle = intervalsOf(other).filter(isIdle);
  if (idle.length === 0) return [];

  // Excuse the zeros that the opposite flow explains, as when a battery on one phase feeds in what the others draw.
  const opposite = readOpposite(file, [...counted, ...others], isGridFlow);
  const measureBackWh = ({ startMs, endMs }: Period) =>
    sumBy(opposite, (series) => measure(series, startMs, endMs).wh);
  const unexplained = idle.filter(
    (interval) => interval.wh === 0 || 2 * measureBackWh(interval) < interval.wh,
  );
  const lacking = joinPeriods(unexplained).filter(lacksEnergy);

  // Excuse a solar home's zeros by day, when one phase draws what another feeds in and the meter nets them.
  const local = localClock(file.localZone);
  const sunny = lacking.filter(
    (time) => isInDaylight(time, local) && measure(other, time.startMs, time.endMs).wh < halfDayWh,
  );
  const days = new Set(sunny.map(({ startMs }) => Math.floor(local(startMs) / DAY_MS)));
  const isNetted = (time: Period) =>
    sunny.includes(time) && (days.size >= MIN_NETTED_DAYS || measureBackWh(time) > 0);
  return lacking.filter((time) => !isNetted(time));
}

/** Lists the uncounted columns that may hold the same flow per interval: its tariffs, its phases, or its power. */
function listOtherForms(file: ProfileFile, counted: readonly Column[]): Column[][] {
  const own = file.columns[counted[0]!.index]!;
  const { meter, role, owner } = own;

  // Compare only columns of the same direction. In a home with both, unsigned power that names none may be the load.
  const isOneWay = listOpposite(file, own).length === 0;
  const mayBeAlike = (column: Column) =>
    column.role === role || (isUnnamed(column) && (isOneWay || column.isSigned));

  const columns = file.columns
    .filter((column) => column.meter === meter && mayBeAlike(column))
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

function takeExport(file: ProfileFile, column: Column): Column {
  if (!column.isSigned) return column;

  const sign = isReversedNet(file, column) ? 1 : -1;
  return { ...column, values: numbersOf(column).map((value) => Math.max(0, sign * value)), isSigned: false };
}

/** Lists the times in which a logger wrote zeros while another column of the flow went on. Chosen columns are exempt. */
export function listZeroOutages({ file, columns, channel }: FilePart): ZeroOutage[] {
  if (columns.every(({ statedBy }) => statedBy === 'user')) return [];

  const takeSide = (column: Column) => (channel === 'export' ? takeExport(file, column) : column);
  const isGridFlow = channel === 'import' || channel === 'export';

  return listOtherForms(file, columns).flatMap((form) => {
    // Check that both are one flow. Only times in which `counted` have energy are compared, so an outage does not count.
    const counted = columns.map(takeSide);
    const others = form.map(takeSide);
    if (!agree(file, others, counted)) return [];

    const names = form.map(({ name }) => name);
    return listOutages(file, counted, others, isGridFlow).map((period) => ({ ...period, columns: names }));
  });
}
