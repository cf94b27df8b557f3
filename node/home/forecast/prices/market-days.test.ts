import { describe, expect, it } from 'vitest';
import { daysFromCivil } from '../../../platform/util/calendar.ts';
import { HOUR_MS, QUARTER_MS } from '../../../platform/util/time.ts';
import {
  centralEuropeanClock,
  HOURS,
  type PricePeriod,
  regularClock,
  SLOTS,
  tableOf,
  weekdayOf,
} from './market-days.ts';

/** Periods whose price is their number. */
const run = (startUtcMs: number, count: number, lengthMs = HOUR_MS): PricePeriod[] =>
  Array.from({ length: count }, (_, i) => ({
    startUtcMs: startUtcMs + i * lengthMs,
    lengthMs,
    eurPerMwh: i,
  }));
const table = (periods: readonly PricePeriod[]) => tableOf({ periods, clock: centralEuropeanClock });

describe('tableOf', () => {
  it('puts the 24 hours of a day into a row', () => {
    const day = table(run(Date.UTC(2024, 7, 14, 22), 24));
    expect([day.days, day.firstDay]).toEqual([1, daysFromCivil(2024, 8, 15)]);
    expect([...day.hourly]).toEqual(Array.from({ length: 24 }, (_, i) => i));
    expect([day.isFine[0], day.isFilled[0], day.periods[0]!.length]).toEqual([0, 0, 24]);
  });

  it('fills the hour that spring skips with the previous price, not the next', () => {
    const spring = table(run(Date.UTC(2024, 2, 30, 23), 23));
    expect([...spring.hourly.subarray(0, 5)]).toEqual([0, 1, 1, 2, 3]);
    expect(spring.hourly[23]).toBe(22);
    expect([spring.days, spring.isFilled[0], spring.periods[0]!.length]).toEqual([1, 0, 23]);
    expect(spring.periods[0]![2]!.slot).toBe(12);
  });

  it('averages the hour that autumn repeats', () => {
    const autumn = table(run(Date.UTC(2024, 9, 26, 22), 25));
    expect([...autumn.hourly.subarray(0, 5)]).toEqual([0, 1, 2.5, 4, 5]);
    expect([autumn.days, autumn.periods[0]!.length]).toEqual([1, 25]);
    expect(autumn.periods[0]!.slice(1, 5).map(({ slot }) => slot)).toEqual([4, 8, 8, 12]);
  });

  it.each([
    ['spring', Date.UTC(2026, 2, 28, 23), 92],
    ['a usual day', Date.UTC(2026, 3, 1, 22), 96],
    ['autumn', Date.UTC(2026, 9, 24, 22), 100],
  ])('reads quarter hours: %s', (_, start, count) => {
    const fine = table(run(start, count, QUARTER_MS));
    expect([fine.days, fine.isFine[0], fine.isFilled[0], fine.periods[0]!.length]).toEqual([1, 1, 0, count]);
    expect(fine.hourly[0]).toBe(1.5);
    expect(fine.slots[SLOTS - 1]).toBe(count - 1);
    expect(fine.hourly[23]).toBe(count - 2.5);
  });

  it('bridges two hours, and fills longer gaps from the week before and flags them', () => {
    const all = run(Date.UTC(2024, 7, 4, 22), 24 * 9);
    const without = (from: number, to: number) => table(all.filter((_, i) => i < from || i >= to));
    const short = without(24 * 8 + 5, 24 * 8 + 6);
    expect([short.hourly[24 * 8 + 5], short.isFilled[8]]).toEqual([24 * 8 + 4, 0]);
    const two = without(24 * 8 + 5, 24 * 8 + 7);
    expect([two.hourly[24 * 8 + 6], two.isFilled[8]]).toEqual([24 * 8 + 4, 1]);
    const long = without(24 * 8 + 5, 24 * 8 + 8);
    expect([long.hourly[24 * 8 + 5], long.hourly[24 * 8 + 7], long.isFilled[8]]).toEqual([29, 31, 1]);
    const day = without(24 * 7, 24 * 8);
    expect([day.days, day.isFilled[7], day.periods[7]!.length, day.hourly[24 * 7 + 3]]).toEqual([9, 1, 0, 3]);
  });

  it('takes the later of two prices for one start, in any order of input', () => {
    const [first, second] = run(Date.UTC(2024, 7, 14, 22), 2) as [PricePeriod, PricePeriod];
    const again = table([second, first, { ...first, eurPerMwh: 7 }]);
    expect([again.hourly[0], again.hourly[1]]).toEqual([7, 1]);
  });

  it('holds exogenous forecasts by hour, also of days after the last price', () => {
    const start = Date.UTC(2024, 0, 1);
    const exogenous = new Map(
      run(start, 48).map(({ startUtcMs, eurPerMwh }) => [startUtcMs, [eurPerMwh, 1]]),
    );
    const periods = run(start, 24);
    const both = tableOf({ periods, clock: regularClock, exogenous, extraDays: 1 });
    expect([both.days, both.exogenous.length, both.exogenous[0]![47]]).toEqual([2, 2, 47]);
    expect(both.exogenous[0]).toHaveLength(2 * HOURS);
  });

  it('builds an empty table from empty input', () => {
    expect(table([]).days).toBe(0);
  });
});

describe('weekdayOf', () => {
  it('counts from Monday', () => {
    expect([0, 3, 4, -1].map(weekdayOf)).toEqual([3, 6, 0, 2]);
    expect(weekdayOf(daysFromCivil(2024, 8, 15))).toBe(3);
  });
});
