/** Implements `simulate objectives`; loaded on demand. */

import { COLD_START_WARNING } from '../../../home/analytics/kpi/placebo.ts';
import { readConfig } from '../../../inputs/community/configured.ts';
import { compareObjectives, type ObjectivesDocument } from '../../../lab/studies/objectives/compare.ts';
import { periodText } from '../../../outputs/reports/run-sentences.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { withInterrupt } from '../../interrupt.ts';
import { printJson, printLine, printNote } from '../../output.ts';
import type { ObjectivesArguments } from './objectives-options.ts';

const DEFAULT_PATIENCE = 0.5;
const LEAST_SEEDS = 2;
const MOST_SEEDS = 1000;

function checked({ seeds, firstSeed, patience }: ObjectivesArguments): string[] {
  if (!Number.isInteger(seeds) || seeds < LEAST_SEEDS || seeds > MOST_SEEDS) {
    throw usageError(`invalid --seeds ${seeds}`, `use an integer from ${LEAST_SEEDS} to ${MOST_SEEDS}`);
  }
  if (patience !== undefined && !(patience >= 0 && patience <= 1)) {
    throw usageError(`invalid --patience ${patience}`, 'use a number from 0 to 1');
  }
  return Array.from({ length: seeds }, (_, i) => String(BigInt(firstSeed) + BigInt(i)));
}

/** Throws USAGE, PRESET_UNKNOWN, CONFIG_*. */
export async function objectivesDocument(
  args: ObjectivesArguments,
  signal: AbortSignal,
): Promise<ObjectivesDocument> {
  const { patience = DEFAULT_PATIENCE } = args;
  return compareObjectives(
    { ...args, patience, seeds: checked(args), config: readConfig(args.config), onProgress: printNote },
    signal,
  );
}

const isMoney = (kpi: string): boolean => kpi.endsWith('NanoEur');

function figureText(kpi: string, value: number | null): string {
  if (value === null) return '-';
  if (kpi.endsWith('Wh')) return `${(value / 1000).toFixed(2)} kWh`;
  return isMoney(kpi) ? `${(value / 1e9).toFixed(3)} EUR` : value.toFixed(4);
}

function tableOf({ rows }: ObjectivesDocument): string[] {
  return tableLines(
    ['OBJECTIVE', 'ITS KPI', '>NO POLICY', '>WITH IT', '>DIFFERENCE', '>95 % INTERVAL', 'AS INTENDED'],
    rows.map(({ objective, kpi, intended, none, mean, difference, moved }) => [
      objective,
      `${kpi.replace(/NanoEur$|Wh$/, '')} ${intended}`,
      figureText(kpi, none),
      figureText(kpi, mean),
      figureText(kpi, difference.mean),
      `${figureText(kpi, difference.ci95Low)} to ${figureText(kpi, difference.ci95High)}`,
      moved ? 'yes' : 'not shown',
    ]),
  );
}

/** Each objective's side effects on the other metrics, averaged over the seeds. */
function sideEffectsOf({ rows, none }: ObjectivesDocument): string[] {
  const keys = [
    'sharedWh',
    'gridImportWh',
    'communityCostNanoEur',
    'leviesNanoEur',
    'rewardsNanoEur',
  ] as const;
  const cells = (mean: (key: keyof ObjectivesDocument['none']) => number | null) => [
    ...keys.map((key) => figureText(key, mean(key))),
    `${(100 * (mean('participationShare') ?? 0)).toFixed(1)} %`,
  ];
  return tableLines(
    ['POLICY', '>SHARED', '>GRID IMPORT', '>COST', '>LEVIES', '>REWARDS', '>NO WORSE OFF'],
    [
      ['none', ...cells((key) => none[key].mean)],
      ...rows.map(({ objective, figures }) => [objective, ...cells((key) => figures[key].mean)]),
    ],
  );
}

/** `simulate objectives`. Throws USAGE, PRESET_UNKNOWN, CONFIG_*, INTERRUPTED. */
export async function objectives(args: ObjectivesArguments): Promise<void> {
  checked(args);
  if (args.patience !== undefined)
    printNote('warning: --patience has no effect; members run the same planner as on a node');
  await installHasher();
  const document = await withInterrupt((signal) => objectivesDocument(args, signal));
  if (args.json) printJson(document);
  else {
    const { members, seeds } = document;
    printLine(
      `${members} members, ${periodText(document)}, ${seeds.length} seeds; each objective against no policy`,
    );
    for (const line of [...tableOf(document), '', ...sideEffectsOf(document)]) printLine(line);
  }

  if (document.hasColdStart) printNote(`warning: ${COLD_START_WARNING}`);
}
