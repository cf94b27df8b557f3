/** The KPIs of a finished run, computed from its chain's receipts and its household data. */

import { FIGURES } from '../../../chain/accounting/figures.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { whyEmpty } from '../../../home/analytics/kpi/empty-kpis.ts';
import {
  KPI_KEYS,
  type KpiReferences,
  type KpiTable,
  kpisOf,
} from '../../../home/analytics/kpi/kpi-table.ts';
import { referencesOf } from '../../../home/analytics/kpi/references.ts';
import { labelKpis } from '../../../home/analytics/kpi/seed-labels.ts';
import {
  addTradeQuality,
  breakEvenPrices,
  communityStepOf,
  emptyTradeQuality,
  type SettledStep,
  type TradeQuality,
} from '../../../home/analytics/kpi/settled-step.ts';
import { csvText } from '../../../platform/files/csv-output.ts';
import type { ChainData } from './collect.ts';
import { chainSteps, type FlowsOf } from './steps.ts';

export interface RunKpis {
  kpis: KpiTable;
  quality: TradeQuality;
}

/** KPIs that need behind-the-meter flows; computed from meter readings alone they would be wrong. */
const BEHIND_THE_METER = [
  'loadWh',
  'pvWh',
  'ownUseWh',
  'dischargedWh',
  'selfConsumptionShare',
  'selfSufficiencyShare',
  'renewableShare',
  'peakReductionShare',
  'powerFlatnessRatio',
  'withoutBatteryCostNanoEur',
] as const satisfies readonly (keyof KpiTable)[];

/** The settled steps of a chain whose clearing and prices are known. */
export function pricedSteps(
  data: ChainData,
  { genesis, flowsOf }: { genesis: Genesis; flowsOf: FlowsOf },
): SettledStep[] {
  return chainSteps(data, flowsOf, genesis).flatMap(({ clearing, prices, ...rest }) =>
    clearing && prices ? { ...rest, clearing, prices } : [],
  );
}

/** Behind-the-meter KPIs are null unless `flowsOf` covers every member in every step. */
export function runKpis(
  data: ChainData,
  given: { genesis: Genesis; flowsOf: FlowsOf; references?: KpiReferences },
): RunKpis {
  const { genesis, flowsOf, references } = given;
  const steps = pricedSteps(data, given);
  const quality = emptyTradeQuality();
  for (const step of steps) addTradeQuality(quality, step.trades, breakEvenPrices(genesis, step));
  const kpis = kpisOf(steps.map(communityStepOf), {
    ...referencesOf(genesis, steps),
    ...references,
  });
  const isKnown = data.settlements.every(({ member, step }) => flowsOf(member, step) !== null);
  if (!isKnown) for (const key of BEHIND_THE_METER) kpis[key] = null;
  return { kpis: labelKpis(genesis, kpis), quality };
}

/** One line per KPI, with its unit; a note explains each empty value. */
export function kpisCsv({ kpis, quality }: RunKpis): string {
  const share = (part: number) => (quality.trades === 0 ? null : part / quality.trades);
  const rows = [
    ...KPI_KEYS.map((key) => [key, kpis[key], FIGURES[key].unit] as const),
    ['tradesGoodForBothShare', share(quality.goodForBoth), 'share'] as const,
    ['tradesGoodForSellerShare', share(quality.goodForSeller), 'share'] as const,
    ['tradesGoodForBuyerShare', share(quality.goodForBuyer), 'share'] as const,
  ];
  const noted = rows.map(([key, value, unit]) => [key, value, unit, value === null ? whyEmpty(key) : null]);
  return csvText(['kpi', 'value', 'unit', 'note'], noted, { alwaysQuote: 'note' });
}
