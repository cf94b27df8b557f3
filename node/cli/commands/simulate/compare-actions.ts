/** Implements `simulate compare`; loaded on demand. */

import { setFlagsFromString } from 'node:v8';
import { currencyOf } from '../../../chain/protocol/locale.ts';
import { COLD_START_WARNING } from '../../../home/analytics/kpi/placebo.ts';
import { drawComparison } from '../../../lab/studies/compare/charts.ts';
import { describeDifference, pairPolicies } from '../../../lab/studies/compare/policies.ts';
import { loadRuleFile } from '../../../lab/studies/compare/rule-file.ts';
import {
  type CompareChoice,
  runComparison,
  type SchemePolicyReport,
} from '../../../lab/studies/compare/run.ts';
import {
  type CompareDocument,
  compareCsv,
  compareDocument,
  compareMarkdown,
  GRID_ONLY_NOTE,
  labelScheme,
  REUSED_FLOWS_NOTE,
  summaryText,
} from '../../../lab/studies/compare/table.ts';
import { ruleOf } from '../../../lab/studies/market/community.ts';
import { jsonText, makeOutFolder, writeOutFiles } from '../../../lab/studies/market/files.ts';
import { planThreads } from '../../../lab/studies/threads.ts';
import { loadStudyInput } from '../../../library/study-input.ts';
import { drawNotebookCharts } from '../../../outputs/reports/html/charts.ts';
import { findComparisonWidth, formatPairedBlocks } from '../../../outputs/reports/paired.ts';
import { policyWarnings } from '../../../outputs/reports/policy.ts';
import { periodText } from '../../../outputs/reports/run-sentences.ts';
import { wrapText } from '../../../outputs/reports/terminal/paragraph.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { LESS_INLINING } from '../../../platform/util/runtime-settings.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { withInterrupt } from '../../interrupt.ts';
import { printJson, printLine, printNote, printWarning } from '../../output.ts';
import { PRINTED } from './arguments.ts';
import type { CompareArguments } from './compare-options.ts';
import { listSeeds } from './seeds.ts';

const SEEDS = { least: 1, most: 10_000 };

async function choiceOf(args: CompareArguments, warn: (text: string) => void): Promise<CompareChoice> {
  const input = await loadStudyInput(args, { ...PRINTED, warn });
  const rules = [...new Set(args.rules)].map(ruleOf);
  const policies = [...new Set(args.policies)];
  if ((rules.length === 0 && args.rule === undefined) || policies.length === 0) {
    throw usageError(
      'nothing to compare',
      'specify rules and policies, for example --rules kda --policies none',
    );
  }
  return {
    ...input,
    seeds: listSeeds(args.firstSeed, args.seeds, SEEDS),
    rules,
    policies,
    file: args.rule === undefined ? null : await loadRuleFile(args.rule),
    pricing: args.pricing ?? null,
  };
}

const SHOWN = [
  ['savingsWithStoresNanoEur', '>saving'],
  ['gridImportWh', '>grid import (kWh)'],
  ['membersWorseOffWithStores', '>homes that lost'],
] as const;

/** What tells clearing rules apart. */
const SHOWN_FOR_RULES = [
  ['meteredLocalShare', '>local share'],
  ['welfareEfficiencyShare', '>welfare'],
  ['tradesGoodForBothShare', '>good trades'],
] as const;

function formatSchemes(document: CompareDocument, columns: typeof SHOWN | typeof SHOWN_FOR_RULES): string[] {
  const titles = columns.map(([key, title]) =>
    key.endsWith('NanoEur') ? `${title} (${currencyOf(document)})` : title,
  );
  const rows = document.schemes.map((scheme) => [
    labelScheme(scheme),
    ...columns.map(([key]) => {
      const { summary, unit } = scheme.measures.find((measure) => measure.key === key)!;
      return summaryText(summary, unit);
    }),
  ]);
  return tableLines(['scheme', ...titles], rows, findComparisonWidth());
}

