/** Lists the cumulative registers of a file that may count a channel's energy. */
import { groupBy } from '../../platform/util/maps.ts';
import { trendOf } from './cumulative.ts';
import { isDraw, isPart, isUnnamed } from './directions.ts';
import type { Column, ProfileFile } from './file.ts';
import { namesRegister, namesSubflow } from './headings.ts';
import { withoutGlitches } from './registers.ts';
import { formOf, isZero, numbersOf } from './relations.ts';
import type { Register, RegisterReading, Series } from './series.ts';
import { isPerKwp, isPower, type ProfileUnit, scaleOf } from './units.ts';

/** Glitches and resets. A counter of the day's yield or of a net flow falls more often, and proves nothing. */
const FREE_FALLS = 5;
const ROWS_PER_FALL = 200;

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

  // A register without a direction counts the import, unless that has its own.
  const draws = others.filter(isDraw);
  const isForeign = (column: Column) =>
    isUnnamed(column) &&
    values.role === 'export' &&
    draws.length > 0 &&
    !draws.some((own) => isRegister(file, own));
  const registers = others.filter(
    (column) =>
      (isAlike(column) || isUnnamed(column) || isUnnamed(values)) &&
      !isForeign(column) &&
      isRegister(file, column),
  );

  const tariffs = [...groupBy(registers.filter(isPart), ({ role }) => role).values()];
  const groups = [...tariffs.filter(({ length }) => length > 1), ...registers.map((column) => [column])];

  return groups.flatMap((group) => {
    const { timeline } = group[0]!;
    const isAlone = group.length === registers.length && timeline === values.timeline;
    const isStated =
      group.every(({ role }) => role === values.role) || (isAlone && others.length === group.length);

    // One tariff's register does not count the whole.
    const isWhole = group.length > 1 || !isPart(group[0]!);
    const isNamed = isStated && isWhole && timeline === values.timeline;
    const isAppliance = group.some(({ name }) => namesSubflow(name)) && !namesSubflow(values.name);
    const kind = isAppliance ? 'appliance' : isNamed ? 'named' : 'other';

    const sides = ['stampMs', timeline.stampMs === timeline.endMs ? 'startMs' : 'endMs'] as const;
    return sides.map((side): Register => {
      const key = [...group.map(({ name }) => name), side].join('\n');
      return { key, kind, tariffs: group.length, readings: sumReadings(group, side) };
    });
  });
}
