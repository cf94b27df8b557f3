/** The options of `wattmesh billing remind|write-off`. */
import type { Argv } from 'yargs';
import { JSON_OPTION, requiredString, switchOption } from '../../options.ts';
import { moneyOption } from '../../quantity-options.ts';
import { BOOKS, COMMUNITY } from './invoice-options.ts';

const withBooks = (y: Argv) =>
  y.option('community', COMMUNITY).option('books', BOOKS).option('json', JSON_OPTION);

export function remindCommand(y: Argv): Argv {
  return y.command(
    'remind',
    'Write and mail reminders of overdue transfers; mails only once you confirm (from files)',
    (options) =>
      withBooks(options)
        .option('member', { type: 'string', requiresArg: true, describe: 'Only this member, by name or id' })
        .option('confirm', switchOption('Send without asking'))
        .option('again', { type: 'boolean', describe: "Remind before the last reminder's deadline is over" })
        .example('$0 billing remind --community community.json5', 'List the reminders, then ask'),
    async (args) => (await import('./debts.ts')).remind(args),
  );
}

export function writeOffCommand(y: Argv): Argv {
  return y.command(
    'write-off',
    "Give up a member's open balance (from files)",
    (options) =>
      withBooks(options)
        .option('member', requiredString('Name, or id such as p-0003'))
        .option('reason', requiredString('Why, for the books'))
        .option('amount', moneyOption('amount', 'Part of the balance, such as 6.79 (default: all of it)'))
        .example(
          '$0 billing write-off --community community.json5 --member p-0003 --reason "moved abroad"',
          'Clear a debt',
        ),
    async (args) => (await import('./debts.ts')).bookWriteOff(args),
  );
}
