import { describe, expect, it } from 'vitest';
import { evaluate } from './evaluate.ts';
import { HOURS, type PricePeriod, type PriceTable, SLOTS } from './market-days.ts';
import { FIRST_FORECAST_ROW, type PriceModel } from './model.ts';
import { syntheticPrices, tableOfPrices } from './testing/prices.ts';

/** Yesterday's hours, as a model. */
function yesterdayModel(table: PriceTable): PriceModel {
  const forecast = (row: number) => Array.from(table.hourly.subarray((row - 1) * HOURS, row * HOURS));
  return { members: () => null, forecast, forecastNext: () => null };
}

const evaluated = (table: PriceTable, horizon: 1 | 24, fromRow: number, toRow: number) =>
  evaluate({ table, model: yesterdayModel(table), horizon, fromRow, toRow, cpuSeconds: () => 0 })!;

const START = Date.UTC(2024, 6, 31, 22);

describe('evaluate', () => {
  const table = tableOfPrices(syntheticPrices(START, 24 * 130 + 1));

  it('scores every period between two days, both included, the autumn day with 25', () => {
    expect(table.periods[87]!.length).toBe(25);
    for (const horizon of [1, 24] as const) {
      expect(evaluated(table, horizon, 80, 89).n).toBe(241);
      expect(evaluated(table, horizon, 88, 88).n).toBe(24);
    }
    const spring = tableOfPrices(syntheticPrices(Date.UTC(2024, 0, 9, 23), 24 * 90 - 1));
    expect(spring.periods[81]!.length).toBe(23);
    expect(evaluated(spring, 24, 81, 81).n).toBe(23);
    expect(evaluated(spring, 1, 80, 82).n).toBe(71);
  });

  it('gives the model and the naive forecasts equal scores for equal forecasts', () => {
    const { model, naive } = evaluated(table, 24, 100, 120);
    expect(Object.keys(naive)).toEqual([
      'sameHourYesterday',
      'sameHourLastWeek',
      'tueFriYesterdayElseLastWeek',
    ]);
    expect(model).toEqual(naive.sameHourYesterday);
    expect(naive.sameHourLastWeek!.rMAE).toBe(1);
    expect(Object.keys(model)).toEqual([
      'MAE',
      'RMSE',
      'R2',
      'sMAPE',
      'rMAE',
      'coverage80',
      'width80',
      'pinball',
    ]);
  });

  it('adds the hour-ahead rules of thumb, exact where prices are regular', () => {
    const periods = syntheticPrices(START, 24 * 100).map(
      (period, i): PricePeriod => ({ ...period, eurPerMwh: 100 + (i % 24) + Math.floor(i / 24) }),
    );
    const regular = tableOfPrices(periods.slice(0, 24 * 85));
    const { naive } = evaluated(regular, 1, FIRST_FORECAST_ROW, 80);
    expect(naive.persistence!.MAE).toBeCloseTo((23 * 1 + 22) / 24, 9);
    expect(naive.sevenDayStep!.MAE).toBeLessThan(1e-9);
    expect(naive.sameHourYesterday!.MAE).toBeCloseTo(1, 9);
    expect(naive.sameHourLastWeek!.MAE).toBeCloseTo(7, 9);
  });

  it("covers about 80 % by the model's own errors", () => {
    const { model } = evaluated(table, 24, 95, 129);
    expect(model.coverage80).toBeGreaterThan(0.7);
    expect(model.coverage80).toBeLessThan(0.9);
  });

  it('forecasts 92, 96 and 100 quarter hours a day, with the shape within hours', () => {
    const shape = [3, 1, -1, -3];
    const periods = syntheticPrices(START, 24 * 100 + 1, 2n).flatMap((hour): PricePeriod[] =>
      shape.map((step, i) => ({
        startUtcMs: hour.startUtcMs + i * 900_000,
        lengthMs: 900_000,
        eurPerMwh: hour.eurPerMwh + step,
      })),
    );
    const fine = tableOfPrices(periods);
    expect(fine.periods[87]!.length).toBe(100);
    const { n, model } = evaluated(fine, 24, 86, 88);
    expect(n).toBe(96 + 100 + 96);
    const flat = tableOfPrices(syntheticPrices(START, 24 * 100 + 1, 2n));
    expect(Math.abs(model.MAE - evaluated(flat, 24, 86, 88).model.MAE)).toBeLessThan(0.6);
    // An hour ahead, all quarters of an hour are forecast from the quarter before the hour.
    const { naive } = evaluated(fine, 1, 90, 90);
    const last = (slot: number) => fine.slots[90 * SLOTS + Math.floor(slot / 4) * 4 - 1]!;
    let miss = 0;
    for (let slot = 0; slot < SLOTS; slot++)
      miss += Math.abs(fine.slots[90 * SLOTS + slot]! - last(slot)) / SLOTS;
    expect(naive.persistence!.MAE).toBeCloseTo(miss, 9);
  });

  it('skips days without prices, and returns null if there are none', () => {
    const holed = tableOfPrices(
      syntheticPrices(START, 24 * 100).filter((_, i) => i < 24 * 70 || i >= 24 * 72),
    );
    expect(evaluated(holed, 24, 69, 72).n).toBe(48);
    expect(
      evaluate({
        table: holed,
        model: yesterdayModel(holed),
        horizon: 1,
        fromRow: 70,
        toRow: 71,
        cpuSeconds: () => 0,
      }),
    ).toBeNull();
  });

  it('counts the time of refits and forecasts only', () => {
    let now = 0;
    const report = evaluate({
      table,
      model: yesterdayModel(table),
      horizon: 24,
      fromRow: 100,
      toRow: 101,
      cpuSeconds: () => {
        now += 0.25;
        return now;
      },
    });
    expect(report!.secondsPerRefit).toBeCloseTo(0.25, 12);
  });
});
