/** `wattmesh dev`. */
import type { Argv } from 'yargs';
import { switchOption } from '../../options.ts';

export function devCommand(y: Argv): Argv {
  return y.command(
    'dev',
    'Run a temporary mining node with a simulated home and dashboard',
    (options) =>
      options
        .option('preset', { type: 'string', default: 'demo', describe: 'Chain parameter preset' })
        .option('prosumers', {
          type: 'number',
          requiresArg: true,
          describe: 'Number of simulated neighbours to trade with (default: 0)',
        })
        .option('data-dir', {
          type: 'string',
          describe: 'New data directory to keep (default: temporary)',
        })
        .option('rpc-port', {
          type: 'number',
          describe: 'Dashboard port (default: 8645, or any free port)',
        })
        .option('for', { type: 'number', describe: 'Run time in seconds (default: until Ctrl-C)' })
        .option('json', switchOption('Print the URL and directory as JSON'))
        .example('$0 dev', 'Start a node and print its dashboard URL')
        .example('$0 dev --prosumers 4', 'Add four neighbours'),
    async (args) => (await import('./actions.ts')).dev(args),
  );
}
