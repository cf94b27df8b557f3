/** `wattmesh data`: manages a node's locally stored data, for data subjects and operators. */
import type { Argv } from 'yargs';
import { requiredString, switchOption, withFolderOptions } from '../../options.ts';

const load = () => import('./actions.ts');

function ownDataCommands(y: Argv): Argv {
  return y
    .command(
      'list',
      'List stored data with its size and retention',
      (options) =>
        withFolderOptions(options).example('$0 data list', 'See docs/privacy.md for on-chain data'),
      async (args) => (await load()).listData(args),
    )
    .command(
      'export',
      'Export household settings, state, readings and solar output as JSON (node must be stopped)',
      (options) =>
        withFolderOptions(options)
          .option('out', requiredString('Output file (must not exist)'))
          .example(
            '$0 data export --out mine.json',
            'For bills and trades, use: wattmesh prosumer statement',
          ),
      async (args) => (await load()).exportData(args),
    )
    .command(
      'delete <what>',
      'Permanently delete local data (node must be stopped)',
      (options) =>
        withFolderOptions(options)
          .positional('what', {
            choices: ['readings', 'log', 'everything'] as const,
            demandOption: true,
            describe: 'Data to delete; "everything" is the whole directory, including keys',
          })
          .option('yes', switchOption('Confirm the deletion'))
          .example('$0 data delete readings --yes', 'Delete readings; settlement data stays on the chain'),
      async (args) => (await load()).deleteData(args),
    );
}

export function dataCommand(y: Argv): Argv {
  return y.command('data', 'Export, delete, back up and restore node data', (group) =>
    ownDataCommands(group)
      .command(
        'backup',
        'Back up genesis, settings, keys, the register and closed months to one file',
        (options) =>
          withFolderOptions(options)
            .option('out', requiredString('Output file (must not exist; readable only by you)'))
            .option('billing', {
              type: 'boolean',
              default: true,
              describe: 'Include the billing folder; --no-billing leaves it out',
            })
            .example('$0 data backup --out member.json', 'Works while the node runs; encrypt the keys first'),
        async (args) => (await load()).backupData(args),
      )
      .command(
        'restore <file>',
        'Restore a data directory from a backup; never start the old node again',
        (options) =>
          withFolderOptions(options)
            .positional('file', requiredString('File from "data backup"'))
            .example(
              '$0 data restore member.json --data-dir ./node',
              'Restore a node; it syncs the chain from peers',
            ),
        async (args) => (await load()).restoreData(args),
      )
      .command(
        'resync',
        'Set the stored chain aside, so that the next start downloads it again (node must be stopped)',
        (options) =>
          withFolderOptions(options)
            .option(
              'yes',
              switchOption('On a chain with one miner: confirm that another full node has the blocks'),
            )
            .option('undo', {
              type: 'string',
              requiresArg: true,
              describe: 'Go back to the chain in this folder, and keep the record of later signatures',
            })
            .example(
              '$0 data resync --data-dir ./node',
              'For a full or a light node. Deletes nothing; a miner keeps the record of what it has signed',
            )
            .example('$0 data resync --undo ./node/chain.until-53 --data-dir ./node', 'Undo it'),
        async (args) => (await import('./resync.ts')).resyncData(args),
      )
      .demandCommand(),
  );
}
