/** Summary and result files of a market-only study. */

import type { SizingName } from '../../agent/sizing.ts';
import { type MemberBill, memberBills } from '../../analytics/kpi/bills.ts';
import type { CommunityStep } from '../../analytics/kpi/community-step.ts';
import { emptyKpis } from '../../analytics/kpi/empty-kpis.ts';
import { type KpiTable, kpisOf } from '../../analytics/kpi/kpi-table.ts';
import { createReferenceBook } from '../../analytics/kpi/references.ts';
import {
  addTradeQuality,
  breakEvenPrices,
  communityStepOf,
  emptyTradeQuality,
  type TradeQuality,
} from '../../analytics/kpi/settled-step.ts';
import type { PriceReplay } from '../../community/prices.ts';
import { csvText } from '../../files/csv-output.ts';
import { calendarMs, stepsPerDay } from '../../market/windows.ts';
import { accountName } from '../../protocol/accounts.ts';
import { createProsumerRows, PROSUMER_HEADER } from '../../reports/chain/csv.ts';
import type { FigureData } from '../../reports/html/data.ts';
import { type Outcome, outcomeOf } from '../../reports/outcome.ts';
import { createSavingsTracker, type SavingParts } from './bill-breakdown.ts';
import {
  type DispatcherName,
  genesisUnder,
  knowledgeOf,
  POLICY_NAMES,
  pricingOf,
  RULE_NAMES,
  type StudiedCommunity,
} from './community.ts';
import type { ExogenousThread } from './exogenous-thread.ts';
import { createFigureCollector } from './figures.ts';
import { jsonText } from './files.ts';
import { createPredictionTracker, type HorizonAccuracy } from './prediction-accuracy.ts';
import { runStudy, type StudyResult } from './run.ts';

export interface MarketOnlyOptions {
  /** Undefined: as the preset's studies have it. */
  forecast: 'own' | 'perfect' | undefined;
  sizing: SizingName | undefined;
  battery: DispatcherName | undefined;
  replay: boolean;
}

/** What the folder's summary.json says; money is decimal nanoEUR. */
export interface MarketOnlySummary {
  kind: 'market-only';
  outcome: Outcome | null;
  preset: string;
  seed: string;
  steps: number;
  members: number;
  /** Present with `--prices`. */
  priceSource?: PriceReplay['source'];
  forecast: 'own' | 'perfect';
  sizing: SizingName;
  battery: DispatcherName;
  /** The label of a study that assumes other than what nodes do. */
  study: string | null;
  pricing: string;
  rule: string;
  policy: string;
  blocks: number;
  transactions: number;
  /** By code. */
  refused: Record<string, number>;
  stateRoot: string;
  dailyRoots: StudyResult['dailyRoots'];
  /** Blocks that were executed again with the same state root; 0 without `--replay`. */
  replayedBlocks: number;
  kpis: KpiTable;
  /** Why some of them are null, by key. */
  emptyKpis: Record<string, string>;
  /** The chain's price predictions of the community, by horizon. */
  predictions: HorizonAccuracy[];
  trades: TradeQuality;
  /** Members whose bill is at most their stand-alone cost. */
  membersNotWorse: number;
}

interface StudyOutput {
  summary: MarketOnlySummary;
  bills: MemberBill[];
  parts: readonly SavingParts[];
  figures: FigureData;
}

function countCodes(codes: readonly string[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const code of codes) counts[code] = (counts[code] ?? 0) + 1;
  return counts;
}

