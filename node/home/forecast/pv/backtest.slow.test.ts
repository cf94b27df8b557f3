import { existsSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { dataFile } from '../../../platform/util/testing/data-file.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { metricsOf, LEVELS as SHARES } from '../prices/metrics.ts';
import { type BacktestOptions, backtestPv, type HourForecast } from './backtest.ts';
import { DAY_HOURS, type PvHistory } from './history.ts';
import { naiveForecasts } from './naive.ts';
import { makeSky, TEST_SITE } from './testing/sky.ts';

const HORIZONS = [1, 24] as const;
const PV_FILE = dataFile('pv-turin.csv.gz');

function run(history: PvHistory, options: Partial<BacktestOptions> = {}) {
  return backtestPv({
    history,
    sites: history.roofs.map(() => TEST_SITE),
    firstDay: 100,
    lastDay: 109,
    horizon: 1,
    shares: SHARES,
    ...options,
  }).forecasts;
}

/** The same metrics as for prices; no test uses the last-week baseline. */
function scoresOf(history: PvHistory, forecasts: readonly HourForecast[]) {
  return metricsOf(
    forecasts.map(({ roof, index, forecast, quantiles }) => ({
      price: history.roofs[roof]![index]!,
      point: forecast,
      quantiles,
      lastWeek: 0,
    })),
  );
}

const rmseOf = (history: PvHistory, forecasts: readonly HourForecast[]): number =>
  scoresOf(history, forecasts).RMSE;

describe('backtestPv', () => {
  const { history, clearness } = makeSky(21n, 140, [TEST_SITE, { ...TEST_SITE, azimuthDeg: 240 }]);
  const sites = [TEST_SITE, { ...TEST_SITE, azimuthDeg: 240 }];
  const known = new Map(HORIZONS.map((horizon) => [horizon, run(history, { horizon, sites })]));

  it.each(HORIZONS)('forecasts every hour of every roof in order, horizon %i', (horizon) => {
    const forecasts = known.get(horizon)!;
    expect(forecasts).toHaveLength(10 * DAY_HOURS * 2);
    expect(forecasts[0]).toMatchObject({ roof: 0, index: 2400, forecast: 0 });
    expect(forecasts.at(-1)).toMatchObject({ roof: 1, index: 2639 });
  });

  it.each(HORIZONS)('is bit-identical whatever comes after the cut, horizon %i', (horizon) => {
    const cut = 105 * DAY_HOURS + (horizon === 1 ? 12 : 0);
    const estimated = history.roofs.map(() => ({
      latitudeMicroDeg: TEST_SITE.latitudeMicroDeg,
      longitudeMicroDeg: TEST_SITE.longitudeMicroDeg,
    }));
    const around = { horizon, sites: estimated, firstDay: 104, lastDay: 106 };
    const sighted = run(history, around);
    // The forecast made at the cut: for its own hour, or for the whole day that begins with it.
    const last = horizon === 1 ? cut : cut + DAY_HOURS - 1;
    const upTo = (forecasts: typeof sighted) => forecasts.filter(({ index }) => index <= last);
    for (const change of [() => Number.NaN, (value: number) => 1 - value]) {
      const roofs = history.roofs.map((values) =>
        values.map((value, i) => (i < cut ? value : change(value))),
      );
      const blind = run({ ...history, roofs }, around);
      expect(upTo(blind)).toEqual(upTo(sighted));
      expect(blind).not.toEqual(sighted);
    }
    // One value, at the cut itself.
    const one = history.roofs.map((values) => values.map((value, i) => (i === cut + 1 ? 0.5 : value)));
    expect(upTo(run({ ...history, roofs: one }, around))).toEqual(upTo(sighted));
  });

  it.each(HORIZONS)('is never negative, dark at night, its quantiles in order, horizon %i', (horizon) => {
    const forecasts = known.get(horizon)!;
    let nights = 0;
    for (const { forecast, clear, quantiles } of forecasts) {
      expect(forecast).toBeGreaterThanOrEqual(0);
      expect(forecast).toBeLessThanOrEqual(1.2 * clear);
      expect(quantiles).toEqual([...quantiles].sort((a, b) => a - b));
      expect(quantiles[0]).toBeGreaterThanOrEqual(0);
      if (clear > 0) continue;
      nights++;
      expect([forecast, ...quantiles]).toEqual(new Array(10).fill(0));
    }
    expect(nights).toBeGreaterThan(10 * 2 * 8);
  });

  it.each(HORIZONS)('forecasts zero for a roof that has never produced, horizon %i', (horizon) => {
    const later = history.roofs[0]!.map((value, i) => (i < 104 * DAY_HOURS ? 0 : value));
    const forecasts = run({ ...history, roofs: [history.roofs[0]!, later] }, { horizon });
    const most = (roof: number, days: [number, number]) =>
      Math.max(
        ...forecasts
          .filter((one) => one.roof === roof)
          .filter(({ index }) => index >= days[0] * DAY_HOURS && index < days[1] * DAY_HOURS)
          .flatMap(({ forecast, quantiles }) => [forecast, ...quantiles]),
      );
    expect(most(1, [100, 105])).toBe(0);
    expect(most(1, [105, 110])).toBeGreaterThan(0.05);
    expect(most(0, [100, 105])).toBeGreaterThan(0.3);
  });

  it.each(HORIZONS)(
    'tolerates missing hours: they are forecast, and the rest is barely affected, horizon %i',
    (horizon) => {
      const holes = history.roofs.map((values) =>
        values.map((value, i) => (i % 37 < 2 ? Number.NaN : value)),
      );
      const forecasts = run({ ...history, roofs: holes }, { horizon, sites });
      expect(forecasts.every(({ forecast }) => Number.isFinite(forecast))).toBe(true);
      expect(rmseOf(history, forecasts)).toBeLessThan(1.25 * rmseOf(history, known.get(horizon)!));
    },
  );

  it('improves with an accurate weather forecast, and works without one', () => {
    const weather = {
      cloudCover: clearness.map((value, i) => 1 - value + 0.1 * Math.sin(i * 12.9898)),
      clearness: new Float64Array(clearness.length).fill(Number.NaN),
    };
    const period = { horizon: 24, sites, firstDay: 110, lastDay: 139 } as const;
    const without = rmseOf(history, run(history, period));
    const withCover = rmseOf(history, run(history, { ...period, weather }));
    expect(withCover).toBeLessThan(0.6 * without);
    const irradiance = {
      cloudCover: weather.clearness,
      clearness: weather.cloudCover.map((cover) => 1 - cover),
    };
    expect(rmseOf(history, run(history, { ...period, weather: irradiance }))).toBeLessThan(0.6 * without);
    const silent = { cloudCover: weather.clearness, clearness: weather.clearness };
    expect(rmseOf(history, run(history, { ...period, weather: silent }))).toBeLessThan(1.02 * without);
  });

  it('needs three weeks of history', () => {
    expect(() => run(history, { firstDay: 20, lastDay: 30, sites })).toThrow('history');
    expect(run(history, { firstDay: 21, lastDay: 21, sites })).toHaveLength(2 * DAY_HOURS);
  });
});

/** Disjoint quarters; the thresholds are slightly above the models' errors there. */
const PERIODS = [
  { from: '2022-04-01', to: '2022-06-30', hourAhead: 0.063, dayAhead: 0.106 },
  { from: '2022-07-01', to: '2022-09-30', hourAhead: 0.056, dayAhead: 0.095 },
  { from: '2022-10-01', to: '2022-12-31', hourAhead: 0.068, dayAhead: 0.12 },
  { from: '2023-01-01', to: '2023-03-31', hourAhead: 0.067, dayAhead: 0.128 },
];

describe.skipIf(!existsSync(PV_FILE))('two years of PVGIS in Turin (skipped without its file)', () => {
  const startMs = Date.UTC(2021, 0, 1);
  const read = (): PvHistory => {
    const rows = gunzipSync(readFileSync(PV_FILE)).toString('utf8').trim().split('\n').slice(1);
    const cells = rows.map((row) => row.split(',').slice(1).map(Number));
    const roofs = [0, 1, 2, 3].map((roof) => Float64Array.from(cells, (row) => row[roof]!));
    return { startMs, stampMs: 600_000, roofs };
  };
  const history = existsSync(PV_FILE) ? read() : { startMs, stampMs: 0, roofs: [] };
  const dayOf = (date: string) => (Date.parse(`${date}T00:00Z`) - startMs) / (DAY_HOURS * HOUR_MS);

  it.each(HORIZONS)(
    'is forecast better than without a model in each of four quarters, horizon %i',
    (horizon) => {
      const [firstDay, lastDay] = [dayOf(PERIODS[0]!.from), dayOf(PERIODS.at(-1)!.to)];
      const { forecasts, clear } = backtestPv({
        history,
        sites: history.roofs.map(() => ({
          latitudeMicroDeg: TEST_SITE.latitudeMicroDeg,
          longitudeMicroDeg: TEST_SITE.longitudeMicroDeg,
        })),
        firstDay,
        lastDay,
        horizon,
        shares: SHARES,
      });
      for (const { from, to, hourAhead, dayAhead } of PERIODS) {
        const inPeriod = forecasts.filter(
          ({ index }) => index >= dayOf(from) * DAY_HOURS && index < (dayOf(to) + 1) * DAY_HOURS,
        );
        const rmse = rmseOf(history, inPeriod);
        expect(rmse, `${from} to ${to}`).toBeLessThan(horizon === 1 ? hourAhead : dayAhead);
        const naive = history.roofs.map((_, roof) =>
          naiveForecasts({ history, clear, roof, tableEnd: dayOf(from) * DAY_HOURS }, horizon),
        );
        const rival = horizon === 1 ? 'clearSkyPersistence' : 'climatology';
        const rivalRmse = rmseOf(
          history,
          inPeriod.map((one) => ({ ...one, forecast: naive[one.roof]![rival]![one.index]! })),
        );
        expect(rmse, `${from} to ${to} beside ${rival}`).toBeLessThan(
          rivalRmse * (horizon === 1 ? 0.94 : 0.96),
        );
        const daylight = inPeriod.filter((one) => one.clear > 0);
        const { coverage80 } = scoresOf(history, daylight);
        expect(coverage80, `${from} to ${to}`).toBeGreaterThan(0.75);
        expect(coverage80, `${from} to ${to}`).toBeLessThan(0.85);
      }
    },
  );
});
