import { describe, expect, it } from 'vitest';
import { LEVELS, metricsOf, type Scored } from './metrics.ts';

const one = (price: number, point: number, lastWeek: number, spread = 1): Scored => ({
  price,
  point,
  lastWeek,
  quantiles: LEVELS.map((level) => point + spread * (level - 0.5)),
});

describe('metricsOf', () => {
  it('matches values computed by hand', () => {
    const figures = metricsOf([one(10, 12, 6), one(20, 19, 26), one(0, 0, 0)]);
    expect(figures.MAE).toBeCloseTo(1, 12);
    expect(figures.RMSE).toBeCloseTo(Math.sqrt(5 / 3), 12);
    expect(figures.R2).toBeCloseTo(1 - 5 / 200, 12);
    expect(figures.sMAPE).toBeCloseTo((100 * (4 / 22 + 2 / 39)) / 3, 12);
    expect(figures.rMAE).toBeCloseTo(3 / 10, 12);
    expect(figures.width80).toBeCloseTo(0.8, 12);
    expect(figures.coverage80).toBeCloseTo(1 / 3, 12);
  });

  it('counts prices on the bounds as covered, and just outside as not', () => {
    const at = (price: number) => metricsOf([{ ...one(price, 0, 1, 10), price }]).coverage80;
    expect([at(-4), at(4), at(-4.0001), at(4.0001)]).toEqual([1, 1, 0, 0]);
  });

  it('penalises misses above and below by the quantile level', () => {
    const exact = metricsOf([{ price: 5, point: 0, lastWeek: 0, quantiles: LEVELS.map(() => 0) }]);
    expect(exact.pinball).toBeCloseTo(2.5, 12);
    const skewed = metricsOf([
      { price: 1, point: 0, lastWeek: 0, quantiles: LEVELS.map((level) => (level === 0.9 ? 0 : 1)) },
    ]);
    expect(skewed.pinball).toBeCloseTo(0.9 / 9, 12);
  });

  it('gives null for a ratio with a zero denominator', () => {
    const flat = metricsOf([one(5, 6, 5), one(5, 6, 5)]);
    expect([flat.R2, flat.rMAE]).toEqual([null, null]);
  });
});
