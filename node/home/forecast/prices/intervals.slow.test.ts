import { describe, expect, it } from 'vitest';
import { createIntervals } from './intervals.ts';
import { madeErrors } from './testing/made-errors.ts';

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
});
