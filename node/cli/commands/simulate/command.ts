/** Declares `wattmesh simulate`; each subcommand is implemented in an actions file beside it. */

import type { Argv } from 'yargs';
import { LANGUAGE_OPTION } from '../../language-option.ts';
import { requiredString, switchOption, VERBOSE_OPTION } from '../../options.ts';
import { withRunFlags } from '../../run-flags.ts';
import { resolveCompareArguments, withCompareOptions } from './compare-options.ts';
import { withManipulationOptions } from './manipulation-options.ts';
import { withNetworkOptions } from './network-options.ts';
import { withObjectivesOptions } from './objectives-options.ts';
import { parseSeeds, withReplayOptions, withSwarmOptions } from './swarm-options.ts';

function runCommand(y: Argv): Argv {
  return y.command(
    'run',
    'Simulate a community in virtual time; deterministic for a given seed',
    (options) =>
      withRunFlags(options, 'simulate run')
        .option(
          'out',
          requiredString(
            'Output directory for report.html, summary.json, prosumer_stats.csv and the other result files',
          ),
        )
        .option('verbose', VERBOSE_OPTION)
        .option('language', LANGUAGE_OPTION)
        .option('json', switchOption('Print the summary as JSON'))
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
      return (await import('./market-only-actions.ts')).runMarketOnly(args);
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
        'network',
        'Measure stale blocks and the time to finality against link delay, block time and hash power',
        withNetworkOptions,
        async (args) => (await import('./network-actions.ts')).network(args),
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
