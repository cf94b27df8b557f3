import { describe, expect, it } from 'vitest';
import { createRng } from '../../../platform/util/rng.ts';
import { createHourlyRidge, solveRidge } from './ridge.ts';

describe('solveRidge', () => {
  it('solves a regular system with zero penalty', () => {
    const a = Float64Array.from([4, 2, 0, 2, 5, 1, 0, 1, 3]);
    const x = solveRidge(a, Float64Array.from([8, 15, 11]), 0);
    [1, 2, 3].forEach((expected, i) => void expect(x[i]).toBeCloseTo(expected, 9));
  });

  it('splits the weight between two equal columns', () => {
    const x = solveRidge(Float64Array.from([1, 1, 1, 1]), Float64Array.from([2, 2]), 1e-6);
    expect(x[0]).toBeCloseTo(1, 4);
    expect(x[1]).toBeCloseTo(1, 4);
  });

  it('shrinks towards zero as the penalty grows', () => {
    const solve = (lambda: number) => solveRidge(Float64Array.from([1]), Float64Array.from([1]), lambda)[0]!;
    expect(solve(0.5)).toBeCloseTo(1 / 1.5, 9);
    expect(solve(9)).toBeCloseTo(0.1, 9);
  });

  it('refuses a matrix of another size', () => {
    expect(() => solveRidge(new Float64Array(3), new Float64Array(2), 1)).toThrow('square');
  });
});

describe('createHourlyRidge', () => {
  const rng = createRng(3n);
  const sample = (hour: number, slope: number) => {
    const x = rng.next();
    const clear = 0.2 + rng.next();
    return { hour, inputs: Float64Array.of(1, x), clear, excess: clear * (0.3 + slope * x) };
  };

  it('recovers the linear function for hours with nearby samples', () => {
    const ridge = createHourlyRidge({ inputs: 2, lambda: 1e-9, neighbours: 1 });
    for (let i = 0; i < 200; i++) ridge.add(sample(12, 0.5));
    const fit = ridge.fit();
    for (const hour of [11, 12, 13]) {
      expect(fit[hour]![0]).toBeCloseTo(0.3, 6);
      expect(fit[hour]![1]).toBeCloseTo(0.5, 6);
    }
    expect(fit[10]).toBeNull();
    expect(fit[14]).toBeNull();
  });

  it('mixes an hour with its neighbours only', () => {
    const ridge = createHourlyRidge({ inputs: 2, lambda: 1e-9, neighbours: 1 });
    for (let i = 0; i < 300; i++)
      for (const hour of [8, 9, 10]) ridge.add(sample(hour, hour === 10 ? 0.8 : 0.2));
    const fit = ridge.fit();
    expect(fit[8]![1]).toBeCloseTo(0.2, 6);
    expect(fit[9]![1]).toBeGreaterThan(0.3);
    expect(fit[9]![1]).toBeLessThan(0.5);
    expect(fit[11]![1]).toBeCloseTo(0.8, 6);
  });

  it('has no estimate without samples, and tolerates constant inputs', () => {
    const ridge = createHourlyRidge({ inputs: 2, lambda: 0.01, neighbours: 2 });
    expect(ridge.fit()).toEqual(new Array(24).fill(null));
    for (let i = 0; i < 5; i++) ridge.add({ hour: 6, inputs: Float64Array.of(1, 7), clear: 1, excess: 0.5 });
    const [constant, weight] = ridge.fit()[6]!;
    expect(constant! + 7 * weight!).toBeCloseTo(0.5, 1);
  });
});
