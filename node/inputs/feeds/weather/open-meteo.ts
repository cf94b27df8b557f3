/**
 * Open-Meteo request URLs and response parsing (https://open-meteo.com/en/docs, data CC BY 4.0). Timestamps carry no
 * zone; `utc_offset_seconds` gives the offset, and requests specify GMT. Irradiances are means over the hour before
 * their timestamp; other values are instantaneous. Values may be null, especially near the end of the horizon.
 */
import * as z from 'zod';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';

/** Weather of one hour; null where the service has no value or an impossible one. */
export interface WeatherHour {
  /** UTC ms at which the hour begins. */
  readonly startMs: number;
  /** Air at 2 m when the hour begins. */
  readonly temperatureCentiC: number | null;
  /** Share of the sky that is covered when the hour begins, 0..10 000. */
  readonly cloudCoverBps: number | null;
  /** Hourly mean irradiance, W/m2: global horizontal, diffuse horizontal and direct normal. */
  readonly globalWM2: number | null;
  readonly diffuseWM2: number | null;
  readonly directNormalWM2: number | null;
}

/** Open-Meteo variable names: STATES are instantaneous, MEANS are averages over the preceding hour. */
const STATES = ['temperature_2m', 'cloud_cover'] as const;
const MEANS = ['shortwave_radiation', 'diffuse_radiation', 'direct_normal_irradiance'] as const;
/** Ten years of an archive. */
const MAX_HOURS = 90_000;

const time = z.string().regex(/^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}(?::\d{2})?$/);
const series = z.array(z.number().nullable()).max(MAX_HOURS).optional();

const HourlyAnswer = z.object({
  utc_offset_seconds: z.int().min(-50_400).max(50_400),
  hourly: z.object({
    time: z.array(time).min(1).max(MAX_HOURS),
    temperature_2m: series,
    cloud_cover: series,
    shortwave_radiation: series,
    diffuse_radiation: series,
    direct_normal_irradiance: series,
  }),
});

function answerError(problem: string, cause?: unknown): WattmeshError {
  return new WattmeshError({
    code: 'WEATHER_ANSWER',
    message: `invalid response from the weather service: ${problem}`,
    remedy: 'the built-in climatology is used instead; if this persists, check the service address',
    cause,
  });
}

function parseAnswer(text: string): z.infer<typeof HourlyAnswer> {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (cause) {
    throw answerError('it is not JSON', cause);
  }
  const result = HourlyAnswer.safeParse(json);
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  throw answerError(`${issue!.path.join('.')}: ${issue!.message}`);
}

/** Scales a value to an integer; null if it is missing or physically implausible. */
function within(value: number | null | undefined, [least, most]: readonly [number, number], factor: number) {
  return value == null || value < least || value > most ? null : Math.round(value * factor);
}

const centiC = (value: number | null | undefined) => within(value, [-90, 60], 100);
const bps = (value: number | null | undefined) => within(value, [0, 100], 100);
// Some models give tiny negative irradiances at night; values above the solar constant are invalid.
const wM2 = (value: number | null | undefined) =>
  within(value == null ? value : Math.max(0, value), [0, 1400], 1);

/**
 * Parses a forecast or archive response into ascending hours. Throws WEATHER_ANSWER for a wrong shape, series of
 * unequal length, or timestamps that are invalid or not one hour apart.
 */
export function parseHourly(text: string): WeatherHour[] {
  const { utc_offset_seconds: offsetSeconds, hourly } = parseAnswer(text);
  const stamps = hourly.time.map((stamp) => Date.parse(`${stamp}Z`) - offsetSeconds * 1000);
  for (const name of [...STATES, ...MEANS]) {
    const values = hourly[name];
    if (values !== undefined && values.length !== stamps.length) {
      throw answerError(`${name} has ${values.length} values for ${stamps.length} times`);
    }
  }
  stamps.forEach((stampMs, i) => {
    if (Number.isNaN(stampMs)) throw answerError(`invalid time "${hourly.time[i]}"`);
    if (i > 0 && stampMs - stamps[i - 1]! !== HOUR_MS)
      throw answerError(`hours are not consecutive at ${hourly.time[i]}`);
  });
  return stamps.map(
    (startMs, i): WeatherHour => ({
      startMs,
      temperatureCentiC: centiC(hourly.temperature_2m?.[i]),
      cloudCoverBps: bps(hourly.cloud_cover?.[i]),
      // The mean over this hour carries the next hour's stamp; after the last hour it is not known.
      globalWM2: wM2(hourly.shortwave_radiation?.[i + 1]),
      diffuseWM2: wM2(hourly.diffuse_radiation?.[i + 1]),
      directNormalWM2: wM2(hourly.direct_normal_irradiance?.[i + 1]),
    }),
  );
}

/** Throws WEATHER_ANSWER if no hour has a temperature: the service sends nulls where it has no data. */
export function requireTemperature(hours: WeatherHour[]): WeatherHour[] {
  if (hours.every(({ temperatureCentiC }) => temperatureCentiC === null))
    throw answerError('it has no temperature for this place and time');
  return hours;
}

/** A weather request. Dates are UTC days, YYYY-MM-DD. */
export type WeatherQuery =
  { readonly kind: 'forecast' } | { readonly kind: 'archive'; readonly from: string; readonly to: string };

export interface WeatherPlace {
  readonly latitudeMicroDeg: number;
  readonly longitudeMicroDeg: number;
}

export interface ServiceAddresses {
  readonly forecast: string;
  readonly archive: string;
}

export const OPEN_METEO: ServiceAddresses = {
  forecast: 'https://api.open-meteo.com/v1/forecast',
  archive: 'https://archive-api.open-meteo.com/v1/archive',
};

/** Rounds to 0.01 degrees, about a kilometre, to hide the exact location from the service. */
const degrees = (microDegrees: number): string => (Math.round(microDegrees / 10_000) / 100).toFixed(2);

/** The URL of a request. */
export function queryUrl(question: WeatherQuery, place: WeatherPlace, addresses = OPEN_METEO): string {
  const url = new URL(question.kind === 'archive' ? addresses.archive : addresses.forecast);
  url.searchParams.set('latitude', degrees(place.latitudeMicroDeg));
  url.searchParams.set('longitude', degrees(place.longitudeMicroDeg));
  url.searchParams.set('timezone', 'GMT');
  url.searchParams.set('hourly', [...STATES, ...MEANS].join(','));
  if (question.kind === 'forecast') {
    url.searchParams.set('past_days', '1');
    url.searchParams.set('forecast_days', '3');
  } else {
    url.searchParams.set('start_date', question.from);
    url.searchParams.set('end_date', question.to);
  }
  return url.href;
}
