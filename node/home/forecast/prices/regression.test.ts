import { describe, expect, it } from 'vitest';
import { createRng } from '../../../platform/util/rng.ts';
import { factor, factorRow, solveFactored } from '../matrix.ts';
import {
  addRow,
  correlationsOf,
  createMoments,
  factorRidge,
  lassoByAkaike,
  lassoForecast,
  lassoFrom,
  ridgeForecast,
  standardised,
} from './regression.ts';

/** A symmetric positive matrix. */
function madeMatrix(size: number, seed: bigint): Float64Array {
  const rng = createRng(seed);
  const root = Float64Array.from({ length: size * size }, () => rng.next() - 0.5);
  const matrix = new Float64Array(size * size);
  for (let i = 0; i < size; i++) {
    for (let j = 0; j < size; j++) {
      for (let k = 0; k < size; k++) matrix[i * size + j]! += root[i * size + k]! * root[j * size + k]!;
    }
    matrix[i * size + i]! += 0.1;
  }
  return matrix;
}

describe('factor', () => {
  it.each([1, 2, 3, 4, 5, 7, 8, 13, 30])('solves systems of %i', (size) => {
    const matrix = madeMatrix(size, BigInt(size));
    const truth = Float64Array.from({ length: size }, (_, i) => i - 1.5);
    const b = new Float64Array(size);
    for (let i = 0; i < size; i++) for (let j = 0; j < size; j++) b[i]! += matrix[i * size + j]! * truth[j]!;
    const byRows = matrix.slice();
    factor(matrix, size);
    for (let i = 0; i < size; i++) factorRow(byRows, size, i);
    for (let i = 0; i < size; i++) {
      for (let j = 0; j <= i; j++) expect(byRows[i * size + j]).toBeCloseTo(matrix[i * size + j]!, 10);
    }
    solveFactored(matrix, size, size, b);
    b.forEach((value, i) => {
      expect(value).toBeCloseTo(truth[i]!, 6);
    });
  });

  it('factors the first rows of a larger buffer', () => {
    const small = madeMatrix(6, 9n);
    const room = new Float64Array(100);
    for (let i = 0; i < 6; i++) room.set(small.subarray(i * 6, i * 6 + 6), i * 10);
    factor(room, 10, 6);
    factor(small, 6);
    expect(room[5 * 10 + 4]).toBeCloseTo(small[5 * 6 + 4]!, 12);
  });
});

const FEATURES = 6;

/** y0 = 3 + 2 x0 - x1, y1 = noise; the feature x5 never changes. */
function madeMoments(rows: number, seed = 1n) {
  const rng = createRng(seed);
  const width = 1 + FEATURES + 2;
  const all = new Float64Array(rows * width);
  const moments = createMoments(width);
  for (let i = 0; i < rows; i++) {
    const x = Array.from({ length: FEATURES }, (_, k) => (k === 5 ? 4 : 10 * (rng.next() - 0.5) + k));
    const y0 = 3 + 2 * x[0]! - x[1]! + 0.01 * (rng.next() - 0.5);
    all.set([1, ...x, y0, rng.next()], i * width);
    addRow(moments, all, i * width);
  }
  return { c: correlationsOf(moments), all };
}

describe('regressions', () => {
  const { c, all } = madeMoments(200);
  const truth = all[1 + FEATURES]!;

  it('recovers a linear function by ridge and by LASSO', () => {
    const z = standardised(c, all, 1, FEATURES);
    const lower = { matrix: factorRidge(c, FEATURES, 1e-6), size: FEATURES };
    expect(ridgeForecast(c, lower, z, [FEATURES])[0]).toBeCloseTo(truth, 1);
    const lasso = lassoByAkaike(c, FEATURES, FEATURES);
    expect(lassoForecast(c, lasso, z)).toBeCloseTo(truth, 1);
    expect(Array.from(lasso.coefficients.subarray(2), Math.abs).every((value) => value < 0.01)).toBe(true);
    expect(lasso.coefficients[5]).toBe(0);
  });

  it('shrinks towards the mean as the penalty grows', () => {
    const z = standardised(c, all, 1, FEATURES);
    const far = (penalty: number) => {
      const lower = { matrix: factorRidge(c, FEATURES, penalty), size: FEATURES };
      return Math.abs(ridgeForecast(c, lower, z, [FEATURES])[0]! - c.means[FEATURES]!);
    };
    expect(far(1)).toBeLessThan(far(0.1));
    expect(far(1e9)).toBeLessThan(1e-6);
  });

  it('fulfils the optimality conditions of LASSO, from any start', () => {
    const older = { ...lassoByAkaike(c, FEATURES, FEATURES), penalty: 0.05 };
    for (const start of [older, { ...older, coefficients: new Float64Array(FEATURES).fill(0.3) }]) {
      const { coefficients } = lassoFrom(c, start);
      for (let j = 0; j < 5; j++) {
        let gradient = c.among[FEATURES * c.columns + j]!;
        for (let k = 0; k < FEATURES; k++) gradient -= c.among[j * c.columns + k]! * coefficients[k]!;
        if (coefficients[j] === 0) expect(Math.abs(gradient)).toBeLessThan(0.05 + 2e-3);
        else expect(Math.abs(gradient - 0.05 * Math.sign(coefficients[j]!))).toBeLessThan(2e-3);
      }
    }
  });

  it('finds nothing in noise', () => {
    const lasso = lassoByAkaike(c, FEATURES + 1, FEATURES);
    expect(lasso.coefficients.filter((value) => value !== 0).length).toBeLessThanOrEqual(2);
  });

  it('uses the first columns only', () => {
    const z = standardised(c, all, 1, 1);
    expect(z).toHaveLength(1);
    expect(lassoByAkaike(c, FEATURES, 1).coefficients).toHaveLength(1);
  });
});
