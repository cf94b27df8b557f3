/**
 * Completes the results that an earlier release stored, in memory, so that reports can rely on today's fields. A figure
 * that was not recorded becomes null, which means unknown. A setting gets the value that it had then.
 */

import { NODE_FIGURE_KEYS, type RunFigures } from '../../../chain/accounting/figures.ts';
import type { CommunityFlows } from '../../../home/analytics/kpi/regulation.ts';
import type { Check } from '../../../outputs/reports/chain/check.ts';
import { includeExpelled } from '../../../outputs/reports/effect.ts';
import { type ChartData, sumFlows } from '../../../outputs/reports/html/data.ts';
import type { RunOutcome } from '../../../outputs/reports/outcome.ts';
import type { RegulatorReport } from '../../../outputs/reports/regulator.ts';
import type { CompareDocument } from '../compare/table.ts';
import { LATER_FIGURES, type ShownSavings } from '../savings/shown.ts';
import type { KpiRow, KpiSaving, RunSummary, StudySummary } from './input.ts';

/** The stored fields, and these values for the absent ones. */
const fill = <T extends object>(stored: T, absent: NoInfer<Partial<T>>): T => ({ ...absent, ...stored });

const markUnknown = <K extends string>(...keys: K[]): Record<K, null> =>
  Object.fromEntries(keys.map((key) => [key, null])) as Record<K, null>;

/** No release before the warm-up recorded the date of step 0. */
const PERIOD = { warmUpDays: 0, date: null };

const UNKNOWN_FLOWS = markUnknown(
  'membersWorseOff',
  'peakImportWh',
  'peakExportWh',
  'tradedWh',
  'gridExportWh',
  'expelledImportWh',
  'rushHoursWh',
  'rushHours',
);

/** Unlike a recorded local share, this one includes estimated readings. */
function estimateLocalShare({ sharedWh, gridImportWh }: ReturnType<typeof sumFlows>): number | null {
  return sharedWh + gridImportWh === 0 ? null : sharedWh / (sharedWh + gridImportWh);
}

function completeRegulator(stored: RegulatorReport, members: number): RegulatorReport {
  const { effect, failure } = stored;
  const completeFlows = (flows: CommunityFlows): CommunityFlows =>
    fill(flows, { ...UNKNOWN_FLOWS, members, localShare: estimateLocalShare(flows) });

  return {
    ...fill(stored, { rewardsDueNanoEur: null }),
    ...(failure && { failure: fill(failure, { first: null }) }),
    effect: effect && {
      ...effect,
      withPolicy: completeFlows(effect.withPolicy),
      withoutPolicy: completeFlows(effect.withoutPolicy),
    },
  };
}

/** A run that recorded no incentive had no public scheme. */
function completeOutcome(stored: RunOutcome): RunOutcome {
  const { withUnusedEnergy: counted } = stored;
  return {
    ...fill(stored, { incentiveNanoEur: '0', ownDevicesGainNanoEur: null }),
    ...(counted && { withUnusedEnergy: fill(counted, { memberSavingsNanoEur: null }) }),
  };
}

function completeSavings(stored: ShownSavings): ShownSavings {
  const row = markUnknown(...LATER_FIGURES);

  return {
    ...fill(stored, markUnknown('days', 'energy', 'nettedCostNanoEur')),
    members: stored.members.map((member) => fill(member, { ...row, nettedCostNanoEur: null })),
    total: fill(stored.total, row),
  };
}

/** The metered flows of the charts give the two key figures; the others stay unknown. */
function deriveFigures(regulator: RegulatorReport | undefined, data: ChartData): RunFigures {
  const flows = includeExpelled(regulator?.metered ?? meterCharts(data), regulator);
  const derived = { gridImportWh: flows.gridImportWh, meteredLocalShare: flows.localShare };
  return { ...markUnknown(...NODE_FIGURE_KEYS), ...derived } as RunFigures;
}

function meterCharts(data: ChartData): NonNullable<RegulatorReport['metered']> {
  const flows = sumFlows(data);
  return { ...flows, localShare: estimateLocalShare(flows) };
}

/** Completes the fields that the summaries of runs and of studies share. */
function completeResult<T extends RunSummary | StudySummary>(stored: T, data: ChartData): T {
  const { outcome, overview, savings, feeder, members } = stored;
  const regulator = stored.regulator && completeRegulator(stored.regulator, members);

  return {
    ...PERIOD,
    ...stored,
    outcome: outcome ? completeOutcome(outcome) : null,
    figures: stored.figures ?? deriveFigures(regulator, data),
    ...(regulator && { regulator }),
    ...(overview && { overview: fill(overview, markUnknown('netChargedWh', 'gridExportWh')) }),
    ...(savings && { savings: completeSavings(savings) }),
    ...(feeder && { feeder: fill(feeder, { ironLossWh: null }) }),
  };
}

export const completeStudy: (stored: StudySummary, data: ChartData) => StudySummary = completeResult;

export function completeRun(stored: RunSummary, data: ChartData): RunSummary {
  const { regulator, strategy } = stored;
  const completeCheck = (check: Check): Check => fill(check, { status: check.ok ? 'passed' : 'failed' });

  // On nodes, the policy's effect is an estimate, which must agree with the run's own flows.
  const metered = regulator?.metered ?? meterCharts(data);
  const run: RunSummary = {
    ...fill(stored, markUnknown('nodes', 'blocksPerMiner')),
    checks: stored.checks.map(completeCheck),
    ...(regulator && {
      regulator: { ...regulator, metered: fill(metered, { localShare: estimateLocalShare(metered) }) },
    }),
    ...(strategy && {
      strategy: fill(strategy, markUnknown('calls', 'failedCalls', 'validMoves', 'firstFault')),
    }),
  };
  return completeResult(run, data);
}

/** The saving of a run that recorded only its KPIs; null for one that has an outcome, or no KPIs. */
export function findKpiSaving(stored: object, rows: readonly KpiRow[]): KpiSaving | null {
  const kpis = new Map(rows.map(({ kpi, value }) => [kpi, Number(value)]));
  const members = kpis.get('members');
  if ('outcome' in stored || members === undefined) return null;

  return {
    savingNanoEur: kpis.get('gridOnlyCostNanoEur')! - kpis.get('membersCostNanoEur')!,
    membersWorseOff: Math.round(members * (1 - kpis.get('participationShare')!)),
    members,
  };
}

export const completeComparison = (stored: CompareDocument): CompareDocument =>
  fill(stored, { ...PERIOD, policyDifferences: [], warnings: [] });
