/** `wattmesh upgrade`. */
import type { Argv } from 'yargs';
import { requiredString, withNodeOptions } from '../../options.ts';
import { propose, withDecreeOptions } from '../regulator/transactions.ts';

const load = () => import('./actions.ts');

const FROM_STEP = {
  type: 'number',
  demandOption: true,
  describe: 'First step under the new version; "wattmesh status" shows the current step',
} as const;

function withFile(y: Argv) {
  return withNodeOptions(y).positional('file', requiredString('Upgrade file'));
}

function fileCommands(y: Argv): Argv {
  return y
    .command(
      'create',
      'Create and sign the file that upgrades a protocol 5 chain (regulator)',
      (options) =>
        withNodeOptions(options)
          .option('from-step', FROM_STEP)
          .option('out', requiredString('New file to write'))
          .example(
            '$0 upgrade create --from-step 2880 --out upgrade-6.json',
            'Start protocol 6 at step 2880',
          ),
      async (args) => (await load()).createFile(args),
    )
    .command(
      'sign <file>',
      "Add this regulator's signature to an upgrade file",
      (options) => withFile(options).example('$0 upgrade sign upgrade-6.json', 'Update the file in place'),
      async (args) => (await load()).signFile(args),
    )
    .command(
      'inspect <file>',
      'Verify an upgrade file and show its signers and activation time',
      (options) =>
        withFile(options).example(
          '$0 upgrade inspect upgrade-6.json',
          'Check the file without installing it',
        ),
      async (args) => (await load()).sendFile('upgrade_inspectFile', args),
    )
    .command(
      'install <file>',
      'Install a fully signed upgrade file on a running miner',
      (options) =>
        withFile(options).example('$0 upgrade install upgrade-6.json', 'Install without a restart'),
      async (args) => (await load()).sendFile('upgrade_installFile', args),
    );
}

export function upgradeCommand(y: Argv): Argv {
  return y.command('upgrade', 'Move the chain to a new protocol version', (group) =>
    fileCommands(group)
      .command(
        'schedule',
        'Schedule a version after 6 on the chain; nodes without it stop at activation (regulator)',
        (options) =>
          withDecreeOptions(options)
            .option('protocol', { type: 'number', demandOption: true, describe: 'Next protocol version' })
            .option('from-step', FROM_STEP)
            .example(
              '$0 upgrade schedule --protocol 7 --from-step 9600',
              'Schedule it, replacing any pending upgrade',
            ),
        (args) => propose(args, { kind: 'upgrade', version: args.protocol, fromStep: args.fromStep }),
      )
      .command(
        'cancel',
        'Cancel the upgrade scheduled on the chain (regulator)',
        (options) => withDecreeOptions(options).example('$0 upgrade cancel', 'Cancel before the activation'),
        (args) => propose(args, { kind: 'cancelUpgrade' }),
      )
      .demandCommand(),
  );
}
