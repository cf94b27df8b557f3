/** Inputs shared by `simulate run` and `simulate compare`, validated before any output is written. */

import { REFERENCE_PRICES } from '../../../chain/market/observations.ts';
import type { Preset } from '../../../chain/protocol/presets/interface.ts';
import { configWarnings, impliedPreset, presetOf, readConfig } from '../../../inputs/community/configured.ts';
import type { ControllerChoice } from '../../../inputs/community/controller-choice.ts';
import type { Language } from '../../../inputs/community/file/billing-schema.ts';
import type { LoadedCommunity } from '../../../inputs/community/file/plan.ts';
import { type PolicyChoice, requirePolicySupport } from '../../../inputs/community/policy-choice.ts';
import type { PriceReplay } from '../../../inputs/community/prices.ts';
import { cutRunPricesNotice, loadRunPrices } from '../../../inputs/community/prices.ts';
import { chooseStart, darknessWarnings, type RunStart } from '../../../inputs/community/run-start.ts';
import { describeQuotas, fitQuotas } from '../../../inputs/community/size.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { loadCommunityOption } from '../../community-option.ts';
import { checkControllerOption } from '../../controller-actions.ts';
import type { ControllerArguments } from '../../controller-option.ts';
import { checkSteps } from '../../options.ts';
import { printNote } from '../../output.ts';
import { checkPolicyOption } from '../../policy-actions.ts';
import { type PriceReadArguments, priceReadOptions } from '../../price-options.ts';

const DEFAULT_PRESET = 'turin-100';

export interface SimulateArguments extends ControllerArguments, PriceReadArguments, RunStart {
  /** Default: turin-100, or polito-2025 with a configuration file. */
  preset: string | undefined;
  /** Path of a configuration file in the Prosumers project's format. */
  config?: string | undefined;
  /** Path of a community file. */
  community?: string | undefined;
  /** Name of a variant in it. */
  variant?: string | undefined;
  /** Number of members, miners included. */
  prosumers?: number | undefined;
  protocol?: number | undefined;
  /** A built-in name or a path; `policies` is that of `simulate compare`. */
  policy?: string | undefined;
  policies?: readonly string[];
  protectMembers?: boolean | undefined;
  steps: number | undefined;
  seed: string;
  /** Path of a wholesale price file. Default: synthetic prices. */
  prices?: string | undefined;
  /** Language of the report's first page. */
  language?: Language | undefined;
  out: string;
  json: boolean;
  verbose?: boolean | undefined;
}

interface SimulateInput extends PolicyChoice, RunStart {
  /** The preset's name; with a file, the name of its base preset. */
  preset: string;
  /** Text of the configuration file. */
  config: string | null;
  community: LoadedCommunity | null;
  controller: ControllerChoice | undefined;
  prices: PriceReplay | null;
  /** Undefined: as many as the preset or file has. */
  members: number | undefined;
}

/** Prints the quotas if they shrink. Throws USAGE, GENESIS_SIZE. */
function checkMembers(members: number | undefined, { community, params }: Preset): number | undefined {
  if (members === undefined) return undefined;

  if (!Number.isInteger(members) || members < community.miners) {
    throw usageError(
      `invalid --prosumers ${members}`,
      `use an integer of at least ${community.miners}: the number includes the miners`,
    );
  }
  for (const line of describeQuotas(fitQuotas(params, members))) printNote(line);
  return members;
}

/** Prints the community's warnings. Throws USAGE, GENESIS_SIZE, PRESET_UNKNOWN, CONFIG_*, PROFILE_*, WEATHER_*, PRICE_*. */
export async function loadSimulateInput(args: Omit<SimulateArguments, 'seed'>): Promise<SimulateInput> {
  checkSteps(args.steps);
  const config = readConfig(args.config);
  for (const warning of configWarnings(config, args)) printNote(`warning: ${warning}`);
  const community = await loadCommunityOption(args);
  const preset = args.preset ?? impliedPreset(config, community?.plan) ?? DEFAULT_PRESET;
  const start = chooseStart(args, { preset, config, community });
  const terms = presetOf({ preset, config, protocol: args.protocol, community: community?.plan, ...start });
  const members = checkMembers(args.prosumers, terms);
  const policy = checkPolicyOption(args.policy);
  for (const choice of [policy, ...(args.policies ?? []).map(checkPolicyOption)])
    requirePolicySupport(choice, terms);
  const prices = await loadRunPrices(terms, {
    ...args,
    config,
    community,
    priceOptions: priceReadOptions(args),
  });
  const cut = prices && cutRunPricesNotice(terms, prices, args.steps ?? terms.steps);
  if (cut) printNote(`warning: ${cut}`);
  if (prices !== null && REFERENCE_PRICES[terms.params.referencePrice] === 'forecast') {
    printNote(
      `preset ${preset} settles at the chain's forecast of these prices; use --preset ${DEFAULT_PRESET} to settle at the file's prices`,
    );
  }
  for (const warning of community ? [] : darknessWarnings(terms, args.steps))
    printNote(`warning: ${warning}`);
  const { protectMembers } = args;
  const controller = checkControllerOption(args, community);
  return { preset, config, community, controller, prices, members, ...start, ...policy, protectMembers };
}
