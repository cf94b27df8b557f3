/** A run's figures on the basis that a node has: metered flows and the chain's own prices. */

import { sumBigints } from '../../../platform/util/sums.ts';
import type { MemberBill } from './bills.ts';
import type { CommunityStep } from './community-step.ts';
import type { SettledStep } from './settled-step.ts';

/**
 * Tallies the figures that a node can also compute from its settlements. A simulated bill holds more than those: the
 * terms of a member's own supplier, and a policy's rewards and penalties. `add` sums these extras step by step, and
 * `figures` subtracts them from the finished bills.
 */
export function createMeteredTally() {
  // By member: the extras in its cost, and in what the same flows would cost with the grid alone.
  const extraCosts: bigint[] = [];
  const extraGridOnly: bigint[] = [];
  let netImportWh = 0;

  return {
    add({ lines }: SettledStep, { members }: CommunityStep): void {
      for (const [i, { member, importWh, exportWh, inexact, offChain }] of members.entries()) {
        // A substituted or catch-up reading shares nothing, so it does not count towards the local share.
        if (!inexact) netImportWh += Math.max(0, importWh - exportWh);

        const { policyPenaltyNanoEur: penalty = 0n, policyRewardNanoEur: reward = 0n } = lines[i]!;
        if (offChain === undefined && penalty === reward) continue;
        extraCosts[member] = (extraCosts[member] ?? 0n) + (offChain?.costNanoEur ?? 0n) + penalty - reward;
        extraGridOnly[member] = (extraGridOnly[member] ?? 0n) + (offChain?.gridOnlyNanoEur ?? 0n);
      }
    },

    figures(bills: readonly MemberBill[], sharedWh: number, expelledImportWh: number) {
      const importWh = netImportWh + expelledImportWh;
      const settledCost = ({ member, costNanoEur }: MemberBill) => costNanoEur - (extraCosts[member] ?? 0n);
      const standAloneCost = ({ member, gridOnlyNanoEur }: MemberBill) =>
        gridOnlyNanoEur - (extraGridOnly[member] ?? 0n);

      return {
        meteredSavingNanoEur: String(sumBigints(bills, (bill) => standAloneCost(bill) - settledCost(bill))),
        meteredStandAloneNanoEur: String(sumBigints(bills, standAloneCost)),
        settledCostNanoEur: String(sumBigints(bills, settledCost)),
        meteredWorseOff: bills.filter((bill) => standAloneCost(bill) < settledCost(bill)).length,
        meteredLocalShare: importWh === 0 ? null : sharedWh / importWh,
      };
    },
  };
}
