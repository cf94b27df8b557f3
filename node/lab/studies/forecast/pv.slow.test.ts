import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { main } from '../../../cli/main.ts';
import { makeSky, TEST_SITE } from '../../../home/forecast/pv/testing/sky.ts';
import { clearSkyAt } from '../../../home/forecast/solar.ts';
import { hourlyAnswer } from '../../../inputs/feeds/weather/testing/service.ts';
import { workbook } from '../../../inputs/tables/testing/workbook.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { dataFile } from '../../../platform/util/testing/data-file.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { type EvaluatePvOptions, evaluatePv } from './pv.ts';
import { readPvFile } from './pv-file.ts';

const PV_FILE = dataFile('pv-turin.csv.gz');

const folder = mkdtempSync(join(tmpdir(), 'wattmesh-pv-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

let files = 0;
function fileWith(content: string | Buffer): string {
  const path = join(folder, `pv-${files++}.csv`);
  writeFileSync(path, content);
  return path;
}

function errorOf(action: () => unknown): WattmeshError {
  try {
    action();
  } catch (error) {
    if (error instanceof WattmeshError) return error;
    throw error;
  }
  throw new Error('nothing was thrown');
}

const stamp = (utcMs: number) => new Date(utcMs).toISOString().slice(0, 16);

/** A made-up community's file: two roofs from 2022-01-01. */
function communityFile(days: number, names = ['school', 'mill']): string {
  const { history } = makeSky(9n, days, [TEST_SITE, { ...TEST_SITE, azimuthDeg: 220 }]);
  const rows = Array.from(history.roofs[0]!, (value, i) => {
    return `${stamp(history.startMs + i * HOUR_MS)}Z,${value.toFixed(5)},${history.roofs[1]![i]!.toFixed(5)}`;
  });
  return fileWith(gzipSync([`utc,${names.join(',')}`, ...rows, ''].join('\n')));
}

describe('readPvFile', () => {
  const header = 'utc,roof_kw_per_kwp,shed';

  it('reads stamps within the hour, names without their unit, and keeps gaps as missing values', () => {
    const path = fileWith(`${header}\n2023-01-01T22:10Z,0.5,0.25\n2023-01-02T01:10Z,,-0.001\r\n`);
    const { history, names } = readPvFile(path);
    expect(names).toEqual(['roof', 'shed']);
    expect(history).toMatchObject({ startMs: Date.UTC(2023, 0, 1), stampMs: 600_000 });
    const [roof, shed] = history.roofs as [Float64Array, Float64Array];
    expect([roof.length, roof[22], roof[23], roof[24], roof[25]]).toEqual([
      48,
      0.5,
      Number.NaN,
      Number.NaN,
      Number.NaN,
    ]);
    expect([shed[22], shed[24], shed[25]]).toEqual([0.25, Number.NaN, 0]);
  });

  it('names a second sheet, and a column without a heading', () => {
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    const rows = [
      ['utc', 'roof'],
      ['2023-01-01T10:00Z', 0.5, 0.25],
    ];
    readPvFile(
      fileWith(
        workbook([
          ['2023', rows],
          ['2024', rows],
        ]),
      ),
    );

    expect(warn.mock.calls.join()).toMatch(/but not "2024".*not read: "column C"/);
    warn.mockRestore();
  });

  it('reads a spreadsheet export in local time, newest first', () => {
    const { history, names } = readPvFile(
      fileWith('PV\nZeit (MEZ);Dach;Notiz\n15.01.2023 13:00;0,5;ok\n15.01.2023 12:00;0,25'),
    );
    expect([names, history.roofs[0]![11], history.roofs[0]![12]]).toEqual([['Dach'], 0.25, 0.5]);
  });

  it.each([
    ['', 0, 'empty'],
    ['utc\n', 0, 'header'],
    ['2023-01-01T00:00Z,1\n', 0, 'header'],
    [`${header}\n`, 0, 'no rows'],
    [`${header}\n2023-01-01T00:00Z,1\n`, 2, 'columns'],
    ['time,a\n2023-01-01 00:00,1\n', 2, 'time zone'],
    [`${header}\n2023-02-30T00:00Z,1,1\n`, 2, 'calendar date'],
    [`${header}\n2023-01-01T00:00Z,1,abc\n`, 2, 'not a number'],
    [`${header}\n2023-01-01T00:00Z,1,-0.2\n`, 2, 'must not be negative'],
    [`${header}\n2023-01-01T00:00Z,1,250\n`, 2, 'another unit'],
    [`${header}\n2023-01-01T01:00Z,1,1\n2023-01-01T01:00Z,1,1\n`, 3, 'duplicate of the timestamp'],
    [`${header}\n2023-01-01T01:00Z,1,1\n2023-01-01T02:10Z,1,1\n`, 3, 'whole number of hours'],
    [`${header}\n1923-01-01T01:00Z,1,1\n2023-01-01T02:00Z,1,1\n`, 3, 'days after the first'],
  ])('refuses %j at line %i', (content, line, problem) => {
    const error = errorOf(() => readPvFile(fileWith(content)));
    expect(error.code).toBe('PV_FILE_FORMAT');
    expect(error.details.line).toBe(line);
    expect(error.message).toContain(problem);
  });

  it('names a missing file and a damaged archive', () => {
    expect(errorOf(() => readPvFile(join(folder, 'none.csv'))).code).toBe('PV_FILE_MISSING');
    const cut = gzipSync(header.repeat(50)).subarray(0, 30);
    expect(errorOf(() => readPvFile(fileWith(cut))).code).toBe('PV_FILE_FORMAT');
  });
});

describe('evaluatePv', () => {
  const path = communityFile(150);
  const evaluate = (options: Partial<EvaluatePvOptions> = {}) =>
    evaluatePv({ pv: path, from: '2022-05-01', to: '2022-05-10', horizon: 1, ...options });

  it.each([1, 24] as const)('scores all hours and roofs, end days included, horizon %i', (horizon) => {
    let now = 0;
    const result = evaluate({ horizon, nowMs: () => (now += 500) });
    expect(result.n).toBe(10 * 24 * 2);
    expect(result.roofs).toEqual(['school', 'mill']);
    expect(result.secondsPerRefit).toBe(0.5);
    expect(result.naive.sameHourLastWeek!.rMAE).toBe(1);
    expect(result.model.rMAE).toBeCloseTo(result.model.MAE / result.naive.sameHourLastWeek!.MAE, 12);
    expect(result.model.RMSE).toBeLessThan(result.naive.sameHourYesterday!.RMSE);
    expect(result.nDaylight).toBeGreaterThan(10 * 2 * 12);
    expect(result.nDaylight).toBeLessThan(10 * 2 * 16);
    for (const key of ['MAE', 'RMSE', 'R2', 'sMAPE', 'rMAE', 'coverage80', 'width80', 'pinball'] as const) {
      expect(Number.isFinite(result.model[key]), key).toBe(true);
    }
  });

  it('estimates the roofs: a wrong location scores worse', () => {
    const far = evaluate({ latitude: 45, longitude: 60 });
    expect(far.model.RMSE).toBeGreaterThan(1.02 * evaluate().model.RMSE);
  });

  it('improves with weather data, and names a file that holds none', () => {
    const { history, clearness } = makeSky(9n, 150);
    const day = (horizon: 1 | 24, weather?: string) => evaluate({ horizon, weather }).model.RMSE;
    const cloudCover = Array.from(clearness, (value) => Math.round(100 * (1 - value)));
    const answer = fileWith(hourlyAnswer(history.startMs, { cloud_cover: cloudCover }));
    expect(day(24, answer)).toBeLessThan(0.7 * day(24));
    const global = Array.from(clearness, (value, i) => {
      const utcMs = history.startMs + (i + 0.5) * HOUR_MS;
      return Math.round(value * (clearSkyAt(utcMs, TEST_SITE)?.global ?? 0));
    });
    // The service stamps the end of the hour.
    const radiation = fileWith(
      hourlyAnswer(history.startMs, { shortwave_radiation: [0, ...global.slice(0, -1)] }),
    );
    expect(day(24, radiation)).toBeLessThan(0.7 * day(24));
    // Responses that end on the day before the period, and in its first hours.
    const until = (hours: number) =>
      fileWith(hourlyAnswer(history.startMs, { cloud_cover: cloudCover.slice(0, hours) }));
    const begins = 120 * 24;
    expect(errorOf(() => day(24, until(begins))).code).toBe('WEATHER_PERIOD');
    expect(day(24, until(begins + 1))).toBeGreaterThan(0);
    expect(errorOf(() => day(1, answer)).code).toBe('USAGE');
    expect(errorOf(() => day(24, fileWith('{}'))).code).toBe('WEATHER_FILE_FORMAT');
    expect(errorOf(() => evaluate({ horizon: 24, weather: join(folder, 'none') })).code).toBe(
      'WEATHER_FILE_MISSING',
    );
  });

  it.each([
    ['2022-05-10', '2022-05-01', 'FORECAST_PERIOD'],
    ['2021-12-31', '2022-05-01', 'FORECAST_PERIOD'],
    ['2022-05-01', '2022-05-31', 'FORECAST_PERIOD'],
    ['2022-01-21', '2022-01-31', 'FORECAST_HISTORY_SHORT'],
    ['2022-02-30', '2022-05-01', 'DATE_INVALID'],
  ])('refuses %s to %s: %s', (from, to, code) => {
    expect(errorOf(() => evaluate({ from, to })).code).toBe(code);
  });

  it('accepts the first and the last available period', () => {
    expect(evaluate({ from: '2022-01-22', to: '2022-01-22' }).n).toBe(48);
    expect(evaluate({ from: '2022-05-30', to: '2022-05-30' }).n).toBe(48);
  });

  it('refuses impossible coordinates and a period without values', () => {
    expect(errorOf(() => evaluate({ latitude: 91 })).code).toBe('USAGE');
    expect(errorOf(() => evaluate({ longitude: Number.NaN })).code).toBe('USAGE');
    const holes = fileWith('utc,a\n2022-01-01T00:00Z,0\n2022-03-01T00:00Z,0\n');
    const empty = errorOf(() => evaluate({ pv: holes, from: '2022-02-01', to: '2022-02-02' }));
    expect([empty.code, empty.message]).toEqual(['FORECAST_PERIOD', expect.stringContaining('no values')]);
  });
});

describe('wattmesh forecast evaluate --market pv', () => {
  afterEach(() => void vi.restoreAllMocks());

  it('accepts weather and location, and explains what observed weather implies', async () => {
    const { history, clearness } = makeSky(9n, 150);
    const cloudCover = Array.from(clearness, (value) => Math.round(100 * (1 - value)));
    const weather = fileWith(hourlyAnswer(history.startMs, { cloud_cover: cloudCover }));
    const pv = communityFile(150);
    const out = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    const err = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const place = ['--latitude', '45.2', '--longitude', '7.5'];
    const period = ['--from', '2022-05-01', '--to', '2022-05-10', '--json'];
    await main([
      'forecast',
      'evaluate',
      '--market',
      'pv',
      '--pv',
      pv,
      '--weather',
      weather,
      ...place,
      ...period,
    ]);
    const options = { pv, weather, latitude: 45.2, longitude: 7.5, horizon: 24 } as const;
    const { model } = evaluatePv({ ...options, from: '2022-05-01', to: '2022-05-10' });
    expect(JSON.parse(String(out.mock.calls[0]![0])).model).toEqual(model);
    expect(err.mock.calls.join('')).toContain('observed weather gives a lower bound');
  });
});

describe.skipIf(!existsSync(PV_FILE))('evaluatePv on PVGIS in Turin (skipped without its file)', () => {
  it('resolves locations by name and matches published accuracy', () => {
    const result = evaluatePv({ pv: PV_FILE, from: '2022-08-01', to: '2022-08-31', horizon: 1 });
    expect(result.n).toBe(31 * 24 * 4);
    expect(result.roofs).toEqual(['barriera_di_milano', 'lingotto', 'centro', 'vanchiglia']);
    expect(result.model.RMSE).toBeLessThan(0.06);
  });
});
