import { communityNetWh, decide } from './decisions.ts';
import type { AuditedMember, Objective } from './interface.ts';

const tradedWh = ({ boughtWh, soldWh }: AuditedMember): bigint => BigInt(boughtWh + soldWh);

/**
 * A deliberately bad policy, for the course and for tests: rewards buying from the aggregator during a community
 * surplus, penalises trade between members, and suspends for the next step any member that traded more than half the
 * average trader's volume. Purchases in a shortage earn nothing: such bonuses would make trade cheaper and so help.

 * Bounded: factors come from the same tiers, bonuses from the same fund, and a suspension ends after its step. A
 * suspended member trades nothing, so suspensions rotate. Needs no seed: the rule depends only on the step.
 */
export const maximumChaos: Objective = (tiers, step, before) => {
  const netWh = communityNetWh(step);
  let traders = 0n;
  let totalWh = 0n;
  for (const audited of step.members) {
    if (tradedWh(audited) > 0n) traders++;
    totalWh += tradedWh(audited);
  }

  return step.members.map((audited) => {
    const standing = before(audited.member);
    return decide(tiers, step, {
      member: audited.member,
      before: standing,
      found: {
        rewards: netWh > 0n && audited.gridBoughtWh > 0 ? ['IGNORED_SURPLUS'] : [],
        penalties: tradedWh(audited) > 0n ? ['TRADED_WITH_MEMBER'] : [],
        suspension: 2n * tradedWh(audited) * traders > totalWh ? 'TRADED_ABOVE_HALF_AVERAGE' : null,
        brokenSteps: standing.brokenSteps,
      },
    });
  });
};
