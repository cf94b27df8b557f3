/** Naive baselines that a PV model must beat. */
import { utcTime } from '../../../platform/util/calendar.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { DAY_HOURS, type PvHistory } from './history.ts';

const WEEK_HOURS = 168;
const MONTHS = 12;
/** Minimum clear-sky output for a meaningful clearness, kW per kW peak. */
const CLEAR_ENOUGH = 0.02;
const USUAL_INDEX = 0.7;
const MOST_INDEX = 1.15;

export interface NaiveForecasts {
  readonly sameHourLastWeek: Float64Array;
  readonly [name: string]: Float64Array;
}

interface NaiveOptions {
  readonly history: PvHistory;
  readonly clear: readonly Float64Array[];
  readonly roof: number;
  /** The climatology uses the hours before this one. */
  readonly tableEnd: number;
}

const monthOf = (history: PvHistory, hour: number): number =>
  utcTime(history.startMs + hour * HOUR_MS).month - 1;

/** Means by month and hour of the day; a month that the table's years lack has the nearest month's. */
function climatology({ history, roof, tableEnd }: NaiveOptions): Float64Array {
  const values = history.roofs[roof]!;
  const sums = new Float64Array(MONTHS * DAY_HOURS);
  const counts = new Float64Array(MONTHS * DAY_HOURS);

  for (let i = 0; i < Math.min(tableEnd, values.length); i++) {
    if (Number.isNaN(values[i]!)) continue;
    const cell = monthOf(history, i) * DAY_HOURS + (i % DAY_HOURS);
    sums[cell]! += values[i]!;
    counts[cell]! += 1;
  }

  const meanOf = (month: number, hour: number): number => {
    for (let away = 0; away <= MONTHS / 2; away++) {
      for (const near of [month - away, month + away]) {
        const cell = ((near + MONTHS) % MONTHS) * DAY_HOURS + hour;
        if (counts[cell]! > 0) return sums[cell]! / counts[cell]!;
      }
    }
    return 0;
  };
  return values.map((_, i) => meanOf(monthOf(history, i), i % DAY_HOURS));
}

/** The value `hours` earlier, or the climatology where that is missing. */
function lagged(values: Float64Array, hours: number, table: Float64Array): Float64Array {
  return values.map((_, i) => {
    const before = values[i - hours] ?? Number.NaN;
    return Number.isNaN(before) ? table[i]! : before;
  });
}

/** The cloudless output of an hour times the clearness of the last sunny hour before it. */
function clearSkyPersistence(values: Float64Array, clear: Float64Array): Float64Array {
  let index = USUAL_INDEX;
  return values.map((value, i) => {
    const forecast = index * clear[i]!;
    if (clear[i]! > CLEAR_ENOUGH && !Number.isNaN(value)) index = Math.min(MOST_INDEX, value / clear[i]!);
    return forecast;
  });
}

/** Naive forecasts of every hour of one roof, for one horizon; index by hour of the history. kW per kW peak. */
export function naiveForecasts(options: NaiveOptions, horizon: 1 | 24): NaiveForecasts {
  const values = options.history.roofs[options.roof]!;
  const table = climatology(options);
  const day = {
    sameHourYesterday: lagged(values, DAY_HOURS, table),
    sameHourLastWeek: lagged(values, WEEK_HOURS, table),
    climatology: table,
  };
  if (horizon === 24) return day;
  return {
    previousHour: lagged(values, 1, table),
    clearSkyPersistence: clearSkyPersistence(values, options.clear[options.roof]!),
    ...day,
  };
}
