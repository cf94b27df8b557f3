import { factor, factorRow, solveFactored } from '../matrix.ts';

/** A window of days with a factored similarity matrix; days can be appended. */
export interface KernelWindow {
  /** Appends a day, given its similarity to each existing day. Adds one row to the factor without refactoring. */
  add(similarities: Float64Array): void;
  /** Weights of the window's days in the forecast of a day with these similarities: forecast = sum of weight x output. */
  weights(similarities: Float64Array): Float64Array;
}

/**
 * Kernel ridge regression (the mean of a Gaussian process; Rasmussen and Williams 2006, chapter 2) for any number of
 * outputs. `capacity` is the maximum number of days and `noise` the ridge on the diagonal. `similarity` compares two of
 * the first `count` days; a day's similarity to itself is 1.
 */
export function createKernelWindow(
  size: { readonly count: number; readonly capacity: number },
  noise: number,
  similarity: (i: number, j: number) => number,
): KernelWindow {
  const { capacity } = size;
  let { count } = size;
  const lower = new Float64Array(capacity * capacity);

  for (let i = 0; i < count; i++) {
    for (let j = 0; j < i; j++) lower[i * capacity + j] = similarity(i, j);
    lower[i * capacity + i] = 1 + noise;
  }
  factor(lower, capacity, count);

  return {
    add(similarities) {
      lower.set(similarities.subarray(0, count), count * capacity);
      lower[count * capacity + count] = 1 + noise;
      factorRow(lower, capacity, count);
      count += 1;
    },
    weights(similarities) {
      const weights = similarities.slice(0, count);
      solveFactored(lower, capacity, count, weights);
      return weights;
    },
  };
}
