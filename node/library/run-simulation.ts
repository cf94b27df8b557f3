/** Implements `simulate()` for validated options. */
import { requireChecks } from '../lab/studies/community/checks.ts';
import { makeOutFolder, writeOutFiles } from '../lab/studies/market/files.ts';
import { simulateMarket } from '../lab/studies/market/simulate.ts';
import { listPluginFailures } from '../lab/studies/plugin-failures.ts';
import type { SavingsReport } from '../lab/studies/savings/types.ts';
import type { SimulateOptions } from './simulate-options.ts';
import { loadStudyInput, type Notices } from './study-input.ts';

async function runStudy(options: SimulateOptions, notices: Notices) {
  const { out, onProgress, marketOnly = true, signal = new AbortController().signal } = options;

  // An effect takes further runs, and appears only in the files.
  const change = options.policy ?? options.baseline ?? options.strategy ?? options.controller;
  const input = {
    ...(await loadStudyInput(options, notices)),
    effect: out !== undefined && change !== undefined,
  };
  if (marketOnly) return (await simulateMarket({ ...input, onProgress }, signal)).summary;

  const folder = out === undefined ? undefined : makeOutFolder(out);
  const { simulateFully } = await import('./full-simulation.ts');
  const { summary, files } = await simulateFully(
    { ...input, decisionsFolder: folder },
    {
      ...notices,
      signal,
      follow: (run) => run(onProgress),
    },
  );
  if (folder !== undefined) writeOutFiles(folder, files);
  requireChecks(summary);
  return summary;
}

/** The report also holds the warnings that the command would print. */
export async function runSimulation(options: SimulateOptions): Promise<SavingsReport> {
  const warnings: string[] = [];
  const summary = await runStudy(options, {
    warn: (warning) => warnings.push(warning),
    note: () => {},
  });

  const { savings: report, controller } = summary;
  warnings.push(...listPluginFailures(summary));
  if (controller?.unitWarning !== undefined)
    warnings.push(`${options.controller}: ${controller.unitWarning}`);

  return { ...report, warnings: [...new Set([...report.warnings, ...warnings])] };
}
