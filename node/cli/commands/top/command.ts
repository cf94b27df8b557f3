/** `wattmesh top`. */
import type { Argv } from 'yargs';
import { withNodeOptions } from '../../options.ts';

export function topCommand(y: Argv): Argv {
  return y.command(
    'top',
    'the community live in the terminal: energy, prices, steps, trades, miners',
    (options) =>
      withNodeOptions(options)
        .option('once', { type: 'boolean', default: false, describe: 'one picture, then end' })
        .option('interval', { type: 'number', default: 1, describe: 'seconds between two pictures' })
        .example('$0 top', 'until Ctrl+C')
        .example('$0 top --once --node n03', 'what one node sees now'),
    async (args) => (await import('./actions.ts')).top(args),
  );
}
