/** Converts the values of a column to energy per interval. */

import { nearestRankQuantile } from '../../platform/util/statistics.ts';
import { HOUR_MS, MINUTE_MS, QUARTER_MS } from '../../platform/util/time.ts';
import { TableError } from '../tables/table.ts';
import { ChoiceError } from './choices.ts';
import { isCumulative, trendOf } from './cumulative.ts';
import { listPeriods } from './empty-zeros.ts';
import type { Column, ProfileFile } from './file.ts';
import { spreadReadings } from './merged-readings.ts';
import { isIrregular, rebin, registerIntervals } from './registers.ts';
import {
  type Interval,
  isoTime,
  type Period,
  periodText,
  type RegisterReading,
  type Series,
  seriesOf,
} from './series.ts';
import { findSign, type SignRequest } from './signs.ts';
import type { ProfileSource } from './source.ts';
import { usualDistance } from './timeline.ts';
import { isPerKwp, isPower, PROFILE_UNITS, type ProfileUnit, scaleOf } from './units.ts';

export interface Conversion extends SignRequest, Pick<ProfileSource, 'unit' | 'cumulative'> {
  readonly factor?: number | undefined;
  readonly kwp: number | undefined;
  /** Treats timestamps as interval starts, with a notice, if their meaning is unknown. */
  readonly assumesStart?: boolean | undefined;
  /** Whether other columns are added to this one, so that its empty cells may be theirs. */
  readonly isSummand?: boolean;
  /** Leaves out the notices of registers and of gaps at a file's ends, which sound files have too. */
  readonly isQuiet?: boolean | undefined;
}

export interface Converted {
  readonly series: Series;
  readonly unit: ProfileUnit;
  readonly cumulative: boolean;
}

/** Values without a unit that are usually above this are more likely W or Wh than kWh. */
const MAX_ASSUMED_KWH = 20;
const MAX_INTERVAL_WH = 1e9;
const SET_UNIT = `name the unit in the heading, or set one of ${PROFILE_UNITS.join(', ')}`;

/** Throws the fault of a faulty column. */
export function valuesOf({ values }: Column): Float64Array {
  if (values instanceof TableError) throw values;
  return values;
}

function unitOf(
  file: ProfileFile,
  column: Column,
  cumulative: boolean,
  { unit, notify, isRequested }: Conversion,
): ProfileUnit {
  const ask = (problem: string, remedy = SET_UNIT) =>
    new TableError(file.headerLine, problem, remedy, 'unit');
  const { name, unitDoubt, unknownUnit } = column;
  if (unit !== undefined && column.unit !== undefined && unit !== column.unit)
    notify(`"${name}" is read in ${unit} as requested, although the file suggests ${column.unit}`);
  if (unit !== undefined) return unit;

  if (unitDoubt !== undefined) {
    const remedy = 'compare a value with the portal, and set the unit';
    throw ask(`the unit of "${name}" is in doubt: ${unitDoubt}`, remedy);
  }
  if (column.unit !== undefined) return column.unit;
  if (unknownUnit !== undefined)
    throw ask(`"${name}" has ${unknownUnit === '?' ? 'no unit' : `the unknown unit "${unknownUnit}"`}`);

  const { known, rises } = trendOf(column);
  const sizes = cumulative ? rises : known.map(Math.abs).filter((value) => value > 0);
  const isLarge = sizes.length > 0 && nearestRankQuantile(sizes, 0.5) > MAX_ASSUMED_KWH;
  const mayBePower = !cumulative && (file.layout.states || /power|leistung|potenza|puissance/i.test(name));
  // An unknown word without a unit may name anything, such as a temperature.
  const mayBeOther =
    !isRequested && column.role === 'unnamed' && column.meter === '' && /^\D+$/.test(column.owner);
  if (isLarge || mayBePower || mayBeOther || column.role === 'other')
    throw ask(`the unit of "${name}" is unknown`);
  notify(`"${name}" names no unit and is read as kWh`);
  return 'kWh';
}

