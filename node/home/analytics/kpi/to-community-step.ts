import { assert } from '../../../platform/util/errors.ts';
import type { BaselineOutcome, BaselineStep } from '../baselines/baseline.ts';
import type { CommunityStep, MemberStep } from './community-step.ts';

/** Behind-the-meter flows: load + charged - PV - discharged is the member's net position. */
export type HouseholdFlows = Pick<MemberStep, 'loadWh' | 'pvWh' | 'chargedWh' | 'dischargedWh'>;

/**
 * Converts a baseline's outcome to a KPI step, delivered as planned. Local trades count as contracts or as auction
 * fills; the rounding remainder goes to the fund.
 *
 * @param given flows in member order
 */
export function communityStepFromOutcome(
  input: BaselineStep,
  outcome: BaselineOutcome,
  given: { step: number; flows: readonly HouseholdFlows[]; tier: 'contract' | 'auction' },
): CommunityStep {
  const isContract = given.tier === 'contract';
  return {
    step: given.step,
    gridBuyMicroEurPerKwh: input.gridBuyMicroEurPerKwh,
    gridSellMicroEurPerKwh: input.gridSellMicroEurPerKwh,
    fundDeltaNanoEur: outcome.communityNanoEur,
    networkFeesNanoEur: outcome.networkFeesNanoEur,
    members: outcome.members.map((result, row) => {
      const { netWh } = input.members[row]!;
      const { loadWh, pvWh, chargedWh, dischargedWh } = given.flows[row]!;
      assert(loadWh + chargedWh - pvWh - dischargedWh === netWh, 'flows add up to the net position');

      return {
        member: result.member,
        loadWh,
        pvWh,
        chargedWh,
        dischargedWh,
        importWh: Math.max(netWh, 0),
        exportWh: Math.max(-netWh, 0),
        boughtContractWh: isContract ? result.boughtLocalWh : 0,
        soldContractWh: isContract ? result.soldLocalWh : 0,
        boughtAuctionWh: isContract ? 0 : result.boughtLocalWh,
        soldAuctionWh: isContract ? 0 : result.soldLocalWh,
        nettedBoughtWh: 0,
        nettedSoldWh: 0,
        boughtGridWh: result.boughtGridWh,
        soldGridWh: result.soldGridWh,
        costNanoEur: result.costNanoEur,
        deviationWh: 0,
      };
    }),
  };
}
