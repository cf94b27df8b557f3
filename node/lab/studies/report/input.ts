/** What a report is made of. Null means unknown; see `complete.ts`. */

import type { Summary } from '../../../outputs/reports/chain/summary.ts';
import type { ChartData } from '../../../outputs/reports/html/data.ts';
import type { CompareDocument } from '../compare/table.ts';
import type { ShownNegotiation } from '../decisions/negotiation.ts';
import type { FeederDrawing } from '../feeder/drawing-data.ts';
import type { ShownSavings } from '../savings/shown.ts';
import type { MarketOnlySummary } from '../summary.ts';

/** The summary of a testnet, or of a simulation on nodes. */
export interface RunSummary extends Omit<Summary, 'nodes' | 'blocksPerMiner'> {
  nodes: Summary['nodes'] | null;
  blocksPerMiner: Summary['blocksPerMiner'] | null;
  /** Only simulations have it. */
  savings?: ShownSavings;
}

export interface StudySummary extends Omit<MarketOnlySummary, 'savings' | 'date'> {
  date: string | null;
  savings?: ShownSavings;
}

/** A line of kpis.csv; the value is empty if the KPI is undefined or unknown for the run. */
export type KpiRow = Record<'kpi' | 'value' | 'unit', string>;

/** The saving against the same metered flows at the grid's prices. */
export interface KpiSaving {
  savingNanoEur: number;
  membersWorseOff: number;
  members: number;
}

interface RunFiles {
  figures: ChartData;
  kpis: KpiRow[];
  /** Stands in for an outcome that the run did not record. */
  kpiSaving: KpiSaving | null;
  feeder?: FeederDrawing | undefined;
}

export type ReportInput =
  | (RunFiles & {
      kind: 'run';
      summary: RunSummary;
      /** Absent if no negotiation was recorded. */
      negotiation?: ShownNegotiation | undefined;
    })
  | (RunFiles & { kind: 'market-only'; summary: StudySummary })
  | { kind: 'compare'; document: CompareDocument; figures: ChartData };
