/** A plan for the terminal. */
import type { Table } from '../../../outputs/charts/spec.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { firstPageView } from '../report/first-page/view.ts';
import { buildFirstPage } from './page.ts';
import type { Plan } from './plan.ts';
import {
  comparedVariants,
  costNotes,
  costsTable,
  energyTable,
  loserSentences,
  membersTable,
  RANGE_NOTE,
  savingSentence,
  sweepSentences,
  sweepTable,
  variantsTable,
} from './tables.ts';

const MAX_LISTED_MEMBERS = 30;

const lines = ({ columns, rows }: Table): string[] =>
  tableLines(
    columns.map((title, i) => (i === 0 ? title : `>${title}`)),
    rows,
  );

export function planLines(plan: Plan): string[] {
  const { report } = plan;
  const { headline, assumptions } = firstPageView(buildFirstPage(plan), 'en');
  const { name, from, to, currency, variants, sweep, isSeasonal } = report;
  const today = variants[0]!;
  const compared = comparedVariants(report);
  const seasonal = isSeasonal ? ', scaled from less than a year' : '';

  const sections = [
    [`${name}, ${from} to ${to}, in ${currency}`, ...(plan.options.length > 0 ? [headline] : [])],
    compared.length === 0
      ? []
      : [
          `Against today${seasonal}:`,
          ...lines(variantsTable(report)),
          ...compared.flatMap((variant) => loserSentences(variant).map((text) => `${variant.name}: ${text}`)),
        ],
    sweep === null
      ? []
      : [`Sizes${seasonal}:`, ...lines(sweepTable(sweep, today)), ...sweepSentences(sweep, currency)],
    [...(plan.options.length > 0 ? ['Today:'] : []), savingSentence(report, today), ...loserSentences(today)],
    today.members.length > MAX_LISTED_MEMBERS ? [] : lines(membersTable(today)),
    [...lines(costsTable(report)), ...costNotes(report)],
    lines(energyTable(report)),
    ['Assumptions:', ...assumptions.items.map((item) => `  ${item}`)],
    [
      RANGE_NOTE,
      'To see what real agents reach:',
      ...variants.slice(0, 4).map(({ command }) => `  ${command}`),
    ],
  ];

  return sections.filter((section) => section.length > 0).flatMap((section) => [...section, '']);
}