/** Throws TableError if it matters whether timestamps mark interval starts or ends, and that is unknown. */
function checkStamp(file: ProfileFile, { timeline }: Column, power: boolean, conversion: Conversion): void {
  if (file.stamp.marks !== 'unknown') return;
  const times = [...timeline.startMs];
  const stepMs = usualDistance(times);
  // Power at short or odd times is sampled at an instant, so there is no interval to place.
  const isSampled = power && (stepMs <= 5 * MINUTE_MS || times[0]! % Math.min(stepMs, QUARTER_MS) !== 0);
  if (isSampled || stepMs < 5 * MINUTE_MS || file.layout.states || isIrregular(times)) return;
  const problem = `nothing shows whether a timestamp marks the start or the end of its interval: ${file.stamp.reason}`;
  if (!conversion.assumesStart)
    throw new ChoiceError(
      timeline.line[0]!,
      problem,
      (nameOf) => `compare a value with the portal, and choose start or end with ${nameOf('stamp')}`,
    );
  conversion.notify(`${problem}; starts are assumed, so set "stamp" if they are ends`);
}

function secondReading({ name, timeline }: Column, atMs: number, first: number, second: number): TableError {
  return new TableError(
    timeline.line[second]!,
    `"${name}" has a second, different reading for ${isoTime(atMs)}; the first is on line ${timeline.line[first]}`,
    'remove one of the rows, or add a column that names the meter of each; if the clocks changed then, set the time zone',
    'timeZone',
  );
}

/** Two values at one instant belong to two registers. Throws TableError. */
function checkOneRegister(column: Column): void {
  const { stampMs } = column.timeline;
  const values = valuesOf(column);
  let previous = -1;
  for (const [i, value] of values.entries()) {
    if (Number.isNaN(value)) continue;
    if (stampMs[i] === stampMs[previous] && value !== values[previous])
      throw secondReading(column, stampMs[i]!, previous, i);
    previous = i;
  }
}

function intervalEnergy(
  file: ProfileFile,
  column: Column,
  power: boolean,
  scale: number,
  { notify, isSummand, isQuiet }: Conversion,
): Interval[] {
  const { timeline } = column;
  const values = spreadReadings(valuesOf(column), column.merged ?? [], power);
  const isSampled =
    power &&
    timeline.stampMs === timeline.startMs &&
    (file.layout.states || isIrregular([...timeline.startMs]));
  const intervals: Interval[] = [];
  let previous = -1;
  let repeats = 0;
  for (const [i, value] of values.entries()) {
    const startMs = timeline.startMs[i]!;
    const nextMs = timeline.startMs[i + 1] ?? timeline.endMs[i]!;
    const endMs =
      isSampled && (file.layout.states || nextMs - startMs <= HOUR_MS) ? nextMs : timeline.endMs[i]!;
    if (Number.isNaN(value) || endMs === startMs) continue;
    const last = intervals.at(-1);
    if (last?.startMs === startMs && last.endMs === endMs && values[previous] === value) {
      repeats++;
      continue;
    }
    if (last !== undefined && startMs < last.endMs) throw secondReading(column, startMs, previous, i);
    intervals.push({
      startMs,
      endMs,
      wh: Math.max(0, value * scale * (power ? (endMs - startMs) / HOUR_MS : 1)),
    });
    previous = i;
  }
  const isKnown = (value: number) => !Number.isNaN(value);
  const outside = values.findIndex(isKnown) + values.length - 1 - values.findLastIndex(isKnown);
  if (outside > 0 && !isSummand && !isQuiet)
    notify(`"${column.name}" is empty in ${outside} rows at its start or end, which shortens its period`);
  if (repeats > 0) notify(`repeated rows counted once: ${repeats}`);
  return isSampled ? rebin(intervals, QUARTER_MS) : intervals;
}

function describeStandstills(name: string, periods: readonly Period[]): string {
  const times = periodText({ startMs: periods[0]!.startMs, endMs: periods.at(-1)!.endMs });
  return `"${name}" has gaps from ${times}: its register stood still. To show that the meter was idle, use a download that begins before it stopped and reaches its next movement`;
}

