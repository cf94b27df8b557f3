/** `wattmesh community plan` as a function. Its code is loaded on the first call. */
import * as z from 'zod';
import type { PlanReport } from '../lab/studies/plan/types.ts';
import { checkOptions } from './check-options.ts';
import type { PlanOptions } from './plan-options.ts';

const Options = z.strictObject({
  community: z.string().min(1),
  sweep: z.string().optional(),
  out: z.string().min(1).optional(),
  language: z.enum(['en', 'de', 'it']).optional(),
  signal: z.instanceof(AbortSignal).optional(),
  onProgress: z.function().optional(),
});

/**
 * Compares the variants of a community file, as `wattmesh community plan` does.
 * Deterministic for the same input. Rejects with a `WattmeshError` or the signal's reason, and prints nothing.
 *
 * @example
 * ```js
 * import { plan } from 'wattmesh';
 *
 * const { variants, currency } = await plan({ community: './community.json5' });
 * for (const { name, saving } of variants) {
 *   console.log(`${name}: sharing saves ${saving.netted.toFixed(2)} ${currency}`);
 * }
 * ```
 */
export async function plan(options: PlanOptions): Promise<PlanReport> {
  checkOptions('plan', Options, options);
  const { signal = new AbortController().signal } = options;
  signal.throwIfAborted();
  const { runPlan } = await import('../lab/studies/plan/files.ts');
  return (await runPlan(options, signal)).report;
}
