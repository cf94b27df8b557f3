import type { Policy } from '../../protocol/types.ts';
import { BPS_ONE } from '../../protocol/units.ts';

type Tier = Policy['bonusTiers'][number];

/** Factor of the highest threshold that the count has reached; 1.00 if none. The first of equal thresholds wins. */
export function tierFactorBps(tiers: readonly Tier[], count: number): number {
  let best: Tier = { threshold: -1, factorBps: BPS_ONE };
  for (const tier of tiers) if (count >= tier.threshold && tier.threshold > best.threshold) best = tier;
  return best.factorBps;
}
