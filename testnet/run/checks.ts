/** The checks of `testnet run` and `testnet report`: those of every testnet, and those that need a whole run. Pure. */
import { BPS_ONE } from '../../node/chain/protocol/units.ts';
import { presetOf } from '../../node/inputs/community/configured.ts';
import type { Check } from '../../node/outputs/reports/chain/check.ts';
import { type ProofAudit, proofCheck } from '../../node/outputs/reports/chain/kpis-proofs.ts';
import { meanBlockMsOf } from '../../node/outputs/reports/chain/summary.ts';
import { settlementCheck } from '../../node/outputs/reports/chain/verdict.ts';
import { sumBy } from '../../node/platform/util/sums.ts';
import { canFork, describeDisturbance, isLight, type MarketEvidence } from '../checks/causes.ts';
import { type Evidence, skipIfPruned } from '../checks/evidence.ts';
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
    mined: sumBy(nodes, (node) => node.blocksMined),
    stale: sumBy(nodes, (node) => node.blocksStale),
    propagationMs: measurePropagationMs(nodes),
    meanBlockMs: meanBlockMsOf(data.blocks),
    blockTimesMs: data.blocks.map(({ timestampMs }) => timestampMs),
  };
}

/** A miner that is cut off may lower its difficulty, and block times are random. */
const STALE_PER_SPACING = 2;

/**
 * Checks the share of stale blocks against the propagation delay, which explains it only among miners that hear each
 * other. A disturbance exempts the run only if it lasted long enough to explain the excess.
 */
function checkStaleRate(evidence: MarketEvidence, maxRate: number | null): Check {
  const { genesis, data, nodes, stopped, disturbances } = evidence;
  const figures = measureMining(evidence);
  if (genesis.miners.length === 1 && new Set(data.blocks.map(({ author }) => author)).size <= 1)
    return staleCheck(figures, maxRate, 'a single miner produces no competing blocks');

  if (evidence.manifest.nodes.filter((node) => !isLight(node)).length === 1)
    return staleCheck(figures, maxRate, 'the other miners are guests, whose records are left out');

  const causes = disturbances.filter((each) => canFork(each) && !stopped.includes(each.node.name));
  const endMs = Math.max(0, ...nodes.map(({ tips }) => tips.at(-1)?.atMs ?? 0));
  const disturbedMs = sumBy(causes, ({ fromMs, untilMs }) =>
    Math.max(0, Math.min(untilMs ?? endMs, endMs) - fromMs),
  );
  const excused = Math.min(
    figures.stale,
    Math.ceil((STALE_PER_SPACING * disturbedMs) / genesis.params.spacingMs),
  );

  const [first] = causes;
  const isExplained =
    excused === figures.stale || staleCheck({ ...figures, stale: figures.stale - excused }, null).ok;
  return staleCheck(
    figures,
    maxRate,
    first && isExplained ? describeDisturbance(first.node.name, first) : undefined,
  );
}

export function judgeRun(evidence: RunEvidence): Check[] {
  const { manifest, steps, nodes, data, finality, audit, wasLaunched } = evidence;
  const market = prepareEvidence(evidence);
  const { maxStaleBps } = presetOf(manifest);

  return [
    checkFinality(finality),
    ...judgeEvidence(market),
    ...skipIfPruned(evidence, [
      settlementCheck(data, steps),
      startCheck({ genesis: market.genesis, steps }, nodes, data, wasLaunched),
      proofCheck(audit),
      checkStaleRate(market, maxStaleBps === undefined ? null : maxStaleBps / BPS_ONE),
    ]),
  ];
}
