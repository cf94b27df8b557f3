import { expect, it } from 'vitest';
import { createRng } from './rng.ts';
import {
  hazenQuantile,
  mean,
  nearestRankQuantile,
  upperRankQuantile,
  weibullQuantile,
} from './statistics.ts';

const quantiles = (sorted: number[], share: number) => [
  nearestRankQuantile(sorted, share),
  upperRankQuantile(sorted, share),
  weibullQuantile(sorted, share),
  hazenQuantile(sorted, share * 10_000),
];

it.each([
  [0, [9, 9, 9, 9]],
  [0.25, [9, 20, 11.75, 14]],
  [0.5, [20, 40, 30, 30]],
  [0.75, [40, 100, 85, 70]],
  [1, [100, 100, 100, 100]],
])('distinguishes the quantile definitions at %f', (share, expected) => {
  expect(quantiles([9, 20, 40, 100], share)).toEqual(expected);
});

it('computes the mean, and NaN for an empty sample', () => {
  expect(mean([9, 20, 40, 100])).toBe(42.25);
  for (const value of [mean([]), ...quantiles([], 0.5)]) expect(value).toBeNaN();
});

it('matches the counting definition of the rank quantiles on unsorted samples with ties', () => {
  const rng = createRng(1n);
  for (let run = 0; run < 200; run++) {
    const values = Object.freeze(Array.from({ length: 1 + rng.below(20) }, () => rng.below(30) - 15));
    const share = rng.below(8) / 8;
    const cdf = (x: number) => values.filter((value) => value <= x).length / values.length;
    expect(nearestRankQuantile(values, share)).toBe(Math.min(...values.filter((x) => cdf(x) >= share)));
    expect(upperRankQuantile(values, share)).toBe(Math.min(...values.filter((x) => cdf(x) > share)));
  }
});
