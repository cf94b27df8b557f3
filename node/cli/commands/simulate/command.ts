/** Declares `wattmesh simulate`; each subcommand is implemented in an actions file beside it. */

import type { Argv } from 'yargs';
import { COMMUNITY_OPTION } from '../../community-option.ts';
import { CONTROLLER_OPTIONS } from '../../controller-option.ts';
import { LANGUAGE_OPTION } from '../../language-option.ts';
import { withDetailGroups } from '../../option-groups.ts';
import { checkSeed, SEED_CONFIG_OPTION } from '../../options.ts';
import { POLICY_OPTION, PROTECT_MEMBERS_OPTION } from '../../policy-option.ts';
import { withPriceReplayOptions } from '../../price-options.ts';
import { START_OPTIONS, VERBOSE_OPTION } from '../../start-options.ts';
import { resolveCompareArguments, withCompareOptions } from './compare-options.ts';
import { withManipulationOptions } from './manipulation-options.ts';
import { withObjectivesOptions } from './objectives-options.ts';
import { PROSUMERS_OPTION } from './prosumers-option.ts';
import { PROTOCOL_OPTION } from './protocol-option.ts';
import { parseSeeds, withReplayOptions, withSwarmOptions } from './swarm-options.ts';

const RUN_GROUPS = {
  Community: ['preset', 'config', 'community', 'prosumers', 'variant', 'seed', ...Object.keys(START_OPTIONS)],
  'Rules and strategies': [
    'policy',
    'protect-members',
    'baseline',
    'protocol',
    'strategy',
    'strategy-member',
    ...Object.keys(CONTROLLER_OPTIONS),
  ],
  'Market only': ['market-only', 'forecast', 'sizing', 'battery', 'replay'],
};

/** Options of studies. */
function withStudyOptions<T>(y: Argv<T>) {
  return y
    .options(START_OPTIONS)
    .option('verbose', VERBOSE_OPTION)
    .option('protect-members', PROTECT_MEMBERS_OPTION)
    .options(CONTROLLER_OPTIONS)
    .option('baseline', {
      choices: ['estimate', 'full'] as const,
      conflicts: 'market-only',
      describe:
        "How to measure the policy's effect: by a market-only estimate, or by a second full run without it (default: estimate)",
    })
    .option('market-only', {
      type: 'boolean',
      conflicts: 'strategy',
      describe: 'Simulate only the market, without mining, networking or negotiation (much faster)',
    })
    .option('forecast', {
      choices: ['own', 'perfect'] as const,
      implies: 'market-only',
      describe: 'Member forecast mode, with --market-only (default: own; polito-2025: perfect)',
    })
    .option('sizing', {
      choices: ['hedged', 'point'] as const,
      implies: 'market-only',
      describe:
        'Order sizing, with --market-only: hedged against forecast errors, or the point forecast (default: from the preset; point with perfect forecasts)',
    })
    .option('battery', {
      choices: ['look-ahead', 'greedy'] as const,
      implies: 'market-only',
      describe:
        'Battery control, with --market-only: day-ahead planning, or self-consumption first (default: from the preset)',
    })
    .option('optimum', {
      type: 'boolean',
      default: true,
      describe: 'Compute the optimum and capture; --no-optimum skips them',
    })
    .option('replay', {
      type: 'boolean',
      implies: 'market-only',
      describe: 'Re-execute every block and compare state roots, with --market-only',
    });
}

function runCommand(y: Argv): Argv {
  return y.command(
    'run',
    'Simulate a community in virtual time; deterministic for a given seed',
    (options) =>
      withStudyOptions(
        withPriceReplayOptions(withDetailGroups(options, RUN_GROUPS))
          .option('preset', {
            type: 'string',
            describe: 'Community preset (default: turin-100; with --config polito-2025)',
          })
          .option('community', COMMUNITY_OPTION)
          .option('prosumers', PROSUMERS_OPTION)
          .option('variant', {
            type: 'string',
            requiresArg: true,
            implies: 'community',
            describe: "Simulate this one of the community file's variants (see docs/guides/planning.md)",
          })
          .option('policy', POLICY_OPTION)
          .option('protocol', PROTOCOL_OPTION)
          .option('config', SEED_CONFIG_OPTION)
          .option('steps', {
            type: 'number',
            describe: 'Number of market steps (default: from the preset, config or community file)',
          })
          .option('seed', {
            type: 'string',
            default: '42',
            coerce: checkSeed,
            describe: 'Random seed',
          })
          .option('out', {
            type: 'string',
            demandOption: true,
            describe:
              'Output directory for report.html, summary.json, prosumer_stats.csv and the other result files',
          })
          .option('strategy', {
            type: 'string',
            describe: 'Custom negotiation strategy file (see docs/guides/strategies.md)',
          })
          .option('strategy-member', {
            type: 'string',
            implies: 'strategy',
            describe:
              'Apply the strategy to this member only and write decisions.json (default: all members)',
          }),
      )
        .option('language', LANGUAGE_OPTION)
        .option('json', { type: 'boolean', default: false, describe: 'Print the summary as JSON' })
        .example('$0 simulate run --out ./books', 'Simulate one day with 100 prosumers, including ten miners')
        .example('$0 simulate run --market-only --steps 8760 --out ./year', 'Simulate the market for a year')
        .example('$0 simulate run --prices pun.csv.gz --date 2024-08-15 --out ./books', 'Use real prices')
        .example('$0 simulate run --community c.json5 --market-only --out ./study', 'Study your own data')
        .example('$0 simulate run --config ./config.json --out ./books', 'Use a config file')
        .example(
          '$0 simulate run --preset demo --steps 3 --seed 7 --out ./books',
          'Run a small, short simulation',
        )
        .example(
          '$0 simulate run --strategy ./patient.mjs --strategy-member p-0003 --out ./books',
          'Test a strategy on one member',
        ),
    async (args) => {
      if (!args.marketOnly) return (await import('./run-actions.ts')).run(args);
      const { forecast, sizing, battery, replay = false } = args;
      return (await import('./market-only-actions.ts')).runMarketOnly({
        ...args,
        forecast,
        sizing,
        battery,
        replay,
      });
    },
  );
}

export function simulateCommand(y: Argv): Argv {
  return y.command('simulate', 'Run simulations and studies in virtual time', (group) =>
    runCommand(group)
      .command(
        'compare',
        'Compare clearing rules, policies and published baselines on the same communities',
        withCompareOptions,
        async (args) => (await import('./compare-actions.ts')).compare(resolveCompareArguments(args)),
      )
      .command(
        'objectives',
        'Compare each regulator objective with no policy, on the same homes and seeds',
        withObjectivesOptions,
        async (args) => (await import('./objectives-actions.ts')).objectives(args),
      )
      .command(
        'manipulation',
        'Estimate the gain from misreporting under each rule by best-response search in random markets',
        withManipulationOptions,
        async (args) => (await import('./manipulation-actions.ts')).manipulation(args),
      )
      .command(
        'swarm',
        'Simulate one community per seed under random faults, checking invariants after every event',
        withSwarmOptions,
        async (args) => (await import('./swarm-actions.ts')).swarm({ ...args, ...parseSeeds(args.seeds) }),
      )
      .command(
        'replay <plan>',
        'Replay a simulation from a plan file or swarm seed',
        withReplayOptions,
        async (args) => (await import('./swarm-actions.ts')).replay({ ...args, plan: String(args.plan) }),
      )
      .demandCommand(),
  );
}
