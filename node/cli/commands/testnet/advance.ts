/** Declares `wattmesh testnet advance`. */
import type { Argv } from 'yargs';
import { JSON_OPTION, withTestnetOptions } from '../../options.ts';

const COUNT = { type: 'number', requiresArg: true } as const;

export function advanceCommand(y: Argv): Argv {
  return y.command(
    'advance',
    'Advance the clock of a testnet that was started with --manual-clock or --paced',
    (options) =>
      withTestnetOptions(options)
        .option('steps', {
          ...COUNT,
          describe: 'Advance until this many more steps are settled (default: 1)',
        })
        .option('blocks', { ...COUNT, conflicts: 'steps', describe: 'Advance by this many blocks' })
        .option('by', {
          type: 'string',
          array: true,
          requiresArg: true,
          describe: 'With --blocks: only these nodes mine, on their own tip',
        })
        .option('to-step', {
          ...COUNT,
          conflicts: ['steps', 'blocks'],
          describe: 'Advance until this step is settled and billed',
        })
        .option('seconds', {
          ...COUNT,
          conflicts: ['steps', 'blocks', 'to-step'],
          describe: 'Advance by this much chain time, whether or not blocks are mined',
        })
        .option('wait-seconds', { ...COUNT, describe: 'Stop after this much real time (default: no limit)' })
        .option('json', JSON_OPTION)
        .option('json-errors', {
          type: 'boolean',
          hidden: true,
          describe: 'For lab_advance: print an error as JSON',
        })
        .example('$0 testnet advance --steps 12', 'Trade for twelve more steps')
        .example('$0 testnet advance --to-step 3', 'Advance until the orders of step 3 are billed')
        .example('$0 testnet advance --blocks 20', 'Mine 20 blocks, such as during a partition')
        .example('$0 testnet advance --blocks 3 --by n01', 'Let only n01 mine 3 blocks'),
    async (args) => (await import('./advance-actions.ts')).advance(args),
  );
}
