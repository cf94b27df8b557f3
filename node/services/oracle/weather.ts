/** An oracle's thermometer: the weather service, looked up beforehand, because an oracle cannot wait for an answer. */
import type { WeatherClient, WeatherReport } from '../../feeds/weather/client.ts';
import type { WeatherHour } from '../../feeds/weather/open-meteo.ts';
import { DAY_MS, HOUR_MS } from '../../util/time.ts';
import type { ObservationSource } from './oracle.ts';

/** The service's forecast begins yesterday and ends with the day after tomorrow. */
const FORECAST_FROM_MS = DAY_MS;
const FORECAST_UNTIL_MS = 2 * DAY_MS;
/** Days of an archive asked for at a time: a community that lives in the past walks through it. */
const ARCHIVE_DAYS = 8;
/** Hours kept, more than a month. */
const KEPT_HOURS = 1000;

export interface WeatherObservationsOptions {
  readonly client: WeatherClient;
  /** What stands where the service knows nothing; its prices are taken too. */
  readonly usual: ObservationSource;
  readonly nowMs: () => number;
  /** Told of every report that the service did not give itself. */
  readonly onProblem?: (report: WeatherReport<unknown>) => void;
}

export interface WeatherObservations extends ObservationSource {
  /** The look-ups that are under way, for whoever wants to wait. */
  settled(): Promise<void>;
}

const dateOf = (utcMs: number): string => new Date(utcMs).toISOString().slice(0, 10);

/** Temperature at an instant between two hours that are known, CentiC, rounded to the nearest. */
function interpolate(hours: ReadonlyMap<number, number>, utcMs: number): number | null {
  const startMs = Math.floor(utcMs / HOUR_MS) * HOUR_MS;
  const before = hours.get(startMs);
  if (before === undefined) return null;
  const after = hours.get(startMs + HOUR_MS) ?? before;
  return Math.round(before + ((after - before) * (utcMs - startMs)) / HOUR_MS);
}

/**
 * Observations with the service's temperatures: forecasts for the calendar's present, the archive for its past. An
 * instant that is not known yet is asked for in the background and reported by the usual source meanwhile, so an oracle
 * without a network reports the built-in climatology, as every other such oracle with its seed does.
 */
export function createWeatherObservations(options: WeatherObservationsOptions): WeatherObservations {
  const { client, usual, nowMs, onProblem } = options;
  const hours = new Map<number, number>();
  const underway = new Set<Promise<void>>();

  const take = (report: WeatherReport<readonly WeatherHour[]>): void => {
    if (report.problem !== null) onProblem?.(report);
    if (report.source === 'climatology') return;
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
  const lookUp = (utcMs: number): void => {
    if (underway.size > 0) return;
    const aheadMs = utcMs - nowMs();
    // Weather of times to come beyond the forecast: nobody knows.
    if (aheadMs >= FORECAST_UNTIL_MS) return;
    const day = Math.floor(utcMs / DAY_MS) * DAY_MS;
    const lastPast = Math.floor(nowMs() / DAY_MS) * DAY_MS - DAY_MS;
    const question =
      aheadMs >= -FORECAST_FROM_MS
        ? client.forecast()
        : client.archive(
            dateOf(day),
            dateOf(Math.min(day + (ARCHIVE_DAYS - 1) * DAY_MS, Math.max(day, lastPast))),
          );
    const look: Promise<void> = question.then(take).finally(() => underway.delete(look));
    underway.add(look);
  };

  return {
    temperatureCentiCAt(utcMs) {
      const known = interpolate(hours, utcMs);
      // The client keeps what is fresh, so the present may be asked for at every step.
      if (known === null || utcMs >= nowMs() - FORECAST_FROM_MS) lookUp(utcMs);
      return known ?? usual.temperatureCentiCAt(utcMs);
    },
    wholesaleMicroEurPerKwhAt: (utcMs) => usual.wholesaleMicroEurPerKwhAt(utcMs),
    settled: async () => {
      await Promise.all(underway);
    },
  };
}
