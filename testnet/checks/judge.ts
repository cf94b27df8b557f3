/** The checks that every testnet gets: in a run, a report, a chaos scenario and the test kit. */
import { stepAt } from '../../node/chain/market/windows.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import type { Check } from '../../node/outputs/reports/chain/check.ts';
import { listDisturbances, type MarketEvidence } from './causes.ts';
import { checkBalances, checkFeeder, checkTotals } from './energy.ts';
import { type Evidence, skipIfPruned } from './evidence.ts';
import { checkGossip } from './gossip.ts';
import { checkFinalHeights, checkLosses, checkWrites } from './history.ts';
import { checkOrders } from './orders.ts';
import { checkReadings } from './readings.ts';
import { recordsCheck } from './records.ts';
import { judgeVerification } from './verify.ts';

/**
 * A network that was started again before its watch began is judged from then on. Its earlier owner may have been a run,
 * whose meters and agents end at its last step while the chain goes on.
 */
function findFirstStep({ fromStep, sinceMs, nodes }: Evidence, genesis: Genesis): number {
  if (sinceMs === undefined) return fromStep;

  // A node's clock may be slightly ahead of the owner's.
  const latestMs = sinceMs + genesis.params.spacingMs;
  const launchesMs = nodes.flatMap(({ startsMs }) => startsMs.findLast((ms) => ms <= latestMs) ?? []);
  return launchesMs.length === 0 ? fromStep : Math.max(fromStep, stepAt(genesis, Math.min(...launchesMs)));
}

/** Limits the evidence to the steps that the chain has settled or closed as empty, and adds the causes. */
export function prepareEvidence(evidence: Evidence): MarketEvidence {
  const genesis = buildGenesis(evidence.manifest);
  const { settlements, emptyRanges } = evidence.data;
  const closed = Math.max((settlements.at(-1)?.step ?? -1) + 1, emptyRanges.at(-1)?.endStep ?? 0);
  const steps = Math.min(evidence.steps, closed);
  const fromStep = findFirstStep(evidence, genesis);

  return { ...evidence, fromStep, steps, genesis, disturbances: listDisturbances(evidence) };
}

export function judgeEvidence(evidence: MarketEvidence): Check[] {
  const { verification, stopped, data } = evidence;
  return [
    ...judgeVerification(verification, stopped),
    recordsCheck(evidence, data),
    ...skipIfPruned(evidence, [
      checkOrders(evidence),
      checkReadings(evidence),
      checkTotals(evidence),
      checkFeeder(evidence),
      checkBalances(evidence),
      checkLosses(evidence),
      checkWrites(evidence),
    ]),
    checkFinalHeights(evidence),
    ...skipIfPruned(evidence, [checkGossip(evidence)]),
  ];
}
