import { describe, expect, it } from 'vitest';
import { daysFromCivil } from '../../../platform/util/calendar.ts';
import { easterDay, holidaysOf } from './holidays.ts';

describe('easterDay', () => {
  it.each([
    [1961, 4, 2],
    [2000, 4, 23],
    [2008, 3, 23],
    [2011, 4, 24],
    [2024, 3, 31],
    [2025, 4, 20],
    [2038, 4, 25],
  ])('of %i', (year, month, day) => {
    expect(easterDay(year)).toBe(daysFromCivil(year, month, day));
  });
});

describe('holidaysOf', () => {
  it("recognises Italy's holidays, but not the days next to them", () => {
    const italy = holidaysOf('italy');
    const of = (month: number, day: number) => italy(daysFromCivil(2025, month, day));
    expect([of(1, 1), of(1, 6), of(4, 20), of(4, 21), of(4, 25), of(6, 2), of(8, 15), of(12, 26)]).toEqual(
      Array(8).fill(true),
    );
    expect([of(1, 2), of(4, 18), of(4, 22), of(5, 29), of(8, 14), of(12, 27)]).toEqual(Array(6).fill(false));
    let count = 0;
    for (let day = daysFromCivil(2025, 1, 1); day < daysFromCivil(2026, 1, 1); day++)
      count += italy(day) ? 1 : 0;
    expect(count).toBe(12);
  });

  it('recognises the holidays common to most of central and northern Europe', () => {
    const europe = holidaysOf('europe');
    const of = (month: number, day: number) => europe(daysFromCivil(2015, month, day));
    expect([of(4, 3), of(4, 6), of(5, 14), of(5, 25), of(12, 25)]).toEqual(Array(5).fill(true));
    expect([of(4, 2), of(5, 15), of(8, 15), of(12, 24)]).toEqual(Array(4).fill(false));
  });
});
