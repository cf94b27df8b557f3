import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { dataFile } from '../../../platform/util/testing/data-file.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { parseHourly, queryUrl } from './open-meteo.ts';
import { hourlyAnswer } from './testing/service.ts';

const SAMPLE = dataFile('sample-open-meteo-forecast.json');
const START_MS = Date.UTC(2024, 5, 1);

function codeOf(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    if (error instanceof WattmeshError) return error.code;
    throw error;
  }
  throw new Error('nothing was thrown');
}

describe('parseHourly', () => {
  const answer = hourlyAnswer(START_MS, {
    temperature_2m: [12.34, 13, null, 15],
    cloud_cover: [0, 50, 100, null],
    shortwave_radiation: [0, 10.4, 120.6, null],
    diffuse_radiation: [0, 8, 60, null],
    direct_normal_irradiance: [0, 30, 400, null],
  });

  it('puts instantaneous values at their timestamp and radiation in the hour before it', () => {
    const hours = parseHourly(answer);
    expect(hours).toHaveLength(4);
    expect(hours[0]).toEqual({
      startMs: START_MS,
      temperatureCentiC: 1234,
      cloudCoverBps: 0,
      globalWM2: 10,
      diffuseWM2: 8,
      directNormalWM2: 30,
    });
    expect(hours[1]).toMatchObject({ globalWM2: 121, directNormalWM2: 400, cloudCoverBps: 5000 });
  });

  it('preserves missing values near the end of the horizon', () => {
    const hours = parseHourly(answer);
    expect(hours[2]).toMatchObject({ temperatureCentiC: null, globalWM2: null, cloudCoverBps: 10_000 });
    expect(hours[3]).toMatchObject({ temperatureCentiC: 1500, globalWM2: null, cloudCoverBps: null });
  });

  it('tolerates absent series', () => {
    const [hour] = parseHourly(hourlyAnswer(START_MS, { temperature_2m: [1] }));
    expect(hour).toEqual({
      startMs: START_MS,
      temperatureCentiC: 100,
      cloudCoverBps: null,
      globalWM2: null,
      diffuseWM2: null,
      directNormalWM2: null,
    });
  });

  it('reads local times by the offset, since they carry no time zone', () => {
    const local = hourlyAnswer(START_MS, { temperature_2m: [1, 2] }, 7200);
    expect(JSON.parse(local).hourly.time[0]).toBe('2024-06-01T02:00');
    expect(parseHourly(local).map(({ startMs }) => startMs)).toEqual([START_MS, START_MS + HOUR_MS]);
  });

  it('rejects physically impossible values', () => {
    const hours = parseHourly(
      hourlyAnswer(START_MS, {
        temperature_2m: [60, 60.1, -90, -90.1],
        cloud_cover: [100, 100.1, 0, -1],
        shortwave_radiation: [0, 1400, 1401, -0.4],
      }),
    );
    expect(hours.map((hour) => hour.temperatureCentiC)).toEqual([6000, null, -9000, null]);
    expect(hours.map((hour) => hour.cloudCoverBps)).toEqual([10_000, null, 0, null]);
    expect(hours.map((hour) => hour.globalWM2)).toEqual([1400, null, 0, null]);
  });

  it.each([
    ['', 'empty'],
    ['<html>busy</html>', 'a page'],
    ['null', 'nothing'],
    ['{"error":true,"reason":"x"}', 'an error'],
    [hourlyAnswer(START_MS, { temperature_2m: [] }), 'no hours'],
    [answer.replace('"utc_offset_seconds":0', '"utc_offset_seconds":1e9'), 'an impossible zone'],
    [answer.replace('[12.34,', '['), 'series of unequal length'],
    [answer.replace('12.34', '"12.34"'), 'text for a number'],
    [answer.replace('2024-06-01T01:00', '2024-06-01T01:30'), 'stamps off the hour'],
    [answer.replace('2024-06-01T01:00', '2024-06-01T00:00'), 'an hour twice'],
    [answer.replace('2024-06-01T00:00', '2024-13-01T00:00'), 'an impossible month'],
    [hourlyAnswer(START_MS, { temperature_2m: new Array(90_001).fill(1) }), 'too many hours'],
  ])('refuses %.40s: %s', (text) => {
    expect(codeOf(() => parseHourly(text))).toBe('WEATHER_ANSWER');
  });
});

describe('queryUrl', () => {
  const place = { latitudeMicroDeg: 45_073_900, longitudeMicroDeg: -7_676_900 };

  it('requests GMT, with the location rounded to a kilometre', () => {
    const url = new URL(queryUrl({ kind: 'forecast' }, place));
    expect(url.origin + url.pathname).toBe('https://api.open-meteo.com/v1/forecast');
    expect(url.searchParams.get('timezone')).toBe('GMT');
    expect(url.searchParams.get('latitude')).toBe('45.07');
    expect(url.searchParams.get('longitude')).toBe('-7.68');
    expect(url.searchParams.get('hourly')).toContain('shortwave_radiation');
  });

  it('uses the archive for the past, and any configured URL', () => {
    const archive = new URL(queryUrl({ kind: 'archive', from: '2023-01-01', to: '2023-01-31' }, place));
    expect(archive.host).toBe('archive-api.open-meteo.com');
    expect([archive.searchParams.get('start_date'), archive.searchParams.get('end_date')]).toEqual([
      '2023-01-01',
      '2023-01-31',
    ]);
    const own = {
      forecast: 'http://localhost:8080/v1/forecast',
      archive: 'http://localhost:8080/v1/archive',
    };
    expect(queryUrl({ kind: 'forecast' }, place, own)).toContain('http://localhost:8080/v1/forecast?');
  });
});

describe.skipIf(!existsSync(SAMPLE))('a recorded response for Berlin (skipped without its file)', () => {
  it('has two winter days with dark nights and radiation around noon', () => {
    const hours = parseHourly(readFileSync(SAMPLE, 'utf8'));
    expect(hours).toHaveLength(48);
    expect(hours[0]).toMatchObject({
      startMs: Date.UTC(2023, 0, 1),
      temperatureCentiC: 1590,
      cloudCoverBps: 10_000,
    });
    // The 6 W/m2 stamped 08:00 are the mean from 07:00 on.
    expect(hours[7]).toMatchObject({ startMs: Date.UTC(2023, 0, 1, 7), globalWM2: 6 });
    expect(hours[6]!.globalWM2).toBe(0);
    expect(hours[11]!.globalWM2).toBe(111);
    expect(hours.at(-1)!.globalWM2).toBeNull();
  });
});
