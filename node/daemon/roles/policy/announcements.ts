/** Reduces the incentives that a policy asks for to those that the chain accepts and does not have yet. */

import {
  computeIncentiveCaps,
  expectedTerms,
  findAnnounceableSteps,
} from '../../../chain/market/incentives.ts';
import {
  type AnnouncedStep,
  type IncentiveRates,
  isSameRates,
  NO_RATES,
} from '../../../chain/protocol/incentives.ts';
import type { StateStore } from '../../../chain/protocol/state-interface.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { IncentiveNotice } from '../../../home/analytics/kpi/policy.ts';

export interface Announcement {
  readonly entries: AnnouncedStep[];
  readonly notices: IncentiveNotice[];
}

/** The returned function takes the requests for one block in order, each with ascending steps. */
export function createAnnouncer(
  genesis: Genesis,
  state: StateStore,
  clockMs: number,
): (wanted: readonly AnnouncedStep[]) => Announcement {
  const { first, end } = findAnnounceableSteps(genesis, clockMs);
  const announced = new Map<number, IncentiveRates>(state.announced().map((entry) => [entry.step, entry]));

  return (wanted) => {
    const termsOf = expectedTerms(genesis, state);
    const { entries, notices }: Announcement = { entries: [], notices: [] };

    for (const entry of wanted) {
      const { step } = entry;
      if (isSameRates(entry, announced.get(step) ?? NO_RATES)) continue;
      if (step < first || step >= end) {
        const late = step < state.market().nextToSettle ? 'settled' : 'open';
        notices.push({ step, reason: step >= end ? 'too-far' : late });
        continue;
      }

      announced.set(step, entry);
      entries.push(entry);

      const { policy, prices } = termsOf(step);
      const { exportLevyMicroEurPerKwh: maxLevy, sharedRewardMicroEurPerKwh: maxReward } =
        computeIncentiveCaps(policy.tariff, prices);
      if (entry.exportLevyMicroEurPerKwh > maxLevy)
        notices.push({ step, reason: 'export-levy-capped', capMicroEurPerKwh: maxLevy });
      if (entry.sharedRewardMicroEurPerKwh > maxReward)
        notices.push({ step, reason: 'reward-capped', capMicroEurPerKwh: maxReward });
    }

    return { entries, notices };
  };
}
