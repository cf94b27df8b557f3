/** `wattmesh simulate network` as a function. The simulator is loaded on the first call. */
import * as z from 'zod';
import type { NetworkReport } from '../lab/studies/network/types.ts';
import { checkOptions } from './check-options.ts';
import type { SimulateNetworkOptions } from './simulate-network-options.ts';

/** The study checks the ranges. */
const Options = z
  .strictObject({
    delayMs: z.array(z.number()),
    blockSeconds: z.array(z.number()),
    miners: z.array(z.number()),
    topology: z.array(z.string()),
    selfish: z.array(z.number()),
    authorSpacing: z.array(z.boolean()),
    finalityDepth: z.array(z.number()),
    hashShares: z.array(z.number()),
    blocks: z.number(),
    seeds: z.number(),
    seed: z.union([z.number(), z.string()]),
    out: z.string().min(1),
    perBlock: z.boolean(),
    signal: z.instanceof(AbortSignal),
    onProgress: z.function(),
  })
  .partial();

/**
 * Measures stale blocks and the time to finality on simulated links, for every combination of the lists.
 * Deterministic for the same input. Rejects with a `WattmeshError` or the signal's reason, and prints nothing.
 *
 * @example
 * ```js
 * import { simulateNetwork } from 'wattmesh';
 *
 * const { rows } = await simulateNetwork({ delayMs: [0, 400], blocks: 200, seeds: 1 });
 * for (const { delayMs, staleShare } of rows) {
 *   console.log(`${delayMs} ms: ${(100 * staleShare.mean).toFixed(1)} % stale`);
 * }
 * ```
 */
export async function simulateNetwork(options: SimulateNetworkOptions = {}): Promise<NetworkReport> {
  checkOptions('simulateNetwork', Options, options);
  options.signal?.throwIfAborted();
  const { studyNetwork } = await import('../lab/studies/network/study.ts');
  return (await studyNetwork(options, (name) => name)).report;
}
