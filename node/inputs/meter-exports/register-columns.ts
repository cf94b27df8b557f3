/** Finds the cumulative register of a file that counts a channel's energy. Its heading decides that, and never the values. */
import { localDayStartUtcMs, nextDate } from '../../platform/time/local-time.ts';
import { nearestRankQuantile } from '../../platform/util/statistics.ts';
import { sumBy } from '../../platform/util/sums.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { narrow } from '../tables/time-columns.ts';
import { computePowerW, findUsualPeakW } from './connection.ts';
import { trendOf } from './cumulative.ts';
import { isDraw, isFeed, isPart, isUnnamed } from './directions.ts';
import type { Column, FilePart, ProfileFile } from './file.ts';
import { isSameOwner, namesPlace, namesRegister, namesSubflow } from './headings.ts';
import { findRegisterFactor } from './register-factor.ts';
import { listSteps, withoutGlitches } from './registers.ts';
import { countOf, formOf, isReversedNet, isZero, numbersOf } from './relations.ts';
import type { Channel, Period, Register, RegisterReading, Series } from './series.ts';
import type { ProfileSource } from './source.ts';
import { MIN_TOLERANCE_WH } from './sum-check.ts';
import { isPerKwp, isPower, type ProfileUnit, scaleOf } from './units.ts';

type RegisterOptions = Pick<ProfileSource, 'registerDirection' | 'importSign' | 'unit'>;

/** Glitches and resets. A counter of the day's yield or of a net flow falls more often, and proves nothing. */
const FREE_FALLS = 5;
const ROWS_PER_FALL = 200;
/** Whole numbers without a unit are Wh if, read as kWh, they usually rise by more than this and by far more than the values. */
const MAX_ASSUMED_W = 20_000;

function seldomFalls(column: Column): boolean {
  const { known, falls } = trendOf(column);
  return known.length > 1 && falls <= FREE_FALLS + known.length / ROWS_PER_FALL;
}

/** The sum of tariffs, at the times for which each has a reading. */
function sumReadings(columns: readonly Column[], unit?: ProfileUnit): RegisterReading[] {
  const [first, ...others] = columns.map((column) => {
    const times = column.timeline.stampMs;
    const scale = scaleOf(unit ?? column.unit ?? 'kWh');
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
    const a = sound[next - 1];
    const b = sound[next];
    if (!a || !b || atMs < a.atMs || atMs > b.atMs || b.wh < a.wh) return [];
    return { atMs, wh: a.wh + ((b.wh - a.wh) * (atMs - a.atMs)) / (b.atMs - a.atMs) };
  });
}

/** The register from which `series` was computed. */
export function readOwnRegister(
  columns: readonly Column[],
  unit: ProfileUnit,
  series: Series,
  factor: number | undefined,
): Register | undefined {
  if (isPerKwp(unit) || !columns.every(seldomFalls)) return undefined;
  return { kind: 'own', factor, readings: moveToBounds(sumReadings(columns, unit), series) };
}

/** A register's word also heads values per interval, and some registers have no such word. So it must rise too. */
function isRegister(file: ProfileFile, column: Column): boolean {
  if (column.isMarked || isPower(column.unit) || isZero(column)) return false;

  // The meter's other files continue a single reading. A single "total" is the file's own sum.
  if (countOf(column) === 1) return namesRegister(column.name.replace(/total/gi, ''));

  if (!seldomFalls(column)) return false;
  if (formOf(file, column) === 'register') return column.unit !== undefined || namesRegister(column.name);
  return namesRegister(column.name) && trendOf(column).rises.length <= FREE_FALLS;
}

/** Whether a register is that of an appliance, or of another member in the same file. */
function countsOther(register: Column, values: Column, others: readonly Column[]): boolean {
  const { name, owner } = register;
  if (namesSubflow(name) && !/\bin[ck]l/i.test(name) && !namesSubflow(values.name)) return true;
  if (owner === '' || isSameOwner(register, values)) return false;
  return others.some((other) => isSameOwner(other, register)) || (namesPlace(owner) && values.owner !== '');
}

function sumNegativeWh(column: Column, unit = column.unit ?? 'kWh'): number {
  const { startMs, endMs } = column.timeline;
  const hoursAt = (i: number) => (isPower(unit) ? (endMs[i]! - startMs[i]!) / HOUR_MS : 1);
  return (
    scaleOf(unit) *
    numbersOf(column).reduce((sum, value, i) => (value < 0 ? sum - value * hoursAt(i) : sum), 0)
  );
}

