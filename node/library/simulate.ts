/** `wattmesh simulate run` as a function. The simulator is loaded on the first call. */
import * as z from 'zod';
import type { SavingsReport } from '../lab/studies/savings/types.ts';
import { checkRunOptions } from './check-options.ts';
import type { SimulateOptions } from './simulate-options.ts';

const OWN_FIELDS = { signal: z.instanceof(AbortSignal), onProgress: z.function() };

/**
 * Simulates a community's market, and returns what each member saves.
 * Deterministic for the same input. Rejects with a `WattmeshError` or the signal's reason, and prints nothing.
 *
 * @example
 * ```js
 * import { simulate } from 'wattmesh';
 *
 * const { members, currency } = await simulate({ preset: 'demo', steps: 4, optimum: false });
 * for (const { name, savingNanoEur } of members) {
 *   console.log(`${name} saves ${(Number(savingNanoEur) / 1e9).toFixed(2)} ${currency}`);
 * }
 * ```
 */
export async function simulate(options: SimulateOptions = {}): Promise<SavingsReport> {
  checkRunOptions('simulate', options, OWN_FIELDS, { marketOnly: true });
  options.signal?.throwIfAborted();
  const { runSimulation } = await import('./run-simulation.ts');
  return runSimulation(options);
}
