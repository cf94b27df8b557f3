/** The options of `wattmesh simulate manipulation`; implemented in manipulation-actions.ts. */
import type { Argv } from 'yargs';
import { type ArgumentsOf, JSON_OPTION, seedOption, switchOption } from '../../options.ts';

export function withManipulationOptions(y: Argv) {
  return y
    .option('markets', { type: 'number', default: 50, describe: 'Number of random markets per size' })
    .option('sizes', {
      type: 'string',
      default: '4,10,20,50',
      coerce: (text: string) => text.split(',').map(Number),
      describe: 'Orders per market, separated by commas',
    })
    .option('seed', seedOption('1', 'Random seed for the markets'))
    .option('unit', switchOption('Use 1 kWh orders, as the theorems assume (default: 50 to 2 000 Wh)'))
    .option('json', JSON_OPTION)
    .example('$0 simulate manipulation', 'Test every rule at four market sizes')
    .example('$0 simulate manipulation --unit --sizes 10 --markets 200 --json', 'Use equal-sized orders');
}

export type ManipulationArguments = ArgumentsOf<typeof withManipulationOptions>;
