import { describe, expect, it } from 'vitest';
import { createRng } from '../../../platform/util/rng.ts';
import { createErrorBands } from './bands.ts';

const SHARES = [0.1, 0.5, 0.9];

/** Noon hours of `days` days with errors uniform in +-`spread(day)`, scored one by one; misses below and above. */
function run(days: number, spread: (day: number) => number, from: number) {
  const rng = createRng(11n);
  const bands = createErrorBands(SHARES);
  let [below, above, count] = [0, 0, 0];
  let last: number[] = [];
  for (let day = 0; day < days; day++) {
    for (let place = 0; place < 4; place++) {
      const hour = { index: day * 24 + 12, clear: 0.8, forecast: 0.4 };
      last = bands.quantiles(hour);
      const value = 0.4 + spread(day) * (2 * rng.next() - 1);
      if (day >= from) {
        count++;
        if (value < last[0]!) below++;
        if (value > last[2]!) above++;
      }
      bands.recordOutcome(hour, last, value);
    }
  }
  return { below: below / count, above: above / count, last };
}

describe('createErrorBands', () => {
  it('leaves a tenth of the values below and a tenth above', () => {
    const { below, above, last } = run(600, () => 0.2, 100);
    for (const share of [below, above]) {
      expect(share).toBeGreaterThan(0.07);
      expect(share).toBeLessThan(0.13);
    }
    expect(last[0]).toBeCloseTo(0.4 - 0.16, 1);
    expect(last[2]).toBeCloseTo(0.4 + 0.16, 1);
  });

  it('widens when the errors do', () => {
    const { below, above } = run(600, (day) => 0.05 + day * 0.0005, 100);
    expect(below + above).toBeLessThan(0.25);
    expect(below + above).toBeGreaterThan(0.15);
  });

  it('keeps separate bands for sunny and cloudy forecasts', () => {
    const bands = createErrorBands(SHARES);
    for (let day = 0; day < 75; day++) {
      const sunny = { index: day * 24 + 12, clear: 0.8, forecast: 0.76 };
      bands.recordOutcome(sunny, bands.quantiles(sunny), day % 5 === 0 ? 0.3 : 0.78);
      const cloudy = { index: day * 24 + 12, clear: 0.8, forecast: 0.1 };
      bands.recordOutcome(cloudy, bands.quantiles(cloudy), day % 5 === 0 ? 0.6 : 0.08);
    }
    const ofSun = bands.quantiles({ index: 75 * 24 + 12, clear: 0.8, forecast: 0.76 });
    const ofClouds = bands.quantiles({ index: 75 * 24 + 12, clear: 0.8, forecast: 0.1 });
    expect(ofSun[0]).toBeLessThan(0.4);
    expect(ofSun[2]).toBeCloseTo(0.78, 2);
    expect(ofClouds[0]).toBeCloseTo(0.08, 2);
    expect(ofClouds[2]).toBeGreaterThan(0.5);
  });

  it('stays between zero and a fifth above the cloudless curve, in order, and is certain at night', () => {
    const bands = createErrorBands(SHARES);
    expect(bands.quantiles({ index: 12, clear: 0.5, forecast: 0.4 })).toEqual([
      expect.closeTo(0.24, 9),
      0.4,
      expect.closeTo(0.56, 9),
    ]);
    for (let day = 0; day < 75; day++) {
      const hour = { index: day * 24 + 12, clear: 0.5, forecast: 0.25 };
      bands.recordOutcome(hour, bands.quantiles(hour), day % 2 === 0 ? 0 : 0.9);
    }
    const [low, , high] = bands.quantiles({ index: 75 * 24 + 12, clear: 0.5, forecast: 0.05 });
    expect(low).toBe(0);
    expect(high).toBeCloseTo(0.6, 9);
    expect(bands.quantiles({ index: 24, clear: 0, forecast: 0 })).toEqual([0, 0, 0]);
  });

  it('drops errors older than its season, and ignores missing values', () => {
    const bands = createErrorBands(SHARES);
    const at = (day: number) => ({ index: day * 24 + 12, clear: 1, forecast: 0.5 });
    for (let day = 0; day < 75; day++) bands.recordOutcome(at(day), bands.quantiles(at(day)), 0.2);
    expect(bands.quantiles(at(75))[1]).toBeCloseTo(0.2, 9);
    for (let day = 75; day < 150; day++) bands.recordOutcome(at(day), bands.quantiles(at(day)), 0.6);
    expect(bands.quantiles(at(150))[0]).toBeCloseTo(0.6, 9);
    for (let day = 150; day < 300; day++) bands.recordOutcome(at(day), bands.quantiles(at(day)), Number.NaN);
    expect(bands.quantiles(at(300))[0]).toBeCloseTo(0.6, 9);
  });
});
