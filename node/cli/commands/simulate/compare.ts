/** `wattmesh simulate compare`: declarations; the work is in compare-actions. */

import type { Argv } from 'yargs';
import { checkSeed } from '../../options.ts';
import { PROTOCOL_OPTION } from './protocol-option.ts';

/** Values of a list separated by commas. */
function listOf(text: string): string[] {
  return text
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '');
}

export function compareCommand(y: Argv): Argv {
  return y.command(
    'compare',
    'clearing rules, policies and published baselines on the same communities, seed by seed',
    (options) =>
      options
        .option('preset', { type: 'string', describe: 'kind of community (default: turin-100)' })
        .option('protocol', PROTOCOL_OPTION)
        .option('config', { type: 'string', describe: "file of the Prosumers project's shape" })
        .option('rules', {
          type: 'string',
          default: 'kda,pairwise-midpoint,trade-reduction,mid-market-rate',
          describe: 'clearing rules, by commas',
        })
        .option('policies', {
          type: 'string',
          default: 'none',
          describe: "the regulator's policies, by commas: every rule runs under each of them",
        })
        .option('rule', { type: 'string', describe: 'file of an own clearing rule' })
        .option('seeds', { type: 'number', default: 30, describe: 'communities, at least 1' })
        .option('first-seed', {
          type: 'string',
          default: '1',
          coerce: checkSeed,
          describe: 'seed of the first',
        })
        .option('steps', { type: 'number', describe: 'market steps of each (default: as the preset says)' })
        .option('forecast', {
          choices: ['own', 'perfect'] as const,
          describe: 'what members know of the steps to come (default: own; polito-2025: perfect)',
        })
        .option('pricing', {
          choices: ['zero-intelligence', 'truthful', 'seed'] as const,
          describe: "how members set limit prices (default: as the preset's nodes do)",
        })
        .option('sizing', {
          choices: ['hedged', 'point'] as const,
          describe:
            'orders are hedged against forecast errors, or all that is expected (default: as nodes of the preset do; point where the forecast is perfect)',
        })
        .option('battery', {
          choices: ['look-ahead', 'greedy'] as const,
          describe:
            'how batteries are used: planned a day ahead, or deficit and surplus first (default: as the preset says)',
        })
        .option('out', {
          type: 'string',
          demandOption: true,
          describe: 'folder for compare.csv, compare.json, compare.md and figures',
        })
        .option('json', { type: 'boolean', default: false, describe: 'compare.json on stdout too' })
        .example('$0 simulate compare --seeds 30 --out ./compared', 'four rules beside seven baselines')
        .example('$0 simulate compare --rules kda --policies none,maximise-p2p --out ./compared', 'a policy')
        .example('$0 simulate compare --rule ./my-rule.mjs --out ./compared', 'an own rule'),
    async (args) => {
      const lists = { rules: listOf(args.rules), policies: listOf(args.policies) };
      return (await import('./compare-actions.ts')).compare({ ...args, ...lists });
    },
  );
}
