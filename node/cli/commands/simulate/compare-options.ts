/** The options of `wattmesh simulate compare`; implemented in compare-actions.ts. */

import type { Argv } from 'yargs';
import { COMMUNITY_OPTION } from '../../community-option.ts';
import { withDetailGroups } from '../../option-groups.ts';
import { type ArgumentsOf, checkSeed } from '../../options.ts';
import { PROTECT_MEMBERS_OPTION } from '../../policy-option.ts';
import { START_OPTIONS } from '../../start-options.ts';
import { PROSUMERS_OPTION } from './prosumers-option.ts';
import { PROTOCOL_OPTION } from './protocol-option.ts';

/** Splits a comma-separated list. */
function listOf(text: string): string[] {
  return text
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '');
}

const GROUPS = {
  Community: ['preset', 'config', 'community', 'prosumers', ...Object.keys(START_OPTIONS)],
  "Members' behaviour": ['forecast', 'pricing', 'sizing', 'battery'],
};

export function withCompareOptions(y: Argv) {
  return withDetailGroups(y, GROUPS)
    .option('preset', { type: 'string', describe: 'Community preset (default: turin-100)' })
    .option('community', COMMUNITY_OPTION)
    .option('prosumers', PROSUMERS_OPTION)
    .option('protocol', PROTOCOL_OPTION)
    .options(START_OPTIONS)
    .option('protect-members', PROTECT_MEMBERS_OPTION)
    .option('config', { type: 'string', describe: 'Prosumers project config file' })
    .option('rules', {
      type: 'string',
      default: 'kda,pairwise-midpoint,trade-reduction,mid-market-rate',
      describe: 'Comma-separated clearing rules',
    })
    .option('policies', {
      type: 'string',
      default: 'none',
      describe: 'Comma-separated policy names or files (./file.mjs); every rule runs under each policy',
    })
    .option('rule', { type: 'string', describe: 'Custom clearing rule file' })
    .option('seeds', { type: 'number', describe: 'Number of seeds (default: 30; with --community 1)' })
    .option('first-seed', {
      type: 'string',
      default: '1',
      coerce: checkSeed,
      describe: 'First random seed',
    })
    .option('steps', {
      type: 'number',
      describe: 'Market steps per community (default: from the preset)',
    })
    .option('forecast', {
      choices: ['own', 'perfect'] as const,
      describe: 'Member forecast mode (default: own; polito-2025: perfect)',
    })
    .option('pricing', {
      choices: ['zero-intelligence', 'truthful', 'seed'] as const,
      describe: 'Limit pricing strategy (default: from the preset)',
    })
    .option('sizing', {
      choices: ['hedged', 'point'] as const,
      describe:
        'Order sizing: hedged against forecast errors, or the point forecast (default: from the preset; point with perfect forecasts)',
    })
    .option('battery', {
      choices: ['look-ahead', 'greedy'] as const,
      describe: 'Battery control: day-ahead planning, or self-consumption first (default: from the preset)',
    })
    .option('out', {
      type: 'string',
      demandOption: true,
      describe: 'Output directory for compare.csv, compare.json, compare.md and figures',
    })
    .option('json', { type: 'boolean', default: false, describe: 'Also print compare.json' })
    .example('$0 simulate compare --seeds 30 --out ./compared', 'Compare four rules and seven baselines')
    .example(
      '$0 simulate compare --rules kda --policies none,maximise-p2p --out ./compared',
      'Measure the effect of a policy',
    )
    .example('$0 simulate compare --rule ./my-rule.mjs --out ./compared', 'Compare a custom rule');
}

/** Splits the lists, and fills in the number of seeds, which depends on `--community`. */
export function resolveCompareArguments(args: ArgumentsOf<typeof withCompareOptions>) {
  const seeds = args.seeds ?? (args.community ? 1 : 30);
  return { ...args, rules: listOf(args.rules), policies: listOf(args.policies), seeds };
}

export type CompareArguments = ReturnType<typeof resolveCompareArguments>;
