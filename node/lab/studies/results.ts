/** The results of every run, on nodes or market-only: it takes the settled steps one at a time, and keeps none. */

import type { RunFigures } from '../../chain/accounting/figures.ts';
import { noPayments } from '../../chain/accounting/payments.ts';
import { calendarMs } from '../../chain/market/windows.ts';
import { localeOf } from '../../chain/protocol/locale.ts';
import type { CommunityStep } from '../../home/analytics/kpi/community-step.ts';
import { sumExpelled } from '../../home/analytics/kpi/expelled.ts';
import { createGridUseTally } from '../../home/analytics/kpi/grid-use.ts';
import type { KpiReferences, KpiTable } from '../../home/analytics/kpi/kpi-table.ts';
import { createKpiTally } from '../../home/analytics/kpi/kpi-tally.ts';
import { createMeteredTally } from '../../home/analytics/kpi/metered.ts';
import { hasColdStart } from '../../home/analytics/kpi/placebo.ts';
import { addPayments, type MemberPayments, sumUnpaidRewards } from '../../home/analytics/kpi/regulation.ts';
import type { SettledStep } from '../../home/analytics/kpi/settled-step.ts';
import type { LoadedCommunity } from '../../inputs/community/file/plan.ts';
import { splitSavings } from '../../outputs/reports/home-savings.ts';
import {
  outcomeOf,
  type RunOutcome,
  type RunOverview,
  withUnusedEnergy,
} from '../../outputs/reports/outcome.ts';
import { policyWarnings } from '../../outputs/reports/policy.ts';
import { type Regulation, regulatorReportOf } from '../../outputs/reports/regulator.ts';
import { countStores } from '../../outputs/reports/run-sentences.ts';
import { sumBy } from '../../platform/util/sums.ts';
import { createFeederEvaluation } from './feeder/evaluate.ts';
import { formatAmounts } from './market/files.ts';
import { createSavingsReporter, type SavingsOptions } from './savings/reporter.ts';

export interface ResultOptions extends SavingsOptions {
  readonly feeder?: LoadedCommunity['feeder'];
}

/** What a run learns from other sources than its settled steps. */
export interface Findings extends Regulation {
  readonly references: KpiReferences;
}

function listSavings(outcome: RunOutcome | null) {
  // Without simulated stand-alone homes, the outcome holds another figure than the saving.
  const counted = outcome?.basis === 'own-home' ? countStores(outcome) : null;
  return {
    savingsWithStoresNanoEur: counted?.savingsNanoEur ?? null,
    membersWorseOffWithStores: counted?.membersWorseOff ?? null,
  };
}

const listEnergies = (kpis: KpiTable) => ({
  sharedWh: Number(kpis.sharedWh),
  boughtContractWh: Number(kpis.boughtContractWh),
  boughtAuctionWh: Number(kpis.boughtAuctionWh),
  nettedWh: Number(kpis.nettedWh),
  boughtGridWh: Number(kpis.boughtGridWh),
  soldGridWh: Number(kpis.soldGridWh),
});

/** Follows each battery's level from the run's start to its home's last settled step. */
function createLevelTally({ batteries }: ResultOptions) {
  const levelsWh = new Map<number, number | undefined>();

  return {
    add({ lines, flows }: SettledStep): void {
      for (const { member } of lines) levelsWh.set(member, flows[member]?.storedWh);
    },

    /** Undefined unless every level is known. */
    sumChangesWh(): number | undefined {
      if ([...levelsWh.values()].includes(undefined)) return undefined;
      return sumBy([...levelsWh], ([member, levelWh]) => levelWh! - (batteries[member]?.initialWh ?? 0));
    },
  };
}

interface OverviewTotals {
  isLoadKnown: boolean;
  netChargedWh: number;
  gridExportWh: number;
  batteryLevelChangeWh: number | undefined;
}

