/** A plan for the terminal. */
import { firstPageView } from '../report/first-page/view.ts';
import { alignTable } from '../text-table.ts';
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
          ...alignTable(variantsTable(report)),
          ...compared.flatMap((variant) => loserSentences(variant).map((text) => `${variant.name}: ${text}`)),
        ],
    sweep === null
      ? []
      : [`Sizes${seasonal}:`, ...alignTable(sweepTable(sweep, today)), ...sweepSentences(sweep, currency)],
    [...(plan.options.length > 0 ? ['Today:'] : []), savingSentence(report, today), ...loserSentences(today)],
    today.members.length > MAX_LISTED_MEMBERS ? [] : alignTable(membersTable(today)),
    [...alignTable(costsTable(report)), ...costNotes(report)],
    alignTable(energyTable(report)),
    ['Assumptions:', ...assumptions.items.map((item) => `  ${item}`)],
    [
      RANGE_NOTE,
      'To see what real agents reach:',
      ...variants.slice(0, 4).map(({ command }) => `  ${command}`),
    ],
  ];

  return sections.filter((section) => section.length > 0).flatMap((section) => [...section, '']);
}
