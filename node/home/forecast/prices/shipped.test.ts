import { describe, expect, it } from 'vitest';
import { holidaysOf } from './holidays.ts';
import { HOURS } from './market-days.ts';
import { SHIPPED_MIN_DAYS, shippedForecast, shippedInputs } from './shipped.ts';
import { SHIPPED_WEIGHTS_MILLI } from './shipped-weights.ts';
import { syntheticPrices, tableOfPrices } from './testing/prices.ts';

const holidays = holidaysOf('italy');
const table = tableOfPrices(syntheticPrices(Date.UTC(2024, 7, 4, 22), 24 * 30));

describe('shippedForecast', () => {
  it('has an integer weight for every input of every hour', () => {
    const inputs = shippedInputs({ table, holidays }, SHIPPED_MIN_DAYS, 0, { level: 0, spread: 1 });
    expect(SHIPPED_WEIGHTS_MILLI).toHaveLength(HOURS);
    for (const weights of SHIPPED_WEIGHTS_MILLI) {
      expect(weights).toHaveLength(inputs.length);
      expect(weights.every(Number.isInteger)).toBe(true);
    }
  });

  it('needs a week, and reads only days before the forecast day', () => {
    expect(shippedForecast(table, SHIPPED_MIN_DAYS - 1, holidays)).toBeNull();
    const forecast = shippedForecast(table, 20, holidays);
    const changed = (from: number) => ({
      ...table,
      hourly: table.hourly.map((price, i) => (i < from ? price : 999)),
    });
    expect(shippedForecast(changed(20 * HOURS), 20, holidays)).toEqual(forecast);
    expect(shippedForecast(changed(20 * HOURS - 1), 20, holidays)).not.toEqual(forecast);
  });

  it('scales with the price level, and accounts for holidays', () => {
    const forecast = shippedForecast(table, 20, holidays)!;
    const higher = shippedForecast(
      { ...table, hourly: table.hourly.map((price) => 3 * price + 50) },
      20,
      holidays,
    )!;
    higher.forEach((price, hour) => {
      expect(price).toBeCloseTo(3 * forecast[hour]! + 50, 6);
    });
    const noHoliday = shippedForecast(table, 10, () => false)!;
    // Row 10 is the 15th of August 2024, a Thursday.
    const holiday = shippedForecast(table, 10, holidays)!;
    expect(holiday[9]).toBeLessThan(noHoliday[9]!);
  });
});
