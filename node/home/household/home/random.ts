import type { Rng } from '../../../platform/util/rng.ts';

/** A factor with mean 1 from a standard normal `z`; `sigma` is the deviation of its logarithm. */
export const logNormal = (sigma: number, z: number): number => Math.exp(sigma * z - (sigma * sigma) / 2);

/** Poisson count by multiplication of uniforms (Knuth); `mean` >= 0 stays far below 700. */
export function poisson(rng: Rng, mean: number): number {
  const limit = Math.exp(-mean);
  let count = 0;
  for (let product = rng.next(); product > limit; product *= rng.next()) count++;
  return count;
}

/** Deviation of the sum of four uniform bytes. */
const FOUR_BYTES_SIGMA = Math.sqrt((4 * (256 ** 2 - 1)) / 12);

/**
 * Fills `into` with roughly normal draws of mean 0 and variance 1, each the sum of the four bytes of one xorshift32 number
 * (Marsaglia 2003): a tenth of the cost of `gaussian`, for noise that is drawn by the minute. |z| <= 3.46.
 */
export function fillNoise(into: Float64Array, seed: number): void {
  let x = seed | 1;
  for (let i = 0; i < into.length; i++) {
    x ^= x << 13;
    x ^= x >>> 17;
    x ^= x << 5;
    const bytes = (x & 255) + ((x >>> 8) & 255) + ((x >>> 16) & 255) + (x >>> 24);
    into[i] = (bytes - 510) / FOUR_BYTES_SIGMA;
  }
}
