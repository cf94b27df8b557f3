import type { ResponsePolicy } from '../../../studies/objectives/response.ts';

/** The Prosumers project's tiers. */
export const TEST_POLICY: ResponsePolicy = {
  patience: 0.5,
  objective: 1,
  aggregatorFeeBps: 500,
  bonusTiers: [
    { threshold: 1, factorBps: 10_200 },
    { threshold: 5, factorBps: 10_500 },
    { threshold: 10, factorBps: 11_000 },
  ],
  penaltyTiers: [
    { threshold: 5, factorBps: 10_500 },
    { threshold: 10, factorBps: 11_000 },
  ],
};