export async function summariseStudy(
  community: StudiedCommunity,
  options: MarketOnlyOptions & Pick<ExogenousThread, 'reached'> & { writeProsumerStats(text: string): void },
  signal: AbortSignal,
): Promise<StudyOutput> {
  const { preset, seed, exogenous, agentSeeds } = community;
  const { forecast, sizing, battery, label } = knowledgeOf(community, options);
  const genesis = genesisUnder(community, { rule: null, policy: null, grantNanoEur: null });
  const pricing = pricingOf(community, null);
  const steps: CommunityStep[] = [];
  const quality = emptyTradeQuality();
  const savings = createSavingsTracker(genesis.members.length);
  const references = createReferenceBook(genesis);
  const book = createFigureCollector({ genesis, preset, seed });
  const predicted = createPredictionTracker(stepsPerDay(genesis));
  const calendar = { startMs: calendarMs(genesis, 0), stepMs: genesis.params.stepNominalMs };
  const rowsOf = createProsumerRows((member) => genesis.members[member], calendar, preset.community.pool);
  options.writeProsumerStats(PROSUMER_HEADER);
  const result = await runStudy(
    {
      genesis,
      exogenous,
      reached: options.reached,
      agentSeeds,
      forecast,
      pricing,
      sizing,
      battery,
      replay: options.replay,
      onReceipts: predicted.add,
      onStep(settled) {
        const step = communityStepOf(settled);
        steps.push(step);
        addTradeQuality(quality, settled.trades, breakEvenPrices(genesis, settled.prices));
        savings.add(settled);
        references.add(settled);
        book.add(settled, step);
        options.writeProsumerStats(rowsOf(settled));
      },
    },
    signal,
  );
  const bills = memberBills(steps);
  const kpis = kpisOf(steps, { ...references.references(), priceForecasts: predicted.pairs() });
  const summary: MarketOnlySummary = {
    kind: 'market-only',
    outcome: outcomeOf(kpis),
    preset: preset.name,
    seed,
    steps: exogenous.steps,
    members: genesis.members.length,
    forecast,
    sizing,
    battery: battery.dispatcher,
    study: label,
    pricing: pricing.name,
    rule: RULE_NAMES[genesis.params.clearingRule]!,
    policy: POLICY_NAMES[genesis.policy.objective]!,
    blocks: result.blocks,
    transactions: result.transactions,
    refused: countCodes(result.refusals.map(({ code }) => code)),
    stateRoot: result.stateRoot,
    dailyRoots: result.dailyRoots,
    replayedBlocks: result.replayedBlocks,
    kpis,
    emptyKpis: emptyKpis(kpis),
    predictions: predicted.accuracy(),
    trades: quality,
    membersNotWorse: bills.filter(({ savingsNanoEur }) => savingsNanoEur >= 0n).length,
  };
  return {
    summary,
    bills,
    parts: savings.parts(),
    figures: book.data(`${preset.name}, seed ${seed}, ${exogenous.steps} steps`),
  };
}

const MEMBER_COLUMNS = [
  'member',
  'neighbourhood',
  'pv_wp',
  'battery_wh',
  'cost_nano_eur',
  'grid_only_nano_eur',
  'savings_nano_eur',
  'without_battery_nano_eur',
  'market_gain_nano_eur',
  'forecast_loss_nano_eur',
  'bonus_nano_eur',
  'penalty_nano_eur',
  'bought_from_members_wh',
  'bought_from_aggregator_wh',
  'sold_to_aggregator_wh',
  'stand_alone_cost_nano_eur',
  'netting_gain_nano_eur',
  'sharing_charges_nano_eur',
  'loss_protection_nano_eur',
  'refund_nano_eur',
  'battery_cost_nano_eur',
] as const;

const STEP_COLUMNS = [
  'step',
  'step_start_utc',
  'local_wh',
  'grid_bought_wh',
  'grid_sold_wh',
  'wholesale_micro_eur_per_kwh',
  'grid_buy_micro_eur_per_kwh',
  'grid_sell_micro_eur_per_kwh',
  'bonus_nano_eur',
  'penalty_nano_eur',
  'mean_stored_wh',
  'mean_pv_wh',
  'mean_load_wh',
  'netted_wh',
  'shared_wh',
] as const;

export function resultFiles({ summary, bills, parts, figures }: StudyOutput): Record<string, string> {
  const members = bills.map((bill) => {
    const { neighbourhood, pvWp, batteryWh, localBoughtWh, gridBoughtWh, gridSoldWh } =
      figures.members[bill.member]!;
    const { costNanoEur, gridOnlyNanoEur, savingsNanoEur, withoutBatteryNanoEur } = bill;
    const part = parts[bill.member]!;
    const { marketGainNanoEur, forecastLossNanoEur, bonusNanoEur, penaltyNanoEur } = part;
    const money = [
      costNanoEur,
      gridOnlyNanoEur,
      savingsNanoEur,
      withoutBatteryNanoEur,
      marketGainNanoEur,
      forecastLossNanoEur,
      bonusNanoEur,
      penaltyNanoEur,
    ];
    const home = [accountName(bill.member), neighbourhood, pvWp, batteryWh];
    return [
      ...home,
      ...money,
      localBoughtWh,
      gridBoughtWh,
      gridSoldWh,
      bill.standAloneNanoEur,
      part.nettingGainNanoEur,
      part.chargesNanoEur,
      part.lossProtectionNanoEur,
      part.refundNanoEur,
      part.batteryCostNanoEur,
    ];
  });
  const steps = figures.steps.map((at) => [
    at.step,
    new Date(at.startMs).toISOString(),
    at.localWh,
    at.gridBoughtWh,
    at.gridSoldWh,
    at.wholesaleMicroEurPerKwh,
    at.gridBuyMicroEurPerKwh,
    at.gridSellMicroEurPerKwh,
    at.bonusNanoEur,
    at.penaltyNanoEur,
    Math.round(at.storedWh?.mean ?? 0),
    Math.round(at.pvMeanWh ?? 0),
    Math.round(at.loadMeanWh ?? 0),
    at.nettedWh ?? null,
    at.balance?.sharedWh ?? null,
  ]);
  return {
    'summary.json': jsonText(summary),
    'members.csv': csvText(MEMBER_COLUMNS, members),
    'steps.csv': csvText(STEP_COLUMNS, steps),
    'figures.json': jsonText(figures),
  };
}