function buildOverview(
  { genesis, steps }: ResultOptions,
  kpis: KpiTable,
  totals: OverviewTotals,
): RunOverview {
  const { isLoadKnown, netChargedWh, gridExportWh, batteryLevelChangeWh } = totals;
  const read = (key: 'loadWh' | 'pvWh') => (isLoadKnown && kpis[key] !== null ? Number(kpis[key]) : null);
  const knowsFlows = read('loadWh') !== null;

  return {
    fromMs: calendarMs(genesis, 0),
    untilMs: calendarMs(genesis, steps),
    loadWh: read('loadWh'),
    pvWh: read('pvWh'),
    netChargedWh: knowsFlows ? netChargedWh : null,
    gridExportWh,
    ...(knowsFlows && batteryLevelChangeWh !== undefined && { batteryLevelChangeWh }),
  };
}

export async function createResultTally(options: ResultOptions) {
  const { genesis, steps } = options;
  const market = createKpiTally(genesis);
  const metered = createMeteredTally();
  const payments = noPayments();
  const memberPayments = new Map<number, MemberPayments>();
  const gridUse = createGridUseTally(genesis);
  const levels = createLevelTally(options);
  const feeder = options.feeder && createFeederEvaluation(genesis, options.feeder);
  const reporter = await createSavingsReporter(options);
  let unpaidRewardsNanoEur = 0n;
  let netChargedWh = 0;
  let simulatedExpelledWh = 0;

  return {
    bills: market.totals.bills,

    add(settled: SettledStep): CommunityStep {
      const step = market.add(settled);
      metered.add(settled, step);
      netChargedWh += sumBy(step.members, (line) => line.chargedWh - line.dischargedWh);
      simulatedExpelledWh += sumExpelled(settled).importWh;
      addPayments(payments, settled, memberPayments);
      unpaidRewardsNanoEur += sumUnpaidRewards(settled);
      gridUse.add(settled);
      levels.add(settled);
      reporter.add(settled, step);
      feeder?.add(settled);
      return step;
    },

    /** Call once, after the last step. `summary` holds the fields that every `summary.json` has. */
    finish({ references, ...regulation }: Findings) {
      const kpis = market.kpis(references);
      const savings = reporter.report();
      savings.warnings.push(...policyWarnings(regulation.customPolicy));

      // A chain knows nothing of an expelled home, but a full baseline run has kept it.
      const { effect } = regulation;
      const expelledWh =
        effect?.baseline === 'full' ? (effect.withPolicy.expelledImportWh ?? 0) : simulatedExpelledWh;

      const outcome = withUnusedEnergy(outcomeOf(kpis, localeOf(genesis.policy)), savings.members);
      const figures: RunFigures = {
        ...listSavings(outcome),
        ...metered.figures(market.totals.bills(), Number(kpis.sharedWh), expelledWh),
        gridImportWh: sumBy(market.totals.exchangeWh, (wh) => Math.max(0, wh)) + expelledWh,
        ...listEnergies(kpis),
        ...formatAmounts(payments),
      };

      const gridExportWh = sumBy(market.totals.exchangeWh, (wh) => Math.max(0, -wh));
      const grid = outcome ? feeder?.finish() : undefined;
      const summary = {
        overview: buildOverview(options, kpis, {
          ...savings.total,
          netChargedWh,
          gridExportWh,
          batteryLevelChangeWh: levels.sumChangesWh(),
        }),
        figures,
        outcome,
        ...(outcome && splitSavings(outcome, savings.members, memberPayments)),
        regulator: regulatorReportOf({
          ...regulation,
          genesis,
          steps,
          payments,
          unpaidRewardsNanoEur,
          memberPayments,
          hasColdStart: hasColdStart(genesis, options.models, steps),
        }),
        gridUse: gridUse.result(),
        ...(grid && { feeder: grid.feeder }),
      };
      return { summary, kpis, quality: market.quality, savings, feederFiles: grid?.files };
    },
  };
}
