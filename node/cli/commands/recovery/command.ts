/** `wattmesh recovery`. */
import type { Argv } from 'yargs';
import { requiredString, withNodeOptions } from '../../options.ts';

const load = () => import('./actions.ts');

const withFile = (y: Argv) => withNodeOptions(y).positional('file', requiredString('Checkpoint file'));

const CONFIRM = {
  type: 'boolean',
  describe: 'Sign although the missing miners could form a quorum: they will never run again',
} as const;

export function recoveryCommand(y: Argv): Argv {
  return y.command('recovery', 'Restore finality after too many miners are lost for good', (group) =>
    group
      .command(
        'create',
        'Create and sign a checkpoint that applies all pending miner changes (regulator)',
        (options) =>
          withNodeOptions(options)
            .option('out', requiredString('New file to write'))
            .option('confirm-miners-lost', CONFIRM)
            .example(
              '$0 recovery create --out checkpoint.json',
              'After "regulator miner replace" for each lost miner',
            ),
        async (args) => (await load()).createFile(args),
      )
      .command(
        'sign <file>',
        "Add this regulator's signature to a checkpoint",
        (options) =>
          withFile(options)
            .option('confirm-miners-lost', CONFIRM)
            .example('$0 recovery sign checkpoint.json', 'Updates the file in place'),
        async (args) => (await load()).signFile(args),
      )
      .command(
        'inspect <file>',
        "Show a checkpoint's signers and miner changes",
        (options) => withFile(options).example('$0 recovery inspect checkpoint.json', 'Changes nothing'),
        async (args) => (await load()).inspectFile(args),
      )
      .command(
        'accept <file>',
        'Accept a checkpoint on a running node',
        (options) =>
          withFile(options)
            .option('trust', {
              type: 'string',
              describe:
                'Block hash confirmed by the regulator, for a light node or one that cannot sync up to the checkpoint',
            })
            .example('$0 recovery accept checkpoint.json', 'On every node, the new miners last'),
        async (args) => (await load()).acceptFile(args),
      )
      .demandCommand(),
  );
}
