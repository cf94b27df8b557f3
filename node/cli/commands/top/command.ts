/** `wattmesh top`. */
import type { Argv } from 'yargs';
import { switchOption, withNodeOptions } from '../../options.ts';

export function topCommand(y: Argv): Argv {
  return y.command(
    'top',
    'Monitor energy, prices, steps, trades and miners in the terminal',
    (options) =>
      withNodeOptions(options)
        .option('once', switchOption('Print once and exit'))
        .option('interval', { type: 'number', default: 1, describe: 'Refresh interval in seconds' })
        .example('$0 top', 'Refresh until q or Ctrl-C')
        .example('$0 top --once --node n03', 'Print a snapshot from n03'),
    async (args) => (await import('./actions.ts')).top(args),
  );
}
