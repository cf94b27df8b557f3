/** Model features: one row per day, using only data known before the day begins. */

import { upperRankQuantile } from '../../../platform/util/statistics.ts';
import type { Holidays } from './holidays.ts';
import { HOURS, type PriceTable, weekdayOf } from './market-days.ts';

/** Lags of the hourly price features, days. */
const PRICE_LAGS = [1, 2, 3, 7];
/** Lags of the exogenous forecast features, days; 0 is the day itself. */
const EXOGENOUS_LAGS = [0, 1, 7];
/** Windows for the level and spread that normalise prices, days. */
const LEVEL_DAYS = 7;
const SPREAD_DAYS = 28;
/** The first row that has all its lags. */
export const FIRST_ROW = SPREAD_DAYS;
/** Floor of the spread for flat prices: a share of the level, and EUR/MWh. */
const SPREAD_FLOOR_SHARE = 0.02;
const SPREAD_FLOOR = 0.5;
/** Window for the scale of exogenous forecasts, days. */
export const SCALE_DAYS = 1456;
const YEAR_DAYS = 365.25;

/** A day's price normalisation: models read and forecast asinh((price - level) / spread). */
export interface Frame {
  /** Mean of the last seven days, EUR/MWh. */
  readonly level: number;
  /** Standard deviation of the last 28 days' hours, EUR/MWh, with a floor. */
  readonly spread: number;
}

export const toModel = (frame: Frame, price: number): number =>
  Math.asinh((price - frame.level) / frame.spread);
export const fromModel = (frame: Frame, value: number): number =>
  frame.level + frame.spread * Math.sinh(value);

/** The frame of a row, from the days before it. */
export function frameOf({ hourly }: PriceTable, row: number): Frame {
  const end = row * HOURS;

  const mean = (start: number): number => {
    let sum = 0;
    for (let i = start; i < end; i++) sum += hourly[i]!;
    return sum / (end - start);
  };
  const level = mean(Math.max(0, end - LEVEL_DAYS * HOURS));

  const start = Math.max(0, end - SPREAD_DAYS * HOURS);
  const centre = mean(start);
  let squares = 0;
  for (let i = start; i < end; i++) squares += (hourly[i]! - centre) ** 2;
  const spread = Math.sqrt(squares / (end - start));
  return { level, spread: Math.max(spread, SPREAD_FLOOR_SHARE * Math.abs(level) + SPREAD_FLOOR) };
}

interface Scale {
  readonly centre: number;
  readonly size: number;
}

function median(values: Float64Array): number {
  return values.length === 0 ? 0 : upperRankQuantile(values, 0.5);
}

/** Median and median absolute deviation of each exogenous quantity before `row` (Uniejewski, Weron and Ziel 2018). */
function scalesOf({ exogenous }: PriceTable, row: number): Scale[] {
  return exogenous.map((column) => {
    const past = column.subarray(Math.max(0, row - SCALE_DAYS) * HOURS, row * HOURS);
    const centre = median(past);
    const size = 1.4826 * median(past.map((value) => Math.abs(value - centre)));
    return { centre, size: size > 0 ? size : 1 };
  });
}

/** A frame for all rows: median and deviation from it of the prices before `row`. */
export function steadyFrame({ hourly }: PriceTable, row: number): Frame {
  const past = hourly.subarray(Math.max(0, row - SCALE_DAYS) * HOURS, row * HOURS);
  const level = median(past);
  const spread = 1.4826 * median(past.map((price) => Math.abs(price - level)));
  return { level, spread: Math.max(spread, SPREAD_FLOOR) };
}

/** Writes rows of features; `width` is the length of a row. */
export interface FeatureWriter {
  readonly width: number;
  /** Fills `into` from `at` with the features of a day; reads prices of days before it only. Needs row >= FIRST_ROW. */
  write(row: number, frame: Frame, into: Float64Array, at: number): void;
}

/** Scales of exogenous quantities are those known before `scaleRow`. */
export function createFeatureWriter(table: PriceTable, holidays: Holidays, scaleRow: number): FeatureWriter {
  const scales = scalesOf(table, scaleRow);
  const dayFlags = 15;
  const width = HOURS * (PRICE_LAGS.length + EXOGENOUS_LAGS.length * scales.length) + dayFlags;

  return {
    width,
    write(row, frame, into, at) {
      let next = at;
      for (const lag of PRICE_LAGS) {
        const from = (row - lag) * HOURS;
        for (let hour = 0; hour < HOURS; hour++) into[next++] = toModel(frame, table.hourly[from + hour]!);
      }

      scales.forEach(({ centre, size }, i) => {
        for (const lag of EXOGENOUS_LAGS) {
          const from = (row - lag) * HOURS;
          for (let hour = 0; hour < HOURS; hour++) {
            into[next++] = Math.asinh((table.exogenous[i]![from + hour]! - centre) / size);
          }
        }
      });

      const day = table.firstDay + row;
      const isFree = (of: number) => weekdayOf(of) < 5 && holidays(of);
      into[next++] = isFree(day) ? 1 : 0;
      into[next++] = holidays(day - 1) ? 1 : 0;
      into[next++] = holidays(day + 1) ? 1 : 0;
      into[next++] = isFree(day - 7) ? 1 : 0;

      const weekday = weekdayOf(day);
      for (let k = 0; k < 7; k++) into[next++] = k === weekday ? 1 : 0;

      const season = (2 * Math.PI * (day % YEAR_DAYS)) / YEAR_DAYS;
      into[next++] = Math.sin(season);
      into[next++] = Math.cos(season);
      into[next++] = Math.asinh(frame.level / 10);
      into[next++] = Math.log(frame.spread);
    },
  };
}
