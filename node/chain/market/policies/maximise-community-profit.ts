import {
  agreedNetWh,
  breach,
  buyersAboveAverage,
  communityNetWh,
  decide,
  exceedsTolerance,
  hasTraded,
  unfulfilledWh,
} from './decisions.ts';
import type { AuditedMember, AuditedStep, Objective, Reason } from './interface.ts';

/** Conditions common to all members in a step. */
interface Conditions {
  netWh: bigint;
  /** The community is short while the reference price is above its default. */
  isDearShortage: boolean;
  isAboveAverage(audited: AuditedMember): boolean;
}

function assessConditions(step: AuditedStep): Conditions {
  const netWh = communityNetWh(step);
  const isDear = step.wholesaleMicroEurPerKwh > step.defaultWholesaleMicroEurPerKwh;
  return { netWh, isDearShortage: isDear && netWh < 0n, isAboveAverage: buyersAboveAverage(step) };
}

function findPenalties(audited: AuditedMember, conditions: Conditions): Reason[] {
  if (audited.metering === 'catch-up') return [];

  const { netWh, isDearShortage, isAboveAverage } = conditions;
  const agreedWh = Math.abs(agreedNetWh(audited));
  const againstCommunityWh = netWh > 0n ? audited.gridBoughtWh : netWh < 0n ? audited.gridSoldWh : 0;

  const reasons: Reason[] = [];
  if (exceedsTolerance(againstCommunityWh, agreedWh)) reasons.push('ROUND_TRIP');
  if (exceedsTolerance(unfulfilledWh(audited), agreedWh)) reasons.push('BROKE_AGREEMENT');
  if (isDearShortage && isAboveAverage(audited)) reasons.push('BOUGHT_ABOVE_AVERAGE');
  return reasons;
}

function findRewards(audited: AuditedMember, { isDearShortage }: Conditions): Reason[] {
  if (audited.metering !== 'exact') return [];

  const reasons: Reason[] = [];
  if (agreedNetWh(audited) !== 0 && hasTraded(audited)) reasons.push('KEPT_AGREEMENT');
  if (isDearShortage && audited.exportWh > audited.importWh) reasons.push('SUPPLIED_DEAR_STEP');
  return reasons;
}

/**
 * Minimises the community's bill, including its fund. Internal payments cancel out. Externally the community loses the
 * aggregator's margin on energy that it both buys and sells in one step: members' purchases from the aggregator in a
 * surplus and their sales to it in a shortage, which is min(sum bought, sum sold), since agreed trade sums to zero. It
 * also loses by buying energy in expensive steps that it could have bought or stored in cheap ones.

 * Penalises such a round trip and a broken agreement, each above a tenth of the agreed energy, and buying more from the
 * aggregator than the average member while the community is short and the reference price is above its default. A step
 * without a penalty is rewarded for a kept agreement, and for net export in such an expensive shortage. Broken
 * agreements lead to suspension (`breach`) before protocol 7.
 */
export const maximiseCommunityProfit: Objective = (tiers, step, before) => {
  const conditions = assessConditions(step);
  return step.members.map((audited) => {
    const standing = before(audited.member);
    const penalties = findPenalties(audited, conditions);
    const rewards = penalties.length > 0 ? [] : findRewards(audited, conditions);
    const breached = step.sparesBreaches
      ? { suspension: null, brokenSteps: standing.brokenSteps }
      : breach(audited, standing);

    return decide(tiers, step, {
      member: audited.member,
      before: standing,
      found: { rewards, penalties, ...breached },
    });
  });
};
