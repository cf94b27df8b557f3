/** Runs a full simulation with the policy file or the built-in policy at the regulator's node. */

import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import { hasAnnouncingObjective } from '../../../daemon/roles/policy/objective-regulator.ts';
import { keySeedsOf } from '../../../inputs/community/genesis.ts';
import { findNodePolicy } from '../../../inputs/config/node-policy.ts';
import { signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { attachRegulator } from '../../simulation/engine/household-access.ts';
import type { HouseholdRun } from '../../simulation/engine/household-run.ts';
import { withPolicyFile } from '../policy.ts';
import { type RunLimits, runUntilFinal } from './checks.ts';
import type { Community } from './simulated-community.ts';

export function runRegulated(
  run: HouseholdRun,
  { preset, manifest, document, nodes }: Community,
  options: Pick<RunLimits, 'steps' | 'signal' | 'onProgress'> & { policyFile?: string | undefined },
) {
  const { steps, signal, onProgress, policyFile } = options;
  const limits = { preset, steps, signal, onProgress };
  const { seed, protectMembers } = manifest;
  const models = nodes.map(({ model }) => model);
  const nodePolicy = findNodePolicy(manifest.objective);
  const period = { genesis: document.genesis, seed, steps, nodePolicy, protectMembers, models };

  return withPolicyFile(policyFile, period, (policy) => {
    if (policyFile === undefined && !hasAnnouncingObjective(createGenesisState(document.genesis), nodePolicy))
      return runUntilFinal(run, limits);

    const index = manifest.nodes.findIndex(({ roles }) => roles.includes('regulator'));
    const signer = signerFromSeed(keySeedsOf(manifest, manifest.nodes[index]!).regulator!);
    const { machines } = run.simulation;
    const follow = attachRegulator(
      machines[index % machines.length]!,
      nodes[index]!,
      policy.regulator,
      signer,
    );

    return runUntilFinal(run, { ...limits, policy: { follow, isComplete: policy.isComplete } });
  });
}
