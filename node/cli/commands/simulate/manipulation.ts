/** `wattmesh simulate manipulation`: declarations; the work is in manipulation-actions. */
import type { Argv } from 'yargs';
import { checkSeed } from '../../options.ts';

export function manipulationCommand(y: Argv): Argv {
  return y.command(
    'manipulation',
    'what a member could gain by misreporting, rule by rule: a search for best responses in random markets',
    (options) =>
      options
        .option('markets', { type: 'number', default: 50, describe: 'random markets of each size' })
        .option('sizes', {
          type: 'string',
          default: '4,10,20,50',
          coerce: (text: string) => text.split(',').map(Number),
          describe: 'orders per market, separated by commas',
        })
        .option('seed', {
          type: 'string',
          default: '1',
          coerce: checkSeed,
          describe: 'the markets follow from it',
        })
        .option('unit', {
          type: 'boolean',
          default: false,
          describe: 'every order has 1 kWh, as in the theorems (default: 50 to 2 000 Wh)',
        })
        .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' })
        .example('$0 simulate manipulation', 'every rule, four sizes')
        .example('$0 simulate manipulation --unit --sizes 10 --markets 200 --json', 'orders of one energy'),
    async (args) => (await import('./manipulation-actions.ts')).manipulation(args),
  );
}
