/** `wattmesh regulator authorities|miner|oracle|key`. */
import type { Argv } from 'yargs';
import type { MinerChangeRow } from '../../../daemon/rpc/schema/authorities.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { connectToNode } from '../../connect.ts';
import { requiredString, switchOption, waitOption, withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import { MEMBER, propose, withDecreeOptions } from './transactions.ts';

const OLD_KEY = requiredString('Public key from "wattmesh regulator authorities"');
const NEW_KEY = requiredString(
  'Public key (64 hex digits) from "wattmesh key list" on the node that holds it',
);
const THRESHOLD = { type: 'number', describe: 'Signatures needed afterwards, 1 to 4' } as const;
const FORCE = switchOption('Proceed although no quorum is possible without the new key');

export function minerChangeLines(changes: readonly MinerChangeRow[]): string[] {
  if (changes.length === 0) return [];
  const rows = changes.map(({ height, removed, added }) => [
    `block ${height}`,
    removed?.member ?? '-',
    added?.member ?? '-',
    added?.key ?? '-',
  ]);
  return ['', ...tableLines(['PENDING SINCE', 'REMOVES', 'ADDS', 'NEW KEY'], rows)];
}

function authorityLines(found: Result<'regulator_getAuthorities'>): string[] {
  const { miners, quorum, oracles, regulators, regulatorThreshold } = found;
  return [
    `Finality needs ${quorum} of ${miners.length} miners; a decree needs ${regulatorThreshold} of ${regulators.length} regulator keys.`,
    '',
    ...tableLines(
      ['ROLE', 'KEY', 'LAST BLOCK'],
      [
        ...miners.map(({ member, key, lastHeight }) => [
          `miner ${member}`,
          key,
          String(lastHeight ?? 'none recently'),
        ]),
        ...oracles.map(({ oracle, key }) => [`oracle ${oracle}`, key, '']),
        ...regulators.map((key) => ['regulator', key, '']),
      ],
    ),
    ...minerChangeLines(found.pendingMiners),
  ];
}

function listCommand(y: Argv): Argv {
  return y.command(
    'authorities',
    'List miners, pending miner changes, oracles and regulator keys',
    (options) =>
      withNodeOptions(options).example('$0 regulator authorities', 'Also shows which miners are silent'),
    async (args) => {
      const found = await (await connectToNode(args)).client.call('regulator_getAuthorities', {});
      printResult(args.json, found, () => authorityLines(found));
    },
  );
}

function minerCommand(y: Argv): Argv {
  const kind = 'changeMiner';
  return y.command('miner', 'Change the miners; each change takes effect once it is final', (group) =>
    group
      .command(
        'add <member>',
        'Make a member a miner',
        (options) =>
          withDecreeOptions(options)
            .positional('member', MEMBER)
            .option('wait', waitOption('the member is a miner'))
            .example('$0 regulator miner add p-0010', 'Its full node should be running'),
        (args) => propose(args, { kind, add: args.member }),
      )
      .command(
        'remove <member>',
        'Remove a miner',
        (options) =>
          withDecreeOptions(options)
            .positional('member', MEMBER)
            .example('$0 regulator miner remove p-0003', 'At least ten must remain'),
        (args) => propose(args, { kind, remove: args.member }),
      )
      .command(
        'replace <member> <successor>',
        "Give a miner's seat to another member",
        (options) =>
          withDecreeOptions(options)
            .positional('member', MEMBER)
            .positional('successor', MEMBER)
            .example('$0 regulator miner replace p-0003 p-0010', 'The quorum stays the same'),
        (args) => propose(args, { kind, remove: args.member, add: args.successor }),
      )
      .command(
        'rekey <member> <key>',
        "Replace a miner's block-signing key",
        (options) =>
          withDecreeOptions(options)
            .positional('member', MEMBER)
            .positional('key', NEW_KEY)
            .example(
              '$0 regulator miner rekey p-0003 8a88...',
              'Then replace its account key with rotate-key',
            ),
        (args) => propose(args, { kind, remove: args.member, add: args.member, key: args.key }),
      )
      .demandCommand(),
  );
}

function oracleCommand(y: Argv): Argv {
  const kind = 'changeOracle';
  return y.command('oracle', 'Change the oracles, from the next block', (group) =>
    group
      .command(
        'add <key>',
        'Add an oracle',
        (options) =>
          withDecreeOptions(options)
            .positional('key', NEW_KEY)
            .example('$0 regulator oracle add 8a88...', 'It gets the lowest free number'),
        (args) => propose(args, { kind, add: args.key }),
      )
      .command(
        'remove <key>',
        'Remove an oracle',
        (options) =>
          withDecreeOptions(options)
            .positional('key', OLD_KEY)
            .example('$0 regulator oracle remove 3f2a...', 'At least three must remain'),
        (args) => propose(args, { kind, remove: args.key }),
      )
      .command(
        'rekey <old> <key>',
        "Replace an oracle's key",
        (options) =>
          withDecreeOptions(options)
            .positional('old', OLD_KEY)
            .positional('key', NEW_KEY)
            .example('$0 regulator oracle rekey 3f2a... 8a88...', 'It keeps its number'),
        (args) => propose(args, { kind, remove: args.old, add: args.key }),
      )
      .demandCommand(),
  );
}

function keyCommand(y: Argv): Argv {
  const kind = 'changeRegulator';
  const withThreshold = (options: Argv) => withDecreeOptions(options).option('threshold', THRESHOLD);
  return y.command('key', "Change the regulator's own keys, from the next block", (group) =>
    group
      .command(
        'add <key>',
        'Add a regulator key',
        (options) =>
          withThreshold(options)
            .positional('key', NEW_KEY)
            .option('force', FORCE)
            .example('$0 regulator key add 8a88... --threshold 2', 'From 1 of 2 to 2 of 3'),
        ({ key, threshold, force, ...args }) => propose(args, { kind, add: key, threshold, force }),
      )
      .command(
        'remove <key>',
        'Remove a regulator key',
        (options) =>
          withThreshold(options)
            .positional('key', OLD_KEY)
            .example('$0 regulator key remove 3f2a...', 'The threshold stays the same'),
        ({ key, threshold, ...args }) => propose(args, { kind, remove: key, threshold }),
      )
      .command(
        'rekey <old> <key>',
        'Replace a regulator key',
        (options) =>
          withThreshold(options)
            .positional('old', OLD_KEY)
            .positional('key', NEW_KEY)
            .option('force', FORCE)
            .example('$0 regulator key rekey 3f2a... 8a88...', 'Any quorum can replace a lost key'),
        ({ old, key, threshold, force, ...args }) =>
          propose(args, { kind, remove: old, add: key, threshold, force }),
      )
      .command(
        'threshold <threshold>',
        'Set how many regulator keys must sign',
        (options) =>
          withDecreeOptions(options)
            .positional('threshold', { ...THRESHOLD, demandOption: true })
            .example('$0 regulator key threshold 2', 'Any two keys'),
        ({ threshold, ...args }) => propose(args, { kind, threshold }),
      )
      .demandCommand(),
  );
}

export const authorityCommands = [listCommand, minerCommand, oracleCommand, keyCommand];
