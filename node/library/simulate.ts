/** `wattmesh simulate run` as a function. The simulator is loaded on the first call. */
import * as z from 'zod';
import type { SavingsReport } from '../lab/studies/savings/types.ts';
import { MAX_RUN_STEPS } from '../platform/util/time.ts';
import { checkOptions } from './check-options.ts';
import type { SimulateOptions } from './simulate-options.ts';

const Options = z
  .strictObject({
    community: z.string().min(1),
    variant: z.string().min(1),
    preset: z.string(),
    marketOnly: z.boolean(),
    steps: z.int().min(1).max(MAX_RUN_STEPS),
    warmUpDays: z.int().min(0),
    date: z.string(),
    startHour: z.int().min(0),
    seed: z.union([z.int().min(0), z.string().regex(/^\d{1,18}$/)]),
    optimum: z.boolean(),
    protectMembers: z.boolean(),
    out: z.string().min(1),
    signal: z.instanceof(AbortSignal),
    onProgress: z.function(),
  })
  .partial();

/** Deterministic for the same input. Rejects with a `WattmeshError` or the signal's reason, and prints nothing. */
export async function simulate(options: SimulateOptions = {}): Promise<SavingsReport> {
  checkOptions('simulate', Options, options);
  options.signal?.throwIfAborted();
  const { runSimulation } = await import('./run-simulation.ts');
  return runSimulation(options);
}
