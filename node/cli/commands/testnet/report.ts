/** Declares `wattmesh testnet report`; implemented in report-actions.ts. */
import type { Argv } from 'yargs';
import { switchOption, VERBOSE_OPTION, withTestnetOptions } from '../../options.ts';

export function reportCommand(y: Argv): Argv {
  return y.command(
    'report',
    'Check a running testnet, here or on other machines, and write its results',
    (options) =>
      withTestnetOptions(options)
        .option('url', {
          type: 'string',
          conflicts: 'dir',
          describe: 'JSON-RPC address of any full node (default: the local testnet)',
        })
        .option('steps', {
          type: 'number',
          describe: 'Number of steps to wait for (default: those of testnet up or folder, or of the preset)',
        })
        .option('all', {
          type: 'boolean',
          describe: 'Report all steps that are final, without waiting; overrides --steps',
        })
        .option('out', {
          type: 'string',
          describe: "Output directory (default: the local testnet's, or ./testnet-report)",
        })
        .option('wait-seconds', {
          type: 'number',
          describe: "Stop waiting after this long (default: twice the run's length, and 3 minutes)",
        })
        .option('community', {
          type: 'string',
          requiresArg: true,
          implies: 'url',
          describe: "A copy of the testnet's community file, for members' names and own tariffs",
        })
        .option('policy', {
          type: 'string',
          implies: 'url',
          describe: "A copy of the testnet's policy file, to estimate its effect",
        })
        .option('prices', {
          type: 'string',
          implies: 'url',
          describe: "A copy of the testnet's price file, to estimate the policy's effect",
        })
        .option('verbose', VERBOSE_OPTION)
        .option('json', switchOption('Print the summary as JSON'))
        .example('$0 testnet report --steps 6', 'Report the first six steps of the local testnet')
        .example('$0 testnet report --all', 'Report everything that is final so far')
        .example('$0 testnet report --url http://n01:8645 --out ./run1', 'Report a testnet in containers'),
    async (args) => (await import('./report-actions.ts')).report(args),
  );
}
