/** Backtest of PV forecasts over a past period, without look-ahead. */
import { assert } from '../../../platform/util/errors.ts';
import { createErrorBands, type ErrorBands, type ForecastHour } from './bands.ts';
import { createDayAhead, type WeatherOutlook } from './day-ahead.ts';
import { clearSkyShares, DAY_HOURS, type PvHistory, type PvSite } from './history.ts';
import { createHourAhead } from './hour-ahead.ts';
import type { PvModel } from './model.ts';
import { fitSite } from './site.ts';

/** Days at a history's start that only fill the running means. */
const WARM_UP_DAYS = 7;
/** Days before the period whose forecast errors initialise the intervals. */
const BAND_DAYS = 75;
/** Minimum history before the period. */
export const MIN_HISTORY_DAYS = 21;

export interface BacktestOptions {
  readonly history: PvHistory;
  /** Location of each roof; tilt and azimuth are estimated unless given. */
  readonly sites: readonly (Pick<PvSite, 'latitudeMicroDeg' | 'longitudeMicroDeg'> & Partial<PvSite>)[];
  /** First and last day, counted from the history's start, both included. */
  readonly firstDay: number;
  readonly lastDay: number;
  /** 1: every hour from the values up to the hour before; 24: every hour of a day from the values up to the day before. */
  readonly horizon: 1 | 24;
  /** Quantiles to forecast, ascending, in (0, 1). */
  readonly shares: readonly number[];
  readonly weather?: WeatherOutlook | undefined;
  /** Called before and after each day's refit and forecasts, for timing. */
  readonly onDay?: ((phase: 'begin' | 'end') => void) | undefined;
}

export interface HourForecast extends ForecastHour {
  readonly roof: number;
  /** In the order of `shares`. */
  readonly quantiles: readonly number[];
}

export interface Backtest {
  readonly forecasts: readonly HourForecast[];
  /** Cloudless output of every roof and hour of the history, kW per kW peak. */
  readonly clear: readonly Float64Array[];
}

/** Estimates tilt, azimuth and scale from the days before the period, unless the caller gave the orientation. */
function sitesBefore({ history, sites, firstDay }: BacktestOptions): PvSite[] {
  return sites.map((site, roof) => {
    if (site.tiltDeg !== undefined && site.azimuthDeg !== undefined) return { scale: 1, ...site };
    return fitSite(history, history.roofs[roof]!, site, firstDay * DAY_HOURS);
  });
}

/**
 * Forecasts every hour of the period, night included, in order of hour and roof. The models are refitted each midnight
 * UTC with the days before; no forecast of an hour reads its own or a later value.
 */
export function backtestPv(options: BacktestOptions): Backtest {
  const { history, firstDay, lastDay, horizon, shares } = options;
  assert(firstDay >= MIN_HISTORY_DAYS && firstDay <= lastDay, 'a period with history before it');

  const sites = sitesBefore(options);
  const hours = history.roofs[0]!.length;
  const clear = sites.map((site) => clearSkyShares(history, hours, site));
  const model: PvModel =
    horizon === 1
      ? createHourAhead(history, clear, sites)
      : createDayAhead({ history, clear, weather: options.weather });

  const bands = createErrorBands(shares);
  const bandsFrom = Math.max(MIN_HISTORY_DAYS, firstDay - BAND_DAYS);
  for (let day = WARM_UP_DAYS; day < bandsFrom; day++) model.learnDay(day);

  const forecasts: HourForecast[] = [];
  for (let day = bandsFrom; day <= lastDay; day++) {
    const inPeriod = day >= firstDay;
    if (inPeriod) options.onDay?.('begin');

    model.refit();
    const made = forecastDay({ model, bands, clear, day });
    if (inPeriod) {
      for (const forecast of made) forecasts.push(forecast);
    }

    for (const hour of made)
      bands.recordOutcome(hour, hour.quantiles, history.roofs[hour.roof]![hour.index]!);
    model.learnDay(day);
    if (inPeriod) options.onDay?.('end');
  }
  return { forecasts, clear };
}

interface DayWork {
  readonly model: PvModel;
  readonly bands: ErrorBands;
  readonly clear: readonly Float64Array[];
  readonly day: number;
}

function forecastDay({ model, bands, clear, day }: DayWork): HourForecast[] {
  const made: HourForecast[] = [];
  for (let index = day * DAY_HOURS; index < (day + 1) * DAY_HOURS; index++) {
    for (let roof = 0; roof < clear.length; roof++) {
      const sky = model.hasPanels(roof) ? clear[roof]![index]! : 0;
      const hour = { index, clear: sky, forecast: model.forecast(roof, index) };
      made.push({ ...hour, roof, quantiles: bands.quantiles(hour) });
    }
  }
  return made;
}
