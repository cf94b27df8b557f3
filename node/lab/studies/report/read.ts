/** Reads the output of a finished testnet run, simulate run or simulate compare. */

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { GridUse } from '../../../home/analytics/kpi/grid-use.ts';
import { usesSeedLabels } from '../../../home/analytics/kpi/seed-labels.ts';
import type { StoredCheck } from '../../../outputs/reports/chain/check.ts';
import type { Coverage } from '../../../outputs/reports/chain/coverage.ts';
import type { RunFaults } from '../../../outputs/reports/chain/faults.ts';
import type { ControllerReport } from '../../../outputs/reports/controller.ts';
import type { FeederReport } from '../../../outputs/reports/feeder.ts';
import { parseChartData, parseCsv } from '../../../outputs/reports/html/chain.ts';
import { type ChartData, damaged, sumFlows } from '../../../outputs/reports/html/data.ts';
import type { RunOutcome } from '../../../outputs/reports/outcome.ts';
import type { RegulatorReport } from '../../../outputs/reports/regulator.ts';
import type { StrategyReport } from '../../../outputs/reports/strategy.ts';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { CompareDocument } from '../compare/table.ts';
import type { ShownNegotiation } from '../decisions/negotiation.ts';
import type { FeederDrawing } from '../feeder/drawing-data.ts';
import type { SavingsReport } from '../savings/types.ts';
import type { MarketOnlySummary } from '../summary.ts';

/** The fields of a testnet's summary.json that the report uses. */
export interface RunSummary {
  ok: boolean;
  /** Missing in a summary of release 0.1.0. */
  outcome?: RunOutcome | null;
  /** Missing in summaries of earlier releases. */
  regulator?: RegulatorReport;
  gridUse?: GridUse;
  /** Only simulations have it. */
  savings?: SavingsReport;
  strategy?: StrategyReport;
  controller?: ControllerReport;
  feeder?: FeederReport;
  /** Missing in summaries of earlier releases. */
  date?: string;
  preset: string;
  seed: string;
  steps: number;
  warmUpDays?: number;
  priceForecasts?: ChartData['forecasts'];
  blocksPerMiner?: ChartData['blocksPerMiner'];
  nodes?: { name: string; hash?: string | null; stateRoot?: string | null }[];
  coverage?: Coverage;
  faults?: RunFaults;
  checks: StoredCheck[];
  tiers: Record<string, { trades: number; energyWh: number; valueNanoEur: string; feesNanoEur: string }>;
  blocks: number;
  blocksMined: number;
  blocksStale: number;
  meanBlockMs: number | null;
}

/** A line of kpis.csv; the value is empty if the KPI is undefined or unknown for the run. */
export type KpiRow = Record<'kpi' | 'value' | 'unit', string>;

export type ReportInput =
  | {
      kind: 'run';
      summary: RunSummary;
      figures: ChartData;
      kpis: KpiRow[];
      /** Absent if nothing was negotiated, and in the results of earlier releases. */
      negotiation?: ShownNegotiation | undefined;
      feeder?: FeederDrawing | undefined;
    }
  | {
      kind: 'market-only';
      summary: MarketOnlySummary;
      figures: ChartData;
      feeder?: FeederDrawing | undefined;
    }
  | { kind: 'compare'; document: CompareDocument; figures: ChartData };

function readText(folder: string, name: string): string {
  const path = join(folder, name);
  try {
    return readTextFile(path, MAX_BYTES.records);
  } catch (cause) {
    rethrowTooLarge(cause, 'REPORT_INPUT');
    throw new WattmeshError({
      code: 'REPORT_NOT_FOUND',
      message: `cannot read ${path}: ${(cause as Error).message}`,
      remedy: 'pass the output folder of testnet run, simulate run or simulate compare',
      details: { path },
      cause,
    });
  }
}

function readJson<T>(folder: string, name: string): T {
  const text = readText(folder, name);
  try {
    return JSON.parse(text) as T;
  } catch (cause) {
    throw damaged(join(folder, name), (cause as Error).message, cause);
  }
}

/** Empty if the run wrote no KPIs because no node returned its complete chain. */
function readKpis(folder: string): KpiRow[] {
  const path = join(folder, 'kpis.csv');
  if (!existsSync(path)) return [];
  return parseCsv({ path, text: readText(folder, 'kpis.csv') }, ['kpi', 'value', 'unit']) as KpiRow[];
}

/** Throws REPORT_NOT_FOUND, REPORT_INPUT. */
export function readReportInput(path: string): ReportInput {
  const folder = resolve(path);
  if (existsSync(join(folder, 'compare.json'))) {
    const document = readJson<CompareDocument>(folder, 'compare.json');
    return { kind: 'compare', document, figures: readJson(folder, 'figures.json') };
  }
  const summary = readJson<RunSummary | MarketOnlySummary>(folder, 'summary.json');
  const feeder = summary.feeder && readJson<FeederDrawing>(folder, 'feeder.json');
  if ('kind' in summary)
    return { kind: 'market-only', summary, feeder, figures: readJson(folder, 'figures.json') };
  if (!Array.isArray(summary.checks))
    throw damaged(join(folder, 'summary.json'), 'expected a run summary with a checks list');
  const figures = parseChartData({
    title: `${summary.preset}, seed ${summary.seed}`,
    prosumers: { path: join(folder, 'prosumer_stats.csv'), text: readText(folder, 'prosumer_stats.csv') },
    blocks: { path: join(folder, 'blockchain_stats.csv'), text: readText(folder, 'blockchain_stats.csv') },
  });

  // Earlier releases did not record the flows that their estimate must agree with.
  if (summary.regulator) summary.regulator.metered ??= sumFlows(figures);

  const { outcome, priceForecasts: forecasts, blocksPerMiner } = summary;
  const hasSeedLabels = usesSeedLabels(summary.preset);
  return {
    kind: 'run',
    summary,
    figures: { ...figures, locale: outcome?.locale, forecasts, blocksPerMiner, hasSeedLabels },
    kpis: readKpis(folder),
    negotiation: existsSync(join(folder, 'negotiation.json'))
      ? readJson(folder, 'negotiation.json')
      : undefined,
    feeder,
  };
}
