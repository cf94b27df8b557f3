/** `wattmesh billing`. */

import type { Argv } from 'yargs';
import { usageError } from '../../../platform/util/usage-error.ts';
import { nodeLocale } from '../../connect.ts';
import { NODE_FLAGS, withGroups } from '../../option-groups.ts';
import { withNodeOptions } from '../../options.ts';
import { printWarning } from '../../output.ts';
import { refuseRepeats } from '../../profile-options.ts';
import { moneyOption } from '../../quantity-options.ts';
import { propose, withDecreeOptions } from '../regulator/transactions.ts';
import { remindCommand, writeOffCommand } from './debt-commands.ts';
import { cosignCommand, REGISTER, reconcileCommand, verifyCommand } from './final-commands.ts';
import {
  exportCommand,
  REVISE,
  sendCommand,
  withMonthOptions,
  withPaymentOptions,
} from './invoice-options.ts';
import { findBillingNode, noteFiles } from './source.ts';

const MONTH = { type: 'string', describe: 'Local calendar month, as YYYY-MM' } as const;

const REPLACE_ORDERS = {
  type: 'boolean',
  implies: 'community',
  describe: 'Withdraw the direct debits and payouts that a revision makes wrong; the bank must not have them',
} as const;
const REBUILD = {
  type: 'boolean',
  implies: 'community',
  describe: 'After a loss of the books: issue the month again, without SEPA files',
} as const;
const YES = {
  type: 'boolean',
  group: 'Month:',
  describe: 'Ask nothing in a terminal: print doubts as warnings, and issue the invoices',
} as const;

const MONTH_MODES = [
  'With --community: invoices from meter files.',
  'With --community and --data-dir, --rpc or --node: invoices from that node.',
  "Without --community: statements from a node's ledger.",
  'WATTMESH_RPC alone does not switch invoices to a node.',
].join('\n');
const PAY_MODES = [
  'With --community: works from files, and writes to the books.',
  'Without it: works from a node, and writes to the chain.',
  'A payment that is recorded in both can count twice.',
].join('\n');

const PREVIEW_GROUPS = {
  Month: ['month', 'community', 'books', 'out', 'estimate'],
  'Meter files': ['readings', 'from'],
  Revision: ['reprice', 'update', 'recalculate', 'replace-orders'],
  Node: [...NODE_FLAGS, 'register'],
};
const CLOSE_GROUPS = { ...PREVIEW_GROUPS, Revision: ['revise', ...PREVIEW_GROUPS.Revision, 'rebuild'] };
const PAY_GROUPS = {
  Books: ['community', 'books', 'list', 'dry-run'],
  'Statement or list': ['file', 'date-order', 'confirm-layout'],
  'One payment': ['member', 'amount', 'reference', 'kind', 'date'],
  Decisions: ['assign', 'order', 'same-as', 'ignore', 'undo', 'not-executed'],
  Node: [...NODE_FLAGS, 'out', 'after', 'request-id'],
};

function previewCommand(y: Argv): Argv {
  return y.command(
    'preview',
    "Show a month's invoices or statements without issuing them (from files or a node)",
    (options) =>
      withMonthOptions(withNodeOptions(withGroups(options, PREVIEW_GROUPS)))
        .epilogue(MONTH_MODES)
        .option('month', {
          ...MONTH,
          defaultDescription: 'the current one; with --community, the next to close',
        })
        .option('member', { type: 'string', describe: "Show this member's statement, such as p-0003" })
        .option('register', REGISTER)
        .option('out', { type: 'string', describe: 'Write drafts to MONTH-preview in this directory' })
        .option('replace-orders', REPLACE_ORDERS)
        .example('$0 billing preview --month 2027-03', 'List what each member owes'),
    async ({ community, ...args }) =>
      community === undefined
        ? (await import('./months.ts')).preview(args)
        : (await import('./with-community.ts')).preview({ ...args, community }),
  );
}

