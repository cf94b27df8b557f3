/** Reads a testnet's description from the command line; loaded on demand. */

import { describeDevelopment, type TestnetDescription } from '../../../../testnet/setup/description.ts';
import { configWarnings, presetOf, readConfig } from '../../../inputs/community/configured.ts';
import type { Manifest } from '../../../inputs/community/manifest.ts';
import { darknessWarnings } from '../../../inputs/community/run-start.ts';
import { describeQuotas } from '../../../inputs/community/size.ts';
import type { CompanionStudy } from '../../../lab/studies/objectives/companion.ts';
import { loadCommunityOption } from '../../community-option.ts';
import { checkControllerOption } from '../../controller-actions.ts';
import { checkCount, checkSteps } from '../../options.ts';
import { printNote } from '../../output.ts';
import { checkPolicyOption } from '../../policy-actions.ts';
import { priceReadOptions } from '../../price-options.ts';
import type { DescriptionArguments } from './description-options.ts';

/** Loads the files that the options name, and prints their warnings. Throws USAGE and the errors of those files. */
export async function readDescription(args: DescriptionArguments): Promise<TestnetDescription> {
  const steps = checkSteps(args.steps);
  const config = readConfig(args.config);
  for (const warning of configWarnings(config, args)) printNote(`warning: ${warning}`);
  const community = await loadCommunityOption(args, 'testnet');

  return {
    preset: args.preset,
    config,
    community,
    controller: checkControllerOption(args, community),
    seed: args.seed,
    nodesPerProcess: checkCount(args['nodes-per-process'], '--nodes-per-process'),
    prosumers: checkCount(args.prosumers, '--prosumers', 0),
    miners: args.miners,
    prices: args.prices,
    priceOptions: priceReadOptions(args),
    date: args.date,
    steps,
    warmUpDays: args.warmUpDays,
    startHour: args.startHour,
    ...checkPolicyOption(args.policy),
    protectMembers: args.protectMembers,
  };
}

/** Access to one market-only study of a testnet's homes, which is loaded on first use. */
export function connectStudy(description: TestnetDescription, signal: AbortSignal) {
  let study: CompanionStudy | undefined;
  const open = async (manifest: Manifest) => {
    study ??= await (await import('../../../../testnet/run/study.ts')).studyTestnet(
      manifest,
      description,
      signal,
    );
    return study;
  };

  return {
    async prepareHomes(manifest: Manifest) {
      for (const line of [...describeDevelopment(manifest), ...describeQuotas(manifest.quotas)])
        printNote(line);
      const warnings = manifest.community ? [] : darknessWarnings(presetOf(manifest), description.steps);
      for (const warning of warnings) printNote(`warning: ${warning}`);
      return manifest.warmUpDays ? (await open(manifest)).models : [];
    },
    measureEffect: async (manifest: Manifest) => (await open(manifest)).measureEffect(),
    measureController: async (manifest: Manifest) => (await open(manifest)).measureController(),
  };
}
