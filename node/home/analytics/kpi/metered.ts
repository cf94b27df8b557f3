/** A run's figures on the basis that a node has: metered flows and the chain's own prices. */

import { sumBigints } from '../../../platform/util/sums.ts';
import type { MemberBill } from './bills.ts';
import type { CommunityStep } from './community-step.ts';
import type { SettledStep } from './settled-step.ts';

export function createMeteredTally() {
  // By member: the parts of its bill that the settlement does not know.
  const otherCosts: bigint[] = [];
  const otherGridOnly: bigint[] = [];
  let netImportWh = 0;

  return {
    add({ lines }: SettledStep, { members }: CommunityStep): void {
      for (const [i, { member, importWh, exportWh, inexact, offChain }] of members.entries()) {
        if (!inexact) netImportWh += Math.max(0, importWh - exportWh);

        const { policyPenaltyNanoEur: penalty = 0n, policyRewardNanoEur: reward = 0n } = lines[i]!;
        if (offChain === undefined && penalty === reward) continue;
        otherCosts[member] = (otherCosts[member] ?? 0n) + (offChain?.costNanoEur ?? 0n) + penalty - reward;
        otherGridOnly[member] = (otherGridOnly[member] ?? 0n) + (offChain?.gridOnlyNanoEur ?? 0n);
      }
    },

    figures(bills: readonly MemberBill[], sharedWh: number, expelledImportWh: number) {
      const importWh = netImportWh + expelledImportWh;
      const cost = ({ member, costNanoEur }: MemberBill) => costNanoEur - (otherCosts[member] ?? 0n);
      const alone = ({ member, gridOnlyNanoEur }: MemberBill) =>
        gridOnlyNanoEur - (otherGridOnly[member] ?? 0n);

      return {
        meteredSavingNanoEur: String(sumBigints(bills, (bill) => alone(bill) - cost(bill))),
        meteredStandAloneNanoEur: String(sumBigints(bills, alone)),
        settledCostNanoEur: String(sumBigints(bills, cost)),
        meteredWorseOff: bills.filter((bill) => alone(bill) < cost(bill)).length,
        meteredLocalShare: importWh === 0 ? null : sharedWh / importWh,
      };
    },
  };
}
