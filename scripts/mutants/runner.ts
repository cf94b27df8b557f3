/** The program that a mutant is bundled into. Runs seeds in order and prints one JSON line for each. */

import { drawPlan, type Protocol } from '../../node/lab/simulation/swarm/draw-plan.ts';
import { runPlan } from '../../node/lab/simulation/swarm/run-plan.ts';
import { installHasher } from '../../node/platform/crypto/hasher.ts';
import type { SeedResult } from './interface.ts';

/** Arguments: first seed, last seed, nodes (0: random), 'all' to continue after a violation, and the protocol. */
async function main([first, last, nodes, mode, protocol]: string[]): Promise<void> {
  await installHasher();
  for (let seed = Number(first); seed <= Number(last); seed++) {
    const result = await runSeed(seed, Number(nodes), protocol as Protocol);
    process.stdout.write(`${JSON.stringify(result)}\n`);
    if (mode !== 'all' && result.violations.length > 0) return;
  }
}

async function runSeed(seed: number, nodes: number, protocol: Protocol): Promise<SeedResult> {
  const before = process.cpuUsage();
  const found = new Map<string, string>();
  let traceHash = '';
  try {
    const plan = drawPlan(BigInt(seed), nodes === 0 ? { protocol } : { nodes, protocol });
    const result = await runPlan(plan);
    traceHash = result.traceHash;
    for (const { checker, detail } of result.violations) if (!found.has(checker)) found.set(checker, detail);
  } catch (error) {
    found.set('throws', (error as Error).stack ?? String(error));
  }
  const { user, system } = process.cpuUsage(before);
  const violations = [...found].map(([checker, detail]) => ({ checker, detail: detail.slice(0, 400) }));
  return { seed, cpuSeconds: (user + system) / 1e6, violations, traceHash };
}

await main(process.argv.slice(2));
