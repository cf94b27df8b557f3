/** Loads the files that a run's options name, for commands and library functions alike. */

import { loadController } from '../daemon/roles/member/controller-file.ts';
import { loadPolicyFile } from '../daemon/roles/policy/file.ts';
import { configWarnings, readConfig } from '../inputs/community/configured.ts';
import { type ControllerChoice, chooseController } from '../inputs/community/controller-choice.ts';
import { type LoadedCommunity, memberNames } from '../inputs/community/file/plan.ts';
import { type PolicyChoice, policyChoiceOf } from '../inputs/community/policy-choice.ts';
import type { RunOptions } from '../inputs/community/run-option-lists.ts';
import { pickReadOptions } from '../inputs/feeds/wholesale/options.ts';
import { requireIanaZonesIn } from '../platform/time/zone-names.ts';

/** The kit also takes a community file's content. */
type GivenOptions = Omit<RunOptions<'simulate'>, 'community'> & { community?: string | object | undefined };

export type Warn = (warning: string) => void;

/** Loads a policy file once, so that a fault shows before the run. Throws USAGE, POLICY_FILE. */
export function checkPolicy(text: string | undefined): PolicyChoice {
  if (text === undefined) return {};

  const choice = policyChoiceOf(text);
  if (choice.policyFile !== undefined) loadPolicyFile(choice.policyFile, '0').close();
  return choice;
}

/** The same for a controller. Throws USAGE, CONTROLLER_FILE. */
function checkController(
  { controller, controllerMember }: GivenOptions,
  community: LoadedCommunity | null,
): ControllerChoice | undefined {
  if (controller === undefined) return undefined;

  const choice = chooseController(controller, controllerMember, memberNames(community?.plan));
  loadController({ path: choice.file, seed: '0' }).close();
  return choice;
}

/**
 * Loads the file of the option `community`, and passes on its warnings; null without the option. The file's readers are
 * loaded only when needed. Throws as `loadVariant`.
 */
export async function loadCommunityOption(
  options: GivenOptions,
  warn: Warn,
  use?: 'testnet',
): Promise<LoadedCommunity | null> {
  if (options.community === undefined) return null;

  const { loadVariant } = await import('../inputs/community/file/variants.ts');
  const allowsStoredZones = use === 'testnet';
  const community = loadVariant(options.community, options.variant, { ...options, allowsStoredZones });
  const { unusedKeyWarnings } = await import('../inputs/community/file/unused-keys.ts');
  const unused = use === undefined ? [] : unusedKeyWarnings(community.plan.file, use);
  for (const warning of [...community.warnings, ...unused]) warn(warning);
  return community;
}

/** Returns all of `options`, with each file in place of its path. Throws USAGE and the errors of those files. */
export async function loadRunFiles<Given extends GivenOptions>(options: Given, warn: Warn, use?: 'testnet') {
  const { config: path, community: _community, controller: _controller, seed, ...others } = options;

  // A testnet's zones are checked when it is planned, because an existing one keeps its own.
  if (use !== 'testnet') requireIanaZonesIn({ priceTimeZone: options.priceTimeZone });

  const config = readConfig(path);
  for (const warning of configWarnings(config, options)) warn(warning);
  const community = await loadCommunityOption(options, warn, use);

  return {
    ...others,
    ...checkPolicy(options.policy),
    config,
    community,
    controller: checkController(options, community),
    priceOptions: pickReadOptions({ ...options, price: options.zone }),
    seed: seed === undefined ? undefined : String(seed),
  };
}
