import {
  agreedNetWh,
  breach,
  brokenWh,
  buyersAboveAverage,
  communityNetWh,
  decide,
  exceedsTolerance,
  hasTraded,
} from './decisions.ts';
import type { AuditedMember, Objective, Reason } from './interface.ts';

function rewardsOf(audited: AuditedMember, netWh: bigint): Reason[] {
  if (audited.metering !== 'exact' || netWh === 0n) return [];
  const { importWh, exportWh } = audited;
  if (netWh < 0n) return exportWh > importWh ? ['SUPPLIED_SHORTAGE'] : [];
  const agreedWh = agreedNetWh(audited);
  const shared = agreedWh > 0 && hasTraded(audited) && !exceedsTolerance(brokenWh(audited), agreedWh);
  const reasons: Reason[] = [];
  if (importWh > exportWh) reasons.push('USED_SURPLUS');
  if (shared) reasons.push('SHARED_SURPLUS');
  return reasons;
}

function penaltiesOf(audited: AuditedMember, netWh: bigint, isAboveAverage: boolean): Reason[] {
  if (audited.metering === 'catch-up' || netWh === 0n) return [];
  if (netWh < 0n) return isAboveAverage ? ['BOUGHT_ABOVE_AVERAGE'] : [];
  const boughtInsideWh = Math.max(0, -agreedNetWh(audited));
  return exceedsTolerance(audited.gridBoughtWh, boughtInsideWh) ? ['IGNORED_SURPLUS'] : [];
}

/**
 * Renewable energy used inside the community: the share of what the sun gave that did not leave. Only meters show it.
 *
 * While the community has a surplus, rewards net import and the sale of surplus to a member, delivered; penalises a
 * purchase from the aggregator of more than a tenth of what the member bought inside, for that energy was there. While
 * the community is short, rewards net export, which is energy that was stored, and penalises who buys more from the
 * aggregator than the average member: what could be moved to sunny steps should be. Nobody is penalised for producing,
 * nor for buying as little as its neighbours. Broken agreements suspend (`breach`).
 */
export const maximiseRenewables: Objective = (tiers, step, before) => {
  const netWh = communityNetWh(step);
  const isAboveAverage = buyersAboveAverage(step);
  return step.members.map((audited) => {
    const standing = before(audited.member);
    const rewards = rewardsOf(audited, netWh);
    const penalties = penaltiesOf(audited, netWh, isAboveAverage(audited));
    return decide(tiers, step, {
      member: audited.member,
      before: standing,
      found: { rewards, penalties, ...breach(audited, standing) },
    });
  });
};