function closeCommand(y: Argv): Argv {
  return y.command(
    'close',
    "Write a month's numbered invoices or statements and the bookkeeper's CSV (from files or a node)",
    (options) =>
      withMonthOptions(withNodeOptions(withGroups(options, CLOSE_GROUPS)))
        .epilogue(MONTH_MODES)
        .option('month', { ...MONTH, demandOption: true })
        .option('register', REGISTER)
        .option('out', {
          type: 'string',
          describe:
            'Directory of closed months (default: billing in the data directory); with --community, the same as --books',
        })
        .option('revise', REVISE)
        .option('replace-orders', REPLACE_ORDERS)
        .option('rebuild', REBUILD)
        .option('yes', YES)
        .example(
          '$0 billing close --community community.json5 --month 2027-03 --readings downloads',
          'Invoices from meter files',
        )
        .example('$0 billing close --month 2027-03', 'Closing again changes nothing'),
    async ({ community, ...args }) =>
      community === undefined
        ? (await import('./months.ts')).close(args)
        : (await import('./with-community.ts')).close({ ...args, community }),
  );
}

function payCommand(y: Argv): Argv {
  return y.command(
    'pay',
    'Book a bank statement or a payment, or on a chain a fund deposit (from files or a node)',
    (options) =>
      withPaymentOptions(withDecreeOptions(withGroups(options, PAY_GROUPS)))
        .epilogue(PAY_MODES)
        .option('member', {
          type: 'string',
          describe: 'Member such as p-0003, aggregator (the grid) or network-operator',
        })
        .option('amount', moneyOption('amount', "Amount in the community's currency, such as 42.17"))
        .option('reference', { type: 'string', describe: "Unique text, such as the bank's transaction id" })
        .option('kind', {
          choices: ['payment', 'payout', 'deposit'] as const,
          describe: 'Received from the member (default), paid to the member, or deposited in the fund',
        })
        .option('file', {
          type: 'string',
          describe:
            'Table with the columns member, amount, reference and optionally kind; with --community also a CAMT.053 or CSV bank statement',
        })
        .conflicts('file', ['member', 'amount', 'reference', 'kind'])
        .example(
          '$0 billing pay --member p-0003 --amount 42.17 --reference 2027-03-0003',
          'Record one payment',
        )
        .example('$0 billing pay --file payments.csv --out payments.tx', 'Sign many at once')
        .example(
          '$0 billing pay --community community.json5 --file statement.xml',
          'Match a bank statement to invoices',
        ),
    async ({ community, ...args }) => {
      if (community !== undefined) {
        if (args.requestId !== undefined)
          throw usageError('--request-id is for payments on a chain', 'leave it out with --community');

        noteFiles(args, 'payments go into the books');
        return (await import('./payments.ts')).pay({ ...args, community });
      }

      if (args.file !== undefined) {
        const { parsePayments, readList } = await import('../../../outputs/billing/lists.ts');
        const { currency } = await nodeLocale((await findBillingNode(args)).client);

        const { entries, ...unread } = readList(args.file, (grid) =>
          parsePayments(grid, currency, printWarning),
        );

        await (await import('./confirm-unread.ts')).confirmUnread(args, args.file, unread, 'chain');
        return propose(args, { kind: 'post', entries });
      }
      const { kind = args.member === 'fund' ? 'deposit' : 'payment', amount, reference } = args;
      const account = args.member ?? (kind === 'deposit' ? 'fund' : undefined);
      if (account === undefined || amount === undefined || !reference?.trim()) {
        throw usageError(
          `a ${kind} needs ${kind === 'deposit' ? '' : '--member, '}--amount and --reference`,
          'give them, or a list with --file',
        );
      }

      await findBillingNode(args);
      return propose(args, { kind: 'post', entries: [{ kind, account, amountNanoEur: amount, reference }] });
    },
  );
}

export function billingCommand(y: Argv): Argv {
  return y.command('billing', 'Issue invoices, record payments and reconcile meter data', (group) => {
    for (const register of [
      previewCommand,
      closeCommand,
      payCommand,
      sendCommand,
      remindCommand,
      writeOffCommand,
      exportCommand,
      reconcileCommand,
      cosignCommand,
      verifyCommand,
    ])
      register(group);
    return group.check(refuseRepeats).demandCommand();
  });
}
