/** The options of billing with a community file, and `wattmesh billing send`. */
import type { Argv } from 'yargs';
import { DATE_ORDERS } from '../../../inputs/tables/timestamps.ts';
import { JSON_OPTION, requiredString, switchOption } from '../../options.ts';
import { withBankOptions } from './bank-options.ts';

export const BOOKS = {
  type: 'string',
  describe: 'Folder of the invoices and their journal (default: billing beside the community file)',
} as const;

export const COMMUNITY = requiredString('Community file');

function withBooksOptions<T>(y: Argv<T>) {
  return y
    .option('community', {
      type: 'string',
      describe: 'Community file; selects invoices and their books instead of the ledger',
    })
    .option('books', { ...BOOKS, implies: 'community' });
}

export function withMonthOptions<T>(y: Argv<T>) {
  return withBooksOptions(y)
    .option('confirm-layout', {
      type: 'boolean',
      implies: 'community',
      group: 'Meter files:',
      describe: 'Save how files of an unknown layout are read, without asking',
    })
    .option('readings', {
      type: 'string',
      describe: "Folder of meter downloads, matched by the members' meter ids",
      implies: 'community',
    })
    .option('estimate', {
      choices: ['similar-days', 'zero', 'chain'] as const,
      describe: 'Accept missing data and fill them this way',
      implies: 'community',
    })
    .option('from', {
      type: 'string',
      describe: 'First billed day of the first month, as YYYY-MM-DD',
      implies: 'community',
    })
    .option('reprice', {
      type: 'boolean',
      describe: "Revise at the community file's prices and VAT for that month, not those it was closed with",
      implies: 'community',
    })
    .option('update', {
      type: 'string',
      array: true,
      requiresArg: true,
      describe: "Revise with these members' VAT and meters from the community file",
      implies: 'community',
    })
    .option('recalculate', {
      type: 'boolean',
      describe: 'Revise a month by the latest version of the calculation',
      implies: 'community',
    });
}

export const REVISE = {
  type: 'boolean',
  describe: 'Issue corrections for a closed month',
  implies: 'community',
} as const;

const textOption = (describe: string) =>
  ({ type: 'string', requiresArg: true, describe, implies: 'community' }) as const;

/** The options that bring new payments. */
const INPUT = ['file', 'reference', 'kind'];

export function withPaymentOptions<T>(y: Argv<T>) {
  return withBankOptions(withBooksOptions(y))
    .option('date', {
      type: 'string',
      describe: 'Day of a payment booked by hand (default: today)',
      implies: 'community',
    })
    .option('time-format', {
      type: 'string',
      describe: 'Format of the dates in a CSV statement, such as DDMMYYYY',
      implies: 'community',
    })
    .option('date-order', {
      choices: DATE_ORDERS,
      describe: 'Order of day, month and year in a CSV statement',
      implies: 'community',
    })
    .options({
      'not-executed': textOption('Invoice or SEPA file whose orders the bank never executed'),
      assign: textOption('Listed bank entry to assign, with --member, --order or --same-as'),
      order: textOption('Invoice or SEPA file whose order the entry executes or returns'),
      'same-as': textOption('Id of the booking whose money the entry shows'),
      ignore: textOption('Listed bank entries that concern no member, separated by commas'),
      undo: textOption('Id of a booking or an ignored entry to undo'),
      list: {
        type: 'boolean',
        describe: 'Show bookings, open orders and open items',
        implies: 'community',
      },
      'dry-run': { type: 'boolean', describe: 'Show the result without booking it', implies: 'community' },
    })
    .implies({ order: 'assign', 'same-as': 'assign' })
    .conflicts({
      'not-executed': [...INPUT, 'member', 'amount', 'assign', 'ignore', 'undo', 'list'],
      assign: [...INPUT, 'date', 'ignore', 'undo', 'list'],
      order: ['member', 'amount', 'same-as'],
      'same-as': ['member', 'amount'],
      ignore: [...INPUT, 'date', 'member', 'amount', 'undo', 'list'],
      undo: [...INPUT, 'date', 'member', 'amount', 'list'],
      list: [...INPUT, 'date', 'amount'],
    });
}

export function sendCommand(y: Argv): Argv {
  return y.command(
    'send',
    "Mail a month's invoices; a dry run until you confirm (from files)",
    (options) =>
      options
        .option('community', COMMUNITY)
        .option('month', requiredString('Closed month, as YYYY-MM'))
        .option('books', { ...BOOKS, alias: 'out' })
        .option('confirm', switchOption('Send without asking'))
        .option('again', {
          type: 'string',
          describe: 'Send only this invoice number, even if it was sent before',
        })
        .option('json', JSON_OPTION)
        .example('$0 billing send --community community.json5 --month 2027-03', 'List the mails, then ask'),
    async (args) => (await import('./send.ts')).send(args),
  );
}

export function exportCommand(y: Argv): Argv {
  return y.command(
    'export',
    "Write a year's books as CSV files and an hledger journal; needs no node",
    (options) =>
      options
        .option('community', COMMUNITY)
        .option('year', requiredString('Year of issue and payment, such as 2027'))
        .option('out', requiredString('Folder for the exported files'))
        .option('books', BOOKS)
        .option('json', JSON_OPTION)
        .example(
          '$0 billing export --community community.json5 --year 2027 --out books-2027',
          'Files for the bookkeeper',
        ),
    async (args) => (await import('./export.ts')).exportYear(args),
  );
}