/**
 * A net flow lacks what the registers of both directions counted within one interval, so it is not compared. An import
 * with a few negative corrections is no net flow.
 */
function isNetFlow(
  file: ProfileFile,
  columns: readonly Column[],
  channel: Channel,
  options: RegisterOptions,
): boolean {
  if (!columns[0]!.isSigned) return false;
  if (channel !== 'import' || options.importSign === 'negative' || isReversedNet(file, columns[0]!))
    return true;
  return sumBy(columns, (column) => sumNegativeWh(column, options.unit)) > MIN_TOLERANCE_WH;
}

/** The register beside a channel's values, or its tariffs. It `isUndirected` if it may as well count the other direction. */
export function findRegisterColumns(
  file: ProfileFile,
  columns: readonly Column[],
  channel: Channel,
  options: RegisterOptions = {},
): { registers: readonly Column[]; isUndirected: boolean } {
  if (isNetFlow(file, columns, channel, options)) return { registers: [], isUndirected: false };

  const { registerDirection } = options;
  const values = file.columns[columns[0]!.index]!;
  const others = file.columns
    .filter(({ meter, role }) => meter === values.meter && role !== 'other')
    .filter(({ index }) => columns.every((own) => own.index !== index))
    .map((column) => (column.legible ? { ...column, values: column.legible } : column));
  const energies = others.filter((column) => !isRegister(file, column) && !isZero(column));
  const all = others.filter((column) => isRegister(file, column) && !countsOther(column, values, energies));

  const isDrawn = channel === 'import' || channel === 'load';
  const [isAlike, isOpposite] = isDrawn ? [isDraw, isFeed] : [isFeed, isDraw];
  const hasOpposite = energies.some(
    (column) =>
      isOpposite(column) ||
      (isUnnamed(values) && isUnnamed(column) && formOf(file, column) === formOf(file, values)),
  );
  const directed = all.filter(
    (column) =>
      !isUnnamed(column) &&
      (column.role === values.role || column.role === channel || (isAlike(column) && !hasOpposite)),
  );

  // Zeros have no claim to a register without a direction, unless they are the only values or an import's.
  const isShared = hasOpposite && !all.some(isOpposite);
  const isIdle =
    columns.every(isZero) && (isShared || (!isDrawn && others.some((own) => isDraw(own) && isZero(own))));
  const isClaimed = registerDirection === undefined ? !isIdle : (registerDirection === 'import') === isDrawn;
  const candidates = narrow(
    directed.length > 0 || !isClaimed ? directed : all.filter(isUnnamed),
    (column) => columns.some(({ index }) => isSameOwner(file.columns[index]!, column)),
    (column) => !isPart(column),
  );

  const isAdded = candidates.every(isPart) || candidates.length === columns.length;
  const isNamed =
    directed.length > 0 || (values.owner !== '' && candidates.some((own) => isSameOwner(own, values)));
  return {
    registers: isAdded ? candidates : candidates.slice(0, 1),
    isUndirected: isShared && !isNamed && registerDirection === undefined,
  };
}

function seemsWh(readings: readonly RegisterReading[], values: Series): boolean {
  const moves = readings.filter(({ wh }, i) => wh !== readings[i - 1]?.wh);
  const powers = listSteps(moves).map(computePowerW);
  const limitW = Math.max(MAX_ASSUMED_W, 5 * findUsualPeakW(values));
  return readings.every(({ wh }) => wh % 1000 === 0) && nearestRankQuantile(powers, 0.5) > limitW;
}

/** The days on which the meter was replaced. */
function listReplacements({ file, meterChoices }: FilePart): Period[] {
  const startOf = (day: string) => localDayStartUtcMs(day, file.localZone);
  return meterChoices.flatMap(({ replacedOn: day }) =>
    day ? { startMs: startOf(day), endMs: startOf(nextDate(day)) } : [],
  );
}

export function readRegisterBeside(part: FilePart, series: Series): Register | undefined {
  const { file, options, columns, channel } = part;
  const { registers, isUndirected } = findRegisterColumns(file, columns, channel, options);
  if (registers.length === 0) return undefined;

  const readings = sumReadings(registers);
  const isWh = registers[0]!.unit === undefined && seemsWh(readings, series);
  return {
    kind: isUndirected ? 'undirected' : 'beside',
    factor: findRegisterFactor(file, registers[0]!, options) ?? (isWh ? 1 / 1000 : undefined),
    tariffs: registers.length,
    replacements: listReplacements(part),
    readings,
  };
}
