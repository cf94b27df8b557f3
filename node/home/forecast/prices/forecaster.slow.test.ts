import { describe, expect, it } from 'vitest';
import { createSyntheticYear } from '../../../inputs/feeds/synthetic-year.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { createPriceForecaster, type ObservedPrice, type PriceForecaster } from './forecaster.ts';
import { DAY_AHEAD_OPTIONS } from './model.ts';

const START = Date.UTC(2024, 6, 31, 22);
const models = DAY_AHEAD_OPTIONS.slice(0, 1).map((one) => ({
  ...one,
  ridgeWindows: [],
  lassoWindows: [90],
  kernelWindows: [50],
}));

const year = createSyntheticYear(5n);
const observed = (hours: number, lengthMs = HOUR_MS): ObservedPrice[] =>
  Array.from({ length: (hours * HOUR_MS) / lengthMs }, (_, i) => {
    const startUtcMs = START + i * lengthMs;
    return { startUtcMs, lengthMs, priceMicroEurPerKwh: year.at(startUtcMs)! };
  });

function fed(prices: readonly ObservedPrice[]): PriceForecaster {
  const forecaster = createPriceForecaster({ models });
  for (const price of prices) expect(forecaster.observe(price)).toBe(true);
  return forecaster;
}

describe('createPriceForecaster', () => {
  it('has no forecast at first, and works with little history', () => {
    const forecaster = createPriceForecaster();
    expect(forecaster.forecast()).toEqual([]);
    const [first] = observed(1) as [ObservedPrice];
    forecaster.observe(first);
    const forecast = forecaster.forecast();
    expect(forecast).toHaveLength(24);
    expect(forecast[0]!.startUtcMs).toBe(START + HOUR_MS);
    expect(new Set(forecast.map((hour) => hour.priceMicroEurPerKwh))).toEqual(
      new Set([first.priceMicroEurPerKwh]),
    );
  });

  it('does not take the hours before its first price as free', () => {
    const prices = observed(24).map((price) => ({ ...price, priceMicroEurPerKwh: 100_000 }));
    const forecast = fed(prices.slice(9)).forecast();

    expect(forecast.map((hour) => hour.priceMicroEurPerKwh)).toEqual(Array(24).fill(100_000));
  });

  it.each([0, 9])('shifts a typical profile to the level observed from hour %i on', (firstHour) => {
    const typicalEurPerMwh = (utcMs: number) => 50 + ((utcMs / HOUR_MS) % 24);
    const forecaster = createPriceForecaster({ typicalEurPerMwh });
    for (let i = firstHour; i < 72; i++) {
      const startUtcMs = Date.UTC(2024, 0, 9, 23) + i * HOUR_MS;
      const priceMicroEurPerKwh = Math.round(1000 * (typicalEurPerMwh(startUtcMs) + 30));
      forecaster.observe({ startUtcMs, lengthMs: HOUR_MS, priceMicroEurPerKwh });
    }
    for (const { startUtcMs, priceMicroEurPerKwh } of forecaster.forecast()) {
      expect(priceMicroEurPerKwh).toBe(Math.round(1000 * (typicalEurPerMwh(startUtcMs) + 30)));
    }
  });

  it('uses the shipped weights after a week', () => {
    const prices = observed(24 * 40);
    const forecaster = createPriceForecaster({ models: [] });
    let [own, week] = [0, 0];
    prices.forEach((price, i) => {
      if (i >= 24 * 8 && i % 24 === 0) {
        forecaster.forecast().forEach(({ priceMicroEurPerKwh }, k) => {
          own += Math.abs(priceMicroEurPerKwh - prices[i + k]!.priceMicroEurPerKwh);
          week += Math.abs(prices[i + k - 168]!.priceMicroEurPerKwh - prices[i + k]!.priceMicroEurPerKwh);
        });
      }
      forecaster.observe(price);
    });
    expect(own).toBeLessThan(week);
  });

  it('gives 24 hours in a row from any hour, as integers', () => {
    const prices = observed(24 * 92);
    const forecaster = fed(prices.slice(0, 24 * 70));
    for (let i = 24 * 70; i < prices.length; i += 1) {
      if (i % 24 === 0 || i % 101 === 0 || (i >= 24 * 87 && i < 24 * 88 && i % 6 === 0)) {
        const forecast = forecaster.forecast();
        expect(forecast.map(({ startUtcMs }) => startUtcMs)).toEqual(
          Array.from({ length: 24 }, (_, k) => START + (i + k) * HOUR_MS),
        );
        expect(forecast.every(({ priceMicroEurPerKwh }) => Number.isSafeInteger(priceMicroEurPerKwh))).toBe(
          true,
        );
      }
      forecaster.observe(prices[i]!);
    }
  });

  it("beats last week's prices, and improves when given the previous hour", () => {
    const prices = observed(24 * 90);
    const forecaster = fed(prices.slice(0, 24 * 70));
    let [ahead, soon, week, count] = [0, 0, 0, 0];
    for (let i = 24 * 70; i < prices.length - 24; i++) {
      if (i % 11 === 0) {
        const forecast = forecaster.forecast();
        const at = (k: number) => prices[i + k]!.priceMicroEurPerKwh;
        soon += Math.abs(forecast[0]!.priceMicroEurPerKwh - at(0));
        ahead += Math.abs(forecast[23]!.priceMicroEurPerKwh - at(23));
        week += Math.abs(prices[i + 23 - 168]!.priceMicroEurPerKwh - at(23));
        count += 1;
      }
      forecaster.observe(prices[i]!);
    }
    expect(count).toBeGreaterThan(30);
    expect(ahead).toBeLessThan(week);
    expect(soon).toBeLessThan(ahead);
  });

  it('does not depend on the number of calls, or on the order within a day', () => {
    const prices = observed(24 * 75 + 9);
    const quiet = fed(prices);
    const swapped = prices.with(24 * 75 + 2, prices[24 * 75 + 5]!).with(24 * 75 + 5, prices[24 * 75 + 2]!);
    const asked = createPriceForecaster({ models });
    swapped.forEach((price, i) => {
      asked.observe(price);
      if (i > 24 * 74 && i % 4 === 0) asked.forecast();
    });
    const points = (forecaster: PriceForecaster) =>
      forecaster.forecast().map(({ priceMicroEurPerKwh }) => priceMicroEurPerKwh);
    expect(points(asked)).toEqual(points(quiet));
  });

  it('accepts quarter hours, a duplicate price and gaps of days', () => {
    const prices = observed(24 * 70, 900_000);
    const gap = prices.filter((_, i) => i < 96 * 50 || i >= 96 * 53);
    const forecaster = fed(gap);
    forecaster.observe(gap.at(-1)!);
    const forecast = forecaster.forecast();
    expect(forecast[0]!.startUtcMs).toBe(START + 24 * 70 * HOUR_MS);
    expect(forecast.every(({ priceMicroEurPerKwh }) => Math.abs(priceMicroEurPerKwh) < 300_000)).toBe(true);
  });

  it.each([
    ['NaN', { priceMicroEurPerKwh: Number.NaN }],
    ['a fraction', { priceMicroEurPerKwh: 0.5 }],
    ['20 EUR/kWh and a bit', { priceMicroEurPerKwh: 20_000_001 }],
    ['a crooked start', { startUtcMs: START + 24 * HOUR_MS + 1 }],
    ['a length of two hours', { lengthMs: 2 * HOUR_MS }],
    ['a time far ahead', { startUtcMs: START + (24 * 41 + 2) * HOUR_MS }],
    ['a finished day', { startUtcMs: START - HOUR_MS }],
  ])('refuses %s and keeps its state', (_, wrong) => {
    const prices = observed(25);
    const forecaster = fed(prices);
    const before = forecaster.forecast();
    expect(forecaster.observe({ ...prices[24]!, ...wrong })).toBe(false);
    expect(forecaster.forecast()).toEqual(before);
    expect(forecaster.observe({ ...prices[24]!, priceMicroEurPerKwh: 20_000_000 })).toBe(true);
  });
});
