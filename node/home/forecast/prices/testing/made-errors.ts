import { createRng } from '../../../../platform/util/rng.ts';

export const HOURS = 24;

/** Biased errors whose size varies by hour and triples halfway through the period. */
export function madeErrors(days: number, seed: bigint): number[][] {
  const rng = createRng(seed);
  return Array.from({ length: days }, (_, day) => {
    const common = rng.next() - 0.5;
    const size = (day > days / 2 ? 3 : 1) * 10;
    return Array.from(
      { length: HOURS },
      (_, hour) => 2 + size * (1 + hour / 12) * (common + rng.next() - 0.5),
    );
  });
}
