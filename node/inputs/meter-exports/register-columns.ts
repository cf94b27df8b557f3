/** Lists the cumulative registers of a file that may count a channel's energy. */
import { partitionPoint } from '../../platform/util/binary-search.ts';
import { groupBy } from '../../platform/util/maps.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import { trendOf } from './cumulative.ts';
import { isDraw, isPart, isUnnamed } from './directions.ts';
import type { Column, ProfileFile } from './file.ts';
import { namesRegister, namesSubflow } from './headings.ts';
import { isReadDaily, listMoves, measureMisfits } from './register-factor.ts';
import { withoutGlitches } from './registers.ts';
import { formOf, isZero, numbersOf } from './relations.ts';
import { type Register, type RegisterReading, type Series, seriesOf } from './series.ts';
import { isPerKwp, isPower, type ProfileUnit, scaleOf } from './units.ts';

/** Glitches and resets. A counter of the day's yield or of a net flow falls more often, and proves nothing. */
const FREE_FALLS = 5;
const ROWS_PER_FALL = 200;
/** Chance seldom halves a misfit. */
const CLEAR_MISFIT_SHARE = 0.5;

function seldomFalls(column: Column): boolean {
  const { known, falls } = trendOf(column);
  return known.length > 1 && falls <= FREE_FALLS + known.length / ROWS_PER_FALL;
}

/** The sum of tariffs, at the times for which each has a reading. */
function sumReadings(
  columns: readonly Column[],
  side: 'stampMs' | 'startMs' | 'endMs',
  unit?: ProfileUnit,
): RegisterReading[] {
  const [first, ...others] = columns.map((column) => {
    const [times, scale] = [column.timeline[side], scaleOf(unit ?? column.unit ?? 'kWh')];
    return Array.from(numbersOf(column), (value, i) => ({ atMs: times[i]!, wh: value * scale }));
  });
  const byTime = others.map((readings) => new Map(readings.map(({ atMs, wh }) => [atMs, wh])));

  return first!
    .map(({ atMs, wh }) => ({
      atMs,
      wh: byTime.reduce((sum, other) => sum + (other.get(atMs) ?? Number.NaN), wh),
    }))
    .filter(({ wh }) => !Number.isNaN(wh))
    .filter(({ atMs }, i, all) => atMs !== all[i + 1]?.atMs);
}

/** Readings at irregular times, interpolated to the ends of the intervals into which they were regrouped. */
function moveToBounds(readings: RegisterReading[], { startMs, endMs }: Series): RegisterReading[] {
  const bounds = new Set([...startMs, ...endMs]);
  if (readings.filter(({ atMs }) => bounds.has(atMs)).length >= 0.9 * readings.length) return readings;

  const sound = withoutGlitches(readings);
  let next = 1;
  return [...Float64Array.from(bounds).sort()].flatMap((atMs) => {
    while (next + 1 < sound.length && sound[next]!.atMs < atMs) next++;
    const [a, b] = [sound[next - 1], sound[next]];
    if (!a || !b || atMs < a.atMs || atMs > b.atMs || b.wh < a.wh) return [];
    return { atMs, wh: a.wh + ((b.wh - a.wh) * (atMs - a.atMs)) / (b.atMs - a.atMs) };
  });
}

/** The register from which `series` was computed. */
export function listOwnRegister(columns: readonly Column[], unit: ProfileUnit, series: Series): Register[] {
  if (isPerKwp(unit) || !columns.every(seldomFalls)) return [];
  return [{ key: '', kind: 'own', readings: moveToBounds(sumReadings(columns, 'stampMs', unit), series) }];
}

function isRegister(file: ProfileFile, column: Column): boolean {
  if (column.isMarked || isPower(column.unit) || isZero(column) || !seldomFalls(column)) return false;
  if (formOf(file, column) === 'register') return column.unit !== undefined || namesRegister(column.name);
  return namesRegister(column.name) && trendOf(column).rises.length <= FREE_FALLS;
}

const listSides = ({ timeline }: Column) =>
  ['stampMs', timeline.stampMs === timeline.endMs ? 'startMs' : 'endMs'] as const;

/** For rows that repeat their day's closing reading. When the clocks change, a day ends after 23 or 25 hours. */
function moveToDayEnds(readings: readonly RegisterReading[]): RegisterReading[] {
  const ends = listMoves(readings).map(({ atMs, wh }, i, moves) => {
    const nextMs = moves[i + 1]?.atMs ?? Number.NaN;
    return { atMs: nextMs - atMs <= DAY_MS + HOUR_MS ? nextMs : atMs + DAY_MS, wh };
  });

  return readings.flatMap((reading) => {
    const atMs = reading.atMs + DAY_MS;
    const end = ends[partitionPoint(0, ends.length, (i) => ends[i]!.atMs <= atMs) - 1];
    return end === undefined ? [] : { atMs, wh: end.wh };
  });
}

