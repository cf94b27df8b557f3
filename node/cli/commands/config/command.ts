/** `wattmesh config`. */
import type { Argv } from 'yargs';
import { dataDirOption, JSON_OPTION, repeatableString, switchOption } from '../../options.ts';

function withConfigOptions<T>(y: Argv<T>) {
  return y
    .option('data-dir', dataDirOption())
    .option('set', repeatableString('Override a setting (NAME=VALUE), as for start'))
    .option('json', JSON_OPTION);
}

export function configCommand(y: Argv): Argv {
  return y.command('config', 'Show and validate node configuration', (group) =>
    group
      .command(
        'show',
        'Show the effective settings',
        (options) =>
          withConfigOptions(options)
            .option('origin', switchOption('Show the source of each value'))
            .example(
              '$0 config show --origin --data-dir ./node1',
              'Include the file and line, variable or flag',
            ),
        async (args) => (await import('./actions.ts')).show(args),
      )
      .command(
        'check',
        'Validate the settings',
        (options) =>
          withConfigOptions(options).example('$0 config check --data-dir ./node1', 'Exit code 2 if invalid'),
        async (args) => (await import('./actions.ts')).check(args),
      )
      .demandCommand(),
  );
}