const registerReadings = (column: Column, scale: number): RegisterReading[] =>
  Array.from(valuesOf(column), (value, i) => ({
    atMs: column.timeline.stampMs[i]!,
    wh: value * scale,
  })).filter(({ wh }) => !Number.isNaN(wh));

/** A register's readings, up to the end of its file or the first reading of the next. */
function continuedReadings(
  file: ProfileFile,
  column: Column,
  scale: number,
  sequels: readonly Column[],
): RegisterReading[] {
  const readings = registerReadings(column, scale);
  if (file.layout.states && !Number.isNaN(valuesOf(column).at(-1))) {
    // An idle sensor, such as export at night, keeps its state until the file ends.
    const atMs = Math.max(...file.columns.map(({ timeline }) => timeline.stampMs.at(-1) ?? 0));
    readings.push({ atMs, wh: readings.at(-1)!.wh });
  }
  const findLastMs = ({ timeline }: Column) => timeline.stampMs.at(-1)!;
  const [next] = sequels
    .filter((sequel) => sequel.values instanceof Float64Array && findLastMs(sequel) > findLastMs(column))
    .sort((a, b) => a.timeline.stampMs[0]! - b.timeline.stampMs[0]!);
  const bridge = next && registerReadings(next, scale)[0];
  if (bridge !== undefined && bridge.atMs > readings.at(-1)!.atMs) readings.push(bridge);
  return readings;
}

/** Throws TableError. */
export function convert(file: ProfileFile, column: Column, conversion: Conversion): Converted {
  const { kwp, notify, isQuiet, sequels = [] } = conversion;
  const values = valuesOf(column);
  const cumulative =
    conversion.cumulative ??
    [column, ...sequels.slice(0, 2)].some((part) => isCumulative(file, part, conversion.unit));
  const unit = unitOf(file, column, cumulative, conversion);
  const refusal = (problem: string, remedy: string) =>
    new TableError(file.headerLine, `"${column.name}" ${problem}`, remedy);
  if (isPerKwp(unit) && kwp === undefined)
    throw refusal(`is in ${unit}, but the plant has no size`, 'use it as "pv" and set "kwp"');
  if (cumulative && isPower(unit))
    throw refusal(`cannot be a cumulative register in ${unit}`, 'set the unit Wh, kWh or MWh');
  const scale = scaleOf(unit) * (isPerKwp(unit) ? kwp! : 1);
  const limitWh = MAX_INTERVAL_WH * (cumulative ? 1000 : 1);
  const huge = values.findIndex((value) => Math.abs(value * scale) > limitWh);
  if (huge >= 0) {
    const problem = `${values[huge]} ${unit} is too large for a meter`;
    throw new TableError(column.timeline.line[huge]!, problem, 'correct the cell, or set the unit', 'unit');
  }
  if (!cumulative) {
    const sign = findSign(file, column, conversion);
    const intervals = intervalEnergy(file, column, isPower(unit), scale * sign, conversion);
    if (intervals.length === 0) throw refusal('has no readings', 'export a period that has data');
    checkStamp(file, column, isPower(unit), conversion);

    const { still = [], interpolated } = column.emptyAs ?? {};
    const standstills = listPeriods(column, still);
    if (standstills.length > 0 && !conversion.isSummand && !isQuiet)
      notify(describeStandstills(column.name, standstills));
    const series = { ...seriesOf(intervals, interpolated), estimated: column.estimated };
    return { series: standstills.length > 0 ? { ...series, standstills } : series, unit, cumulative };
  }
  if (conversion.cumulative === undefined && !isQuiet)
    notify(`"${column.name}" is read as a cumulative register`);
  if (!file.layout.states) checkOneRegister(column);
  const readings = continuedReadings(file, column, scale * (conversion.factor ?? 1), sequels);
  const { intervals, interpolated } = registerIntervals(readings, file.layout.states === true, conversion);
  if (intervals.length === 0)
    throw refusal('has fewer than two usable register readings', 'export a longer period');
  return { series: seriesOf(intervals, interpolated), unit, cumulative };
}
