/** The options that describe a testnet: the same for `run`, `up`, `folder` and the Compose generator. */

import type { Argv } from 'yargs';
import type { RunStart } from '../../../inputs/community/run-start.ts';
import { COMMUNITY_OPTION } from '../../community-option.ts';
import { CONTROLLER_OPTIONS, type ControllerArguments } from '../../controller-option.ts';
import { withDetailGroups } from '../../option-groups.ts';
import { checkSeed, SEED_CONFIG_OPTION } from '../../options.ts';
import { POLICY_OPTION, PROTECT_MEMBERS_OPTION } from '../../policy-option.ts';
import { type PriceReadArguments, withPriceReplayOptions } from '../../price-options.ts';
import { START_OPTIONS } from '../../start-options.ts';

export interface DescriptionArguments extends ControllerArguments, PriceReadArguments, RunStart {
  preset: string | undefined;
  /** Path of a configuration file in the Prosumers project's format. */
  config: string | undefined;
  community?: string | undefined;
  seed: string | undefined;
  'nodes-per-process'?: number | undefined;
  miners?: number | undefined;
  prosumers?: number | undefined;
  policy?: string | undefined;
  protectMembers?: boolean | undefined;
  prices: string | undefined;
  date: string | undefined;
  steps?: number | undefined;
}

const GROUPS = {
  Community: ['preset', 'config', 'community', 'miners', 'prosumers', 'seed', ...Object.keys(START_OPTIONS)],
  Controller: Object.keys(CONTROLLER_OPTIONS),
  Processes: ['nodes-per-process'],
};

/** Whether an option was given that shapes the testnet. */
export function describesTestnet(args: DescriptionArguments): boolean {
  const shaping = [
    ...Object.values(GROUPS).flat(),
    'policy',
    'protect-members',
    'prices',
    'meter',
    'port-base',
  ];
  return Object.entries(args).some(([name, value]) => value !== undefined && shaping.includes(name));
}

export function withDescriptionOptions<T>(y: Argv<T>): Argv<T & DescriptionArguments> {
  const community = withDetailGroups(y, GROUPS)
    .option('preset', {
      type: 'string',
      describe: 'Community preset (default: demo; with --config polito-2025)',
    })
    .option('config', SEED_CONFIG_OPTION)
    .option('community', { ...COMMUNITY_OPTION, conflicts: ['config', 'prosumers'] })
    .options(START_OPTIONS)
    .option('steps', {
      type: 'number',
      describe: 'Number of market steps to report on (default: from the preset or config)',
    })
    .option('policy', POLICY_OPTION)
    .option('protect-members', PROTECT_MEMBERS_OPTION)
    .options(CONTROLLER_OPTIONS)
    .option('seed', {
      type: 'string',
      coerce: checkSeed,
      describe: 'Random seed for keys, homes and weather (default: 42)',
    })
    .option('nodes-per-process', {
      type: 'number',
      describe: 'Run households as light nodes, this many per process (default: from the preset)',
    })
    .option('miners', {
      type: 'number',
      requiresArg: true,
      describe: 'Number of miners; fewer than 10 are for development (default: from the preset)',
    })
    .option('prosumers', {
      type: 'number',
      describe: 'Number of light-node households (default: from the preset)',
    });
  return withPriceReplayOptions(community) as unknown as Argv<T & DescriptionArguments>;
}
