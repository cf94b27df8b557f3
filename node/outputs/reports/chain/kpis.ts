/** The input of a finished run's KPIs, and `kpis.csv`. */

import { FIGURES, type FigureKey, type RunFigures } from '../../../chain/accounting/figures.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { whyEmpty } from '../../../home/analytics/kpi/empty-kpis.ts';
import type { KpiTable } from '../../../home/analytics/kpi/kpi-table.ts';
import type { SettledStep, TradeQuality } from '../../../home/analytics/kpi/settled-step.ts';
import { csvText } from '../../../platform/files/csv-output.ts';
import type { ChainData } from './collect.ts';
import { chainSteps, type FlowsOf } from './steps.ts';

/** The settled steps of a chain whose clearing and prices are known. */
export function pricedSteps(
  data: ChainData,
  { genesis, flowsOf }: { genesis: Genesis; flowsOf: FlowsOf },
): SettledStep[] {
  return chainSteps(data, flowsOf, genesis).flatMap(({ clearing, prices, ...rest }) =>
    clearing && prices ? { ...rest, clearing, prices } : [],
  );
}

/** One line per figure, with its unit; a note explains each empty value. */
export function kpisCsv(
  { kpis, quality }: { kpis: KpiTable; quality: TradeQuality },
  figures?: RunFigures,
): string {
  const share = (part: number) => (quality.trades === 0 ? null : part / quality.trades);
  const values = {
    ...kpis,
    tradesGoodForBothShare: share(quality.goodForBoth),
    tradesGoodForSellerShare: share(quality.goodForSeller),
    tradesGoodForBuyerShare: share(quality.goodForBuyer),
    ...figures,
  };

  const rows = Object.entries(values).map(([key, value]) => [
    key,
    value,
    FIGURES[key as FigureKey].unit,
    value === null ? whyEmpty(key) : null,
  ]);
  return csvText(['kpi', 'value', 'unit', 'note'], rows, { alwaysQuote: 'note' });
}
