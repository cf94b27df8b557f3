/** Runs a market-only study and summarises it without keeping its steps. */

import { stepsPerDay } from '../../chain/market/windows.ts';
import type { ControllerTally } from '../../home/agent/controller/interface.ts';
import { emptyKpis } from '../../home/analytics/kpi/empty-kpis.ts';
import type { KpiTable } from '../../home/analytics/kpi/kpi-table.ts';
import { createFlowTally } from '../../home/analytics/kpi/regulation.ts';
import { recordSanctions, type Sanction } from '../../home/analytics/kpi/sanctions.ts';
import type { TradeQuality } from '../../home/analytics/kpi/settled-step.ts';
import type { PriceReplay } from '../../inputs/community/prices.ts';
import { formatStartDate } from '../../inputs/community/run-start.ts';
import type { CommonSummary } from '../../outputs/reports/chain/summary.ts';
import { isIdle } from '../../outputs/reports/controller.ts';
import { withController } from './controller.ts';
import {
  describeAssumptions,
  knowledgeOf,
  pricingOf,
  RULE_NAMES,
  type StudiedCommunity,
  type StudyAssumptions,
  type StudyKnowledge,
  savingsOptionsOf,
} from './market/community.ts';
import { jsonText, type WriteResult } from './market/files.ts';
import { createPredictionTracker, type HorizonAccuracy } from './market/prediction-accuracy.ts';
import { createResultFiles } from './market/result-files.ts';
import { runStudy, type StudyOptions, type StudyResult } from './market/run.ts';
import { measureController } from './objectives/controller-effect.ts';
import { hasMeasurableEffect, measureEffect } from './objectives/effect.ts';
import { warmUp } from './objectives/warm-up.ts';
import { withPolicyFile } from './policy.ts';
import { createResultTally } from './results.ts';
import { savingsFiles } from './savings/text.ts';
import type { SavingsReport, StudyProgress } from './savings/types.ts';

export interface MarketOnlyOptions extends StudyKnowledge {
  replay?: boolean | undefined;
  /** Default: true. */
  optimum?: boolean | undefined;
}

/** The contents of summary.json; money is decimal nanoEUR. */
export interface MarketOnlySummary
  extends CommonSummary,
    StudyAssumptions,
    Pick<StudyResult, 'transactions' | 'refused' | 'stateRoot' | 'dailyRoots'> {
  kind: 'market-only';
  /** Local date of step 0. */
  date: string;
  /** Present with `--prices`. */
  priceSource?: PriceReplay['source'];
  rule: string;
  policy: string;
  /** Blocks that were executed again with the same state root; 0 without `--replay`. */
  replayedBlocks: number;
  kpis: KpiTable;
  /** The reason for each null KPI, by key. */
  emptyKpis: Record<string, string>;
  /** The chain's price predictions of the community, by horizon. */
  predictions: HorizonAccuracy[];
  trades: TradeQuality;
  /** Members whose bill is at most their stand-alone cost. */
  membersNotWorse: number;
  savings: SavingsReport;
}

export interface StudyRun extends MarketOnlyOptions, Pick<StudyOptions, 'reached'> {
  policyFile?: string | undefined;
  /** Repeats the study without its policy. Default: false. */
  effect?: boolean | undefined;
  /** Absent: no files. */
  write?: WriteResult | undefined;
  prices?: PriceReplay | null | undefined;
  onProgress?: ((progress: StudyProgress) => void) | undefined;
}

