/** `wattmesh prosumer balance|transactions`. */
import type { Argv } from 'yargs';
import { MEMBER_KINDS } from '../../../chain/protocol/kinds.ts';
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import type { Params, Result } from '../../../daemon/rpc/schema/methods.ts';
import { describeOwnTransaction, type TimelineFormats } from '../../../daemon/rpc/timeline-text.ts';
import { fieldLines, tableLines } from '../../../outputs/reports/terminal/table.ts';
import { connectToNode } from '../../connect.ts';
import { heightOption } from '../../height-option.ts';
import { LIMIT_OPTION, withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import { loadFormats } from '../chain/transactions.ts';
import { MEMBER_OPTION, ownMember } from './member-option.ts';

type Page = Result<'prosumer_listTransactions'>;

/** The most calls that one command makes to fill its page. */
const MAX_CALLS = 20;

export function balanceCommand(y: Argv): Argv {
  return y.command(
    'balance',
    "Show a member's balance, now or after an earlier block",
    (options) =>
      withNodeOptions(options)
        .option('member', MEMBER_OPTION)
        .option('height', heightOption('height', 'Block height, "latest" (default) or "final"'))
        .example('$0 prosumer balance --member p-0003 --height 120', 'Show the balance after block 120'),
    async (args) => {
      const { client } = await connectToNode(args);
      const id = args.member ?? (await ownMember(client));
      const balance = await client.call('prosumer_getBalance', { id, height: args.height });
      const formats = await loadFormats(client);

      printResult(args.json, balance, () =>
        fieldLines([
          ['member', formats.name(balance.member)],
          ['balance', formats.money(balance.balanceNanoEur)],
          ['after block', `${balance.blockHeight}, ${balance.final ? 'final' : 'not final yet'}`],
        ]),
      );
    },
  );
}

/** Joins the node's pages, which may be short or empty, until there are `limit` transactions. */
async function readFullPage(client: RpcClient, params: Params<'prosumer_listTransactions'>): Promise<Page> {
  let page = await client.call('prosumer_listTransactions', params);

  for (
    let calls = 1;
    calls < MAX_CALLS && page.nextCursor !== null && page.items.length < params.limit;
    calls++
  ) {
    const rest = { cursor: page.nextCursor, limit: params.limit - page.items.length };
    const next = await client.call('prosumer_listTransactions', { ...params, ...rest });
    page = { ...next, items: [...page.items, ...next.items] };
  }

  return page;
}

function describeRest({ nextCursor, nextHeight, firstHeight }: Page): string[] {
  if (nextCursor !== null) return [`more, from block ${nextHeight} down:`, `--cursor ${nextCursor}`];
  return firstHeight === 0 ? [] : [`this node stores no blocks below ${firstHeight}; an archive node does`];
}

function transactionLines(page: Page, formats: TimelineFormats): string[] {
  const rows = page.items.map((item) => [
    item.id,
    String(item.blockHeight),
    String(item.step),
    describeOwnTransaction(item, page.member, formats),
  ]);

  const found =
    rows.length === 0
      ? ['no transactions found']
      : tableLines(['~TRANSACTION', '>BLOCK', '>STEP', 'CONTENT'], rows);
  return [...found, ...describeRest(page)];
}

export function transactionsCommand(y: Argv): Argv {
  return y.command(
    'transactions',
    "List a member's mined transactions, newest first",
    (options) =>
      withNodeOptions(options)
        .option('member', MEMBER_OPTION)
        .option('kind', {
          choices: MEMBER_KINDS,
          describe: 'Filter by kind; a negotiated trade is a "contract"',
        })
        .option('limit', LIMIT_OPTION)
        .option('cursor', { type: 'string', describe: 'Pagination cursor (nextCursor of the previous page)' })
        .example(
          '$0 prosumer transactions --member p-0003',
          'List its orders, negotiated trades and readings',
        )
        .example('$0 prosumer transactions --kind contract', 'List negotiated sales and purchases'),
    async (args) => {
      const { client } = await connectToNode(args);
      const { kind, limit, cursor } = args;
      const id = args.member ?? (await ownMember(client));
      const page = await readFullPage(client, { id, kind, limit, cursor });
      const formats = await loadFormats(client);

      printResult(args.json, page, () => transactionLines(page, formats));
    },
  );
}
