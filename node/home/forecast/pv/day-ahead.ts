/** Day-ahead PV model: an autoregression of daily clearness, plus the weather forecast if available. */

import { HOUR_MS } from '../../../platform/util/time.ts';
import { runningClearness, withoutGaps } from './clearness.ts';
import { DAY_HOURS, type PvHistory } from './history.ts';
import { seasonAngle } from './hour-ahead.ts';
import { createPvModel, type HourInputs, type PvModel } from './model.ts';

const DAY_INPUTS = 13;
const WEATHER_INPUTS = 6;
/** Mean clearness that the regression corrects. */
const BASE_CLEARNESS = 0.75;
/** Running means over about five and twenty days. */
const WEEK_DECAY = 0.8;
const MONTH_DECAY = 0.95;
/** Thirteen inputs on a few hundred days need a strong penalty. */
const RIDGE = { lambda: 0.1, neighbours: 2 } as const;
/** Start of the afternoon, UTC. At other longitudes this is another part of the day; the regression adapts. */
const AFTERNOON_HOUR = 12;
const AFTERNOON_SHRINKAGE = 0.05;

/** Hourly weather forecasts issued before each day began; NaN where missing. */
export interface WeatherOutlook {
  /** Share of the sky that is covered, 0..1, per hour of the history. */
  readonly cloudCover: Float64Array;
  /** Global irradiance over that of a cloudless sky, per hour of the history. */
  readonly clearness: Float64Array;
}

interface DailyClearness {
  readonly day: Float64Array;
  readonly afternoon: Float64Array;
  readonly week: Float64Array;
  readonly month: Float64Array;
}

function dailyClearness(values: Float64Array, clear: Float64Array): DailyClearness {
  const days = Math.floor(values.length / DAY_HOURS);
  const day = new Float64Array(days);
  const afternoon = new Float64Array(days);

  for (let d = 0; d < days; d++) {
    let energy = 0;
    let cloudless = 0;
    let late = AFTERNOON_SHRINKAGE * 0.7;
    let lateCloudless = AFTERNOON_SHRINKAGE;
    for (let h = 0; h < DAY_HOURS; h++) {
      const i = d * DAY_HOURS + h;
      energy += values[i]!;
      cloudless += clear[i]!;
      if (h < AFTERNOON_HOUR) continue;
      late += values[i]!;
      lateCloudless += clear[i]!;
    }

    // A polar night has no clearness; the usual one keeps the means defined.
    day[d] = cloudless > 0 ? Math.min(1.3, energy / cloudless) : BASE_CLEARNESS;
    afternoon[d] = Math.min(1.3, late / lateCloudless);
  }

  const ones = new Float64Array(days).fill(1);
  return {
    day,
    afternoon,
    week: runningClearness(day, ones, WEEK_DECAY),
    month: runningClearness(day, ones, MONTH_DECAY),
  };
}

/** An availability flag, cloud cover, clearness and their nonlinear terms; zeros where there is no forecast. */
function weatherInputs({ cloudCover, clearness }: WeatherOutlook, hour: number): number[] {
  const cover = cloudCover[hour] ?? Number.NaN;
  const clear = clearness[hour] ?? Number.NaN;
  const hasWeather = Number.isNaN(cover) && Number.isNaN(clear) ? 0 : 1;
  const c = Number.isNaN(cover) ? 0 : cover;
  const k = Number.isNaN(clear) ? 0 : Math.min(1.3, clear);
  return [hasWeather, c, c ** 3, k, k * k, c * k];
}

function dayInputs(options: DayAheadOptions): HourInputs {
  const { history, clear, weather } = options;
  const all = withoutGaps(history, clear).map((values, roof) => dailyClearness(values, clear[roof]!));
  const size = DAY_INPUTS + (weather === undefined ? 0 : WEATHER_INPUTS);
  const inputs = new Float64Array(size);

  return {
    size,
    at(roof, hour) {
      const day = Math.floor(hour / DAY_HOURS);
      const { day: clearness, afternoon, week, month } = all[roof]!;
      const before = (back: number) => clearness[Math.max(0, day - back)]!;
      const last = Math.max(0, day - 1);
      const mean = all.reduce((sum, one) => sum + one.day[last]!, 0) / all.length;
      const angle = seasonAngle(history.startMs + day * DAY_HOURS * HOUR_MS);

      inputs.set([1, Math.cos(angle), Math.sin(angle), Math.cos(2 * angle), Math.sin(2 * angle)]);
      inputs.set([before(1), before(2), before(3), week[day]!, month[day]!], 5);
      inputs.set([afternoon[last]!, mean, mean * mean], 10);
      if (weather !== undefined) inputs.set(weatherInputs(weather, hour), DAY_INPUTS);
      return { inputs, base: BASE_CLEARNESS };
    },
  };
}

export interface DayAheadOptions {
  readonly history: PvHistory;
  readonly clear: readonly Float64Array[];
  /** Weather forecasts issued before each day began, if any. */
  readonly weather?: WeatherOutlook | undefined;
}

/** Models a whole day. A forecast for any hour of day d uses only the days before d. */
export function createDayAhead(options: DayAheadOptions): PvModel {
  const { history, clear } = options;
  return createPvModel({ history, clear, inputs: dayInputs(options), ridge: RIDGE });
}
