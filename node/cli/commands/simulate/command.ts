/** `wattmesh simulate run`: declarations; the work is in simulate-actions. */

import type { Argv } from 'yargs';
import { checkSeed } from '../../options.ts';
import { withPriceReplayOptions } from '../../price-options.ts';
import { compareCommand } from './compare.ts';
import { manipulationCommand } from './manipulation.ts';
import { objectivesCommand } from './objectives.ts';
import { PROTOCOL_OPTION } from './protocol-option.ts';
import { replayCommand, swarmCommand } from './swarm.ts';

/** Options of the market alone. */
function withMarketOnly<T>(y: Argv<T>) {
  return y
    .option('market-only', {
      type: 'boolean',
      default: false,
      conflicts: 'strategy',
      describe: 'one executing node without work, network and negotiation: a year in a minute',
    })
    .option('forecast', {
      choices: ['own', 'perfect'] as const,
      implies: 'market-only',
      describe:
        'with --market-only, what members know of the steps to come (default: own; polito-2025: perfect)',
    })
    .option('sizing', {
      choices: ['hedged', 'point'] as const,
      implies: 'market-only',
      describe:
        'with --market-only, orders are hedged against forecast errors, or all that is expected (default: as nodes of the preset do; point where the forecast is perfect)',
    })
    .option('battery', {
      choices: ['look-ahead', 'greedy'] as const,
      implies: 'market-only',
      describe:
        'with --market-only, how batteries are used: planned a day ahead, or deficit and surplus first (default: as the preset says)',
    })
    .option('replay', {
      type: 'boolean',
      implies: 'market-only',
      describe: 'with --market-only, executes every block again and compares state roots',
    });
}

function runCommand(y: Argv): Argv {
  return y.command(
    'run',
    'a community trades in virtual time; its books are the same for the same seed',
    (options) =>
      withMarketOnly(
        withPriceReplayOptions(options)
          .option('preset', {
            type: 'string',
            describe: 'kind of community (default: turin-100; with --config polito-2025)',
          })
          .option('protocol', PROTOCOL_OPTION)
          .option('config', {
            type: 'string',
            describe: "file of the Prosumers project's shape: docs/guides/seed-config.md",
          })
          .option('steps', {
            type: 'number',
            describe: 'market steps (default: as the preset or the configuration says)',
          })
          .option('seed', {
            type: 'string',
            default: '42',
            coerce: checkSeed,
            describe: 'everything follows from it',
          })
          .option('out', {
            type: 'string',
            demandOption: true,
            describe: 'folder for prosumer_stats.csv, blockchain_stats.csv and summary.json',
          })
          .option('strategy', {
            type: 'string',
            describe: 'file of an own negotiation strategy: docs/guides/strategies.md',
          })
          .option('strategy-member', {
            type: 'string',
            implies: 'strategy',
            describe:
              'the one member that uses it; its decisions go to decisions.json (default: all members)',
          }),
      )
        .option('json', { type: 'boolean', default: false, describe: 'the summary as JSON on stdout' })
        .example('$0 simulate run --out ./books', 'a day of 100 prosumers, ten of them mining')
        .example('$0 simulate run --market-only --steps 8760 --out ./year', 'the market of a year')
        .example('$0 simulate run --prices pun.csv.gz --date 2024-08-15 --out ./books', 'with real prices')
        .example('$0 simulate run --config ./config.json --out ./books', 'as the file describes it')
        .example('$0 simulate run --preset demo --steps 3 --seed 7 --out ./books', 'smaller and shorter')
        .example(
          '$0 simulate run --strategy ./patient.mjs --strategy-member p-0003 --out ./books',
          'tried out',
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
  return y.command('simulate', 'communities in virtual time, in one process', (group) => {
    for (const register of [
      runCommand,
      compareCommand,
      objectivesCommand,
      manipulationCommand,
      swarmCommand,
      replayCommand,
    ])
      register(group);
    return group.demandCommand(1, 'name one of: run, compare, objectives, manipulation, swarm, replay');
  });
}
