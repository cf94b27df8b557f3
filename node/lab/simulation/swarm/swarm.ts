/** Runs many seeds in sequence and summarises the results. */

import { upperRankQuantile } from '../../../platform/util/statistics.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import type { Violation } from './checker-types.ts';
import { type Coverage, noCoverage, SITUATIONS } from './coverage.ts';
import { type DrawOptions, drawPlan } from './draw-plan.ts';
import { FAULT_CLASSES, type FaultClass, type FaultCounts, noFaults, plannedClasses } from './faults.ts';
import type { Plan } from './plan.ts';
import { type RunResult, runPlan } from './run-plan.ts';

export interface SwarmOptions extends DrawOptions {
  from: bigint;
  /** Inclusive. */
  to: bigint;
  signal?: AbortSignal | undefined;
  /** CPU time of this process, ms. */
  cpuMs: () => number;
  onSeed?(result: SeedResult): void;
}

export interface SeedResult {
  plan: Plan;
  nodeHours: number;
  violations: readonly Violation[];
}

export interface SwarmReport {
  seeds: number;
  nodeHours: number;
  nodeHoursPerCpuMinute: number;
  blocks: number;
  transactions: number;
  deepestReorganisation: number;
  faults: FaultCounts;
  coverage: Coverage;
  /** Classes that never occurred. */
  missing: FaultClass[];
  /** Missing classes that a plan contained: a defect of the simulation. */
  overdue: FaultClass[];
  /** Spacings from healing until the core shared a new block; null if no run got that far. */
  healingSpacings: { p50: number; p99: number; max: number } | null;
  violations: (Violation & { seed: string })[];
}

/** One in this many seeds is run twice and must produce the same trace. */
const REPEAT_ONE_IN = 100n;

export async function runSwarm(options: SwarmOptions): Promise<SwarmReport> {
  const results: RunResult[] = [];
  const planned = noFaults();
  const faults = noFaults();
  const coverage = noCoverage();
  const startMs = options.cpuMs();

  for (let seed = options.from; seed <= options.to; seed++) {
    const plan = drawPlan(seed, options);
    const result = await runSeed(plan, options.signal);
    if (result === null) break;

    results.push(result);
    for (const name of FAULT_CLASSES) faults[name] += result.faults[name];
    for (const name of SITUATIONS) coverage[name] += result.coverage[name];
    for (const name of plannedClasses(plan)) planned[name]++;
    options.onSeed?.({ plan, nodeHours: result.nodeHours, violations: result.violations });
  }

  const cpuMinutes = (options.cpuMs() - startMs) / 60_000;
  const nodeHours = sumBy(results, (result) => result.nodeHours);

  return {
    seeds: results.length,
    nodeHours: Math.round(nodeHours * 10) / 10,
    nodeHoursPerCpuMinute: cpuMinutes > 0 ? Math.round(nodeHours / cpuMinutes) : 0,
    blocks: sumBy(results, (result) => result.blocks),
    transactions: sumBy(results, (result) => result.transactions),
    deepestReorganisation: results.reduce((most, result) => Math.max(most, result.deepestReorganisation), 0),
    faults,
    coverage,
    missing: FAULT_CLASSES.filter((name) => faults[name] === 0),
    overdue: overdueClasses(planned, faults),
    healingSpacings: spread(results.flatMap((result) => result.healingSpacings ?? [])),
    violations: results.flatMap(({ seed, violations }) => violations.map((each) => ({ seed, ...each }))),
  };
}

function spread(values: number[]): SwarmReport['healingSpacings'] {
  if (values.length === 0) return null;
  values.sort((a, b) => a - b);
  return { p50: upperRankQuantile(values, 0.5), p99: upperRankQuantile(values, 0.99), max: values.at(-1)! };
}

/**
 * Classes that executed plans contained but that never occurred, so the swarm does not test what it claims. The number
 * of seeds needed for the plans to contain every class depends on how they are drawn.
 */
export function overdueClasses(planned: Readonly<FaultCounts>, faults: Readonly<FaultCounts>): FaultClass[] {
  return FAULT_CLASSES.filter((name) => planned[name] > 0 && faults[name] === 0);
}

/** Null if the signal ends the run: the report then covers the earlier seeds. */
async function runSeed(plan: Plan, signal: AbortSignal | undefined): Promise<RunResult | null> {
  try {
    signal?.throwIfAborted();
    const result = await runPlan(plan, signal);
    if (BigInt(plan.seed) % REPEAT_ONE_IN !== 0n) return result;

    const { traceHash } = await runPlan(plan, signal);
    if (traceHash === result.traceHash) return result;
    const detail = `trace hashes differ: ${result.traceHash} in the first run, ${traceHash} in the second`;
    return {
      ...result,
      violations: [...result.violations, { checker: 'determinism', atMs: 0, node: null, detail }],
    };
  } catch (error) {
    if (signal?.aborted && error === signal.reason) return null;
    throw error;
  }
}
