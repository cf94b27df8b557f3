/** Runs a community's agents under one policy, in the market-only study. */

import { noPayments } from '../../../chain/accounting/payments.ts';
import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import type { Receipts } from '../../../chain/protocol/receipts.ts';
import { kpisOfTotals } from '../../../home/analytics/kpi/kpi-table.ts';
import { addPayments, createFlowTally } from '../../../home/analytics/kpi/regulation.ts';
import { createRunTotals } from '../../../home/analytics/kpi/run-totals.ts';
import { communityStepOf } from '../../../home/analytics/kpi/settled-step.ts';
import type { PolicyChoice } from '../../../inputs/community/policy-choice.ts';
import { findNodePolicy } from '../../../inputs/config/node-policy.ts';
import type { PolicyReport } from '../../../outputs/reports/policy.ts';
import { withController } from '../controller.ts';
import {
  genesisUnder,
  knowledgeOf,
  type PricingName,
  pricingOf,
  type StudiedCommunity,
  type StudyKnowledge,
} from '../market/community.ts';
import { runStudy, type StudyOptions, type StudyResult } from '../market/run.ts';
import { withPolicyFile } from '../policy.ts';

/** Figures of one run, from metered flows. */
export const RUN_FIGURES = [
  /** Bought from members / all bought. */
  'localShare',
  /** PV used inside the community / PV generated; what is still stored at the end does not count. */
  'selfConsumptionShare',
  /** See `CommunityFlows.costNanoEur`. */
  'communityCostNanoEur',
  'participationShare',
  'peakWh',
  'suspensions',
  'bonusesNanoEur',
  'penaltiesNanoEur',
  'sharedWh',
  'membersSavingsNanoEur',
  'gridImportWh',
  'leviesNanoEur',
  'rewardsNanoEur',
  'tradedWh',
  /** Shared energy over the members' net imports. */
  'meteredLocalShare',
  'rushHoursWh',
] as const;

export type ObjectiveRun = Record<(typeof RUN_FIGURES)[number], number>;

/** Without an objective, the community's own applies. */
export type PolicyTerms = PolicyChoice & Partial<StudyKnowledge> & { readonly pricing?: PricingName | null };

export async function runUnderPolicy(
  community: StudiedCommunity,
  terms: PolicyTerms &
    Pick<StudyOptions, 'onStep' | 'onReceipts' | 'onView' | 'standAlone' | 'skipsMemberPredictions'> & {
      phase?: 'warm-up' | 'estimate';
    },
  signal: AbortSignal,
): Promise<StudyResult & { customPolicy: PolicyReport | undefined }> {
  const { objective = null, policyFile, forecast, sizing, battery, onStep, onReceipts = () => {} } = terms;
  const genesis = genesisUnder(community, { rule: null, policy: objective, grantNanoEur: null });
  const options = {
    ...community,
    ...knowledgeOf(community, { forecast, sizing, battery }),
    genesis,
    pricing: pricingOf(community, terms.pricing ?? null),
    skipsMemberPredictions: terms.skipsMemberPredictions ?? true,
    replay: false,
    standAlone: terms.standAlone,
    onView: terms.onView,
    onStep,
    onReceipts,
  };

  const period = {
    genesis,
    seed: community.seed,
    steps: community.exogenous.steps,
    nodePolicy: objective === null ? community.nodePolicy : findNodePolicy(objective),
    protectMembers: community.protectMembers,
    models: community.models,
    phase: terms.phase,
  };

  const { result, customPolicy } = await withPolicyFile(policyFile, period, (run) =>
    withController(community, (findController) =>
      runStudy({ ...options, findController, regulator: run.regulator }, signal),
    ),
  );
  return { ...result.result, customPolicy };
}

/** The fund starts empty, so that members finance all its payouts. */
export async function runObjective(
  community: StudiedCommunity,
  objective: string,
  signal: AbortSignal,
  standAlone?: StudyOptions['standAlone'],
): Promise<ObjectiveRun> {
  const genesis = { ...community.genesis, grantNanoEur: 0n };
  const totals = createRunTotals();
  const tally = createFlowTally(genesis, community.models);
  const payments = noPayments();
  let suspensions = 0;

  const onStep: StudyOptions['onStep'] = (settled) => {
    const step = communityStepOf(settled);
    totals.add(step);
    tally.add(settled, step);
    addPayments(payments, settled);
  };
  const onReceipts = ({ actions }: Receipts): void => {
    suspensions += actions.filter(({ kind }) => ACTION_KINDS[kind] === 'suspended-by-policy').length;
  };

  await runUnderPolicy({ ...community, genesis }, { objective, onStep, onReceipts, standAlone }, signal);

  const kpis = kpisOfTotals(totals, {});
  const { sharedWh, tradedWh, gridImportWh, rushHoursWh, costNanoEur, localShare } = tally.flows();
  return {
    sharedWh,
    tradedWh: tradedWh!,
    gridImportWh,
    rushHoursWh: rushHoursWh!,
    membersSavingsNanoEur: Number(kpis.membersSavingsNanoEur),
    localShare: Number(kpis.localShare),
    meteredLocalShare: localShare ?? 0,
    selfConsumptionShare: Number(kpis.selfConsumptionShare),
    communityCostNanoEur: costNanoEur,
    participationShare: Number(kpis.participationShare),
    peakWh: Number(kpis.peakWh),
    suspensions,
    bonusesNanoEur: Number(payments.bonusesNanoEur),
    penaltiesNanoEur: Number(payments.penaltiesNanoEur),
    leviesNanoEur: Number(payments.leviesNanoEur),
    rewardsNanoEur: Number(payments.rewardsNanoEur),
  };
}
