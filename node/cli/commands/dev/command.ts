/** `wattmesh dev`. */
import type { Argv } from 'yargs';

export function devCommand(y: Argv): Argv {
  return y.command(
    'dev',
    'one node that mines, with a simulated home and the dashboard: nothing to set up, nothing left behind',
    (options) =>
      options
        .option('preset', { type: 'string', default: 'demo', describe: 'rules and pace of the chain' })
        .option('data-dir', {
          type: 'string',
          describe: 'new folder to keep (default: one that goes at the end)',
        })
        .option('rpc-port', {
          type: 'number',
          describe: 'port of the dashboard (default: 8645, or any free one)',
        })
        .option('for', { type: 'number', describe: 'seconds until it ends (default: until Ctrl-C)' })
        .option('json', { type: 'boolean', default: false, describe: 'address and folder as JSON on stdout' })
        .example('$0 dev', 'then open the address that it prints'),
    async (args) => (await import('./actions.ts')).dev(args),
  );
}
