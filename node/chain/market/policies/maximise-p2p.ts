import { decide, type Findings, hasTraded } from './decisions.ts';
import type { AuditedMember, Objective, Standing } from './interface.ts';

function judgeMember(audited: AuditedMember, before: Standing): Findings {
  const penalisedWh = audited.sharing?.avoidableWh ?? audited.gridBoughtWh;
  return {
    rewards: hasTraded(audited) ? ['TRADED_WITH_MEMBER'] : [],
    penalties: penalisedWh > 0 ? ['BOUGHT_FROM_AGGREGATOR'] : [],
    suspension: null,
    brokenSteps: before.brokenSteps,
  };
}

/**
 * Maximises trade between members, counted as in the Prosumers project: a reward per step with any trade between
 * members, a penalty per step with any purchase from the aggregator, regardless of the kind of metering. That project
 * has no suspensions. If a step settles on delivery, only delivered trade and avoidable purchases count.
 */
export const maximiseP2p: Objective = (tiers, step, before) =>
  step.members.map((audited) => {
    const standing = before(audited.member);
    return decide(tiers, step, {
      member: audited.member,
      before: standing,
      found: judgeMember(audited, standing),
    });
  });

/** No policy: counts as `maximise-p2p` does, so that both can be compared, and every factor stays 1.00. */
export const none: Objective = (_tiers, step, before) =>
  step.members.map((audited) => {
    const standing = before(audited.member);
    return decide(null, step, {
      member: audited.member,
      before: standing,
      found: judgeMember(audited, standing),
    });
  });
