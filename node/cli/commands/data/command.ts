/** `wattmesh data`: what a node keeps on its computer, for who it is about and for who looks after it. */
import type { Argv } from 'yargs';
import { defaultDataDir } from '../../paths.ts';

function withFolder<T>(y: Argv<T>) {
  return y
    .option('data-dir', { type: 'string', describe: `folder (default: ${defaultDataDir()})` })
    .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' });
}

const load = () => import('./actions.ts');

function ownDataCommands(y: Argv): Argv {
  return y
    .command(
      'list',
      'what the folder holds, how much, and for how long',
      (options) => withFolder(options).example('$0 data list', 'docs/privacy.md says what is on the chain'),
      async (args) => (await load()).listData(args),
    )
    .command(
      'export',
      "the household's own data as JSON: its settings, its state, every reading; the node is down",
      (options) =>
        withFolder(options)
          .option('out', { type: 'string', demandOption: true, describe: 'new file' })
          .example('$0 data export --out mine.json', 'bills and trades: wattmesh prosumer statement'),
      async (args) => (await load()).exportData(args),
    )
    .command(
      'delete <what>',
      'deletes local data for good; the node is down',
      (options) =>
        withFolder(options)
          .positional('what', {
            choices: ['readings', 'log', 'everything'] as const,
            demandOption: true,
            describe: 'everything: the whole folder, its keys too',
          })
          .option('yes', { type: 'boolean', default: false, describe: 'really' })
          .example('$0 data delete readings --yes', 'what settlement needs is on the chain'),
      async (args) => (await load()).deleteData(args),
    );
}

export function dataCommand(y: Argv): Argv {
  return y.command('data', 'what a node keeps: export, deletion, backup', (group) =>
    ownDataCommands(group)
      .command(
        'backup',
        'genesis, settings and keys in one file: what cannot be fetched again',
        (options) =>
          withFolder(options)
            .option('out', { type: 'string', demandOption: true, describe: 'new file, for this user only' })
            .example('$0 data backup --out member.json', 'also while the node runs; encrypt the keys before'),
        async (args) => (await load()).backupData(args),
      )
      .command(
        'restore <file>',
        'makes a data folder from such a file; the old node is down for ever',
        (options) =>
          withFolder(options)
            .positional('file', { type: 'string', demandOption: true, describe: 'as backup wrote it' })
            .example('$0 data restore member.json --data-dir ./node', 'the chain comes from peers'),
        async (args) => (await load()).restoreData(args),
      )
      .demandCommand(1, 'name one of: list, export, delete, backup, restore'),
  );
}
