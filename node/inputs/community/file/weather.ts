/** The weather of a community's synthetic homes. */
import { dirname, resolve } from 'node:path';
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import { hourClearness } from '../../../home/forecast/hour-clearness.ts';
import type { HomeSeries } from '../../../home/household/model.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { readWeatherFile } from '../../feeds/weather/file.ts';
import type { WeatherHour } from '../../feeds/weather/open-meteo.ts';
import type { StepGrid } from '../../meter-exports/resample.ts';
import { placeOf } from './homes.ts';
import { readAt, type Warn } from './measurements.ts';
import type { CommunitySource } from './read.ts';

const MAX_CLEARNESS = 1.2;
const KEY = ['weather', 'file'];
const REMEDY =
  'save an hourly Open-Meteo response with temperature_2m and shortwave_radiation for the period';

/** Consecutive hours; null without a weather file. Throws WEATHER_FILE_MISSING, WEATHER_FILE_FORMAT. */
export function readWeather(source: CommunitySource): WeatherHour[] | null {
  const { weather } = source.file;
  if (weather === undefined) return null;
  const path = resolve(dirname(source.path), weather.file);
  const remedies = { missing: 'check the path; it is relative to the community file', format: REMEDY };
  return readAt(source, KEY, () => readWeatherFile(path, remedies));
}

/** The weather of each step. A missing value is copied from the previous day. Throws CONFIG_INVALID if that fails. */
export function weatherSeries(
  source: CommunitySource,
  hours: readonly WeatherHour[],
  { startMs, stepMs, steps }: StepGrid,
  warn: Warn,
): Pick<HomeSeries, 'temperatureCentiC' | 'clearnessBps'> {
  const place = placeOf(source.file);
  const { file } = source.file.weather!;
  const filled = new Set<number>();
  const perStep = (name: string, read: (hour: WeatherHour) => number | null) =>
    Array.from({ length: steps }, (_, step) => {
      const index = Math.floor((startMs + step * stepMs - hours[0]!.startMs) / HOUR_MS);
      const hour = hours[index]!;
      const value = read(hour);
      if (value !== null) return value;
      filled.add(index);
      const earlier = index >= 24 ? read(hours[index - 24]!) : null;
      if (earlier !== null) return earlier;
      throw source.fail(KEY, `${file} has no ${name} for ${new Date(hour.startMs).toISOString()}`, REMEDY);
    });
  const temperatureCentiC = perStep('temperature_2m', (hour) => hour.temperatureCentiC);
  const clearnessBps = perStep('shortwave_radiation', (hour) => {
    const clearness = hourClearness(hour.globalWM2 ?? 0, hour.startMs, place);
    if (Number.isNaN(clearness)) return 0;
    return hour.globalWM2 === null ? null : Math.round(BPS_ONE * Math.min(MAX_CLEARNESS, clearness));
  });
  if (filled.size > 0) warn(`${file}: ${filled.size} incomplete hours were filled from the day before`);
  return { temperatureCentiC, clearnessBps };
}