function formatResults(document: CompareDocument): string[] {
  const { preset, members, schemes, policyDifferences = [] } = document;
  const wrap = (text: string) => wrapText(text, findComparisonWidth());
  const heading = wrap(`Comparison ${preset}: ${members} homes, ${periodText(document)}`);
  const legend = 'Means over the seeds, with 95 % intervals. Savings count stored energy.';

  if (policyDifferences.length === 0) {
    const tables = [...formatSchemes(document, SHOWN), '', ...formatSchemes(document, SHOWN_FOR_RULES)];
    return [...heading, ...tables, ...wrap(REUSED_FLOWS_NOTE), ...wrap(GRID_ONLY_NOTE), legend];
  }

  // Baselines have no policy, so they appear only in the files.
  return [
    ...heading,
    ...formatPairedBlocks(policyDifferences.map(describeDifference), currencyOf(document)),
    'Changes are paired by seed. Each policy is judged by its first row.',
    '',
    ...formatSchemes({ ...document, schemes: schemes.filter(({ kind }) => kind === 'rule') }, SHOWN),
    legend,
  ];
}

/** One seed per scheme: the first with errors, or else the first with unpaid rewards. */
function schemeWarnings(reports: readonly SchemePolicyReport[]): string[] {
  const affected = reports.filter((report) => policyWarnings(report).length > 0);
  return [...new Set(affected.map(({ scheme }) => scheme))].flatMap((scheme) => {
    const own = affected.filter((report) => report.scheme === scheme);
    const shown = own.find(({ failedSteps }) => failedSteps > 0) ?? own[0]!;
    return policyWarnings(shown).map(
      (text) => `${scheme}, seed ${shown.seed} (${own.length} affected): ${text}`,
    );
  });
}

/** Throws USAGE, PRESET_UNKNOWN, CONFIG_*, RULE_FILE, RULE_INVARIANT, RULE_FAILED, OUT_FOLDER. */
export async function compare(args: CompareArguments): Promise<void> {
  const inputWarnings: string[] = [];
  const choice = await choiceOf(args, (text) => {
    inputWarnings.push(text);
    PRINTED.warn(text);
  });
  const folder = makeOutFolder(args.out);
  setFlagsFromString(LESS_INLINING);

  let done = 0;
  const customPolicies: SchemePolicyReport[] = [];
  const comparison = await withInterrupt((signal) =>
    runComparison(
      { ...choice, onPolicyReport: (report) => customPolicies.push(report) },
      signal,
      (seed) => {
        done++;
        printNote(`seed ${seed}: ${done} of ${choice.seeds.length} communities`);
      },
      planThreads(choice.seeds.length),
    ),
  );

  const warnings = [
    ...schemeWarnings(customPolicies),
    ...(comparison.hasColdStart ? [COLD_START_WARNING] : []),
  ];
  const measured = compareDocument(choice, comparison);
  const document = {
    ...measured,
    policyDifferences: pairPolicies(choice, comparison, currencyOf(measured)),
    warnings: [...inputWarnings, ...warnings],
    ...(customPolicies.length > 0 && { customPolicies }),
  };
  const charts = [...drawComparison(document), ...drawNotebookCharts(comparison.figures)];
  const paths = writeOutFiles(folder, {
    'compare.csv': compareCsv(document),
    'compare.json': jsonText(document),
    'compare.md': compareMarkdown(document),
    'figures.json': jsonText(comparison.figures),
    ...Object.fromEntries(charts.map(({ name, svg }) => [`figures/${name}.svg`, svg])),
  });

  const print = args.json ? printNote : printLine;
  for (const line of [
    ...formatResults(document),
    ...paths.slice(0, 4),
    `${charts.length} figures in ${folder}/figures`,
  ]) {
    print(line);
  }
  for (const warning of warnings) printWarning(warning);
  if (args.json) printJson(document);
}
