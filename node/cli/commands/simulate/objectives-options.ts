/** The options of `wattmesh simulate objectives`; implemented in objectives-actions.ts. */

import type { Argv } from 'yargs';
import { type ArgumentsOf, checkSeed, JSON_OPTION, SEED_CONFIG_OPTION } from '../../options.ts';
import { PROTECT_MEMBERS_OPTION } from '../../policy-option.ts';
import { START_OPTIONS } from '../../start-options.ts';
import { PROTOCOL_OPTION } from './protocol-option.ts';

export function withObjectivesOptions(y: Argv) {
  return y
    .option('preset', {
      type: 'string',
      describe: 'Preset for homes, weather and prices (default: turin-100 with 30 homes)',
    })
    .option('protocol', PROTOCOL_OPTION)
    .option('protect-members', PROTECT_MEMBERS_OPTION)
    .option('config', SEED_CONFIG_OPTION)
    .options(START_OPTIONS)
    .describe('warm-up-days', 'Days that the homes run before step 0, up to 7 (default: 0)')
    .option('seeds', { type: 'number', default: 30, describe: 'Number of communities' })
    .option('first-seed', {
      type: 'string',
      default: '1',
      coerce: checkSeed,
      describe: 'First random seed; later communities use consecutive seeds',
    })
    .option('steps', { type: 'number', describe: 'Number of market steps (default: 24)' })
    .option('patience', {
      type: 'number',
      describe: 'Deprecated; has no effect',
    })
    .option('json', JSON_OPTION)
    .example('$0 simulate objectives', 'Compare five policies on 30 small communities for one day')
    .example('$0 simulate objectives --preset turin-100 --steps 168 --seeds 10', 'Compare them for a week');
}

export type ObjectivesArguments = ArgumentsOf<typeof withObjectivesOptions>;
