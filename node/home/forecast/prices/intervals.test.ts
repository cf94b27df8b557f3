import { describe, expect, it } from 'vitest';
import { createIntervals } from './intervals.ts';
import { LEVELS } from './metrics.ts';
import { HOURS, madeErrors } from './testing/made-errors.ts';

describe('createIntervals', () => {
  it('gives ascending quantiles around the point, wider for hours with larger errors', () => {
    const intervals = createIntervals();
    for (const errors of madeErrors(120, 5n)) intervals.observe(errors);
    const width = (hour: number) => {
      const bounds = intervals.quantiles(hour, 100);
      expect(bounds).toHaveLength(LEVELS.length);
      expect(bounds).toEqual([...bounds].sort((a, b) => a - b));
      return bounds.at(-1)! - bounds[0]!;
    };
    expect(width(23)).toBeGreaterThan(1.5 * width(0));
  });

  it('has no interval at first, and accepts hours that were not traded', () => {
    const intervals = createIntervals();
    expect(intervals.quantiles(3, 50)).toEqual(LEVELS.map(() => 50));
    for (let day = 0; day < 30; day++) {
      intervals.observe(
        Array.from({ length: HOURS }, (_, hour) => (hour === 2 ? Number.NaN : (day % 5) - 2)),
      );
    }
    const bounds = intervals.quantiles(2, 50);
    expect(bounds.every(Number.isFinite)).toBe(true);
    expect(bounds.at(-1)! - bounds[0]!).toBeGreaterThan(1);
  });
});
