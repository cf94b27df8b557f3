/** The CPU time of the commands and methods that read a whole chain, each beside its lower bound. */
import { join } from 'node:path';
import { loadFoundedChain } from './ageing-chain.ts';
import { BLOCKS_PER_DAY, STEPS_PER_DAY } from './ageing-community.ts';
import { type Running, type Target, withNode } from './ageing-node.ts';
import { BOUNDS, type Bound, measureBounds } from './history-bounds.ts';
import { type Benchmark, compare, withScratch } from './interface.ts';
import { cpuMsOf } from './process.ts';
import { usageOf } from './usage.ts';

const DAYS = 3;
const CHAIN = { members: 100, blocks: DAYS * BLOCKS_PER_DAY, isVaried: true };
const MEMBER = 'p-0042';
/** The chain has almost that many steps. */
const STEPS = DAYS * STEPS_PER_DAY;

type Workload = { name: string; bound: Bound } & (
  | {
      /** Resolves to whether the answer covers the chain. */
      ask(client: Running['client']): Promise<boolean>;
    }
  | {
      /** `out` is a free path. */
      command(out: string): string[];
      needsStoppedNode?: true;
    }
);

const coversChain = (steps: number): boolean => steps > 0.95 * STEPS;

const WORKLOADS: readonly Workload[] = [
  {
    name: 'history-billing',
    bound: BOUNDS.results,
    command: () => ['billing', 'preview', '--month', '2020-01'],
  },
  {
    name: 'history-statement',
    bound: BOUNDS.readings,
    async ask(client) {
      const { readings, residualNanoEur } = await client.call('prosumer_getStatement', { id: MEMBER });
      return residualNanoEur === '0' && coversChain(readings.length);
    },
  },
  {
    name: 'history-trades',
    bound: BOUNDS.trades,
    async ask(client) {
      const { items, nextCursor } = await client.call('market_listTrades', {
        member: MEMBER,
        kind: 'P2P',
        limit: 500,
      });
      return items.length > 0 && nextCursor === null;
    },
  },
  {
    name: 'history-audit',
    bound: BOUNDS.roots,
    async ask(client) {
      const { ok, steps } = await client.call('audit_verify', { steps: STEPS });
      return ok && coversChain(steps);
    },
  },
  { name: 'history-export-csv', bound: BOUNDS.contents, command: (out) => ['export', 'csv', '--out', out] },
  {
    name: 'history-export-chain',
    bound: BOUNDS.records,
    command: (out) => ['export', 'chain', '--out', out],
    needsStoppedNode: true,
  },
  { name: 'history-verify', bound: BOUNDS.signatures, command: () => ['chain', 'verify'] },
];

/** Measures the CPU seconds of command and node together. Each workload gets a new node, whose caches are empty. */
async function measureWorkload(wattmesh: string, target: Target, workload: Workload): Promise<number> {
  const runCommand = (command: (out: string) => string[]) =>
    withScratch(
      (dir) => usageOf(wattmesh, [...command(join(dir, 'out')), '--data-dir', target.root]).seconds,
    );
  if ('command' in workload && workload.needsStoppedNode) return runCommand(workload.command);

  return withNode(target, async ({ client, pid }) => {
    // A node sums its receipts after its first start. This call returns when it has done so.
    await client.call('community_getKpis', {});

    const startMs = cpuMsOf(pid);
    const commandSeconds = 'command' in workload ? await runCommand(workload.command) : 0;
    if ('ask' in workload && !(await workload.ask(client))) throw new Error(`${workload.name}: wrong answer`);
    return commandSeconds + (cpuMsOf(pid) - startMs) / 1000;
  });
}

export async function benchHistory(
  { wattmesh, node, dist }: Record<'wattmesh' | 'node' | 'dist', string>,
  wanted: (...names: string[]) => boolean,
): Promise<Benchmark[]> {
  const workloads = WORKLOADS.filter(({ name }) => wanted(name));
  if (workloads.length === 0) return [];

  const { root } = await loadFoundedChain(dist, CHAIN);
  const target = { node, root, height: CHAIN.blocks };
  // The first start builds the header archive and the running totals, as a node does while it follows the chain.
  await withNode(target, ({ client }) => client.call('community_getKpis', {}));

  const bounds = await measureBounds(
    root,
    workloads.map(({ bound }) => bound),
  );
  const unit = 'CPU seconds';
  const benchmarks: Benchmark[] = [];
  for (const [i, workload] of workloads.entries()) {
    const value = await measureWorkload(wattmesh, target, workload);
    const yardstick = { name: workload.bound.name, value: bounds[i]!, unit };
    benchmarks.push(compare({ name: workload.name, value, unit, yardstick }));
  }
  return benchmarks;
}
