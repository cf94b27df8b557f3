/** The options of `billing pay` for bank tables and returned orders. */
import type { Argv } from 'yargs';
import { BANK_COLUMNS, BANK_ROLES, BANK_TEXTS } from '../../../inputs/community/file/bank-columns.ts';
import { profileFlag } from '../../profile-options.ts';

const TEXTS = [
  ...BANK_ROLES.map((role) => [`${role}Column`, `Column with ${BANK_COLUMNS[role]}`]),
  ...Object.entries(BANK_TEXTS),
  ['sheet', 'Sheet of a workbook'],
];

export function withBankOptions<T>(y: Argv<T>) {
  const table = {
    group: 'Bank table (a column is a heading, a number or "none"):',
    implies: ['community', 'file'],
  };
  for (const [key, describe] of TEXTS)
    y.option(profileFlag(key!).slice(2), { ...table, type: 'string', requiresArg: true, describe });

  return y
    .option('credit-sign', {
      ...table,
      choices: ['positive', 'negative'] as const,
      describe: 'Sign of money in',
    })
    .option('debit-sign', {
      ...table,
      choices: ['positive', 'negative'] as const,
      describe: 'Sign of money out in a debit column',
    })
    .option('check-balance', {
      ...table,
      type: 'boolean',
      describe: '--no-check-balance accepts balances that do not add up',
    })
    .option('confirm-layout', {
      type: 'boolean',
      implies: 'file',
      describe: 'Without asking, save an unknown layout, and book a file that has unread columns or sheets',
    })
    .option('lift-stop', {
      group: 'Decisions:',
      type: 'string',
      requiresArg: true,
      implies: 'community',
      conflicts: [
        'file',
        'member',
        'amount',
        'reference',
        'assign',
        'ignore',
        'undo',
        'not-executed',
        'list',
      ],
      describe: 'Member or returned invoice for which orders may be written again',
    });
}
