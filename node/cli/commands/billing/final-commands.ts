/** `wattmesh billing reconcile|cosign|verify`: final settlement on a chain. */
import type { Argv } from 'yargs';
import { METER_FILE_FLAGS, NODE_FLAGS, PRICE_FILE_FLAGS, withGroups } from '../../option-groups.ts';
import { requiredString, switchOption, withNodeOptions, withSigningOptions } from '../../options.ts';
import { withPriceReadOptions } from '../../price-options.ts';
import { withProfileReadOptions } from '../../profile-options.ts';
import { NEXT_SIGNER_FILE, withDecreeOptions } from '../regulator/transactions.ts';

const BOOKS = {
  type: 'string',
  describe:
    'Directory that keeps the official data of settled months (default: billing in the data directory)',
} as const;

export const REGISTER = {
  type: 'string',
  describe: 'Table of members and names (default: register.csv in the data directory)',
} as const;

/** Options for reading a month's official data. */
function withOfficialOptions<T>(y: Argv<T>, signingFlags: string[]) {
  const options = withProfileReadOptions(y)
    .option('member', {
      type: 'string',
      describe: "Use only this member's data; the owner of a single unlisted meter",
    })
    .option('register', REGISTER)
    .option('community', {
      type: 'string',
      describe: "Community file with the members' meter ids and the billing terms",
    })
    .option('direction', {
      choices: ['import', 'export'] as const,
      describe: 'Direction, if the file names none',
    })
    .option('time-zone', { type: 'string', describe: "Time zone of the file (default: the community's)" })
    .option('prices', {
      type: 'string',
      describe: "Published wholesale prices, in place of the oracles' reports",
    })
    .option('books', BOOKS)
    .option(
      'recalculate',
      switchOption(
        "Correct a settled month with this release's calculation and the earlier months' latest data",
      ),
    )
    .option('supersede', switchOption('Book although this node lacks the data of an earlier settlement'));

  return withGroups(withPriceReadOptions(options, { implies: 'prices' }), {
    Settlement: ['month', 'community', 'register', 'books', 'recalculate', 'supersede'],
    Signing: signingFlags,
    Node: NODE_FLAGS,
    'Meter files': METER_FILE_FLAGS,
    'Price file': PRICE_FILE_FLAGS,
  });
}

export function reconcileCommand(y: Argv): Argv {
  return y.command(
    'reconcile [files..]',
    'Settle months again on official readings and prices (from a node)',
    (options) =>
      withOfficialOptions(withDecreeOptions(options), ['book', 'out', 'after', 'request-id'])
        .positional('files', { type: 'string', array: true, describe: 'Meter exports' })
        .option('month', {
          type: 'string',
          describe: 'Local calendar month, as YYYY-MM',
          defaultDescription: 'the months of the export',
        })
        .option('book', switchOption('Approve and sign the differences (regulator)'))
        .example('$0 billing reconcile march.xlsx', 'Show the differences')
        .example('$0 billing reconcile march.xlsx --prices prices.csv --book --out march.tx', 'Book them'),
    async (args) => (await import('./reconcile.ts')).runReconcile(args),
  );
}

export function cosignCommand(y: Argv): Argv {
  return y.command(
    'cosign <transaction> [files..]',
    "Recompute another regulator's settlement or clearing, and sign it if it is the same (from a node)",
    (options) =>
      withOfficialOptions(withSigningOptions(options), ['out', 'update', 'request-id'])
        .positional('transaction', requiredString('File or hex transaction'))
        .positional('files', { type: 'string', array: true, describe: 'Your own copy of the meter exports' })
        .option('month', { type: 'string', describe: 'As given to the command that wrote the transaction' })
        .option('update', {
          type: 'string',
          array: true,
          requiresArg: true,
          describe: 'Names of the members given to "billing close --update"',
        })
        .option('out', NEXT_SIGNER_FILE)
        .example('$0 billing cosign march.tx march.xlsx', 'A settlement from "billing reconcile"')
        .example(
          '$0 billing cosign clearing.tx --community community.json',
          'A clearing from "billing close"',
        ),
    async (args) => (await import('./cosign.ts')).runCosign(args),
  );
}

export function verifyCommand(y: Argv): Argv {
  return y.command(
    'verify <file>',
    "Check a member's share in a month's final settlement (from its file, and a node if one is named)",
    (options) =>
      withNodeOptions(options)
        .positional('file', requiredString("The member's check file"))
        .option('root', { type: 'string', describe: 'The settlement id printed on the invoice' })
        .example('$0 billing verify p-0003.json --root 5c1f...', 'Without a node')
        .example(
          '$0 billing verify p-0003.json --data-dir home',
          "Also against the chain and the home's own readings",
        ),
    async (args) => (await import('./verify.ts')).runVerify(args),
  );
}
