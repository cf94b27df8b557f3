import { describe, expect, it } from 'vitest';
import { naiveForecasts } from './naive.ts';

const HOURS = 24 * 70;
const history = (values: Float64Array) => ({ startMs: Date.UTC(2022, 0, 1), stampMs: 0, roofs: [values] });

describe('naiveForecasts', () => {
  const values = Float64Array.from({ length: HOURS }, (_, i) => i / HOURS);
  const clear = [new Float64Array(HOURS).fill(1)];
  const options = { history: history(values), clear, roof: 0, tableEnd: 24 * 59 };

  it('look back one hour, a day and a week', () => {
    const naive = naiveForecasts(options, 1);
    expect(naive.previousHour![500]).toBe(values[499]);
    expect(naive.sameHourYesterday![500]).toBe(values[476]);
    expect(naive.sameHourLastWeek[500]).toBe(values[332]);
  });

  it('do not use the last hour for a day-ahead forecast', () => {
    expect(Object.keys(naiveForecasts(options, 24)).sort()).toEqual([
      'climatology',
      'sameHourLastWeek',
      'sameHourYesterday',
    ]);
  });

  it('use a month-by-hour table of earlier data, with the nearest month for a missing one', () => {
    const table = naiveForecasts(options, 24).climatology!;
    const january = Array.from({ length: 31 }, (_, day) => values[day * 24 + 7]!);
    expect(table[7]).toBeCloseTo(january.reduce((sum, value) => sum + value, 0) / 31, 12);
    const february = Array.from({ length: 28 }, (_, day) => values[(31 + day) * 24 + 7]!);
    expect(table[24 * 60 + 7]).toBeCloseTo(february.reduce((sum, value) => sum + value, 0) / 28, 12);
  });

  it('carry the clearness of the last sunny hour over the night', () => {
    const sky = Float64Array.from({ length: HOURS }, (_, i) => (i % 24 >= 8 && i % 24 < 16 ? 0.5 : 0));
    const output = sky.map((value) => value * 0.4);
    const naive = naiveForecasts({ ...options, history: history(output), clear: [sky] }, 1);
    expect(naive.clearSkyPersistence![24 + 8]).toBeCloseTo(0.2, 12);
    expect(naive.clearSkyPersistence![24]).toBe(0);
    expect(naive.clearSkyPersistence![8]).toBeCloseTo(0.35, 12);
  });

  it('fall back to the table when the earlier hour is missing', () => {
    const holes = values.map((value, i) => (i === 499 ? Number.NaN : value));
    const naive = naiveForecasts({ ...options, history: history(holes) }, 1);
    expect(naive.previousHour![500]).toBe(naive.climatology![500]);
    expect(naive.sameHourLastWeek[10]).toBe(naive.climatology![10]);
  });
});
