import { describe, expect, it } from 'vitest';
import { clearSkyPvW } from '../../home/forecast/solar.ts';
import { mean } from '../../platform/util/statistics.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { type Clearness, createClearness } from './clearness.ts';
import { usualTemperatureAt } from './climate.ts';

const SHARES = [0.1, 0.25, 0.5, 0.75, 0.9];
/** Month, mean and quantiles of the daily yield in Turin, kWh/kWp: PVGIS 5.3, 2021-01 to 2023-03, (c) European Union. */
const PVGIS: [number, number, number[]][] = [
  [1, 3.19, [0.51, 1.44, 4.0, 4.56, 4.77]],
  [2, 3.8, [0.97, 2.34, 4.56, 5.21, 5.42]],
  [3, 4.41, [1.65, 3.3, 5.26, 5.81, 6.08]],
  [4, 4.44, [1.75, 3.13, 5.15, 5.85, 6.26]],
  [5, 4.37, [1.82, 3.49, 4.94, 5.54, 5.86]],
  [6, 4.49, [3.2, 3.93, 4.74, 5.35, 5.56]],
  [7, 4.61, [3.14, 3.9, 5.03, 5.39, 5.54]],
  [8, 4.72, [2.86, 4.54, 5.15, 5.35, 5.51]],
  [9, 4.02, [1.85, 3.28, 4.37, 5.15, 5.34]],
  [10, 3.21, [0.71, 2.13, 3.59, 4.42, 4.94]],
  [11, 2.63, [0.54, 0.91, 2.63, 4.24, 4.55]],
  [12, 2.58, [0.59, 1.27, 2.59, 3.92, 4.19]],
];

function dailyYield(sky: Clearness, startMs: number): number {
  const roof = { latitudeMicroDeg: 45_070_000, longitudeMicroDeg: 7_680_000, pvWp: 1000 };
  let wh = 0;
  for (let utcMs = startMs + HOUR_MS / 2; utcMs < startMs + 24 * HOUR_MS; utcMs += HOUR_MS) {
    const clearW = clearSkyPvW({ ...roof, utcMs, temperatureCentiC: usualTemperatureAt(utcMs) });
    wh += (clearW * sky.clearnessBpsAt(utcMs)) / 10_000;
  }
  return wh / 1000;
}

function correlation(a: number[], b: number[]): number {
  const [ma, mb] = [mean(a), mean(b)];
  const cov = mean(a.map((value, i) => (value - ma) * (b[i]! - mb)));
  return cov / Math.sqrt(mean(a.map((x) => (x - ma) ** 2)) * mean(b.map((x) => (x - mb) ** 2)));
}

describe('createClearness', () => {
  const sky = createClearness(5n);
  const hours = (month: number) =>
    Array.from({ length: 720 * 6 }, (_, i) =>
      sky.clearnessBpsAt(Date.UTC(2010 + Math.floor(i / 720), month, 1) + (i % 720) * HOUR_MS),
    );

  it.each(PVGIS)('reproduces the daily yields of month %i', (month, meanYield, quantiles) => {
    const yields = Array.from({ length: 28 * 40 }, (_, i) =>
      dailyYield(sky, Date.UTC(2000 + Math.floor(i / 28), month - 1, 1 + (i % 28))),
    );
    const shareBelow = (limit: number) => yields.filter((value) => value < limit).length / yields.length;
    expect(Math.abs(mean(yields) / meanYield - 1)).toBeLessThan(0.06);
    for (const [i, quantile] of quantiles.entries()) {
      expect(shareBelow(quantile - 0.1)).toBeLessThan(SHARES[i]! + 0.05);
      expect(shareBelow(quantile + 0.1)).toBeGreaterThan(SHARES[i]! - 0.05);
    }
  });

  it.each([-2, 7])('makes only the first day typical, for any seed (start at %i h UTC)', (hour) => {
    const skies = Array.from({ length: 100 }, (_, seed) =>
      createClearness(BigInt(seed), Date.UTC(2025, 7, 15, hour)),
    );
    const yields = (day: number) => skies.map((each) => dailyYield(each, Date.UTC(2025, 7, day)));
    const [decile, lower, , upper] = PVGIS[7]![2];
    expect(Math.min(...yields(15))).toBeGreaterThan(lower! - 0.15);
    expect(Math.max(...yields(15))).toBeLessThan(upper! + 0.15);
    expect(Math.min(...yields(16))).toBeLessThan(decile!);
  });

  it('persists from hour to hour and less from day to day', () => {
    const series = hours(3);
    const lag = (n: number) => correlation(series.slice(n), series.slice(0, -n));
    // PVGIS, hours with a clear-sky output above 0.2 kW/kWp: 0.87.
    expect(lag(1)).toBeCloseTo(0.87, 1);
    expect(lag(24)).toBeGreaterThan(0.15);
    expect(lag(24)).toBeLessThan(0.45);
  });

  it('is deterministic per seed, readable in any order, and continuous', () => {
    const start = Date.UTC(2024, 7, 15, 7);
    const minutes = Array.from({ length: 600 }, (_, i) => start + i * 60_000);
    const values = minutes.map((utcMs) => sky.clearnessBpsAt(utcMs));
    const again = createClearness(5n);
    expect(minutes.toReversed().map((utcMs) => again.clearnessBpsAt(utcMs))).toEqual(values.toReversed());
    expect(Math.max(...values.slice(1).map((value, i) => Math.abs(value - values[i]!)))).toBeLessThan(200);
    expect(createClearness(6n).clearnessBpsAt(start)).not.toBe(values[0]);
  });
});
