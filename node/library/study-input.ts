/** The input of `simulate run`, `simulate compare` and `simulate()`, validated before any output is written. */

import { REFERENCE_PRICES } from '../chain/market/observations.ts';
import type { Preset } from '../chain/protocol/presets/interface.ts';
import { impliedPreset, presetOf } from '../inputs/community/configured.ts';
import { requirePolicySupport } from '../inputs/community/policy-choice.ts';
import { cutRunPricesNotice, loadRunPrices } from '../inputs/community/prices.ts';
import { pickOptions, type RunOptions } from '../inputs/community/run-option-lists.ts';
import { chooseStart, darknessWarnings } from '../inputs/community/run-start.ts';
import { describeQuotas, fitQuotas } from '../inputs/community/size.ts';
import { usageError } from '../platform/util/usage-error.ts';
import { checkPolicy, loadRunFiles, type Warn } from './run-files.ts';

const DEFAULT_PRESET = 'turin-100';
const DEFAULT_SEED = '42';

export interface Notices {
  warn: Warn;
  note(text: string): void;
}

/** Notes the quotas if they shrink. Throws USAGE, GENESIS_SIZE. */
function checkMembers(members: number | undefined, { community, params }: Preset, { note }: Notices): void {
  if (members === undefined) return;

  if (!Number.isInteger(members) || members < community.miners) {
    throw usageError(
      `invalid --prosumers ${members}`,
      `use an integer of at least ${community.miners}: the number includes the miners`,
    );
  }
  for (const line of describeQuotas(fitQuotas(params, members))) note(line);
}

/**
 * Returns every option, with files loaded and defaults chosen. `policies` are those of `simulate compare`. Throws USAGE,
 * GENESIS_SIZE, PRESET_UNKNOWN, CONFIG_*, PROFILE_*, WEATHER_*, PRICE_*.
 */
export async function loadStudyInput(
  options: RunOptions<'simulate'> & { policies?: readonly string[] },
  notices: Notices,
) {
  const { warn, note } = notices;
  const loaded = await loadRunFiles(pickOptions(options, 'simulate'), warn);
  const { config, community, protocol, steps, prosumers: members, seed = DEFAULT_SEED } = loaded;

  const preset = loaded.preset ?? impliedPreset(config, community?.plan) ?? DEFAULT_PRESET;
  const start = chooseStart(loaded, { preset, config, community });
  const terms = presetOf({ preset, config, protocol, community: community?.plan, ...start });
  checkMembers(members, terms, notices);
  for (const choice of [loaded, ...(options.policies ?? []).map(checkPolicy)])
    requirePolicySupport(choice, terms);

  const prices = await loadRunPrices(terms, loaded);
  const cut = prices && cutRunPricesNotice(terms, prices, steps ?? terms.steps);
  if (cut) warn(cut);
  if (prices !== null && REFERENCE_PRICES[terms.params.referencePrice] === 'forecast') {
    note(
      `preset ${preset} settles at the chain's forecast of these prices; use --preset ${DEFAULT_PRESET} to settle at the file's prices`,
    );
  }
  for (const warning of community ? [] : darknessWarnings(terms, steps)) warn(warning);

  return { ...loaded, ...start, preset, prices, members, seed, steps };
}

export type StudyInput = Awaited<ReturnType<typeof loadStudyInput>>;
