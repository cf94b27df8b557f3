/** `prosumer_listTransactions`. No index names a transaction's signers, so each call scans a bounded range of blocks. */

import type { HeaderNode } from '../../chain/consensus/header-chain.ts';
import { isSignedBy } from '../../chain/core/light/scope.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { kindOf } from '../../chain/protocol/codec.ts';
import { MAX_TRANSACTIONS, type Transaction, Transactions } from '../../chain/protocol/types.ts';
import { equalBytes } from '../../platform/util/bytes.ts';
import { type NodeAccess, tipState } from '../access/node-access.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { readBlock } from './blocks.ts';
import { blockAt } from './history/branch.ts';
import { isFinal, type Queries, requireMemberAccount } from './queries.ts';
import { firstKeptHeight, requireKept } from './retention.ts';
import { decodeCursor, encodeCursor } from './trades.ts';
import { describeTransaction } from './transactions.ts';

type Page = Result<'prosumer_listTransactions'>;

/** A call ends once it has passed this many blocks or transactions. */
const SCAN_LIMITS = { blocks: 1000, transactions: 10_000 };

/** A cursor with this index starts at a block's last transaction. */
const WHOLE_BLOCK = MAX_TRANSACTIONS;

const EMPTY_ROOT = Transactions.hashTreeRoot([]);

async function readTransactions(access: NodeAccess, node: HeaderNode): Promise<readonly Transaction[]> {
  if (equalBytes(node.signed.header.body.transactionsRoot, EMPTY_ROOT)) return [];
  return (await readBlock(access, node)).transactions;
}

/** Returns one page, newest first. Throws PROSUMER_NOT_FOUND, CURSOR_CONFLICT, HISTORY_NOT_KEPT, LIGHT_DISABLED. */
export async function listMemberTransactions(
  queries: Queries,
  { id, kind, limit, cursor }: Params<'prosumer_listTransactions'>,
  limits = SCAN_LIMITS,
): Promise<Page> {
  const { access } = queries;
  const { chain } = access.core;
  const member = requireMemberAccount(access, id);

  // A light node would find none for another member. Its state refuses that account.
  if (access.store.isLight) tipState(access).account(member);

  const tip = chain.tip();
  const start =
    cursor === undefined ? { height: tip.height, index: WHOLE_BLOCK } : decodeCursor(queries, cursor);
  if (cursor !== undefined) requireKept(chain, start.height);

  const items: Page['items'] = [];
  const firstHeight = firstKeptHeight(chain);
  const finishPage = (next: { node: HeaderNode; index: number } | null): Page => ({
    member: accountName(member),
    items,
    nextCursor: next && encodeCursor({ height: next.node.height, hash: next.node.idHex, index: next.index }),
    nextHeight: next?.node.height ?? null,
    firstHeight,
    asOf: { height: tip.height, hash: tip.idHex },
  });

  let scanned = 0;
  for (let height = start.height; height >= Math.max(1, firstHeight); height--) {
    // Pruning may have passed this height during the call.
    requireKept(chain, height);
    const node = blockAt(chain, tip, height);
    if (start.height - height >= limits.blocks || scanned >= limits.transactions)
      return finishPage({ node, index: WHOLE_BLOCK });

    const transactions = await readTransactions(access, node);
    scanned += transactions.length;

    const firstIndex = height === start.height ? start.index : WHOLE_BLOCK;
    for (let index = Math.min(firstIndex, transactions.length - 1); index >= 0; index--) {
      const transaction = transactions[index]!;
      const { body } = transaction;
      if (!isSignedBy(body, member) || (kind !== undefined && kindOf(body) !== kind)) continue;
      if (items.length === limit) return finishPage({ node, index });

      const place = { blockHeight: height, blockHash: node.idHex, final: isFinal(access, node) };
      items.push({ ...describeTransaction(transaction), ...place });
    }
  }

  return finishPage(null);
}
