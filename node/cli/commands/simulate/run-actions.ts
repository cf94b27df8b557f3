/** Implements `simulate run`; loaded on demand. */

import { setFlagsFromString } from 'node:v8';
import { requireChecks } from '../../../lab/studies/community/checks.ts';
import type { SimulationSummary } from '../../../lab/studies/community/run.ts';
import { makeOutFolder, writeOutFiles } from '../../../lab/studies/market/files.ts';
import { savingsLines } from '../../../lab/studies/savings/text.ts';
import { simulateFully } from '../../../library/full-simulation.ts';
import { loadStudyInput } from '../../../library/study-input.ts';
import { formatCheck } from '../../../outputs/reports/chain/check.ts';
import { summaryLines } from '../../../outputs/reports/chain/summary.ts';
import { describeNodeRun } from '../../../outputs/reports/closing.ts';
import { describeController } from '../../../outputs/reports/controller.ts';
import { feederLines } from '../../../outputs/reports/feeder.ts';
import { policyWarnings } from '../../../outputs/reports/policy.ts';
import { periodText } from '../../../outputs/reports/run-sentences.ts';
import { describeStrategy } from '../../../outputs/reports/strategy.ts';
import { LESS_INLINING, SERIAL_SCAVENGE } from '../../../platform/util/runtime-settings.ts';
import { defaultSteps } from '../../community-option.ts';
import { describeIdleController } from '../../controller-actions.ts';
import { withInterrupt } from '../../interrupt.ts';
import { printJson, printLine, printNote, printWarning } from '../../output.ts';
import { printEnding } from '../../run-ending.ts';
import { PRINTED, type SimulateArguments } from './arguments.ts';
import { writeEffectChart } from './effect-chart.ts';
import { describeDuration, withProgress } from './progress.ts';

/** Mining a whole year of a community file would take hours. */
const MAX_DEFAULT_STEPS = 192;

/** `simulate run`. Throws CHECK_FAILED after the files are written, OUT_FOLDER, PRESET_UNKNOWN, CONFIG_*, PRICE_*, USAGE. */
export async function run(args: SimulateArguments): Promise<void> {
  setFlagsFromString(LESS_INLINING);
  setFlagsFromString(SERIAL_SCAVENGE);
  const input = await loadStudyInput(args, PRINTED);
  const { community } = input;
  const steps = args.steps ?? defaultSteps(community, MAX_DEFAULT_STEPS);
  const folder = makeOutFolder(args.out);
  const startedMs = performance.now();
  const { summary, files, writtenPaths } = await withInterrupt((signal) =>
    simulateFully(
      { ...input, steps, effect: true, decisionsFolder: folder },
      { ...PRINTED, signal, follow: withProgress },
    ),
  );
  const print = args.json ? printNote : printLine;
  const paths = [
    ...writeOutFiles(folder, files),
    ...writtenPaths,
    ...(await writeEffectChart(folder, summary)),
  ];

  if (args.verbose) {
    const savings = savingsLines(summary.savings, { listMembers: community !== null });
    for (const line of [...detailLines(summary), ...savings, ...paths]) print(line);
  }

  const { writeReport } = await import('../report/actions.ts');
  const report = summary.outcome && writeReport({ folder, language: args.language });
  printEnding(summary, { ...args, options: args, market: describeNodeRun(summary), report });
  for (const line of describeIdleController(args, summary)) print(line);

  printNote(
    `${(summary.simulation.durationMs / 1000).toFixed(1)} s simulated in ${describeDuration(startedMs)}`,
  );
  policyWarnings(summary.customPolicy).forEach(printWarning);
  if (args.json) printJson(summary);
  requireChecks(summary);
}

function detailLines(summary: SimulationSummary): string[] {
  const { traceHash, hashes, hashesPerSecond } = summary.simulation;
  return [
    `Simulation ${summary.preset}: ${summary.nodes.length} nodes, ${periodText(summary)}; seed ${summary.seed}`,
    ...summaryLines(summary),
    ...describeStrategy(summary.strategy),
    ...describeController(summary.controller),
    ...feederLines(summary),
    `Proof of work: ${hashes} hashes; combined rate ${hashesPerSecond} per second of virtual time`,
    'Checks',
    ...summary.checks.map(formatCheck),
    `Trace ${traceHash}`,
  ];
}
