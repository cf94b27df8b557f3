/** Means over seeds with 95 % confidence intervals. */
import { assert } from '../../../platform/util/errors.ts';
import { sumBy } from '../../../platform/util/sums.ts';

/** A sample; null where too few values leave a figure undefined. */
export interface Summary {
  count: number;
  /** Null without values. */
  mean: number | null;
  /** Sample standard deviation (divisor count - 1); null with fewer than two values. */
  standardDeviation: number | null;
  /** Bounds of the two-sided 95 % confidence interval of the mean; null below two values. */
  ci95Low: number | null;
  ci95High: number | null;
}

/** Above this many degrees of freedom the expansion is exact to 1e-9. */
const EXPANSION_FROM = 1_000;
/** The 0.975 quantile of the normal distribution. */
const NORMAL_975 = 1.959963984540054;

/** P(|T| <= t) for Student's t, in closed form: Abramowitz and Stegun (1964), 26.7.3 (odd) and 26.7.4 (even). */
function centralProbability(t: number, degreesOfFreedom: number): number {
  const theta = Math.atan(t / Math.sqrt(degreesOfFreedom));
  const sin = Math.sin(theta);
  const cos = Math.cos(theta);
  const isOdd = degreesOfFreedom % 2 === 1;
  let term = isOdd ? cos : 1;
  let sum = degreesOfFreedom === 1 ? 0 : term;
  for (let k = isOdd ? 3 : 2; k < degreesOfFreedom; k += 2) {
    term *= ((k - 1) / k) * cos * cos;
    sum += term;
  }
  return isOdd ? (2 / Math.PI) * (theta + sin * sum) : sin * sum;
}

/**
 * The t with P(|T| <= t) = 0.95 for Student's distribution ("Student" 1908, Biometrika 6, 1-25), by bisection; above
 * 1 000 degrees of freedom by the expansion of Abramowitz and Stegun (1964), 26.7.5.
 *
 * @param degreesOfFreedom an integer >= 1
 */
export function studentT95(degreesOfFreedom: number): number {
  assert(
    Number.isInteger(degreesOfFreedom) && degreesOfFreedom >= 1,
    'degrees of freedom are an integer >= 1',
  );
  if (degreesOfFreedom > EXPANSION_FROM) {
    const z = NORMAL_975;
    const first = (z ** 3 + z) / 4;
    const second = (5 * z ** 5 + 16 * z ** 3 + 3 * z) / 96;
    return z + first / degreesOfFreedom + second / degreesOfFreedom ** 2;
  }

  let low = 0;
  let high = 16;
  for (let i = 0; i < 60; i++) {
    const middle = (low + high) / 2;
    if (centralProbability(middle, degreesOfFreedom) < 0.95) low = middle;
    else high = middle;
  }

  return (low + high) / 2;
}

/** Mean, standard deviation and mean +- t s / sqrt(n) of a sample of independent values. */
export function summarise(values: readonly number[]): Summary {
  const count = values.length;
  if (count === 0) {
    return { count, mean: null, standardDeviation: null, ci95Low: null, ci95High: null };
  }

  // Computed relative to the first value, so that equal values have a deviation of exactly 0.
  const first = values[0]!;
  const shift = sumBy(values, (value) => value - first) / count;
  const mean = first + shift;
  if (count === 1) return { count, mean, standardDeviation: null, ci95Low: null, ci95High: null };

  const squares = sumBy(values, (value) => (value - first - shift) ** 2);
  const standardDeviation = Math.sqrt(squares / (count - 1));
  const half = (studentT95(count - 1) * standardDeviation) / Math.sqrt(count);
  return { count, mean, standardDeviation, ci95Low: mean - half, ci95High: mean + half };
}

/**
 * Summary of the differences b - a of paired values (the same seed under two rules): the paired t interval. It is
 * narrower than the two single intervals suggest, because the seed's common effect cancels.
 */
export function summarisePairs(pairs: readonly { a: number; b: number }[]): Summary {
  return summarise(pairs.map(({ a, b }) => b - a));
}
