/** `wattmesh config show|check`. */
import type { Argv } from 'yargs';
import { defaultDataDir } from '../../paths.ts';

function withConfigOptions<T>(y: Argv<T>) {
  return y
    .option('data-dir', { type: 'string', describe: `folder (default: ${defaultDataDir()})` })
    .option('set', {
      type: 'string',
      array: true,
      nargs: 1,
      describe: 'a setting, NAME=VALUE, as given to start',
    })
    .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' });
}

export function configCommand(y: Argv): Argv {
  return y.command(
    'config',
    'the settings of a node: defaults, node.json, environment, command line',
    (group) =>
      group
        .command(
          'show',
          'every setting as the node would have it',
          (options) =>
            withConfigOptions(options)
              .option('origin', { type: 'boolean', default: false, describe: 'where each value comes from' })
              .example('$0 config show --origin --data-dir ./node1', 'with file and line, variable or flag'),
          async (args) => (await import('./actions.ts')).show(args),
        )
        .command(
          'check',
          'whether the node would start with its settings',
          (options) =>
            withConfigOptions(options).example('$0 config check --data-dir ./node1', 'ends with 2 where not'),
          async (args) => (await import('./actions.ts')).check(args),
        )
        .demandCommand(1, 'name one of: show, check'),
  );
}
