/** Seeded random choices for drawing plans. */
import { createRng, deriveSeed, type Rng } from '../../../platform/util/rng.ts';

export interface PlanRng {
  readonly rng: Rng;
  chance(probability: number): boolean;
  between(least: number, most: number): number;
  pick<T>(values: readonly T[]): T;
  /** Some of the numbers below n, in order. */
  some(n: number, count: number): number[];
}

export function createPlanRng(seed: bigint, label: string): PlanRng {
  const rng = createRng(deriveSeed(seed, label));
  const random: PlanRng = {
    rng,
    chance: (probability) => rng.next() < probability,
    between: (least, most) => least + rng.next() * (most - least),
    pick: (values) => values[rng.below(values.length)]!,
    some(n, count) {
      const left = Array.from({ length: n }, (_, i) => i);
      const taken: number[] = [];
      while (taken.length < count && left.length > 0) taken.push(...left.splice(rng.below(left.length), 1));
      return taken.sort((a, b) => a - b);
    },
  };
  return random;
}
