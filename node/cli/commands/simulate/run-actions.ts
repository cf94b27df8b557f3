/** Implements `simulate run`; loaded on demand. */

import { setFlagsFromString } from 'node:v8';
import { OBJECTIVES } from '../../../chain/market/regulator.ts';
import { accountFromName } from '../../../chain/protocol/accounts.ts';
import { loadSimulatedStrategy } from '../../../daemon/roles/member/strategy-file.ts';
import { presetOf } from '../../../inputs/community/configured.ts';
import { requireChecks } from '../../../lab/studies/community/checks.ts';
import { noMember } from '../../../lab/studies/community/nodes.ts';
import {
  type SimulatedBooks,
  type SimulationOptions,
  type SimulationSummary,
  simulateCommunity,
} from '../../../lab/studies/community/run.ts';
import type { MemberStrategy } from '../../../lab/studies/community/strategy-effect.ts';
import { makeOutFolder, writeOutFiles } from '../../../lab/studies/market/files.ts';
import { savingsLines } from '../../../lab/studies/savings/text.ts';
import { formatCheck } from '../../../outputs/reports/chain/check.ts';
import { summaryLines } from '../../../outputs/reports/chain/summary.ts';
import { closingLines, periodText } from '../../../outputs/reports/closing.ts';
import { describeController } from '../../../outputs/reports/controller.ts';
import { feederLines } from '../../../outputs/reports/feeder.ts';
import { describeStrategy } from '../../../outputs/reports/strategy.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { defaultSteps } from '../../community-option.ts';
import { describeIdleController } from '../../controller-actions.ts';
import { withInterrupt } from '../../interrupt.ts';
import { printJson, printLine, printNote } from '../../output.ts';
import { printPolicyWarnings } from '../../policy-actions.ts';
import { writeEffectChart } from './effect-chart.ts';
import { reduceInlining } from './engine-flags.ts';
import { loadSimulateInput, type SimulateArguments } from './input.ts';
import { withProgress } from './progress.ts';

/** Mining a whole year of a community file would take hours. */
const MAX_DEFAULT_STEPS = 192;

export interface SimulateRunArguments extends SimulateArguments {
  /** Path of a custom negotiation strategy, and the one member that uses it (default: all). */
  strategy?: string | undefined;
  strategyMember?: string | undefined;
  baseline?: 'estimate' | 'full' | undefined;
}

/** The strategy selected on the command line. Throws STRATEGY_FILE, USAGE. */
function strategyOf({ strategy, strategyMember }: SimulateRunArguments): MemberStrategy | null {
  if (strategy === undefined) return null;
  const member = strategyMember === undefined ? null : accountFromName(strategyMember);
  if (strategyMember !== undefined && member === null) throw noMember(strategyMember);

  let isDisabled = false;
  const onSwitchedOff = (reason: string) => {
    isDisabled = true;
    printNote(`${strategy} is disabled: ${reason}`);
  };
  return {
    use: loadSimulatedStrategy({ path: strategy, onSwitchedOff }),
    member,
    isDisabled: () => isDisabled,
  };
}

/** Each simulation loads the strategy afresh. */
async function simulate(args: SimulateRunArguments, options: SimulationOptions): Promise<SimulatedBooks> {
  const strategy = strategyOf(args);
  return withInterrupt((signal) =>
    withProgress((onProgress) => simulateCommunity({ ...options, strategy, onProgress }, signal)),
  ).finally(() => strategy?.use.close());
}

/** The flows of the same run without a policy. Throws USAGE, CHECK_FAILED. */
async function measureBaseline(
  args: SimulateRunArguments,
  options: SimulationOptions,
): Promise<SimulationOptions['baseline']> {
  const { policy } = presetOf({
    ...options,
    config: options.config ?? null,
    community: options.community?.plan,
  });
  if (options.policyFile === undefined && OBJECTIVES[policy.objective] === 'none')
    throw usageError('--baseline full needs a policy to compare', 'add --policy, or omit --baseline');

  printNote('Running the baseline without the policy, then the run itself');
  const unregulated = { ...options, objective: 'none', policyFile: undefined, optimum: false };
  const { summary, flows, settled } = await simulate(args, unregulated);
  requireChecks(summary);
  return { flows, settled };
}

/** `simulate run`. Throws CHECK_FAILED after the files are written, OUT_FOLDER, PRESET_UNKNOWN, CONFIG_*, PRICE_*, USAGE. */
export async function run(args: SimulateRunArguments): Promise<void> {
  reduceInlining();
  // Little survives a scavenge, so helper threads cost more CPU time than they save.
  setFlagsFromString('--no-parallel-scavenge');
  const input = await loadSimulateInput(args);
  const { community } = input;
  const steps = args.steps ?? defaultSteps(community, MAX_DEFAULT_STEPS);
  const folder = makeOutFolder(args.out);
  const startedMs = performance.now();
  const given = { ...args, ...input, steps, strategy: null, baseline: undefined };
  const baseline = args.baseline === 'full' ? await measureBaseline(args, given) : undefined;
  if (args.strategy !== undefined) printNote('Running with the strategy, then without it');
  const { summary, files } = await simulate(args, { ...given, baseline, effect: true });
  const print = args.json ? printNote : printLine;
  const paths = [...writeOutFiles(folder, files), ...(await writeEffectChart(folder, summary))];

  print(
    `Simulation ${summary.preset}: ${summary.nodes.length} nodes, ${periodText(summary)}; seed ${summary.seed}`,
  );
  const lines = args.verbose
    ? [
        ...detailLines(summary),
        ...savingsLines(summary.savings, { listMembers: community !== null }),
        ...paths,
      ]
    : closingLines(summary);
  for (const line of [...lines, ...describeIdleController(args, summary)]) print(line);

  if (summary.outcome !== null) {
    const { writeReport } = await import('../report/actions.ts');
    print(`Report: ${writeReport({ folder, language: args.language })}`);
  }

  const cpu = process.cpuUsage();
  const seconds = (ms: number) => (ms / 1000).toFixed(1);
  printNote(
    `${seconds(summary.simulation.durationMs)} s simulated in ${seconds(performance.now() - startedMs)} s, ${seconds((cpu.user + cpu.system) / 1000)} s of CPU`,
  );
  printPolicyWarnings(summary.customPolicy);
  if (args.json) printJson(summary);
  requireChecks(summary);
}

function detailLines(summary: SimulationSummary): string[] {
  const { traceHash, hashes, hashesPerSecond } = summary.simulation;
  return [
    ...summaryLines(summary),
    ...describeStrategy(summary.strategy),
    ...describeController(summary.controller),
    ...feederLines(summary.feeder),
    `Proof of work: ${hashes} hashes; combined rate ${hashesPerSecond} per second of virtual time`,
    'Checks',
    ...summary.checks.map(formatCheck),
    `Trace ${traceHash}`,
  ];
}
