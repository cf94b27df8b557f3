/** The objectives by their number in `Policy.objective`. */

import { assert } from '../../../platform/util/errors.ts';
import type { Policy } from '../../protocol/types.ts';
import type { AuditedStep, Objective, PolicyDecision, Standing } from './interface.ts';
import { maximiseCommunityProfit } from './maximise-community-profit.ts';
import { maximiseP2p, none } from './maximise-p2p.ts';
import { maximiseRenewables } from './maximise-renewables.ts';
import { maximumChaos } from './maximum-chaos.ts';

/** Name and rule; the position is the number on the wire. */
export const OBJECTIVE_RULES: readonly { readonly name: string; readonly audit: Objective }[] = [
  { name: 'none', audit: none },
  { name: 'maximise-p2p', audit: maximiseP2p },
  { name: 'maximise-renewables', audit: maximiseRenewables },
  { name: 'maximise-community-profit', audit: maximiseCommunityProfit },
  { name: 'maximum-chaos', audit: maximumChaos },
];

/** Audits a step under a policy's objective. Throws if the objective is unknown, so call `checkPolicy` first. */
export function auditStep(
  policy: Pick<Policy, 'objective' | 'bonusTiers' | 'penaltyTiers'>,
  step: AuditedStep,
  before: (member: number) => Standing,
): PolicyDecision[] {
  const rule = OBJECTIVE_RULES[policy.objective];
  assert(rule !== undefined, `objective ${policy.objective} is unknown`);
  return rule.audit(policy, step, before);
}
