import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { parseHourly, type WeatherHour } from './open-meteo.ts';

const WEATHER_OPTION_REMEDIES = {
  missing: 'check the path given with --weather, or omit the option',
  format: 'save an hourly Open-Meteo response with cloud_cover or shortwave_radiation, as JSON',
};

/** Reads the hours of a saved Open-Meteo response (JSON). Throws WEATHER_FILE_MISSING, WEATHER_FILE_FORMAT. */
export function readWeatherFile(path: string, remedies = WEATHER_OPTION_REMEDIES): WeatherHour[] {
  let text: string;
  try {
    text = readTextFile(path, MAX_BYTES.document);
  } catch (cause) {
    rethrowTooLarge(cause, 'WEATHER_FILE_FORMAT');
    throw new WattmeshError({
      code: 'WEATHER_FILE_MISSING',
      message: `cannot read the weather file ${path}`,
      remedy: remedies.missing,
      details: { path },
      cause,
    });
  }
  try {
    if (/(?:°|\\u00b0)F"/i.test(text)) throw new Error('temperatures are in °F, expected °C');
    return parseHourly(text);
  } catch (cause) {
    throw new WattmeshError({
      code: 'WEATHER_FILE_FORMAT',
      message: `invalid weather response in ${path}: ${(cause as Error).message}`,
      remedy: remedies.format,
      details: { path },
      cause,
    });
  }
}
