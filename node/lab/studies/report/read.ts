/** Reads the output of a finished testnet run, simulate run or simulate compare. */

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { FIGURES } from '../../../chain/accounting/figures.ts';
import { KPI_KEYS } from '../../../home/analytics/kpi/kpi-table.ts';
import { usesSeedLabels } from '../../../home/analytics/kpi/seed-labels.ts';
import { parseChartData, parseCsv } from '../../../outputs/reports/html/chain.ts';
import { type ChartData, damaged } from '../../../outputs/reports/html/data.ts';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { FeederDrawing } from '../feeder/drawing-data.ts';
import { completeComparison, completeRun, completeStudy, findKpiSaving } from './complete.ts';
import type { KpiRow, ReportInput, RunSummary, StudySummary } from './input.ts';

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

function readStudy(folder: string, stored: StudySummary, feeder: FeederDrawing | undefined): ReportInput {
  const figures = readJson<ChartData>(folder, 'figures.json');
  const kpis = KPI_KEYS.filter((kpi) => kpi in stored.kpis).map((kpi) => ({
    kpi,
    value: String(stored.kpis[kpi] ?? ''),
    unit: FIGURES[kpi].unit,
  }));

  const summary = completeStudy(stored, figures);
  return { kind: 'market-only', summary, figures, kpis, kpiSaving: findKpiSaving(stored, kpis), feeder };
}

/** The CSV file's balances lack the miners' fees and forfeited deposits. */
function applyLedger(data: ChartData, { ledger }: RunSummary): ChartData {
  if (ledger === undefined) return data;

  const members = data.members.map((member) => ({
    ...member,
    balanceNanoEur: Number(ledger.balancesNanoEur[member.id] ?? 0),
  }));
  return { ...data, members, minerFeesNanoEur: Number(ledger.minerFeesNanoEur) };
}

function readRun(folder: string, stored: RunSummary, feeder: FeederDrawing | undefined): ReportInput {
  if (!Array.isArray(stored.checks))
    throw damaged(join(folder, 'summary.json'), 'expected a run summary with a checks list');

  const figures = parseChartData({
    title: `${stored.preset}, seed ${stored.seed}`,
    prosumers: { path: join(folder, 'prosumer_stats.csv'), text: readText(folder, 'prosumer_stats.csv') },
    blocks: { path: join(folder, 'blockchain_stats.csv'), text: readText(folder, 'blockchain_stats.csv') },
  });
  const kpis = readKpis(folder);

  const summary = completeRun(stored, figures);
  const { outcome, priceForecasts: forecasts } = summary;
  const blocksPerMiner = summary.blocksPerMiner ?? undefined;
  const hasSeedLabels = usesSeedLabels(summary.preset);
  return {
    kind: 'run',
    summary,
    figures: {
      ...applyLedger(figures, summary),
      locale: outcome?.locale,
      forecasts,
      blocksPerMiner,
      hasSeedLabels,
    },
    kpis,
    kpiSaving: findKpiSaving(stored, kpis),
    negotiation: existsSync(join(folder, 'negotiation.json'))
      ? readJson(folder, 'negotiation.json')
      : undefined,
    feeder,
  };
}

/** Throws REPORT_NOT_FOUND, REPORT_INPUT. */
export function readReportInput(path: string): ReportInput {
  const folder = resolve(path);
  if (existsSync(join(folder, 'compare.json'))) {
    const document = completeComparison(readJson(folder, 'compare.json'));
    return { kind: 'compare', document, figures: readJson(folder, 'figures.json') };
  }

  const stored = readJson<RunSummary | StudySummary>(folder, 'summary.json');
  const feeder = stored.feeder && readJson<FeederDrawing>(folder, 'feeder.json');
  return 'kind' in stored ? readStudy(folder, stored, feeder) : readRun(folder, stored, feeder);
}
