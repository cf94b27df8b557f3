/** Measures what a policy changes, by running the same homes and seed without it. */

import { OBJECTIVES } from '../../../chain/market/regulator.ts';
import { stepsPerDay } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { BASE_VERSION, genesisVersion } from '../../../chain/protocol/versions.ts';
import { type CommunityFlows, createFlowTally } from '../../../home/analytics/kpi/regulation.ts';
import { communityStepOf } from '../../../home/analytics/kpi/settled-step.ts';
import type { StandAloneFlow } from '../../../home/analytics/kpi/stand-alone.ts';
import type { NodePolicy } from '../../../inputs/config/node-policy.ts';
import type { PolicyEffect } from '../../../outputs/reports/effect.ts';
import type { StudiedCommunity } from '../market/community.ts';
import { solveLeastImport } from './ceiling.ts';
import { type PolicyTerms, runUnderPolicy } from './run.ts';
import { warmUp } from './warm-up.ts';

/** Longer runs are not repeated, as that would double their run time. */
const MAX_DAYS = 7;

/** Whether a run has a policy, and is short enough to be repeated without it. */
export function hasMeasurableEffect(
  genesis: Genesis,
  {
    steps,
    policyFile,
    nodePolicy,
  }: { steps: number; policyFile?: string | undefined; nodePolicy: NodePolicy | undefined },
): boolean {
  const hasPolicy =
    (policyFile ?? nodePolicy) !== undefined || OBJECTIVES[genesis.policy.objective] !== 'none';
  return hasPolicy && genesisVersion(genesis) > BASE_VERSION && steps <= MAX_DAYS * stepsPerDay(genesis);
}

interface EffectTerms extends PolicyTerms {
  /** False skips the ceiling. */
  readonly optimum?: boolean | undefined;
  /** The stand-alone flows by member and step, if a study has recorded them. */
  readonly standAlone?: StandAloneFlow[][] | undefined;
}

async function flowsUnder(
  community: StudiedCommunity,
  terms: EffectTerms,
  signal: AbortSignal,
): Promise<CommunityFlows> {
  const tally = createFlowTally(community.genesis, community.models);
  await runUnderPolicy(
    community,
    { ...terms, phase: 'estimate', onStep: (settled) => tally.add(settled, communityStepOf(settled)) },
    signal,
  );
  return tally.flows();
}

/**
 * `community` is warmed up under the policy. A market-only run passes its own flows as `known`. For a run on nodes both
 * sides are studies, so that negotiation and block timing do not count as the policy's effect. Throws POLICY_FILE, and
 * the signal's reason.
 */
export async function measureEffect(
  community: StudiedCommunity,
  terms: EffectTerms,
  signal: AbortSignal,
  known?: CommunityFlows,
): Promise<PolicyEffect> {
  const regulated = { ...terms, standAlone: terms.standAlone ?? [] };
  const withPolicy = known ?? (await flowsUnder(community, regulated, signal));

  const unregulated = { ...regulated, objective: 'none', policyFile: undefined };
  const withoutPolicy = await flowsUnder(await warmUp(community, unregulated, signal), unregulated, signal);
  if (terms.optimum === false) return { withPolicy, withoutPolicy };

  // A run can undercut the solver by importing more during its warm-up, which the stores allow too.
  const leastGridImportWh = Math.min(
    await solveLeastImport(community, signal),
    withPolicy.gridImportWh,
    withoutPolicy.gridImportWh,
  );
  return { withPolicy, withoutPolicy, leastGridImportWh };
}
