/** Implements `simulate()` for validated options. */
import { impliedPreset, presetOf } from '../inputs/community/configured.ts';
import { loadVariant } from '../inputs/community/file/variants.ts';
import { loadRunPrices } from '../inputs/community/prices.ts';
import { chooseStart } from '../inputs/community/run-start.ts';
import { requireChecks } from '../lab/studies/community/checks.ts';
import { makeOutFolder, writeOutFiles } from '../lab/studies/market/files.ts';
import { simulateMarket } from '../lab/studies/market/simulate.ts';
import type { SavingsReport } from '../lab/studies/savings/types.ts';
import { usageError } from '../platform/util/usage-error.ts';
import type { SimulateOptions } from './simulate-options.ts';

export async function runSimulation(options: SimulateOptions): Promise<SavingsReport> {
  const { steps, out, seed = 42, marketOnly = true, signal = new AbortController().signal } = options;
  const { community: path, variant } = options;
  if (path === undefined && variant !== undefined)
    throw usageError('variant needs a community file', 'add community');
  const community = path === undefined ? null : loadVariant(path, variant, { steps });
  const preset = options.preset ?? impliedPreset(null, community?.plan) ?? 'turin-100';
  const terms = presetOf({ preset, config: null, community: community?.plan });
  const prices = await loadRunPrices(terms, { community, steps });
  const start = chooseStart(options, { preset, config: null, community });
  const input = { ...options, ...start, preset, config: null, community, prices, steps, seed: String(seed) };
  if (marketOnly) {
    const defaults = { forecast: undefined, sizing: undefined, battery: undefined, replay: false };
    return (await simulateMarket({ ...input, ...defaults }, signal)).summary.savings;
  }
  const folder = out === undefined ? null : makeOutFolder(out);
  const { simulateCommunity } = await import('../lab/studies/community/run.ts');
  const { summary, files } = await simulateCommunity(input, signal);
  if (folder !== null) writeOutFiles(folder, files);
  requireChecks(summary);
  return summary.savings;
}
