/** The options of `wattmesh simulate network`; implemented in network-actions.ts. */
import type { Argv } from 'yargs';
import { type ArgumentsOf, JSON_OPTION, seedOption } from '../../options.ts';

/** Splits a comma-separated list. A repeated option adds to it. */
const splitList = (given: string | string[]): string[] =>
  [given].flat().flatMap((text) => text.split(',').map((item) => item.trim()));

const declareList = (describe: string) => ({ type: 'string', describe, coerce: splitList }) as const;

export function withNetworkOptions(y: Argv) {
  return y
    .option('delay-ms', declareList('List of one-way link delays, up to 10000 (default: 0,200,400,800,1600)'))
    .option('block-seconds', declareList('List of target block times, 2 to 60 (default: 2)'))
    .option('miners', declareList('List of numbers of miners, 2 to 100 (default: 10)'))
    .option(
      'topology',
      declareList('List of topologies: full, ring, star, selfish-hub, random or clusters (default: full)'),
    )
    .option('selfish', declareList('List of hash shares, up to 0.49, of one miner that mines selfishly'))
    .option(
      'author-spacing',
      declareList('List of off and on; on makes miners take turns, as in a founded community (default: off)'),
    )
    .option('finality-depth', declareList('List of depths, 1 to 200, that a final block needs (default: 12)'))
    .option('hash-shares', declareList("Each miner's hash power, such as 4,1,1,1 (default: equal)"))
    .option('blocks', { type: 'number', describe: 'Counted blocks of each run, 10 to 20000 (default: 500)' })
    .option('seeds', { type: 'number', describe: 'Runs for each combination of the lists (default: 3)' })
    .option('seed', seedOption('1', 'First random seed'))
    .option('out', {
      type: 'string',
      describe: 'Output directory for the CSV files, report.html and the charts',
    })
    .option('per-block', { type: 'boolean', describe: 'Also write blocks.csv, with one row for each block' })
    .option('json', JSON_OPTION)
    .example('$0 simulate network', 'Sweep the link delay among ten miners')
    .example(
      '$0 simulate network --delay-ms 0,400,1500 --block-seconds 2,5 --seeds 5 --out ./forks',
      'Plot both figures for two block times',
    )
    .example('$0 simulate network --delay-ms 0 --selfish 0.25,0.33,0.4', 'Find where selfish mining pays')
    .epilogue('Lists are separated by commas. A sweep that would take over a quarter of an hour is refused.');
}

export type NetworkArguments = ArgumentsOf<typeof withNetworkOptions>;
