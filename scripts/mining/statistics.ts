/** Seeded runs and random generators. */
import { createRng, deriveSeed } from '../../node/platform/util/rng.ts';

/** One value per seed; the label keeps the experiments independent of each other. */
export function overSeeds<T>(label: string, seeds: number, run: (seed: bigint) => T): T[] {
  return Array.from({ length: seeds }, (_, i) => run(deriveSeed(BigInt(i), label)));
}

/** A random generator independent of the world's own. */
export const rngOf = (seed: bigint, label: string) => createRng(deriveSeed(seed, label));
