import { describe, expect, it } from 'vitest';
import { createRng } from '../../../platform/util/rng.ts';
import { studentT95, summarise, summarisePairs } from './statistics.ts';

describe("the 95 % quantile of Student's t", () => {
  // Fisher and Yates, Statistical Tables, table III; NIST/SEMATECH e-Handbook 1.3.6.7.2.
  it.each([
    [1, 12.706],
    [2, 4.303],
    [3, 3.182],
    [4, 2.776],
    [9, 2.262],
    [10, 2.228],
    [29, 2.045],
    [30, 2.042],
    [60, 2.0],
    [99, 1.984],
    [120, 1.98],
    [1_000, 1.962],
    [100_000, 1.96],
  ])('agrees with the tables at %i degrees of freedom', (degrees, t) => {
    expect(studentT95(degrees).toFixed(3)).toBe(t.toFixed(3));
  });

  it('switches to its series expansion without a jump', () => {
    expect(studentT95(1_000) - studentT95(1_001)).toBeGreaterThan(0);
    expect(studentT95(1_000) - studentT95(1_001)).toBeLessThan(1e-5);
  });

  it('needs at least one degree of freedom', () => {
    expect(() => studentT95(0)).toThrow();
    expect(() => studentT95(1.5)).toThrow();
  });
});

describe('summaries', () => {
  it('give mean, deviation and interval', () => {
    const { mean, standardDeviation, ci95Low, ci95High, count } = summarise([2, 4, 4, 4, 5, 5, 7, 9]);
    expect([count, mean]).toEqual([8, 5]);
    expect(standardDeviation).toBeCloseTo(Math.sqrt(32 / 7), 12);
    const half = (2.364624 * Math.sqrt(32 / 7)) / Math.sqrt(8);
    expect(ci95Low).toBeCloseTo(5 - half, 5);
    expect(ci95High).toBeCloseTo(5 + half, 5);
  });

  it('omit statistics that need more values', () => {
    const none = { standardDeviation: null, ci95Low: null, ci95High: null };
    expect(summarise([])).toEqual({ count: 0, mean: null, ...none });
    expect(summarise([3])).toEqual({ count: 1, mean: 3, ...none });
    expect(summarise([0.1, 0.1, 0.1])).toEqual({
      count: 3,
      mean: 0.1,
      standardDeviation: 0,
      ci95Low: 0.1,
      ci95High: 0.1,
    });
  });

  it('cover the true mean in about 95 % of samples', () => {
    const rng = createRng(11n);
    // Sums of twelve uniforms are close to normal with mean 6.
    const normal = () => Array.from({ length: 12 }, () => rng.next()).reduce((sum, x) => sum + x, 0);
    let covered = 0;
    for (let sample = 0; sample < 2_000; sample++) {
      const { ci95Low, ci95High } = summarise([normal(), normal(), normal(), normal(), normal()]);
      if (ci95Low! <= 6 && ci95High! >= 6) covered++;
    }
    expect(covered / 2_000).toBeGreaterThan(0.935);
    expect(covered / 2_000).toBeLessThan(0.965);
  });

  it('detect a constant difference despite any spread between the pairs', () => {
    const pairs = [1, 100, -50].map((a) => ({ a, b: a + 2 }));
    expect(summarisePairs(pairs)).toEqual({
      count: 3,
      mean: 2,
      standardDeviation: 0,
      ci95Low: 2,
      ci95High: 2,
    });
  });
});
