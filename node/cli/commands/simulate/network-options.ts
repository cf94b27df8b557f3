/** The options of `wattmesh simulate network`; implemented in network-actions.ts. */
import type { Argv } from 'yargs';
import { usageError } from '../../../platform/util/usage-error.ts';
import { type ArgumentsOf, checkSeed, JSON_OPTION } from '../../options.ts';

/** Splits a comma-separated list. A repeated option adds to it. */
const splitList = (given: string | string[]): string[] =>
  [given].flat().flatMap((text) => text.split(',').map((item) => item.trim()));

function parseNumbers(flag: string, given: string | string[]): number[] {
  return splitList(given).map((item) => {
    if (item !== '' && Number.isFinite(Number(item))) return Number(item);
    throw usageError(`invalid --${flag} "${given}"`, 'use numbers without a unit, separated by commas');
  });
}

const declareList = (flag: string, describe: string) =>
  ({ type: 'string', describe, coerce: (given: string | string[]) => parseNumbers(flag, given) }) as const;

export function withNetworkOptions(y: Argv) {
  return y
    .option(
      'delay-ms',
      declareList('delay-ms', 'List of one-way link delays, up to 10000 (default: 0,200,400,800,1600)'),
    )
    .option('block-seconds', declareList('block-seconds', 'List of target block times, 2 to 60 (default: 2)'))
    .option('miners', declareList('miners', 'List of numbers of miners, 2 to 100 (default: 10)'))
    .option('topology', {
      type: 'string',
      coerce: splitList,
      describe: 'List of topologies: full, ring, star, random or clusters (default: full)',
    })
    .option(
      'selfish',
      declareList('selfish', 'List of hash shares, up to 0.49, of one miner that mines selfishly'),
    )
    .option(
      'hash-shares',
      declareList('hash-shares', "Each miner's hash power, such as 4,1,1,1 (default: equal)"),
    )
    .option('blocks', { type: 'number', describe: 'Counted blocks of each run, 10 to 20000 (default: 500)' })
    .option('seeds', { type: 'number', describe: 'Runs for each combination of the lists (default: 3)' })
    .option('seed', { type: 'string', default: '1', coerce: checkSeed, describe: 'First random seed' })
    .option('out', {
      type: 'string',
      describe: 'Output directory for network.csv, report.html and the charts',
    })
    .option('json', JSON_OPTION)
    .example('$0 simulate network', 'Sweep the link delay among ten miners')
    .example(
      '$0 simulate network --delay-ms 0,400,1500 --block-seconds 2,5 --seeds 5 --out ./forks',
      'Plot both figures for two block times',
    )
    .example('$0 simulate network --delay-ms 0 --selfish 0.25,0.33,0.4', 'Find where selfish mining pays')
    .epilogue(
      'Lists are separated by commas. Over all runs, (blocks + 100) times miners squared may add up to 40 million; fewer than ten miners count as ten.',
    );
}

export type NetworkArguments = ArgumentsOf<typeof withNetworkOptions>;
