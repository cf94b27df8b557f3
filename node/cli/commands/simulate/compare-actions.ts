/** Implements `simulate compare`; loaded on demand. */

import { setFlagsFromString } from 'node:v8';
import { DEFAULT_LOCALE } from '../../../chain/protocol/locale.ts';
import { COLD_START_WARNING } from '../../../home/analytics/kpi/placebo.ts';
import { drawComparison } from '../../../lab/studies/compare/charts.ts';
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
  summaryText,
} from '../../../lab/studies/compare/table.ts';
import { planThreads } from '../../../lab/studies/compare/threads.ts';
import { ruleOf } from '../../../lab/studies/market/community.ts';
import { jsonText, makeOutFolder, writeOutFiles } from '../../../lab/studies/market/files.ts';
import { loadStudyInput } from '../../../library/study-input.ts';
import { drawNotebookCharts } from '../../../outputs/reports/html/charts.ts';
import { policyWarnings } from '../../../outputs/reports/policy.ts';
import { periodText } from '../../../outputs/reports/run-sentences.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { LESS_INLINING } from '../../../platform/util/runtime-settings.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { withInterrupt } from '../../interrupt.ts';
import { printJson, printLine, printNote } from '../../output.ts';
import { PRINTED } from './arguments.ts';
import type { CompareArguments } from './compare-options.ts';

const MOST_SEEDS = 10_000;

function seedsOf({ seeds, firstSeed }: CompareArguments): string[] {
  if (!Number.isInteger(seeds) || seeds < 1 || seeds > MOST_SEEDS) {
    throw usageError(`invalid --seeds ${seeds}`, `use an integer from 1 to ${MOST_SEEDS}`);
  }
  return Array.from({ length: seeds }, (_, i) => String(BigInt(firstSeed) + BigInt(i)));
}

async function choiceOf(args: CompareArguments): Promise<CompareChoice> {
  const input = await loadStudyInput(args, PRINTED);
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
    seeds: seedsOf(args),
    rules,
    policies,
    file: args.rule === undefined ? null : await loadRuleFile(args.rule),
    pricing: args.pricing ?? null,
  };
}

const SHOWN = [
  ['savingsWithStoresNanoEur', '>savings'],
  ['gridImportWh', '>grid import kWh'],
  ['membersWorseOffWithStores', '>worse off'],
  ['meteredLocalShare', '>local share'],
  ['welfareEfficiencyShare', '>welfare'],
  ['tradesGoodForBothShare', '>good trades'],
] as const;

function tableOf({ schemes, currency = DEFAULT_LOCALE.currency }: CompareDocument): string[] {
  const rows = schemes.map(({ name, measures }) => [
    name,
    ...SHOWN.map(([key]) => {
      const { summary, unit } = measures.find((measure) => measure.key === key)!;
      return summaryText(summary, unit);
    }),
  ]);
  return tableLines(
    ['scheme', ...SHOWN.map(([key, title]) => (key.endsWith('NanoEur') ? `${title} ${currency}` : title))],
    rows,
  );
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
  const choice = await choiceOf(args);
  const folder = makeOutFolder(args.out);
  await installHasher();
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
  const document = {
    ...compareDocument(choice, comparison),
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
    `Comparison ${document.preset}: ${document.members} members, ${periodText(document)}`,
    ...tableOf(document),
    'Savings and members worse off count the energy in stores at both ends of the run.',
    `For a policy's effect, see "Difference from ${document.reference}" in compare.md, which pairs the seeds.`,
    ...paths.slice(0, 4),
    `${charts.length} figures in ${folder}/figures`,
  ]) {
    print(line);
  }
  for (const warning of schemeWarnings(customPolicies)) printNote(`warning: ${warning}`);
  if (comparison.hasColdStart) printNote(`warning: ${COLD_START_WARNING}`);
  if (args.json) printJson(document);
}