/** A register is read at either end of its rows. A day's rows may also all repeat the reading at that day's end. */
function listTimings(group: readonly Column[]): Pick<Register, 'key' | 'readings'>[] {
  return listSides(group[0]!).flatMap((side) => {
    const [key, readings] = [[...group.map(({ name }) => name), side].join('\n'), sumReadings(group, side)];
    if (!isReadDaily(readings)) return { key, readings };

    return [
      { key, readings },
      { key: `${key}\nlater`, readings: moveToDayEnds(readings) },
    ];
  });
}

/** A column's numbers as they are written, which is enough to compare their shape. */
function readShape(column: Column): Series[] {
  const { startMs, endMs } = column.timeline;
  const intervals = Array.from(numbersOf(column), (value, i) => ({
    startMs: startMs[i]!,
    endMs: endMs[i]!,
    wh: 1000 * Math.abs(value),
  })).filter(({ startMs: own, wh }, i) => Number.isFinite(wh) && own !== startMs[i - 1]);
  return intervals.length > 0 ? [seriesOf(intervals)] : [];
}

/** The position of the flow that a register follows clearly better than the other, or -1. A flow's columns are added. */
function findFollowed(register: Column, flows: readonly (readonly Column[])[]): number {
  const shapes = flows.map((columns) => columns.flatMap(readShape));
  const byTiming = listTimings([register]).map(({ readings }) => measureMisfits(readings, shapes));
  const misfits = flows.map((_, k) => Math.min(...byTiming.map((own) => own[k]!)));
  return misfits.findIndex((misfit, k) => misfit < CLEAR_MISFIT_SHARE * misfits[1 - k]!);
}

/** Each register beside the values, and each group of tariffs, as read at either end of its rows. */
export function listRegistersBeside(file: ProfileFile, columns: readonly Column[]): Register[] {
  const values = columns[0]!;

  // A net flow lacks what the registers of both directions counted within one interval.
  if (values.isSigned) return [];

  const others = file.columns
    .map((column) => (column.legible ? { ...column, values: column.legible } : column))
    .filter(
      (column) =>
        column.meter === values.meter &&
        column.role !== 'other' &&
        !columns.some(({ index }) => index === column.index),
    );
  const hasFeed = others.some(({ role }) => role === 'export' || role === 'pv');
  const isAlike = (column: Column) =>
    column.role === values.role ||
    (!hasFeed && [column, values].every((own) => isDraw(own) || isUnnamed(own)));

  // The other direction has a claim to a register without a direction, unless it has its own.
  const isExport = values.role === 'export';
  const opposite = others.filter((own) => (isExport ? isDraw(own) : isDraw(values) && own.role === 'export'));
  const isContested = opposite.length > 0 && !opposite.some((own) => isRegister(file, own));

  // It counts the direction that it follows, and in doubt the import.
  const candidates = others.filter(
    (column) => (isAlike(column) || isUnnamed(column) || isUnnamed(values)) && isRegister(file, column),
  );
  const contested = isContested ? candidates.filter(isUnnamed) : [];
  const followed = new Map(contested.map((column) => [column, findFollowed(column, [columns, opposite])]));
  const registers = candidates.filter((column) => followed.get(column) !== 1);

  const tariffs = [...groupBy(registers.filter(isPart), ({ role }) => role).values()];
  const groups = [...tariffs.filter(({ length }) => length > 1), ...registers.map((column) => [column])];

  return groups.flatMap((group) => {
    const { timeline } = group[0]!;
    const isAlone = group.length === registers.length && timeline === values.timeline;
    const isStated =
      group.every(({ role }) => role === values.role) || (isAlone && others.length === group.length);

    // One tariff's register does not count the whole.
    const isWhole = group.length > 1 || !isPart(group[0]!);
    const isAppliance = group.some(({ name }) => namesSubflow(name)) && !namesSubflow(values.name);
    const isInDoubt = group.some((column) => followed.get(column) === -1);
    const isShared = isAlone && isWhole && !isAppliance && group.every((column) => followed.has(column));

    const chooseKind = (): Register['kind'] => {
      if (isInDoubt && isExport) return 'foreign';
      if (isAppliance) return 'appliance';
      if (isStated && isWhole && timeline === values.timeline) return 'named';
      return isShared && !isInDoubt ? 'following' : 'other';
    };
    const shared = isShared && { opposite: opposite.flatMap(readShape) };
    return listTimings(group).map((timing) => ({
      ...timing,
      kind: chooseKind(),
      tariffs: group.length,
      ...shared,
    }));
  });
}
