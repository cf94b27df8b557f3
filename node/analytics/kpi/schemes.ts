/** Every scheme on the same community: the chain's rules under policies, rules of others, and the baselines. */

import type { Genesis } from '../../protocol/types.ts';
import { createRng, deriveSeed } from '../../util/rng.ts';
import { BASELINES, type BaselineName } from '../baselines/baselines.ts';
import { communityStepFromOutcome } from '../baselines/to-community-step.ts';
import { welfareNanoEur } from '../baselines/welfare.ts';
import { bestWelfareNanoEur } from './best-welfare.ts';
import { communityCostNanoEur, type MemberBill, memberBills } from './bills.ts';
import type { CommunityStep } from './community-step.ts';
import { type KpiReferences, type KpiTable, kpisOf } from './kpi-table.ts';
import type { PricePair } from './quality-kpis.ts';
import { netLoadsOf, referencesOf, storedAfter } from './references.ts';
import {
  addTradeQuality,
  communityStepOf,
  emptyTradeQuality,
  type SettledStep,
  type TradeQuality,
} from './settled-step.ts';

/** A scheme's outcome for one community. */
export interface SchemeResult {
  readonly kpis: KpiTable;
  readonly quality: TradeQuality;
  readonly bills: readonly MemberBill[];
}

/** What all schemes of a community are measured by. */
export interface Yardstick {
  /** The community's cost with the optimum of the metered net loads. */
  readonly optimumCostNanoEur: bigint;
  /** The community's cost under the reference rule without a policy. */
  readonly referenceCostNanoEur: bigint;
}

/** A baseline over the metered net loads of a run; chance follows from the seed. */
function baselineSteps(
  genesis: Genesis,
  steps: readonly SettledStep[],
  given: { name: BaselineName; seed: bigint },
): { steps: CommunityStep[]; welfare: NonNullable<KpiReferences['welfare']> } {
  const { name, seed } = given;
  const rng = createRng(deriveSeed(seed, `baseline ${name}`));
  let welfare = 0n;
  let optimum = 0n;
  const communitySteps = steps.map((settled) => {
    const input = netLoadsOf(genesis, settled);
    const outcome = BASELINES[name](input, rng);
    welfare += welfareNanoEur(input, outcome.trades);
    optimum += bestWelfareNanoEur(input);
    return communityStepFromOutcome(input, outcome, {
      step: settled.step,
      flows: settled.flows,
      tier: 'auction',
    });
  });
  return { steps: communitySteps, welfare: { welfareNanoEur: welfare, optimumNanoEur: optimum } };
}

export function yardstickOf(genesis: Genesis, reference: readonly SettledStep[]): Yardstick {
  return {
    optimumCostNanoEur: referencesOf(genesis, reference).optimumCostNanoEur,
    referenceCostNanoEur: communityCostNanoEur(reference.map(communityStepOf)),
  };
}

/**
 * A run of the chain's rules, or of a replica. Welfare: trades at the aggregator's prices beside the best trade among the
 * same orders. Price of regulation: what the community pays more than under the reference, fund included.
 */
export function schemeOfRun(
  genesis: Genesis,
  steps: readonly SettledStep[],
  given: { yardstick: Yardstick; priceForecasts?: readonly PricePair[] },
): SchemeResult {
  const { yardstick, priceForecasts = [] } = given;
  const communitySteps = steps.map(communityStepOf);
  const quality = emptyTradeQuality();
  for (const { trades, prices } of steps) addTradeQuality(quality, trades, prices);
  const withPolicyNanoEur = -communityCostNanoEur(communitySteps);
  const kpis = kpisOf(communitySteps, {
    ...referencesOf(genesis, steps),
    priceForecasts,
    optimumCostNanoEur: yardstick.optimumCostNanoEur,
    regulation: { withoutPolicyNanoEur: -yardstick.referenceCostNanoEur, withPolicyNanoEur },
  });
  return { kpis, quality, bills: memberBills(communitySteps) };
}

/** A baseline on the metered net loads of a run. Trades of pools have no price of their own: no quality is stated. */
export function schemeOfBaseline(
  genesis: Genesis,
  reference: readonly SettledStep[],
  given: { name: BaselineName; seed: bigint; yardstick: Yardstick },
): SchemeResult {
  const { steps, welfare } = baselineSteps(genesis, reference, given);
  const { optimumCostNanoEur } = given.yardstick;
  return {
    kpis: kpisOf(steps, { welfare, optimumCostNanoEur, ...storedAfter(reference.at(-1)) }),
    quality: emptyTradeQuality(),
    bills: memberBills(steps),
  };
}
