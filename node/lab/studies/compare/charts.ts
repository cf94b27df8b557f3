/** Charts of a comparison: intervals of the main measures, and how savings are spread over the members. */

import { currencyOf } from '../../../chain/protocol/locale.ts';
import type { IntervalRow } from '../../../outputs/charts/spec.ts';
import { drawChart, type ReportChart } from '../../../outputs/reports/html/charts.ts';
import { type CompareDocument, labelScheme, REUSED_FLOWS_NOTE, readable, type SchemeTable } from './table.ts';

const PLOTTED: readonly { key: string; title: string }[] = [
  { key: 'membersSavingsNanoEur', title: "Members' savings versus stand-alone" },
  { key: 'communitySavingsNanoEur', title: 'Community savings versus grid-only, including the fund' },
  { key: 'localShare', title: 'Local purchases' },
  { key: 'welfareEfficiencyShare', title: 'Welfare relative to the optimum' },
  { key: 'valueTappingShare', title: 'Savings relative to the optimum' },
  { key: 'participationShare', title: 'Members paying no more than their stand-alone cost' },
  { key: 'savingsEqualityShare', title: 'Equality of savings' },
  { key: 'tradesGoodForBothShare', title: 'Trades at least as good as the tariff for both sides' },
  { key: 'selfConsumptionShare', title: 'Self-consumption' },
  { key: 'selfSufficiencyShare', title: 'Self-sufficiency' },
  { key: 'peakWh', title: 'Peak grid exchange per step' },
];

function rowsOf(document: CompareDocument, key: string): { unit: string; rows: IntervalRow[] } {
  let unit = '';
  const rows = document.schemes.flatMap((scheme): IntervalRow[] => {
    const row = scheme.measures.find((measure) => measure.key === key)!;
    const { unit: text, divisor } = readable(row.unit, document.currency);
    unit = text;
    const { mean, ci95Low, ci95High } = row.summary;
    if (mean === null) return [];
    const scaled = (value: number | null) => (value === null ? null : value / divisor);
    return [
      { name: labelScheme(scheme), low: scaled(ci95Low), middle: scaled(mean), high: scaled(ci95High) },
    ];
  });
  return { unit, rows };
}

/** Mean over the seeds of a quantile of the members' savings, EUR; null where it is not defined. */
function quantile({ measures }: SchemeTable, key: string): number | null {
  const mean = measures.find((measure) => measure.key === key)?.summary.mean ?? null;
  return mean === null ? null : mean / 1e9;
}

function drawSpread(document: CompareDocument): ReportChart {
  const title = 'Distribution of member savings';
  const rows = document.schemes.map((scheme): IntervalRow => {
    const at = (percent: string) => quantile(scheme, `savingP${percent}NanoEur`);
    const low = at('25');
    const high = at('75');
    const inner = low === null || high === null ? {} : { inner: { low, high } };
    return { name: labelScheme(scheme), low: at('05'), middle: at('50'), high: at('95'), ...inner };
  });
  const caption = `Stand-alone cost minus actual cost per member, averaged over seeds. Line: 5th to 95th percentile; bar: interquartile range; dot: median. ${REUSED_FLOWS_NOTE}`;
  return drawChart('compare-savings-spread', title, caption, {
    kind: 'intervals',
    unit: currencyOf(document),
    rows,
  });
}

function kebab(key: string): string {
  return key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

export function drawComparison(document: CompareDocument): ReportChart[] {
  // A stored comparison may have fewer measures.
  const known = new Set(document.schemes[0]?.measures.map(({ key }) => key));
  const plotted = PLOTTED.filter(({ key }) => known.has(key)).map(({ key, title }): ReportChart => {
    const caption = `Mean over ${document.seeds.length} communities with its 95 % confidence interval. ${REUSED_FLOWS_NOTE}`;
    return drawChart(`compare-${kebab(key)}`, title, caption, {
      kind: 'intervals',
      ...rowsOf(document, key),
    });
  });
  return [...plotted, drawSpread(document)];
}
