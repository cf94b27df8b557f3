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
import type { AuditedMember, Objective, Reason } from './interface.ts';

function findRewards(audited: AuditedMember, netWh: bigint): Reason[] {
  if (audited.metering !== 'exact' || netWh === 0n) return [];

  const { importWh, exportWh } = audited;
  if (netWh < 0n) return exportWh > importWh ? ['SUPPLIED_SHORTAGE'] : [];

  const agreedWh = agreedNetWh(audited);
  const shared = agreedWh > 0 && hasTraded(audited) && !exceedsTolerance(unfulfilledWh(audited), agreedWh);
  const reasons: Reason[] = [];
  if (importWh > exportWh) reasons.push('USED_SURPLUS');
  if (shared) reasons.push('SHARED_SURPLUS');
  return reasons;
}

function findPenalties(audited: AuditedMember, netWh: bigint, isAboveAverage: boolean): Reason[] {
  if (audited.metering === 'catch-up' || netWh === 0n) return [];
  if (netWh < 0n) return isAboveAverage ? ['BOUGHT_ABOVE_AVERAGE'] : [];

  const boughtInsideWh = Math.max(0, -agreedNetWh(audited));
  return exceedsTolerance(audited.gridBoughtWh, boughtInsideWh) ? ['IGNORED_SURPLUS'] : [];
}

/**
 * Maximises self-consumption: the share of solar energy used within the community, which only meters can show.

 * In a community surplus, rewards net import and delivered sales to members; penalises purchases from the aggregator
 * above a tenth of the member's local purchases, because local energy was available. In a shortage, rewards net export,
 * which is stored energy, and penalises above-average purchases from the aggregator, to shift flexible load to sunny
 * steps. Members are never penalised for producing, or for buying as little as their neighbours. Broken agreements lead
 * to suspension (`breach`).
 */
export const maximiseRenewables: Objective = (tiers, step, before) => {
  const netWh = communityNetWh(step);
  const isAboveAverage = buyersAboveAverage(step);

  return step.members.map((audited) => {
    const standing = before(audited.member);
    const rewards = findRewards(audited, netWh);
    const penalties = findPenalties(audited, netWh, isAboveAverage(audited));
    return decide(tiers, step, {
      member: audited.member,
      before: standing,
      found: { rewards, penalties, ...breach(audited, standing) },
    });
  });
};
