/** The checks that every testnet gets: in a run, a report, a chaos scenario and the test kit. */
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import type { Check } from '../../node/outputs/reports/chain/check.ts';
import { lostCheck } from '../../node/outputs/reports/chain/lost.ts';
import { createExplain, type MarketEvidence } from './causes.ts';
import { checkBalances, checkFeeder, checkTotals } from './energy.ts';
import type { Evidence } from './evidence.ts';
import { checkOrders } from './orders.ts';
import { checkReadings } from './readings.ts';
import { recordsCheck } from './records.ts';
import { judgeVerification } from './verify.ts';

/** Limits the evidence to the steps that the chain has settled or closed as empty, and adds the causes. */
export function prepareEvidence(evidence: Evidence): MarketEvidence {
  const genesis = buildGenesis(evidence.manifest);
  const { settlements, emptyRanges } = evidence.data;
  const closed = Math.max((settlements.at(-1)?.step ?? -1) + 1, emptyRanges.at(-1)?.endStep ?? 0);
  const steps = Math.min(evidence.steps, closed);
  const missing = evidence.missing.filter(({ step }) => step < steps);

  return { ...evidence, steps, missing, genesis, explain: createExplain(evidence, genesis) };
}

export function judgeEvidence(evidence: MarketEvidence): Check[] {
  const { verification, stopped, genesis, data, missing, explain } = evidence;
  return [
    ...judgeVerification(verification, stopped),
    recordsCheck(evidence, data),
    checkOrders(evidence),
    checkReadings(evidence),
    checkTotals(evidence),
    checkFeeder(evidence),
    checkBalances(evidence),
    lostCheck(genesis, data.blocks, missing, explain),
  ];
}
