/** `wattmesh regulator simulate-policy`: declarations; the work is in policy-simulation. */
import type { Argv } from 'yargs';
import { withNodeOptions } from '../../options.ts';

export function simulatePolicyCommand(y: Argv): Argv {
  return y.command(
    'simulate-policy',
    "replays the chain's own orders, contracts and readings under another policy and shows the difference",
    (options) =>
      withNodeOptions(options)
        .option('policy', {
          type: 'string',
          demandOption: true,
          describe: 'name of an objective, or a JSON file as "set-policy --file" takes it',
        })
        .option('from', { type: 'number', default: 0, describe: 'step from which it is in force' })
        .option('to', { type: 'number', describe: 'last step that counts (default: the last settled)' })
        .example('$0 regulator simulate-policy --policy none', 'what the policy in force has done')
        .example(
          '$0 regulator simulate-policy --policy tariff.json --from 96 --to 191 --json',
          'a tariff over one day',
        ),
    async (args) => (await import('./policy-simulation.ts')).simulatePolicy(args),
  );
}
