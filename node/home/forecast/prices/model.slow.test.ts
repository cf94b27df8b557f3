import { describe, expect, it } from 'vitest';
import { EPOCH_DAYS, type ModelOptions } from './calibration.ts';
import { holidaysOf } from './holidays.ts';
import { HOURS, type PriceTable } from './market-days.ts';
import { createPriceModel, DAY_AHEAD_OPTIONS, FIRST_FORECAST_ROW, HOUR_AHEAD_OPTIONS } from './model.ts';
import { syntheticPrices, tableOfPrices } from './testing/prices.ts';

const START = Date.UTC(2024, 6, 31, 22);
const periods = syntheticPrices(START, 24 * 130);
const table = tableOfPrices(periods);
const holidays = holidaysOf('italy');

/** Small windows: the tested behaviour does not depend on their length. */
const small = (options: readonly ModelOptions[]): ModelOptions[] =>
  options.map((one) => ({ ...one, ridgeWindows: [70], lassoWindows: [90], kernelWindows: [50] }));
const [recent, steady] = small(DAY_AHEAD_OPTIONS) as [ModelOptions, ModelOptions];
const DAY = [recent, { ...steady, lassoWindows: [] }];
const HOUR = small(HOUR_AHEAD_OPTIONS.slice(0, 1));

/** The table with every price from `row`, `hour` on changed. */
function changedFrom(row: number, hour: number): PriceTable {
  const hourly = table.hourly.slice();
  const slots = table.slots.slice();
  for (let i = row * HOURS + hour; i < hourly.length; i++) hourly[i] = 1000 - hourly[i]!;
  for (let i = (row * HOURS + hour) * 4; i < slots.length; i++) slots[i] = 1000 - slots[i]!;
  return { ...table, hourly, slots };
}

describe('createPriceModel', () => {
  // Before, at and after the days on which calibrations are rebuilt.
  const rows = [FIRST_FORECAST_ROW, 84, 113];

  it('forecasts a day ahead from earlier days only, bit for bit', () => {
    const full = createPriceModel(table, holidays, DAY);
    for (const row of rows) {
      const forecast = full.forecast(row)!;
      expect(forecast).toHaveLength(24);
      expect(createPriceModel(changedFrom(row, 0), holidays, DAY).forecast(row)).toEqual(forecast);
    }
    const before = createPriceModel(changedFrom(119, 23), holidays, DAY);
    expect(before.forecast(120)).not.toEqual(full.forecast(120));
  });

  it('forecasts an hour ahead from earlier hours only, bit for bit', () => {
    const full = createPriceModel(table, holidays, HOUR);
    for (const row of [84, 113]) {
      const forecast = full.forecast(row)!;
      for (const hour of [0, 1, 23]) {
        const cut = createPriceModel(changedFrom(row, hour), holidays, HOUR);
        expect(cut.forecast(row, [hour])).toEqual([forecast[hour]]);
        if (hour === 0) continue;
        const earlier = createPriceModel(changedFrom(row, hour - 1), holidays, HOUR);
        expect(earlier.forecast(row, [hour])).not.toEqual([forecast[hour]]);
      }
    }
  });

  it('does not depend on earlier calls', () => {
    for (const options of [DAY, HOUR]) {
      const steady = createPriceModel(table, holidays, options);
      const forecasts = rows.map((row) => steady.forecast(row));
      const backwards = createPriceModel(table, holidays, options);
      expect(rows.toReversed().map((row) => backwards.forecast(row))).toEqual(forecasts.toReversed());
    }
  });

  it('gives no forecast with under 63 days of history, or for days outside the table', () => {
    const model = createPriceModel(table, holidays, DAY);
    expect(model.forecast(FIRST_FORECAST_ROW - 1)).toBeNull();
    expect(model.forecast(FIRST_FORECAST_ROW)).not.toBeNull();
    expect(model.forecast(table.days - 1)).not.toBeNull();
    expect(model.forecast(table.days)).toBeNull();
    expect(model.forecastNext(table.days - 1)).toBeNull();
  });

  it('forecasts one more day from known prices, without changing its state', () => {
    const model = createPriceModel(table, holidays, DAY);
    const first = model.forecast(120);
    const next = model.forecastNext(120)!;
    expect(next).toHaveLength(24);
    expect(model.forecast(120)).toEqual(first);
    expect(createPriceModel(changedFrom(121, 0), holidays, DAY).forecastNext(120)).toEqual(next);
    expect(model.forecast(121)).toEqual(createPriceModel(table, holidays, DAY).forecast(121));
  });

  it('learns the shape: much better than the same hour last week', () => {
    const model = createPriceModel(table, holidays, DAY);
    let [own, week] = [0, 0];
    for (let row = 96; row < 96 + EPOCH_DAYS; row += 3) {
      const forecast = model.forecast(row)!;
      for (let hour = 0; hour < HOURS; hour++) {
        const price = table.hourly[row * HOURS + hour]!;
        own += Math.abs(price - forecast[hour]!);
        week += Math.abs(price - table.hourly[(row - 7) * HOURS + hour]!);
      }
    }
    expect(own / week).toBeLessThan(0.75);
  });

  it('accepts a constant series, and zero and negative prices', () => {
    const flat = tableOfPrices(periods.map((period) => ({ ...period, eurPerMwh: 0 })));
    expect(
      createPriceModel(flat, holidays, DAY)
        .forecast(100)!
        .every((price) => Math.abs(price) < 1e-9),
    ).toBe(true);
    const negative = tableOfPrices(periods.map((period) => ({ ...period, eurPerMwh: -period.eurPerMwh })));
    const forecast = createPriceModel(negative, holidays, HOUR).forecast(100)!;
    expect(forecast.every((price) => price < 0 && price > -200)).toBe(true);
  });
});
