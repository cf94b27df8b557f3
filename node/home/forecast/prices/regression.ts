/** Linear models from sums of products: ridge and LASSO share one matrix for all outputs. */
import { dot, factor, solveFactored } from '../matrix.ts';

/** Sums of products of rows (1, features, outputs); rows are added one by one. */
export interface Moments {
  readonly width: number;
  /** Upper triangle, row by row. */
  readonly sums: Float64Array;
}

export function createMoments(width: number): Moments {
  return { width, sums: new Float64Array(width * width) };
}

/** Adds the row that begins at `at`; its first number is 1. */
export function addRow({ width, sums }: Moments, rows: Float64Array, at: number): void {
  for (let i = 0; i < width; i++) {
    const value = rows[at + i]!;
    if (value === 0) continue;
    const row = i * width;
    for (let j = i; j < width; j++) sums[row + j] = sums[row + j]! + value * rows[at + j]!;
  }
}

export function copyMoments({ width, sums }: Moments): Moments {
  return { width, sums: sums.slice() };
}

/**
 * Means, standard deviations and correlations of a window's columns, features first, then outputs. A model uses a
 * prefix of the columns. A constant column has deviation 0 and is ignored.
 */
export interface Correlations {
  readonly count: number;
  readonly columns: number;
  readonly means: Float64Array;
  readonly deviations: Float64Array;
  /** Columns x columns, symmetric, full. */
  readonly among: Float64Array;
}

const MIN_DEVIATION = 1e-9;

export function correlationsOf({ width, sums }: Moments): Correlations {
  const columns = width - 1;
  const count = sums[0]!;

  const means = new Float64Array(columns);
  const deviations = new Float64Array(columns);
  for (let i = 0; i < columns; i++) {
    const mean = sums[i + 1]! / count;
    const variance = sums[(i + 1) * width + i + 1]! / count - mean * mean;
    const deviation = Math.sqrt(Math.max(variance, 0));
    means[i] = mean;
    deviations[i] = deviation < MIN_DEVIATION ? 0 : deviation;
  }

  const among = new Float64Array(columns * columns);
  for (let i = 0; i < columns; i++) {
    if (deviations[i] === 0) continue;
    const row = (i + 1) * width + 1;
    const scale = 1 / (count * deviations[i]!);
    const mean = means[i]! / deviations[i]!;
    for (let j = i; j < columns; j++) {
      if (deviations[j] === 0) continue;
      const value = (sums[row + j]! * scale - mean * means[j]!) / deviations[j]!;
      among[i * columns + j] = value;
      among[j * columns + i] = value;
    }
  }

  return { count, columns, means, deviations, among };
}

/** Z-scores of the first `used` columns of a row; constant columns become 0. */
export function standardised(c: Correlations, rows: Float64Array, at: number, used: number): Float64Array {
  const z = new Float64Array(used);
  for (let i = 0; i < used; i++) {
    if (c.deviations[i] !== 0) z[i] = (rows[at + i]! - c.means[i]!) / c.deviations[i]!;
  }
  return z;
}

/** Converts a z-score of an output column to a forecast. */
const fromShare = (c: Correlations, output: number, share: number): number =>
  c.means[output]! + c.deviations[output]! * share;

/** The ridge's factored matrix over the first `used` columns. */
export function factorRidge(c: Correlations, used: number, penalty: number): Float64Array {
  const matrix = new Float64Array(used * used);
  for (let i = 0; i < used; i++) {
    const from = i * c.columns;
    matrix.set(c.among.subarray(from, from + i + 1), i * used);
    matrix[i * used + i]! += penalty + (c.deviations[i] === 0 ? 1 : 0);
  }
  factor(matrix, used);
  return matrix;
}

/**
 * Ridge forecasts of output columns from the first `z.length` columns, standardised: y = z' (C + penalty I)^-1 c, for which
 * one linear system is solved whatever the number of outputs. `lower` is a factor over `size` >= z.length columns.
 */
export function ridgeForecast(
  c: Correlations,
  lower: { readonly matrix: Float64Array; readonly size: number },
  z: Float64Array,
  outputs: readonly number[],
): number[] {
  const weights = z.slice();
  solveFactored(lower.matrix, lower.size, z.length, weights);
  return outputs.map((output) =>
    fromShare(c, output, dot(c.among, output * c.columns, weights, 0, z.length)),
  );
}

