/** An oracle's temperatures from the weather service, prefetched because an oracle cannot wait for a response. */

import type { WeatherClient, WeatherReport } from '../../../inputs/feeds/weather/client.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import type { ObservationSource, PriceProblem } from './oracle.ts';

/** The service's forecast begins yesterday and ends with the day after tomorrow. */
const FORECAST_FROM_MS = DAY_MS;
const FORECAST_UNTIL_MS = 2 * DAY_MS;
/** Archive days per request: a community whose calendar is in the past reads them in sequence. */
const ARCHIVE_DAYS = 8;
/** Hours kept, more than a month. */
const KEPT_HOURS = 1000;

export interface WeatherObservationsOptions {
  readonly client: WeatherClient;
  /** Fallback for temperatures that the service lacks, and the source of prices. */
  readonly usual: ObservationSource;
  readonly nowMs: () => number;
  /** Called for every report that has a problem, i.e. was not supplied by the service itself. */
  readonly onProblem?: (report: WeatherReport) => void;
}

export interface WeatherObservations extends ObservationSource {
  /** Resolves when the pending requests have finished. */
  settled(): Promise<void>;
}

const dateOf = (utcMs: number): string => localDateAt(utcMs, 'UTC');

/** Temperature at an instant between two hours that are known, CentiC, rounded to the nearest. */
function interpolate(hours: ReadonlyMap<number, number>, utcMs: number): number | null {
  const startMs = Math.floor(utcMs / HOUR_MS) * HOUR_MS;
  const before = hours.get(startMs);
  if (before === undefined) return null;

  const after = hours.get(startMs + HOUR_MS) ?? before;
  return Math.round(before + ((after - before) * (utcMs - startMs)) / HOUR_MS);
}

function checkReport({ source, problem }: WeatherReport): PriceProblem[] {
  if (problem === null) return [];

  const used = source === 'stale' ? 'temperatures from an earlier response' : 'typical temperatures';
  const message = `this oracle reports ${used}, because the weather service fails: ${problem.message}`;
  return [
    {
      code: 'WEATHER_FEED_FAILED',
      message,
      remedy: 'check the connection and feeds.weather; the node keeps retrying',
    },
  ];
}

/**
 * Observations with the service's temperatures: forecasts for the calendar's present, the archive for its past. An
 * unknown instant is fetched in the background and meanwhile taken from `usual`, so an offline oracle reports the
 * built-in climatology, like every other offline oracle with the same seed.
 */
export function createWeatherObservations(options: WeatherObservationsOptions): WeatherObservations {
  const { client, usual, nowMs, onProblem } = options;
  const hours = new Map<number, number>();
  const inFlight = new Set<Promise<void>>();
  let problems: PriceProblem[] = [];

  const storeReport = (report: WeatherReport): void => {
    problems = checkReport(report);
    if (report.problem !== null) onProblem?.(report);

    for (const { startMs, temperatureCentiC } of report.weather) {
      if (temperatureCentiC === null) continue;
      hours.delete(startMs);
      hours.set(startMs, temperatureCentiC);
    }

    for (const startMs of hours.keys()) {
      if (hours.size <= KEPT_HOURS) break;
      hours.delete(startMs);
    }
  };

  const fetchAround = (utcMs: number): void => {
    if (inFlight.size > 0) return;
    const aheadMs = utcMs - nowMs();
    // No data exists beyond the forecast horizon.
    if (aheadMs >= FORECAST_UNTIL_MS) return;

    const day = Math.floor(utcMs / DAY_MS) * DAY_MS;
    const lastPast = Math.floor(nowMs() / DAY_MS) * DAY_MS - DAY_MS;
    const request =
      aheadMs >= -FORECAST_FROM_MS
        ? client.forecast()
        : client.archive(
            dateOf(day),
            dateOf(Math.min(day + (ARCHIVE_DAYS - 1) * DAY_MS, Math.max(day, lastPast))),
          );

    const task: Promise<void> = request.then(storeReport).finally(() => inFlight.delete(task));
    inFlight.add(task);
  };

  return {
    temperatureCentiCAt(utcMs) {
      const known = interpolate(hours, utcMs);
      // The client caches fresh results, so the present can be requested at every step.
      if (known === null || utcMs >= nowMs() - FORECAST_FROM_MS) fetchAround(utcMs);
      return known ?? usual.temperatureCentiCAt(utcMs);
    },
    wholesaleMicroEurPerKwhAt: (utcMs) => usual.wholesaleMicroEurPerKwhAt(utcMs),
    priceProblems: () => [...(usual.priceProblems?.() ?? []), ...problems],
    settled: async () => {
      await Promise.all(inFlight);
    },
  };
}
