/** The effect of a testnet's policy, from market-only studies of its homes. */
import type { UpOptions } from '../../../../testnet/launcher/up.ts';
import { presetOf } from '../../../community/configured.ts';
import { buildGenesis } from '../../../community/genesis.ts';
import { lightOf, type Manifest } from '../../../community/manifest.ts';
import { loadRunPrices } from '../../../community/prices.ts';
import { installHasher } from '../../../crypto/hasher.ts';
import type { PolicyEffect } from '../../../reports/regulator.ts';
import { hasMeasurableEffect, measureEffect } from '../../../studies/objectives/effect.ts';

/** Null without a policy, and for a long run. */
export async function measureTestnetEffect(
  manifest: Manifest,
  options: UpOptions & { steps: number },
  signal: AbortSignal,
): Promise<PolicyEffect | null> {
  const { steps, community, config = null } = options;
  const { seed, objective, policyFile } = manifest;
  if (!hasMeasurableEffect(buildGenesis(manifest), { steps, policyFile })) return null;
  const preset = presetOf(manifest);
  const prices = await loadRunPrices(preset, options);
  await installHasher();
  const choice = { preset: manifest.preset, protocol: preset.protocol, config, community, prices };
  const light = lightOf({ preset, config }, options);
  return measureEffect({ ...choice, light, seed, steps, objective, policyFile }, signal);
}