async function measureStudy(
  community: StudiedCommunity,
  options: StudyRun & Pick<StudyOptions, 'regulator' | 'findController'>,
  signal: AbortSignal,
) {
  const { genesis, models, source, exogenous, nodePolicy } = community;
  const sanctions: Sanction[] = [];
  const { steps, heldSteps } = exogenous;

  const hasEffect =
    options.effect && heldSteps === steps && hasMeasurableEffect(genesis, { ...options, steps, nodePolicy });
  const tally = hasEffect ? createFlowTally(genesis, models) : null;
  const standAlone = hasEffect ? [] : undefined;
  const predicted = createPredictionTracker(stepsPerDay(genesis));
  const files = options.write && createResultFiles(community, options.write, sanctions);

  const results = await createResultTally({
    ...savingsOptionsOf(community, options),
    feeder: source?.feeder,
    optimum: options.optimum,
  });

  const result = await runStudy(
    {
      ...options,
      ...community,
      ...knowledgeOf(community, options),
      pricing: pricingOf(community, null),
      standAlone,
      onReceipts(receipts) {
        predicted.add(receipts);
        recordSanctions(sanctions, receipts);
      },
      onView: files?.observe,
      skipsMemberPredictions: true,
      onStep(settled) {
        const step = results.add(settled);
        tally?.add(settled, step);
        files?.add(settled, step);
        options.onProgress?.({ completedSteps: settled.step + 1, steps: exogenous.steps });
      },
    },
    signal,
  );
  files?.finish(results.bills(), predicted.pairs());

  const effect = tally && (await measureEffect(community, { ...options, standAlone }, signal, tally.flows()));
  const findings = { references: { priceForecasts: predicted.pairs() }, effect, sanctions };
  return { result, results, findings, predictions: predicted.accuracy() };
}

async function reportController(
  community: StudiedCommunity,
  options: StudyRun,
  { tally, savings }: { tally: ControllerTally | undefined; savings: SavingsReport },
  signal: AbortSignal,
): Promise<Pick<MarketOnlySummary, 'controller'>> {
  if (tally === undefined || isIdle(tally)) return {};

  const effect = options.effect ? await measureController(community, options, signal, savings) : null;
  return { controller: { ...tally, effect } };
}

export async function summariseStudy(
  drawn: StudiedCommunity,
  options: StudyRun,
  signal: AbortSignal,
): Promise<MarketOnlySummary> {
  // The warm-up reads the homes' past, which is drawn with the first step.
  await options.reached?.(1);
  const community = await warmUp(drawn, options, signal);

  const { genesis, preset, seed, exogenous, nodePolicy, protectMembers, models } = community;
  const { steps } = exogenous;
  const { result: controlled, customPolicy } = await withPolicyFile(
    options.policyFile,
    { genesis, seed, steps, nodePolicy, protectMembers, models },
    ({ regulator }) =>
      withController(community, (findController) =>
        measureStudy(community, { ...options, regulator, findController }, signal),
      ),
  );

  const { result, results, findings, predictions } = controlled.result;
  const finished = results.finish({ ...findings, customPolicy, nodePolicy, protectMembers });
  const { kpis, quality, savings, feederFiles } = finished;

  const summary: MarketOnlySummary = {
    kind: 'market-only',
    ...finished.summary,
    preset: preset.name,
    seed,
    steps,
    members: genesis.members.length,
    date: formatStartDate(genesis),
    warmUpDays: community.warmUpDays,
    ...describeAssumptions(community, options, null),
    rule: RULE_NAMES[genesis.params.clearingRule]!,
    policy: finished.summary.regulator.policy,
    ...(customPolicy && { customPolicy }),
    ...(await reportController(community, options, { ...controlled, savings }, signal)),
    blocks: result.blocks,
    transactions: result.transactions,
    refused: result.refused,
    stateRoot: result.stateRoot,
    dailyRoots: result.dailyRoots,
    replayedBlocks: result.replayedBlocks,
    kpis,
    emptyKpis: emptyKpis(kpis),
    predictions,
    trades: quality,
    membersNotWorse: Number(kpis.members) - Number(kpis.membersWorseOff),
    ...(options.prices && { priceSource: options.prices.source }),
    savings,
  };
  const files = { 'summary.json': jsonText(summary), ...savingsFiles(savings), ...feederFiles };
  for (const [name, text] of Object.entries(files)) options.write?.(name, text);
  return summary;
}
