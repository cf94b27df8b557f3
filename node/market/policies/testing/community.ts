import { SEED_POLICY } from '../../../protocol/presets/seed-policy.ts';
import type { ResponsePolicy } from '../../../studies/objectives/response.ts';

/** The Prosumers project's tiers. */
export const TEST_POLICY: ResponsePolicy = {
  patience: 0.5,
  objective: 1,
  aggregatorFeeBps: 500,
  bonusTiers: SEED_POLICY.bonusTiers,
  penaltyTiers: SEED_POLICY.penaltyTiers,
};
