/**
 * Measures policies as `simulate run --market-only` does, but in one process. All policies of a seed and date share the
 * drawn homes, their stand-alone flows and the run without a policy.
 */
import { noPayments } from '../../../node/chain/accounting/payments.ts';
import { createBillTotals } from '../../../node/home/analytics/kpi/bills.ts';
import {
  addPayments,
  type CommunityFlows,
  sumUnpaidRewards,
  tallyFlows,
} from '../../../node/home/analytics/kpi/regulation.ts';
import { communityStepOf } from '../../../node/home/analytics/kpi/settled-step.ts';
import type { StandAloneFlow } from '../../../node/home/analytics/kpi/stand-alone.ts';
import { createStoreTally } from '../../../node/home/analytics/kpi/stores.ts';
import type { PolicyChoice } from '../../../node/inputs/community/policy-choice.ts';
import { type StudiedCommunity, studyCommunity } from '../../../node/lab/studies/market/community.ts';
import type { SettledStep } from '../../../node/lab/studies/market/run.ts';
import { runUnderPolicy } from '../../../node/lab/studies/objectives/run.ts';
import { warmUp } from '../../../node/lab/studies/objectives/warm-up.ts';
import { installHasher } from '../../../node/platform/crypto/hasher.ts';
import { sum, sumBigints } from '../../../node/platform/util/sums.ts';

const STEPS_PER_DAY = 24;
const { signal } = new AbortController();

interface Design {
  readonly preset: string;
  readonly seeds: readonly number[];
  readonly dates: readonly string[];
  readonly days: number;
}

export interface Outcome extends CommunityFlows {
  readonly lastDayTradedWh: number;
  readonly savingNanoEur: number;
  readonly leastSavingNanoEur: number;
  readonly rewardsPaidNanoEur: number;
  readonly rewardsDueNanoEur: number;
  readonly bonusesPaidNanoEur: number;
  readonly bonusesDueNanoEur: number;
}

export interface Trial {
  readonly seed: number;
  readonly date: string;
  readonly withPolicy: Outcome;
  readonly withoutPolicy: Outcome;
}

function summarise({ genesis, models }: StudiedCommunity, steps: readonly SettledStep[]): Outcome {
  const payments = noPayments();
  const bills = createBillTotals();
  const stores = createStoreTally(genesis, models);
  for (const step of steps) {
    addPayments(payments, step);
    bills.add(communityStepOf(step));
    stores.add(step);
  }

  const savings = bills
    .result()
    .map(({ member, savingsNanoEur }) =>
      Number(savingsNanoEur + stores.gain(member).storedDifferenceNanoEur),
    );
  const rewardsDue = payments.rewardsNanoEur + sumBigints(steps, sumUnpaidRewards);
  const allDue = sumBigints(steps, (step) => step.bonusesDueNanoEur!);

  return {
    ...tallyFlows(genesis, models, steps),
    lastDayTradedWh: tallyFlows(genesis, models, steps.slice(-STEPS_PER_DAY)).tradedWh!,
    savingNanoEur: sum(savings),
    leastSavingNanoEur: Math.min(...savings),
    rewardsPaidNanoEur: Number(payments.rewardsNanoEur),
    rewardsDueNanoEur: Number(rewardsDue),
    bonusesPaidNanoEur: Number(payments.bonusesNanoEur),
    bonusesDueNanoEur: Number(allDue - rewardsDue),
  };
}

/** The first run computes the stand-alone baselines, and later ones reuse them. */
function createRunner(drawn: StudiedCommunity): (policy: PolicyChoice) => Promise<Outcome> {
  const standAlone: StandAloneFlow[][] = [];
  let community = drawn;

  return async (policy) => {
    const { protectMembers = drawn.protectMembers } = policy;
    community = await warmUp({ ...community, protectMembers }, policy, signal);

    const steps: SettledStep[] = [];
    await runUnderPolicy(community, { ...policy, standAlone, onStep: (step) => steps.push(step) }, signal);
    return summarise(community, steps);
  };
}

/** Returns each policy's trials, under its key in `policies`. */
export async function runTrials<Name extends string>(
  { preset, seeds, dates, days }: Design,
  policies: Record<Name, PolicyChoice>,
): Promise<Record<Name, Trial[]>> {
  await installHasher();

  const names = Object.keys(policies) as Name[];
  const trials = Object.fromEntries(names.map((name): [Name, Trial[]] => [name, []]));
  const choice = { preset, config: null, steps: days * STEPS_PER_DAY, warmUpDays: 1 };

  for (const date of dates) {
    for (const seed of seeds) {
      const run = createRunner(studyCommunity({ ...choice, date, seed: String(seed) }));
      const withoutPolicy = await run({ objective: 'none' });
      for (const name of names)
        trials[name]!.push({ seed, date, withoutPolicy, withPolicy: await run(policies[name]) });
    }
  }
  return trials as Record<Name, Trial[]>;
}
