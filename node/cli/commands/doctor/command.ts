/** `wattmesh doctor`. */
import type { Argv } from 'yargs';
import { defaultDataDir } from '../../paths.ts';

export function doctorCommand(y: Argv): Argv {
  return y.command(
    'doctor',
    'whether this computer and data folder are fit for a node, and what to do where not',
    (options) =>
      options
        .option('data-dir', { type: 'string', describe: `folder (default: ${defaultDataDir()})` })
        .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' })
        .example('$0 doctor --data-dir ./node1', 'ends with 7 where a node will not work'),
    async (args) => (await import('./actions.ts')).doctor(args),
  );
}
