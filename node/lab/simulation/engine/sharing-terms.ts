/** Random sharing terms for simulated communities. */
import type { Policy } from '../../../chain/protocol/types.ts';
import { pick, type Rng } from '../../../platform/util/rng.ts';

/** Adds valid terms with any key. One policy in six gets none, so that the defaults apply. */
export function withRandomSharing(rng: Rng, policy: Policy, members: number): Policy {
  if (rng.below(6) === 0) return policy;

  // The list may be shorter or longer than the membership, and some shares are 0.
  const weights = [1, ...Array.from({ length: rng.below(members + 1) }, () => rng.below(4))];
  const unitBps = pick(rng, [7001, 10_000]) / weights.reduce((sum, weight) => sum + weight);

  const sharing = {
    key: rng.below(3),
    sharesBps: weights.map((weight) => Math.floor(weight * unitBps)),
    networkMicroEurPerKwh: pick(rng, [0, 1001, 3000, 60_000]),
    leviesMicroEurPerKwh: pick(rng, [0, 333]),
    vatBps: pick(rng, [0, 2200]),
    lossProtection: rng.below(3) > 0,
    fundReserveNanoEur: pick(rng, [0n, 1_000_000n, 500_000_000n]),
  };
  return { ...policy, tariff: { ...policy.tariff, sharing } };
}
