import { describe, expect, it } from 'vitest';
import { createRng } from '../../../platform/util/rng.ts';
import { createIntervals } from './intervals.ts';
import { LEVELS } from './metrics.ts';

const HOURS = 24;

/** Biased errors whose size varies by hour and triples halfway through the period. */
function madeErrors(days: number, seed: bigint): number[][] {
  const rng = createRng(seed);
  return Array.from({ length: days }, (_, day) => {
    const common = rng.next() - 0.5;
    const size = (day > days / 2 ? 3 : 1) * 10;
    return Array.from(
      { length: HOURS },
      (_, hour) => 2 + size * (1 + hour / 12) * (common + rng.next() - 0.5),
    );
  });
}

describe('createIntervals', () => {
  it('covers 80 % although errors grow, differ by hour and are biased', () => {
    const intervals = createIntervals();
    let [covered, count, middle] = [0, 0, 0];
    madeErrors(500, 3n).forEach((errors, day) => {
      if (day >= 91) {
        errors.forEach((error, hour) => {
          const bounds = intervals.quantiles(hour, 0);
          if (error >= bounds[0]! && error <= bounds.at(-1)!) covered += 1;
          if (error <= bounds[4]!) middle += 1;
          count += 1;
        });
      }
      intervals.observe(errors);
    });
    expect(Math.abs(covered / count - 0.8)).toBeLessThan(0.02);
    expect(Math.abs(middle / count - 0.5)).toBeLessThan(0.05);
  });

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
