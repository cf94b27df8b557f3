/** `wattmesh simulate objectives`: declarations; the work is in objectives-actions. */

import type { Argv } from 'yargs';
import { checkSeed } from '../../options.ts';
import { PROTOCOL_OPTION } from './protocol-option.ts';

export function objectivesCommand(y: Argv): Argv {
  return y.command(
    'objectives',
    'what each objective of the regulator moves, against no policy, in communities that answer to its factors',
    (options) =>
      options
        .option('preset', {
          type: 'string',
          describe: 'homes, weather and prices of a preset (default: a model community of 30 homes)',
        })
        .option('protocol', PROTOCOL_OPTION)
        .option('config', {
          type: 'string',
          describe: "file of the Prosumers project's shape: docs/guides/seed-config.md",
        })
        .option('seeds', { type: 'number', default: 30, describe: 'communities' })
        .option('first-seed', {
          type: 'string',
          default: '1',
          coerce: checkSeed,
          describe: 'of the first community; the others follow',
        })
        .option('steps', { type: 'number', describe: 'with --preset, market steps (default: 24)' })
        .option('patience', {
          type: 'number',
          default: 0.5,
          describe: 'how much of a factor to come counts for members today, 0 to 1',
        })
        .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' })
        .example('$0 simulate objectives', '30 model communities, one day, five policies')
        .example('$0 simulate objectives --patience 0 --json', 'members that answer to present factors only'),
    async (args) => (await import('./objectives-actions.ts')).objectives(args),
  );
}
