/** `forecast evaluate --market pv`: backtests PV forecasts against naive ones, without look-ahead. */

import { hourClearness } from '../../../home/forecast/hour-clearness.ts';
import { LEVELS, type Metrics, metricsOf, type PointMetrics } from '../../../home/forecast/prices/metrics.ts';
import { type Backtest, backtestPv, MIN_HISTORY_DAYS } from '../../../home/forecast/pv/backtest.ts';
import type { WeatherOutlook } from '../../../home/forecast/pv/day-ahead.ts';
import { DAY_HOURS, type PvHistory } from '../../../home/forecast/pv/history.ts';
import { type NaiveForecasts, naiveForecasts } from '../../../home/forecast/pv/naive.ts';
import { DEFAULT_PLACE } from '../../../home/forecast/pv/site.ts';
import type { Place } from '../../../home/forecast/solar.ts';
import { readWeatherFile } from '../../../inputs/feeds/weather/file.ts';
import type { WeatherHour } from '../../../inputs/feeds/weather/open-meteo.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { type NodeScores, preparePvForecaster, type Series, scoreDefaultNode } from './default-node.ts';
import { emptyPeriodError, findPeriod, type Period } from './period.ts';
import { type PvFile, readPvFile } from './pv-file.ts';

export interface EvaluatePvOptions {
  /** File of hourly output, see `readPvFile`. */
  readonly pv: string;
  /** Format of its times, such as `DD.MM.YYYY HH:mm`. Default: detected. */
  readonly timeFormat?: string | undefined;
  /** First and last day, UTC, YYYY-MM-DD, both included. */
  readonly from: string;
  readonly to: string;
  /** 1: from the values up to the hour before; 24: a whole day from the values up to the day before. */
  readonly horizon: 1 | 24;
  /** Degrees, north and east positive. Default: a known column's site, else Turin. Tilt and azimuth are estimated. */
  readonly latitude?: number | undefined;
  readonly longitude?: number | undefined;
  /**
   * Saved Open-Meteo response (JSON) covering the period and some history; horizon 24 only. Day-before forecasts give a
   * realistic score; archive data gives the score of a perfect weather forecast.
   */
  readonly weather?: string | undefined;
  /** Clock in ms for timing refits; default: `performance.now`. */
  readonly nowMs?: (() => number) | undefined;
}

/** Errors in kW per kW peak, pooled over all roofs and all hours of the period, night included. */
export interface PvEvaluation extends NodeScores {
  /** Hours times roofs that have a value. */
  readonly n: number;
  /** Coverage and width count only daylight hours, as night output is certain; pinball loss counts all hours. */
  readonly model: Metrics;
  readonly naive: Readonly<Record<string, PointMetrics>>;
  /** Mean time to add one day, refit, and forecast the next 24 hours of every roof with quantiles. */
  readonly secondsPerRefit: number;
  /** The roofs' names, and the number of daylight samples. */
  readonly roofs: readonly string[];
  readonly nDaylight: number;
}

/** The places of the published Turin series (PVGIS), degrees north and east. */
const KNOWN_PLACES: Readonly<Record<string, readonly [latitude: number, longitude: number]>> = {
  barriera_di_milano: [45.1107, 7.6838],
  lingotto: [45.0195, 7.6613],
  centro: [45.0739, 7.6769],
  vanchiglia: [45.0748, 7.7098],
};

const microDegrees = (degrees: number): number => Math.round(degrees * 1e6);

/** The weather for every hour of a history; NaN where `hours` has no value. */
function outlookOf(hours: readonly WeatherHour[], history: PvHistory, place: Place): WeatherOutlook {
  const byStart = new Map(hours.map((hour) => [hour.startMs, hour]));
  const count = history.roofs[0]!.length;
  const at = (i: number) => byStart.get(history.startMs + i * HOUR_MS);
  return {
    cloudCover: Float64Array.from({ length: count }, (_, i) => {
      const bps = at(i)?.cloudCoverBps ?? null;
      return bps === null ? Number.NaN : bps / 10_000;
    }),
    clearness: Float64Array.from({ length: count }, (_, i) => {
      const global = at(i)?.globalWM2 ?? null;
      return global === null ? Number.NaN : hourClearness(global, history.startMs + i * HOUR_MS, place);
    }),
  };
}

function placeOf(name: string, { latitude, longitude }: EvaluatePvOptions): Place {
  const known = KNOWN_PLACES[name];
  const place =
    known === undefined
      ? DEFAULT_PLACE
      : { latitudeMicroDeg: microDegrees(known[0]), longitudeMicroDeg: microDegrees(known[1]) };
  return {
    latitudeMicroDeg: latitude === undefined ? place.latitudeMicroDeg : microDegrees(latitude),
    longitudeMicroDeg: longitude === undefined ? place.longitudeMicroDeg : microDegrees(longitude),
  };
}

function checkOptions({ latitude, longitude, weather, horizon }: EvaluatePvOptions): void {
  if (weather !== undefined && horizon === 1) {
    throw usageError('--weather applies only to day-ahead forecasts', 'omit it, or add --horizon 24');
  }
  const wrong = [
    { name: 'latitude', degrees: latitude, most: 90 },
    { name: 'longitude', degrees: longitude, most: 180 },
  ].find(({ degrees, most }) => degrees !== undefined && !(Math.abs(degrees) <= most));
  if (wrong === undefined) return;
  throw usageError(
    `--${wrong.name} ${wrong.degrees} is outside -${wrong.most}..${wrong.most} degrees`,
    'use decimal degrees, north and east positive',
  );
}

