/** Ridge regression per hour of the day from running moments: a day more of history costs one pass over that day. */
import { assert } from '../../../platform/util/errors.ts';
import { factor, solveFactored } from '../matrix.ts';

const HOURS = 24;

/**
 * Solves `(A + lambda * trace(A) / n * I) x = b` for a symmetric positive semidefinite `A` (row major, n x n) by Cholesky
 * factorisation (Golub and Van Loan, "Matrix Computations", 4.2). Overwrites `a`; `lambda` > 0 unless A is regular.
 */
export function solveRidge(a: Float64Array, b: Float64Array, lambda: number): Float64Array {
  const n = b.length;
  assert(a.length === n * n, 'a square matrix of the size of the right side');
  let trace = 0;
  for (let i = 0; i < n; i++) trace += a[i * n + i]!;
  const ridge = Math.max((lambda * trace) / n, 1e-12);
  for (let i = 0; i < n; i++) a[i * n + i]! += ridge;
  factor(a, n);
  const x = Float64Array.from(b);
  solveFactored(a, n, n, x);
  return x;
}

/** A training sample for one hour. */
export interface HourSample {
  /** 0..23 */
  readonly hour: number;
  /** Inputs; the first is 1. */
  readonly inputs: Float64Array;
  /** Clear-sky output, > 0; the model is linear in `inputs` times this. */
  readonly clear: number;
  /** Output beyond `clear` times the sample's base clearness. */
  readonly excess: number;
}

export interface HourlyRidge {
  add(sample: HourSample): void;
  /**
   * Coefficients per hour of the day, such that excess = clear * sum(coefficient * input); null where no sample is near.
   * An hour learns from its neighbours too. Inputs are standardised over all samples before the penalty.
   */
  fit(): readonly (Float64Array | null)[];
}

export interface HourlyRidgeOptions {
  readonly inputs: number;
  /** Penalty as a share of the mean diagonal of the moment matrix. */
  readonly lambda: number;
  /** Number of hours before and after an hour whose samples it also uses. */
  readonly neighbours: number;
}

/** Sums over the samples of one hour. */
interface Moments {
  readonly products: Float64Array;
  readonly rights: Float64Array;
  count: number;
}

export function createHourlyRidge({ inputs: n, lambda, neighbours }: HourlyRidgeOptions): HourlyRidge {
  const noMoments = (): Moments => ({
    products: new Float64Array(n * n),
    rights: new Float64Array(n),
    count: 0,
  });
  const moments = Array.from({ length: HOURS }, noMoments);
  const sums = new Float64Array(n);
  const squares = new Float64Array(n);
  let count = 0;

  /** Mean and standard deviation of each input; the constant is not standardised. */
  const spread = () => {
    const mean = new Float64Array(n);
    const deviation = new Float64Array(n).fill(1);
    for (let k = 1; k < n; k++) {
      mean[k] = sums[k]! / count;
      deviation[k] = Math.sqrt(Math.max(squares[k]! / count - mean[k]! ** 2, 0)) + 1e-9;
    }
    return { mean, deviation };
  };

  const sumsAround = (hour: number): Moments => {
    const total = noMoments();
    for (let h = Math.max(0, hour - neighbours); h <= Math.min(HOURS - 1, hour + neighbours); h++) {
      const own = moments[h]!;
      if (own.count === 0) continue;

      total.count += own.count;
      for (let i = 0; i < n * n; i++) total.products[i]! += own.products[i]!;
      for (let i = 0; i < n; i++) total.rights[i]! += own.rights[i]!;
    }
    return total;
  };

  const fitHour = (
    { products: g, rights: r, count: samples }: Moments,
    { mean, deviation }: ReturnType<typeof spread>,
  ): Float64Array | null => {
    if (samples === 0) return null;

    const scaled = new Float64Array(n * n);
    for (let i = 0; i < n; i++) {
      for (let j = 0; j < n; j++) {
        const mi = mean[i]!;
        const mj = mean[j]!;
        const centred = g[i * n + j]! - mi * g[j]! - mj * g[i]! + mi * mj * g[0]!;
        scaled[i * n + j] = centred / (deviation[i]! * deviation[j]!);
      }
    }

    const right = r.map((value, i) => (value - mean[i]! * r[0]!) / deviation[i]!);
    const weights = solveRidge(scaled, right, lambda);
    const coefficients = weights.map((weight, i) => weight / deviation[i]!);
    for (let i = 1; i < n; i++) coefficients[0]! -= coefficients[i]! * mean[i]!;
    return coefficients;
  };

  return {
    add({ hour, inputs, clear, excess }) {
      const own = moments[hour]!;
      const { products, rights } = own;
      for (let i = 0; i < n; i++) {
        const row = inputs[i]! * clear;
        rights[i]! += row * excess;
        for (let j = 0; j <= i; j++) {
          const product = row * inputs[j]! * clear;
          products[i * n + j]! += product;
          if (j < i) products[j * n + i]! += product;
        }

        sums[i]! += inputs[i]!;
        squares[i]! += inputs[i]! ** 2;
      }

      own.count += 1;
      count += 1;
    },
    fit() {
      if (count === 0) return new Array<null>(HOURS).fill(null);
      const statistics = spread();
      return Array.from({ length: HOURS }, (_, hour) => fitHour(sumsAround(hour), statistics));
    },
  };
}
