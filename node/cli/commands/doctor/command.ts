/** `wattmesh doctor`. */
import type { Argv } from 'yargs';
import { withFolderOptions } from '../../options.ts';

export function doctorCommand(y: Argv): Argv {
  return y.command(
    'doctor',
    'Check the system and data directory, and suggest fixes',
    (options) =>
      withFolderOptions(options).example('$0 doctor --data-dir ./node1', 'Exit code 7 if a check fails'),
    async (args) => (await import('./actions.ts')).doctor(args),
  );
}
