/** Declares `wattmesh testnet advance`. */
import type { Argv } from 'yargs';
import { JSON_OPTION, withTestnetOptions } from '../../options.ts';

const COUNT = { type: 'number', requiresArg: true } as const;

export function advanceCommand(y: Argv): Argv {
  return y.command(
    'advance',
    'Move the time of a testnet from "up --manual-clock" or "up --paced" forward',
    (options) =>
      withTestnetOptions(options)
        .option('steps', { ...COUNT, describe: 'Until this many more steps are settled (default: 1)' })
        .option('blocks', { ...COUNT, conflicts: 'steps', describe: 'By at least this many blocks' })
        .option('to-step', {
          ...COUNT,
          conflicts: ['steps', 'blocks'],
          describe: 'Until this step is settled, and so billed',
        })
        .option('seconds', {
          ...COUNT,
          conflicts: ['steps', 'blocks', 'to-step'],
          describe: 'By this much chain time, with or without blocks',
        })
        .option('wait-seconds', { ...COUNT, describe: 'Stop after this much real time (default: no limit)' })
        .option('json', JSON_OPTION)
        .option('json-errors', {
          type: 'boolean',
          hidden: true,
          describe: 'For lab_advance: print an error as JSON',
        })
        .example('$0 testnet advance --steps 12', 'Trade for twelve more steps')
        .example('$0 testnet advance --to-step 3', 'Follow an order for step 3 to its bill')
        .example('$0 testnet advance --blocks 20', 'Let both sides of a partition grow'),
    async (args) => (await import('./advance-actions.ts')).advance(args),
  );
}