/** Convergence tolerance: the largest coefficient change in a sweep. */
const TOLERANCE = 1e-3;
const MAX_SWEEPS = 60;
const PATH_STEPS = 25;
const PATH_END = 1e-3;
/** The path search stops when Akaike's criterion exceeds its best value by this much. */
const PATIENCE = 20;

/** Coefficients of one output over the first columns: minimises 1/2 b'Cb - c'b + penalty |b|_1. */
export interface Lasso {
  readonly output: number;
  readonly penalty: number;
  readonly coefficients: Float64Array;
}

/** One pass of coordinate descent (Friedman, Hastie, Tibshirani 2010); `gradient` is c - Cb. Returns the largest move. */
function sweep(
  c: Correlations,
  penalty: number,
  b: Float64Array,
  gradient: Float64Array,
  all: boolean,
): number {
  const { among, columns } = c;
  const used = b.length;
  let largest = 0;

  for (let j = 0; j < used; j++) {
    const old = b[j]!;
    if (!all && old === 0) continue;

    const pull = gradient[j]! + old;
    const updated = pull > penalty ? pull - penalty : pull < -penalty ? pull + penalty : 0;
    const move = updated - old;
    if (move === 0) continue;

    b[j] = updated;
    const row = j * columns;
    for (let i = 0; i < used; i++) gradient[i] = gradient[i]! - among[row + i]! * move;
    largest = Math.max(largest, Math.abs(move));
  }

  return largest;
}

function descend(c: Correlations, penalty: number, b: Float64Array, gradient: Float64Array): void {
  for (let round = 0; round < MAX_SWEEPS; round++) {
    if (sweep(c, penalty, b, gradient, true) < TOLERANCE) return;
    for (let inner = 0; inner < MAX_SWEEPS; inner++) {
      if (sweep(c, penalty, b, gradient, false) < TOLERANCE) break;
    }
  }
}

const correlationsWith = (c: Correlations, output: number, used: number): Float64Array =>
  c.among.slice(output * c.columns, output * c.columns + used);

/** The fit along a path of falling penalties with the least Akaike criterion, n log(residual share) + 2 non-zero. */
export function lassoByAkaike(c: Correlations, output: number, used: number): Lasso {
  const target = correlationsWith(c, output, used);
  const gradient = target.slice();
  const b = new Float64Array(used);

  const largest = target.reduce((max, value) => Math.max(max, Math.abs(value)), 0);
  let best: Lasso = { output, penalty: largest, coefficients: b.slice() };
  let bestCriterion = 0;

  for (let step = 1; step <= PATH_STEPS; step++) {
    const penalty = largest * PATH_END ** (step / PATH_STEPS);
    descend(c, penalty, b, gradient);

    let explained = 0;
    let nonZero = 0;
    for (let i = 0; i < used; i++) {
      if (b[i] === 0) continue;
      explained += b[i]! * (target[i]! + gradient[i]!);
      nonZero += 1;
    }

    const criterion = c.count * Math.log(Math.max(1 - explained, 1e-9)) + 2 * nonZero;
    if (criterion < bestCriterion) {
      bestCriterion = criterion;
      best = { output, penalty, coefficients: b.slice() };
    } else if (criterion > bestCriterion + PATIENCE || nonZero > 0.8 * c.count) break;
  }

  return best;
}

/** Refits with the same penalty, warm-started from an older fit. */
export function lassoFrom(c: Correlations, older: Lasso): Lasso {
  const coefficients = older.coefficients.slice();
  const used = coefficients.length;
  const gradient = correlationsWith(c, older.output, used);

  for (let j = 0; j < used; j++) {
    const value = coefficients[j]!;
    if (value === 0) continue;
    const row = j * c.columns;
    for (let i = 0; i < used; i++) gradient[i] = gradient[i]! - c.among[row + i]! * value;
  }

  descend(c, older.penalty, coefficients, gradient);
  return { ...older, coefficients };
}

/** The forecast of a fit's output from standardised columns. */
export function lassoForecast(c: Correlations, { output, coefficients }: Lasso, z: Float64Array): number {
  return fromShare(c, output, dot(coefficients, 0, z, 0, coefficients.length));
}
