/** Implements `simulate swarm` and `simulate replay`; loaded on demand. */
import type { Violation } from '../../../lab/simulation/swarm/checker-types.ts';
import { drawPlan } from '../../../lab/simulation/swarm/draw-plan.ts';
import { minimise } from '../../../lab/simulation/swarm/minimise.ts';
import { keepPlan, readPlan } from '../../../lab/simulation/swarm/plan-file.ts';
import { type RunResult, runPlan } from '../../../lab/simulation/swarm/run-plan.ts';
import { runSwarm, type SeedResult, type SwarmReport } from '../../../lab/simulation/swarm/swarm.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { withInterrupt } from '../../interrupt.ts';
import { printLine, printNote, printResult, printVerbatim } from '../../output.ts';
import type { ReplayArguments, SwarmArguments } from './swarm-options.ts';

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

export async function swarm(args: SwarmArguments): Promise<void> {
  const failed: SeedResult[] = [];
  const report = await withInterrupt((signal) =>
    runSwarm({
      ...args,
      repeatOneIn: args.execute === 'all' ? 1 : 8,
      signal,
      cpuMs,
      onSeed(result) {
        const { plan, nodeHours, violations } = result;
        if (!args.json)
          printLine(`seed ${plan.seed}: ${plan.nodes} nodes, ${nodeHours.toFixed(1)} node-hours`);
        if (violations.length === 0) return;
        failed.push(result);
        for (const violation of violations) printNote(`seed ${plan.seed}: ${violationLine(violation)}`);
      },
    }),
  );
  printResult(args.json, report, () => reportLines(report));
  const kept: string[] = [];
  for (const result of failed) kept.push(await keepPlan(result, args.keep, printNote));
  const failure = failureOf(report, kept);
  if (failure !== null) throw failure;
}

/** Null if no seed violated an invariant and no planned fault is overdue. `kept` lists the failed plans' files. */
export function failureOf(
  { seeds, overdue }: Pick<SwarmReport, 'seeds' | 'overdue'>,
  kept: readonly string[],
): WattmeshError | null {
  if (kept.length > 0) {
    return new WattmeshError({
      code: 'CHECK_FAILED',
      message: `${kept.length} of ${seeds} seeds violated an invariant`,
      remedy: `reproduce a failure: wattmesh simulate replay ${shellWord(kept[0]!)}`,
      details: { plans: kept },
    });
  }
  if (overdue.length === 0) return null;
  return new WattmeshError({
    code: 'CHECK_FAILED',
    message: `planned faults were never triggered: ${overdue.join(', ')}`,
    remedy: 'check the fault injection in node/lab/simulation/swarm/faults.ts',
  });
}

function violationLine({ checker, atMs, node, detail }: Violation): string {
  const where = node === null ? '' : ` on node ${node}`;
  return `${checker} at ${(atMs / 1000).toFixed(1)} s${where}: ${detail}`;
}

function reportLines(report: SwarmReport): string[] {
  const { healingSpacings: healing } = report;
  const reached = Object.entries(report.coverage).map(([name, count]) => `${name} ${count}`);
  const happened = Object.entries(report.faults).filter(([, count]) => count > 0);
  return [
    `${report.seeds} seeds, ${report.nodeHours} node-hours, ${report.nodeHoursPerCpuMinute} per CPU minute`,
    `${report.blocks} blocks and their markets agree with the reference model; ${report.transactions} transactions`,
    `deepest reorganisation ${report.deepestReorganisation}; violations ${report.violations.length}`,
    ...(healing === null
      ? []
      : [
          `convergence after healing: p50 ${healing.p50}, p99 ${healing.p99}, max ${healing.max} block intervals`,
        ]),
    `protocol 6: ${reached.join(', ')}`,
    `faults: ${happened.map(([name, count]) => `${name} ${count}`).join(', ')}`,
    ...(report.missing.length > 0 ? [`never triggered: ${report.missing.join(', ')}`] : []),
  ];
}

export async function replay(args: ReplayArguments): Promise<void> {
  const { nodes, everything, pace, protocol } = args;
  const plan = /^\d{1,18}$/.test(args.plan)
    ? drawPlan(BigInt(args.plan), { nodes, everything, pace, protocol })
    : readPlan(args.plan);
  const result = await runPlan(plan);
  printResult(args.json, result, () => resultLines(result));
  const [first] = result.violations;
  if (first === undefined) return;
  if (args.minimise) {
    const smallest = await minimise(plan, first.checker);
    printNote(`after ${smallest.runs} runs:`);
    printVerbatim(JSON.stringify(smallest.plan));
  }
  throw new WattmeshError({
    code: 'CHECK_FAILED',
    message: violationLine(first),
    remedy: 'the failure is deterministic for this plan and version: inspect the reported node and time',
    details: { seed: plan.seed, traceHash: result.traceHash },
  });
}

function resultLines(result: RunResult): string[] {
  return [
    `seed ${result.seed}: ${result.nodeHours.toFixed(1)} node-hours, ${result.blocks} blocks, final ${result.finalHeight}`,
    `deepest reorganisation ${result.deepestReorganisation}, trace ${result.traceHash}`,
    ...result.violations.map(violationLine),
  ];
}
