/** Periods numbered from 1 within a local day, which has 23, 24 or 25 hours. */

import { firstInstantAt } from '../../platform/time/time-zone.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import { parseNumber } from './numbers.ts';
import { type Row, TableError, textAt } from './table.ts';
import type { TimeColumns } from './time-columns.ts';

interface Entry {
  readonly index: number;
  /** 0 where the table has no such number. */
  readonly hour: number;
  readonly period: number;
}

interface Numbering {
  readonly perHour: number;
  numberOf(entry: Entry): number;
}

/** Quarter-hours in the shortest day. */
const MIN_QUARTERS = 92;

/** The number of an hour or period, such as `7` or `H07`; 0 for an empty cell. */
export function ordinalAt(row: Row, column: number): number {
  const text = textAt(row, column);
  const value = parseNumber(text.replace(/^H/i, '').replace(',', '.') || 0, 'point');
  if (Number.isInteger(value)) return value;
  throw new TableError(
    row.line,
    `"${text}" is not the number of an hour or period`,
    'number them from 1 in each day',
  );
}

/** An incomplete day keeps the periods per hour of the day `before`. */
function numberingOf(day: readonly Entry[], dayHours: number, before: number | undefined): Numbering {
  const hours = day.reduce((most, { hour }) => Math.max(most, hour), 0);
  const periods = day.reduce((most, { period }) => Math.max(most, period), 0);
  if (hours === 0 && periods > 0) {
    const complete = [1, 2].find((count) => Math.abs(periods - 24 * count) <= count);
    const perHour = before !== undefined && periods <= 25 * before ? before : (complete ?? 4);
    return { perHour, numberOf: ({ period }) => period };
  }
  if (periods <= 1) {
    const isQuarters = hours >= MIN_QUARTERS || (before === 4 && hours !== dayHours);
    return { perHour: isQuarters ? 4 : 1, numberOf: ({ hour }) => hour };
  }
  const perHour = [4, 2, 1].find((count) =>
    day.every(({ hour, period }) => Math.ceil(period / count) === hour),
  );
  if (perHour !== undefined || periods > 4) {
    const mostlyHours = 2 * day.filter(({ hour, period }) => hour === period).length > day.length;
    return { perHour: perHour ?? (mostlyHours ? 1 : 4), numberOf: ({ period }) => period };
  }
  const parts = periods === 2 ? 2 : 4;
  return { perHour: parts, numberOf: ({ hour, period }) => parts * (hour - 1) + period };
}

/** The period of each row, given its wall-clock midnight. `startMs` is null for a number outside its day. */
export function numberedPeriods(
  rows: readonly Row[],
  midnights: readonly number[],
  columns: TimeColumns,
  timeZone: string,
) {
  const days = new Map<number, Entry[]>();
  for (const [index, row] of rows.entries()) {
    const day = days.get(midnights[index]!) ?? [];
    day.push({ index, hour: ordinalAt(row, columns.hour), period: ordinalAt(row, columns.period) });
    days.set(midnights[index]!, day);
  }
  const periods = new Array<{ startMs: number | null; lengthMs: number }>(rows.length);
  let numbering: Numbering | undefined;
  for (const [midnight, day] of [...days].sort(([a], [b]) => a - b)) {
    const dayStartMs = firstInstantAt(midnight, timeZone);
    const dayMs = firstInstantAt(midnight + DAY_MS, timeZone) - dayStartMs;
    numbering = numberingOf(day, dayMs / HOUR_MS, numbering?.perHour);
    const lengthMs = HOUR_MS / numbering.perHour;
    for (const entry of day) {
      const elapsedMs = (numbering.numberOf(entry) - 1) * lengthMs;
      periods[entry.index] = {
        startMs: elapsedMs >= 0 && elapsedMs < dayMs ? dayStartMs + elapsedMs : null,
        lengthMs,
      };
    }
  }
  return periods;
}

/** The periods of rows that only their order places within a day. Throws TableError unless every day is complete. */
export function countedPeriods(rows: readonly Row[], midnights: readonly number[], timeZone: string) {
  const refuse = (index: number, problem: string) =>
    new TableError(
      rows[index]!.line,
      `the rows have dates but no time of day, and ${problem}`,
      'download whole days with the oldest first; if a column has the time, name it Hour, or give a format such as "DD.MM.YYYY HHmm"',
      'timeFormat',
    );

  // Below a newer day, a day's own rows may run either way.
  const unordered = midnights.findIndex((midnight, i) => midnight < midnights[i - 1]!);
  if (unordered >= 0) throw refuse(unordered, 'the days are not in ascending order');

  const days = Map.groupBy([...midnights.keys()], (index) => midnights[index]!);

  // Half a day of quarter-hours has as many rows as a day of half-hours, so all days must agree.
  const most = [...days.values()].reduce((count, { length }) => Math.max(count, length), 0);
  const perHour = days.size === 1 ? 4 : ([1, 2].find((count) => most <= 25 * count) ?? 4);
  const lengthMs = HOUR_MS / perHour;

  return [...days].flatMap(([midnight, indexes]) => {
    const dayStartMs = firstInstantAt(midnight, timeZone);
    const count = (firstInstantAt(midnight + DAY_MS, timeZone) - dayStartMs) / lengthMs;
    if (indexes.length !== count)
      throw refuse(indexes[0]!, `this day has ${indexes.length} rows instead of ${count} in ${timeZone}`);

    return indexes.map((_, i) => ({ startMs: dayStartMs + i * lengthMs, lengthMs }));
  });
}
