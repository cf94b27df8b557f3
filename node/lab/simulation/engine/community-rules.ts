/** Market rules of a simulated community, drawn from its seed. */
import { currencyScale } from '../../../chain/protocol/currency-scale.ts';
import { findPreset } from '../../../chain/protocol/presets/presets.ts';
import type { Params, Policy } from '../../../chain/protocol/types.ts';
import { createRng, deriveSeed } from '../../../platform/util/rng.ts';
import { LARGEST_SCALE, withRandomLocalTerms, withRandomPricing, withSwingingPrices } from './local-terms.ts';
import { withRandomSharing } from './sharing-terms.ts';

/** Market settings derived from a community's seed. */
interface Rules {
  readonly params: Partial<Params>;
  readonly policy: Policy;
  readonly hasFeeder: boolean;
  /** Households join, and the regulator acts occasionally. */
  readonly isRegulated: boolean;
  /** After one in this many readings, a meter fails for several steps; absent: never. */
  readonly outageOneIn?: number;
}

export const PRESET = findPreset('demo', 5)!;
const PLAIN: Rules = { params: {}, policy: PRESET.policy, hasFeeder: false, isRegulated: false };

export interface RulesOptions {
  seed: bigint;
  members: number;
  params?: Partial<Params>;
  /** Protocol version of the genesis; default 5. */
  version?: 5 | 6 | 7;
  /** The chain will move from version 5 to 6. */
  upgrades?: boolean;
  /** From this step on, the regulator schedules version 7. */
  scheduleAtStep?: number | null;
  /** Version 7 only: the currency is small, and the regulator books the largest amounts that it allows. */
  largePostings?: boolean;
}

/** Version 6 draws from its own random stream, so version 5 communities keep their traces. */
export function rulesOf(options: RulesOptions): Rules {
  const { seed, members, params, version = 5, upgrades, largePostings = false } = options;
  if (params === undefined) return PLAIN;
  const rules = drawRules(seed, params);
  if (version === 5 && !upgrades) return rules;

  const rng = createRng(deriveSeed(seed, 'rules of version 6'));
  const localRng = createRng(deriveSeed(seed, 'local terms'));
  const tiers = [1, 3].map((threshold) => ({ threshold, factorBps: 10_001 + rng.below(3000) }));
  const policy = { ...rules.policy, bonusTiers: tiers, penaltyTiers: tiers };

  const withTerms = () => {
    const shared = withRandomSharing(rng, policy, members);
    const local = withRandomLocalTerms(localRng, shared, PRESET.params.calendarStartMs);
    return version === 7 ? withRandomPricing(localRng, withSwingingPrices(localRng, local)) : local;
  };

  const stepNominalMs = PRESET.params.stepNominalMs * [1, 6, 12][rng.below(3)]!;
  let terms = version === 5 ? policy : withTerms();
  while (largePostings && version === 7 && currencyScale(terms.tariff) < LARGEST_SCALE) terms = withTerms();

  return {
    ...rules,
    // Low tiers, short days and a short true-up period let a brief run reach penalties, refunds and long outages.
    params: {
      ...rules.params,
      stepNominalMs,
      trueUpMs: 2 * (params.stepMs ?? PRESET.params.stepMs),
    },
    policy: terms,
    isRegulated: largePostings || rules.isRegulated || rng.below(2) === 0,
    outageOneIn: 12 * members,
  };
}

function drawRules(seed: bigint, given: Partial<Params>): Rules {
  const rng = createRng(deriveSeed(seed, 'rules of the market'));
  const oneIn = (n: number) => rng.below(n) === 0;
  const isSealed = oneIn(4);
  const spacingMs = given.spacingMs ?? PRESET.params.spacingMs;

  const bands = [
    { weekdays: 31, fromMinute: 480, untilMinute: 1140, energyMicroEurPerKwh: 150_000 },
    { weekdays: 127, fromMinute: 0, untilMinute: 480, energyMicroEurPerKwh: 90_000 },
  ];
  const tariff = {
    bands,
    networkMicroEurPerKwh: 9000,
    leviesMicroEurPerKwh: 4000,
    vatBps: 1000,
    feedInMicroEurPerKwh: 80_000,
    sharedMicroEurPerKwh: 5000,
  };

  const objective = oneIn(2) ? PRESET.policy.objective : rng.below(5);
  return {
    params: {
      clearingRule: oneIn(2) ? PRESET.params.clearingRule : rng.below(4),
      thinMarketMembers: oneIn(4) ? 2 + rng.below(2) : 0,
      sealedOrders: isSealed,
      ...(isSealed ? { revealWindowMs: 6 * spacingMs, depositNanoEur: 1_000_000n } : {}),
    },
    policy: { ...PRESET.policy, objective, ...(oneIn(3) ? { tariff } : {}) },
    hasFeeder: oneIn(3),
    isRegulated: oneIn(3),
  };
}
