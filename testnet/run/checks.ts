/** The checks of `testnet run` and `testnet report`: those of every testnet, and those that need a whole run. Pure. */
import { BPS_ONE } from '../../node/chain/protocol/units.ts';
import { presetOf } from '../../node/inputs/community/configured.ts';
import type { Check } from '../../node/outputs/reports/chain/check.ts';
import { type ProofAudit, proofCheck } from '../../node/outputs/reports/chain/kpis-proofs.ts';
import { meanBlockMsOf } from '../../node/outputs/reports/chain/summary.ts';
import { settlementCheck } from '../../node/outputs/reports/chain/verdict.ts';
import { describeDisturbance } from '../checks/causes.ts';
import type { Evidence } from '../checks/evidence.ts';
import { checkFinality, type FinalityEvidence } from '../checks/finality.ts';
import { judgeEvidence, prepareEvidence } from '../checks/judge.ts';
import { measurePropagationMs } from '../checks/records.ts';
import { type StaleFigures, staleCheck } from '../checks/stale.ts';
import { startCheck } from '../checks/start.ts';

export interface RunEvidence extends Evidence {
  finality: FinalityEvidence;
  audit: ProofAudit | null;
  /** A launcher saw all nodes and meters connect before the first block. */
  wasLaunched: boolean;
}

export function measureMining({ nodes, data }: Evidence): StaleFigures {
  return {
    mined: nodes.reduce((sum, { blocksMined }) => sum + blocksMined, 0),
    stale: nodes.reduce((sum, { blocksStale }) => sum + blocksStale, 0),
    propagationMs: measurePropagationMs(nodes),
    meanBlockMs: meanBlockMsOf(data.blocks),
  };
}

/** The stale rate follows from the delay only among miners that hear each other throughout. */
function findStaleExemption({ manifest, nodes }: Evidence): string | undefined {
  if (manifest.nodes.filter(({ roles }) => roles.includes('miner')).length === 1)
    return 'a single miner has no rival';

  const causes = nodes.flatMap(({ node, activity }) => {
    const disturbance = activity?.disturbances.find(({ cause }) => cause !== 'meter');
    return disturbance && !node.roles.includes('light') ? describeDisturbance(node.name, disturbance) : [];
  });
  return causes[0];
}

export function judgeRun(evidence: RunEvidence): Check[] {
  const { manifest, steps, nodes, data, finality, audit, wasLaunched } = evidence;
  const market = prepareEvidence(evidence);
  const { maxStaleBps } = presetOf(manifest);

  return [
    checkFinality(finality),
    ...judgeEvidence(market),
    settlementCheck(data, steps),
    startCheck({ genesis: market.genesis, steps }, nodes, data, wasLaunched),
    proofCheck(audit),
    staleCheck(
      measureMining(evidence),
      maxStaleBps === undefined ? null : maxStaleBps / BPS_ONE,
      findStaleExemption(evidence),
    ),
  ];
}
