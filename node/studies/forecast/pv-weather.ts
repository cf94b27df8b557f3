/** Weather beside PV output: an answer of the weather service, saved as a file, laid on the hours of the history. */

import { parseHourly, type WeatherHour } from '../../feeds/weather/open-meteo.ts';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../files/read-file.ts';
import type { WeatherOutlook } from '../../forecast/pv/day-ahead.ts';
import type { PvHistory } from '../../forecast/pv/history.ts';
import { clearSkyAt, type Place } from '../../forecast/solar.ts';
import { WattmeshError } from '../../util/errors.ts';
import { HOUR_MS } from '../../util/time.ts';

/** Under less cloudless irradiance, W/m2, a ratio says nothing. */
const ENOUGH_WM2 = 20;

/** Hours of a saved answer of Open-Meteo (JSON). Throws WEATHER_FILE_MISSING, WEATHER_FILE_FORMAT. */
export function readWeatherFile(path: string): WeatherHour[] {
  let text: string;
  try {
    text = readTextFile(path, MAX_BYTES.document);
  } catch (cause) {
    rethrowTooLarge(cause, 'WEATHER_FILE_FORMAT');
    throw new WattmeshError({
      code: 'WEATHER_FILE_MISSING',
      message: `cannot read the weather file ${path}`,
      remedy: 'check the path given with --weather, or omit the option',
      details: { path },
      cause,
    });
  }
  try {
    return parseHourly(text);
  } catch (cause) {
    throw new WattmeshError({
      code: 'WEATHER_FILE_FORMAT',
      message: `invalid weather response in ${path}: ${(cause as Error).message}`,
      remedy: 'save an hourly Open-Meteo response with cloud_cover or shortwave_radiation, as JSON',
      details: { path },
      cause,
    });
  }
}

/** Mean global irradiance of an hour under a cloudless sky, W/m2. */
function cloudlessWM2(startMs: number, place: Place): number {
  let sum = 0;
  for (let i = 0; i < 6; i++) sum += clearSkyAt(startMs + ((i + 0.5) * HOUR_MS) / 6, place)?.global ?? 0;
  return sum / 6;
}

/** The weather of every hour of a history; NaN where the hours given hold none. */
export function outlookOf(hours: readonly WeatherHour[], history: PvHistory, place: Place): WeatherOutlook {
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
      const cloudless = global === null ? 0 : cloudlessWM2(history.startMs + i * HOUR_MS, place);
      return global === null || cloudless < ENOUGH_WM2 ? Number.NaN : global / cloudless;
    }),
  };
}
