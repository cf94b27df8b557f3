/** `wattmesh chain block|blocks`. */
import type { Argv } from 'yargs';
import { displayName } from '../../../chain/protocol/home-names.ts';
import { parseBlockName, parseHeight } from '../../../daemon/rpc/block-names.ts';
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import type { ParamsInput, Result } from '../../../daemon/rpc/schema/methods.ts';
import { describeTransaction, type TimelineFormats } from '../../../daemon/rpc/timeline-text.ts';
import { kwhText, timeText } from '../../../outputs/reports/format.ts';
import { fieldLines, tableLines } from '../../../outputs/reports/terminal/table.ts';
import { hasCode } from '../../../platform/util/errors.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { connectToNode, listHomeNames, nodeLocale } from '../../connect.ts';
import { heightOption } from '../../height-option.ts';
import { connectToHolder, withId } from '../../lookup.ts';
import { LIMIT_OPTION, switchOption, withNodeOptions } from '../../options.ts';
import { printNote, printResult } from '../../output.ts';
import { balanceLines, tradeLines } from './block-receipts.ts';
import { loadFormats } from './transactions.ts';

type Block = Result<'chain_getBlock'>;

/** A number that may also be the start of a hash. */
const HASH_LIKE = /^(?:0\d{3,}|\d{10,})$/;

export const namesHeight = (text: string): boolean => parseHeight(text) !== null && !HASH_LIKE.test(text);

/** A node that lacks earlier records, or finds the answer too long still has the block. */
const BALANCE_FAILURES = [
  'HISTORY_NOT_KEPT',
  'BLOCK_NOT_FOUND',
  'RECEIPTS_MISSING',
  'STORE_RECORD_DAMAGED',
  'RPC_RESPONSE_TOO_LARGE',
] as const;

/** Reads a block with its balance changes. If only those fail, it returns the block, and a note says why. */
export async function readBlockWithBalances(
  client: RpcClient,
  params: ParamsInput<'chain_getBlock'>,
): Promise<Block> {
  try {
    return await client.call('chain_getBlock', { ...params, balanceChanges: true });
  } catch (error) {
    if (!hasCode(error, ...BALANCE_FAILURES)) throw error;

    const block = await client.call('chain_getBlock', params);
    printNote(`note: the balance changes are not shown: ${(error as Error).message}`);
    return block;
  }
}

function transactionLines({ transactions }: Block, formats: TimelineFormats): string[] {
  const rows = transactions.map((one) =>
    typeof one === 'string'
      ? [one]
      : [one.id, formats.name(one.account), String(one.step), describeTransaction(one, formats)],
  );
  return rows.length === 0 ? [] : ['', ...tableLines(['~TRANSACTION', 'FROM', '>STEP', 'CONTENT'], rows)];
}

function refusalLines({ refusal, hash }: Block): string[] {
  if (refusal === undefined) return [];

  const { rule, message, refusedAtMs, source } = refusal;
  const what = source === 'peer' ? 'refused this block' : 'found this block invalid in its own database';
  return [
    '',
    `This node ${what} at ${timeText(refusedAtMs)}. It breaks the rule ${rule}:`,
    `  ${message}`,
    `To execute it again: wattmesh chain trace ${hash.slice(0, 16)}`,
  ];
}

/** A block's header, transactions, trades and balance changes. */
export async function describeBlock(client: RpcClient, block: Block): Promise<string[]> {
  const [formats, { currency }] = await Promise.all([loadFormats(client), nodeLocale(client)]);

  return [
    ...fieldLines([
      ['height', block.height],
      ['hash', block.hash],
      ['parent', block.parent],
      ['author', formats.name(block.author)],
      ['time', timeText(block.timestampMs)],
      ['target', block.targetHex],
      ['nonce', block.nonce],
      ['state root', block.stateRoot],
      ['transactions', block.transactions.length],
      ['confirmations', `${block.confirmations}${block.final ? ', final' : ''}`],
      ['main chain', block.mainChain ? 'yes' : 'no'],
    ]),
    ...refusalLines(block),
    ...transactionLines(block, formats),
    ...tradeLines(block, formats, currency),
    ...balanceLines(block, formats, currency),
  ];
}

export function blockCommand(y: Argv): Argv {
  return y.command(
    'block [id]',
    'Show a block with its transactions, trades and balance changes',
    (options) =>
      withNodeOptions(options)
        .positional('id', {
          type: 'string',
          default: 'latest',
          describe: 'Block height, hash or its first digits, "latest" or "final"',
        })
        .option('full', switchOption('With --json, include full transactions instead of IDs'))
        .option('balances', {
          type: 'boolean',
          describe: 'Include the balance changes (default: unless --json)',
        })
        .example('$0 chain block 12', 'Show block 12')
        .example('$0 chain block final', 'Show the newest irreversible block')
        .example('$0 chain block 12 --full --balances --json', 'Print everything as JSON'),
    async (args) => {
      if (['list', 'ls'].includes(args.id)) {
        throw usageError(`unknown command "chain block ${args.id}"`, 'Did you mean: wattmesh chain blocks');
      }

      const isHeight = namesHeight(args.id);
      const { client } = await (isHeight ? connectToNode(args) : connectToHolder(args, args.id));
      const transactions = args.full || !args.json ? 'full' : 'ids';
      const read = (name: string): Promise<Block> => {
        const params = { ...parseBlockName(name), transactions } as const;
        if (args.balances === undefined && !args.json) return readBlockWithBalances(client, params);
        return client.call('chain_getBlock', { ...params, balanceChanges: args.balances || undefined });
      };

      const block = isHeight
        ? await read(args.id)
        : await withId(client, { kind: 'block', text: args.id }, read);

      const lines = await describeBlock(client, block);
      if (args.balances && block.balanceChanges?.length === 0)
        lines.push('', 'This block changes no balance.');
      printResult(args.json, block, () => lines);
    },
  );
}

export function blocksCommand(y: Argv): Argv {
  return y.command(
    'blocks',
    'List blocks, newest first',
    (options) =>
      withNodeOptions(options)
        .option(
          'from',
          heightOption(
            'from',
            'Newest block to list, or first to follow: a height, "latest" (default) or "final"',
          ),
        )
        .option('limit', LIMIT_OPTION)
        .option('follow', {
          alias: 'f',
          type: 'boolean',
          default: false,
          describe: 'Print a line for each new block, reorganisation and finalised block, until Ctrl-C',
        })
        .example('$0 chain blocks --follow --node n03', 'Watch the chain of n03 grow')
        .example('$0 chain blocks --from final --limit 5', 'List the five newest irreversible blocks'),
    async (args) => {
      const { client, url, follow } = await connectToNode(args);
      if (args.follow)
        return (await import('./follow.ts')).followChain({ ...args, url, client: follow('read') });

      const page = await client.call('chain_getBlocks', { from: args.from, limit: args.limit });
      const homes = await listHomeNames(client);

      const rows = page.items.map((block) => [
        String(block.height),
        block.hash,
        timeText(block.timestampMs),
        displayName(homes, block.author),
        String(block.transactionCount),
        String(block.tradeCount),
        kwhText(block.tradedWh),
      ]);
      printResult(args.json, page, () => [
        ...tableLines(['>HEIGHT', '~HASH', 'TIME', 'AUTHOR', '>TXS', '>TRADES', '?>kWh'], rows),
        ...(page.nextFrom === null ? [] : [`more: --from ${page.nextFrom}`]),
      ]);
    },
  );
}
