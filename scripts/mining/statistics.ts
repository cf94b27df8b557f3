/** Statistics over many seeds. */
import { createRng, deriveSeed } from '../../node/platform/util/rng.ts';
import { mean, upperRankQuantile } from '../../node/platform/util/statistics.ts';

export interface Summary {
  mean: number;
  /** Standard error of the mean. */
  error: number;
  median: number;
  p95: number;
}

/** Requires at least one value. */
export function summarise(values: readonly number[]): Summary {
  const average = mean(values);
  const variance =
    values.reduce((sum, value) => sum + (value - average) ** 2, 0) / Math.max(1, values.length - 1);
  return {
    mean: average,
    error: Math.sqrt(variance / values.length),
    median: upperRankQuantile(values, 0.5),
    p95: upperRankQuantile(values, 0.95),
  };
}

/** One value per seed; the label keeps the cells of a table independent of each other. */
export function overSeeds<T>(label: string, seeds: number, run: (seed: bigint) => T): T[] {
  return Array.from({ length: seeds }, (_, i) => run(deriveSeed(BigInt(i), label)));
}

/** A random generator independent of the world's own. */
export const rngOf = (seed: bigint, label: string) => createRng(deriveSeed(seed, label));
