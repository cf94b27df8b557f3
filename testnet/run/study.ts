/** A testnet's warm-up and the effect of its policy, from market-only studies of its homes. */

import { presetOf } from '../../node/inputs/community/configured.ts';
import { lightOf, type Manifest } from '../../node/inputs/community/manifest.ts';
import { loadRunPrices } from '../../node/inputs/community/prices.ts';
import { type CompanionStudy, startCompanionStudy } from '../../node/lab/studies/objectives/companion.ts';
import { installHasher } from '../../node/platform/crypto/hasher.ts';
import type { TestnetDescription } from '../setup/description.ts';

export async function studyTestnet(
  manifest: Manifest,
  options: TestnetDescription,
  signal: AbortSignal,
): Promise<CompanionStudy> {
  const { steps, community, config = null } = options;
  const preset = presetOf(manifest);
  const prices = await loadRunPrices(preset, options);
  const light = lightOf({ preset, config }, options);

  await installHasher();
  return startCompanionStudy({ ...manifest, community, prices, light, steps }, signal);
}