/** Uses the first roof's weather for all roofs. Throws WEATHER_PERIOD if the file has no data for the period. */
function weatherOf(
  options: EvaluatePvOptions,
  { history, names }: PvFile,
  { firstDay, lastDay }: Period,
): WeatherOutlook | undefined {
  const { weather: path, from, to } = options;
  if (path === undefined) return undefined;

  const outlook = outlookOf(readWeatherFile(path), history, placeOf(names[0]!, options));
  const first = firstDay * DAY_HOURS;
  const end = (lastDay + 1) * DAY_HOURS;
  const hasValues = (values: Float64Array) =>
    values.subarray(first, end).some((value) => !Number.isNaN(value));
  if (hasValues(outlook.cloudCover) || hasValues(outlook.clearness)) return outlook;

  throw new WattmeshError({
    code: 'WEATHER_PERIOD',
    message: `${path} has no cloud or radiation data from ${from} to ${to}`,
    remedy: 'use a response with cloud_cover or shortwave_radiation for the period and some months before it',
    details: { path, from, to },
  });
}

interface ScoredHour {
  readonly roof: number;
  readonly index: number;
  readonly value: number;
  readonly forecast: number;
  readonly daylight: boolean;
  readonly quantiles: readonly number[];
}

function scoresOf(hours: readonly ScoredHour[], naive: readonly NaiveForecasts[]) {
  const score = (these: readonly ScoredHour[], pointOf: (hour: ScoredHour) => number): Metrics =>
    metricsOf(
      these.map((hour) => ({
        price: hour.value,
        point: pointOf(hour),
        quantiles: hour.quantiles,
        lastWeek: naive[hour.roof]!.sameHourLastWeek[hour.index]!,
      })),
    );

  const daylight = hours.filter((hour) => hour.daylight);
  const model = score(hours, (hour) => hour.forecast);
  const { coverage80, width80 } = daylight.length > 0 ? score(daylight, (hour) => hour.forecast) : model;

  const ofNaive = (name: string): PointMetrics => {
    const { MAE, RMSE, R2, sMAPE, rMAE } = score(hours, ({ roof, index }) => naive[roof]![name]![index]!);
    return { MAE, RMSE, R2, sMAPE, rMAE };
  };

  return {
    n: hours.length,
    model: { ...model, coverage80, width80 },
    naive: Object.fromEntries(Object.keys(naive[0]!).map((name) => [name, ofNaive(name)])),
    nDaylight: daylight.length,
  };
}

/** A roof's hours as a node meters them. A step is centred on a value that was sampled at an instant. */
function toSeries(history: PvHistory, roof: number, naive: NaiveForecasts, place: Place): Series {
  const firstMs = history.startMs + (history.stampMs === 0 ? 0 : history.stampMs - HOUR_MS / 2);
  const samples = Array.from(history.roofs[roof]!, (value, index) => ({
    startMs: firstMs + index * HOUR_MS,
    lengthMs: HOUR_MS,
    value,
    lastWeek: naive.sameHourLastWeek[index]!,
  }));

  const days = Array.from({ length: samples.length / DAY_HOURS }, (_, day) =>
    samples.slice(day * DAY_HOURS, (day + 1) * DAY_HOURS).filter(({ value }) => !Number.isNaN(value)),
  );
  return { days, startNode: preparePvForecaster(place) };
}

/**
 * Forecasts every hour of the period from the data available at the time, and compares with the actual output. Throws
 * PV_FILE_MISSING, PV_FILE_FORMAT, DATE_INVALID, FORECAST_PERIOD, FORECAST_HISTORY_SHORT, USAGE, WEATHER_FILE_MISSING,
 * WEATHER_FILE_FORMAT, WEATHER_PERIOD.
 */
export function evaluatePv(options: EvaluatePvOptions): PvEvaluation {
  checkOptions(options);
  const file = readPvFile(options.pv, options.timeFormat);
  const { history, names } = file;
  const period = findPeriod(options, {
    path: options.pv,
    startDay: history.startMs / DAY_MS,
    days: history.roofs[0]!.length / DAY_HOURS,
    needed: MIN_HISTORY_DAYS,
    isUtc: true,
  });

  const nowMs = options.nowMs ?? (() => performance.now());
  let began = 0;
  let spentMs = 0;
  const backtest: Backtest = backtestPv({
    history,
    sites: names.map((name) => placeOf(name, options)),
    ...period,
    horizon: options.horizon,
    shares: LEVELS,
    weather: weatherOf(options, file, period),
    onDay: (phase) => {
      if (phase === 'begin') began = nowMs();
      else spentMs += nowMs() - began;
    },
  });

  const hours = backtest.forecasts.flatMap(({ roof, index, clear, forecast, quantiles }): ScoredHour[] => {
    const value = history.roofs[roof]![index]!;
    return Number.isNaN(value) ? [] : [{ value, forecast, daylight: clear > 0, quantiles, roof, index }];
  });
  if (hours.length === 0) throw emptyPeriodError(options, options.pv, 'values');

  const tableEnd = period.firstDay * DAY_HOURS;
  const naive = names.map((_, roof) =>
    naiveForecasts({ history, clear: backtest.clear, roof, tableEnd }, options.horizon),
  );

  const series = names.map((name, roof) => toSeries(history, roof, naive[roof]!, placeOf(name, options)));
  const node = scoreDefaultNode(series, { ...period, horizon: options.horizon });

  const days = period.lastDay - period.firstDay + 1;
  return { ...scoresOf(hours, naive), ...node, roofs: names, secondsPerRefit: spentMs / 1000 / days };
}
