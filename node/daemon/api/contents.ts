/** Handler of `chain_getContents`. */
import type { HeaderNode } from '../../chain/consensus/header-chain.ts';
import { emptyReceipts } from '../../chain/market/context.ts';
import { senderNameOf } from '../../chain/market/sender-name.ts';
import { kindOf, transactionsRoot } from '../../chain/protocol/codec.ts';
import { Receipts } from '../../chain/protocol/receipts.ts';
import { equalBytes } from '../../platform/util/bytes.ts';
import { jsonOf } from '../rpc/codec.ts';
import { invalidParams } from '../rpc/errors.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { describeResults, identifyBlock, leadingZeros, readBlock } from './blocks.ts';
import { blockAt, clockOf } from './history/branch.ts';
import { asOf, type Queries } from './queries.ts';
import { requireKept } from './retention.ts';

type Page = Result<'chain_getContents'>;
type Contents = Page['items'][number];

/** A page has at most `blocks`, and `rows` of transactions and receipts (about 1 MB), unless its only block has more. */
const PAGE = { blocks: 256, rows: 3000 };

/** Most blocks are empty, which their headers show without a read. */
async function readContents(
  { access, walk }: Queries,
  node: HeaderNode,
  empty: Record<'transactions' | 'receipts', Uint8Array>,
): Promise<Contents> {
  const roots = node.signed.header.body;
  const hasTransactions = !equalBytes(roots.transactionsRoot, empty.transactions);
  const hasReceipts = !equalBytes(roots.receiptsRoot, empty.receipts);

  const transactions = hasTransactions ? (await readBlock(access, node)).transactions : [];
  const entry = hasReceipts ? await walk.find(node) : { receipts: emptyReceipts(), tradeIds: () => [] };
  return {
    ...identifyBlock(node),
    leadingZeros: leadingZeros(node.idHex),
    marketClockMs: clockOf(node),
    transactions: transactions.map(({ body }) => ({
      kind: kindOf(body),
      step: body.step,
      account: senderNameOf(body),
      payload: jsonOf(body.payload.value) as Contents['transactions'][number]['payload'],
    })),
    receipts: entry && describeResults(entry.receipts, entry.tradeIds()),
  };
}

function countRows({ transactions, receipts }: Contents): number {
  return Object.values(receipts ?? {}).reduce((rows, list) => rows + list.length, transactions.length);
}

/** Throws RPC_INVALID_PARAMS, HISTORY_NOT_KEPT, BLOCK_NOT_FOUND. */
export async function getContents(
  queries: Queries,
  { from, to }: Params<'chain_getContents'>,
  limits = PAGE,
): Promise<Page> {
  const { chain } = queries.access.core;
  const tip = chain.tip();
  const at = asOf(queries.access);
  if (to > tip.height) throw invalidParams(`to: the tip is at height ${tip.height}`);

  const empty = { transactions: transactionsRoot([]), receipts: Receipts.hashTreeRoot(emptyReceipts()) };
  const items: Contents[] = [];
  let rows = 0;
  for (let height = from; height <= Math.min(to, from + limits.blocks - 1); height++) {
    requireKept(chain, height);
    const item = await readContents(queries, blockAt(chain, tip, height), empty);
    rows += countRows(item);
    if (rows > limits.rows && items.length > 0) break;
    items.push(item);
  }

  const next = from + items.length;
  return { items, nextFrom: next > to ? null : next, asOf: at };
}
