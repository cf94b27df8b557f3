/** Generated files in the formats of the optional data sets, with results known in closed form. */
import { gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { main } from '../../cli/main.ts';
import { tempFiles } from '../../inputs/tables/testing/temp-files.ts';
import { evaluatePv } from '../../lab/studies/forecast/pv.ts';
import { readPvFile } from '../../lab/studies/forecast/pv-file.ts';
import { meanBy } from '../../platform/util/statistics.ts';
import { HOUR_MS, MINUTE_MS } from '../../platform/util/time.ts';
import { dayShape, figuresOf, grouped, readColumns } from '../household/home/testing/statistics.ts';
import { LEVELS } from './prices/metrics.ts';
import { backtestPv } from './pv/backtest.ts';
import { createPvForecaster } from './pv/forecaster.ts';
import { clearSkyPvW } from './solar.ts';

const fileWith = tempFiles();
const range = (length: number) => Array.from({ length }, (_, i) => i);
const stamp = (utcMs: number) => new Date(utcMs).toISOString().slice(0, 16);
const csvFile = (header: string, rows: unknown[][]) => fileWith(gzipSync([header, ...rows, ''].join('\n')));

describe('a PVGIS file of identical days before the March equinox', () => {
  const TURIN = { latitudeMicroDeg: 45_073_900, longitudeMicroDeg: 7_676_900 };
  const START_MS = Date.UTC(2022, 1, 9, 0, 10);
  const EQUINOX_DAY = 39;
  /** Solar noon in UTC hours: four minutes earlier per degree east, plus the equation of time. */
  const NOON = 12 - 7.6769 / 15 + 7.5 / 60;
  /** At the equinox, sunlight on a south-facing roof follows the cosine of the hour angle; kW/kWp. */
  const outputAt = (hour: number) => 0.6 * Math.max(0, Math.cos(((hour + 1 / 6 - NOON) * Math.PI) / 12));
  /** Repeating the previous hour misses one rise and one fall per day. */
  const PERSISTENCE_MAE = (2 * outputAt(11)) / 24;
  const path = csvFile(
    'utc,centro_kw_per_kwp',
    range(24 * (EQUINOX_DAY + 1)).map((i) => [`${stamp(START_MS + i * HOUR_MS)}Z`, outputAt(i).toFixed(6)]),
  );
  const { history } = readPvFile(path);
  const roof = history.roofs[0]!;
  const equinox = range(24).map((hour) => 24 * EQUINOX_DAY + hour);

  it('has no roof in a column that is marked', () => {
    const rows = range(3).map((i) => [`${stamp(START_MS + i * HOUR_MS)}Z`, 0.1, 0.2]);
    expect(readPvFile(csvFile('utc,south,#check', rows)).names).toEqual(['south']);
  });

  it('has the daylight hours and the peak hour of the clear-sky model', () => {
    const clear = equinox.map((i) => clearSkyPvW({ ...TURIN, utcMs: START_MS + i * HOUR_MS, pvWp: 1000 }));
    expect(clear.map((watts) => watts > 0)).toEqual(equinox.map((i) => roof[i]! > 0));
    expect(clear.indexOf(Math.max(...clear))).toBe(11);
    expect(clear[11]).toBeGreaterThan(1000 * outputAt(11));
  });

  it.each([1, 24] as const)(
    'is backtested with under half the error of persistence, horizon %i',
    (horizon) => {
      const { forecasts } = backtestPv({
        history,
        sites: [TURIN],
        firstDay: EQUINOX_DAY,
        lastDay: EQUINOX_DAY,
        horizon,
        shares: LEVELS,
      });
      expect(forecasts.map(({ index }) => index)).toEqual(equinox);
      const error = meanBy(forecasts, ({ index, forecast }) => Math.abs(forecast - outputAt(index)));
      expect(error).toBeLessThan(PERSISTENCE_MAE / 2);
    },
  );

  it('is learnt online with under half the error of persistence', () => {
    const forecaster = createPvForecaster({ system: { ...TURIN, pvWp: 1000 }, stepMs: HOUR_MS });
    const startOf = (i: number) => START_MS + i * HOUR_MS - 30 * MINUTE_MS;
    for (const i of range(24 * EQUINOX_DAY)) {
      forecaster.learn({ startMs: startOf(i), energyWh: Math.round(1000 * roof[i]!) });
    }
    const error = meanBy(equinox, (i) => Math.abs(forecaster.expectedWh(startOf(i)) / 1000 - outputAt(i)));
    expect(error).toBeLessThan(PERSISTENCE_MAE / 2);
  });

  it('is evaluated with the known error of persistence', () => {
    const result = evaluatePv({ pv: path, from: '2022-03-18', to: '2022-03-19', horizon: 1 });
    expect(result).toMatchObject({
      n: 48,
      roofs: ['centro'],
      naive: { previousHour: { MAE: expect.closeTo(PERSISTENCE_MAE, 4) } },
    });
  });
});

describe('a price file that rises by 3 EUR/MWh a day', () => {
  it.each([
    ['pun', 'utc,pun_eur_mwh,nord_eur_mwh', 'Z', [50]],
    ['epf', 'local_hour,price_eur_mwh,load_forecast_mw,wind_forecast_mw', '', [40_000, 2000]],
  ])('gives the known errors of the naive forecasts: %s', async (market, header, zone, others) => {
    const rows = range(24 * 75).map((i) => [stamp(Date.UTC(2023, 0, 1, i)) + zone, 20 + i / 8, ...others]);
    const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    onTestFinished(() => write.mockRestore());
    const period = ['--from', '2023-03-14', '--to', '2023-03-14', '--json'];
    await main(['forecast', 'evaluate', '--market', market, '--prices', csvFile(header, rows), ...period]);
    expect(JSON.parse(write.mock.calls.map(([text]) => text).join(''))).toMatchObject({
      n: 24,
      naive: { sameHourYesterday: { MAE: 3, RMSE: 3 }, sameHourLastWeek: { MAE: 21, rMAE: 1 } },
    });
  });
});

describe('household files whose loads alternate hourly between 1 and 3', () => {
  const ALONE = { hourly: 0.5, fine: 0.5, daily: 0, after1h: expect.closeTo(-1), after24h: 1, habits: 1 };
  const OPPOSED = { ...ALONE, pairwise: -1, habitsPairwise: -1, peak: 4 / 6 };

  it.each([
    ['HAMLET', 'hh_1_kw,hh_2_kw', /^hh_\d+_kw$/, 4, OPPOSED],
    ['CityLearn', 'b1_load_kwh,b2_load_kwh', /^b\d+_load_kwh$/, 1, OPPOSED],
    ['Ausgrid', 'load_kwh,pv_kwh', /^load_kwh$/, 2, { ...ALONE, peak: 1 }],
  ])('have the known statistics: %s', (_, columns, loads, perHour, expected) => {
    const loadAt = (hour: number) => (Math.floor(hour) % 2 === 0 ? 1 : 3);
    const rows = range(72 * perHour).map((i) => [
      stamp((i * HOUR_MS) / perHour),
      loadAt(i / perHour),
      loadAt(i / perHour + 1),
    ]);
    const homes = readColumns(csvFile(`time,${columns}`, rows), loads);
    expect(figuresOf(homes, perHour)).toMatchObject(expected);
    expect(dayShape(grouped(homes[0]!, perHour))).toEqual(range(24).map((hour) => perHour * loadAt(hour)));
  });
});
