/** The statement lines that one block books to members' accounts. */

import {
  buildDepositLines,
  buildPostingLines,
  buildSharingLines,
  buildTradeLines,
  type Line,
} from '../../../chain/accounting/statement-lines.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { listHiddenOrders } from '../../../chain/market/rules/sealed.ts';
import { commitWindow } from '../../../chain/market/windows.ts';
import { SYSTEM_ACCOUNT_BASE } from '../../../chain/protocol/accounts.ts';
import type { SealedEntry } from '../../../chain/protocol/state.ts';
import type { Transaction } from '../../../chain/protocol/types.ts';
import { genesisOf, type NodeAccess } from '../../access/node-access.ts';
import { readBlock } from '../blocks.ts';
import { loadBase } from '../history/base.ts';
import { blocksFrom, findFirstHeightAt } from '../history/branch.ts';
import type { Queries } from '../queries.ts';
import { requireKept } from '../retention.ts';
import type { PolicyHistory } from './statement-policies.ts';

/** Transactions from the commit window of a step until the block that cleared it. */
async function readTransactionsBefore(
  access: NodeAccess,
  step: number,
  cleared: HeaderNode,
): Promise<Transaction[]> {
  const { fromMs } = commitWindow(genesisOf(access), step);
  const all: Transaction[] = [];
  const { chain } = access.core;

  for (const node of blocksFrom(chain, findFirstHeightAt(chain, fromMs, cleared), cleared)) {
    if (node.height === cleared.height) break;
    all.push(...(await readBlock(access, node)).transactions);
  }
  return all;
}

/** Reads what a block books, from which `linesOf` builds a member's lines. `history` must have followed the block. */
export async function readEntries(queries: Queries, node: HeaderNode, history: PolicyHistory) {
  const { access, walk } = queries;
  const genesis = genesisOf(access);
  const { receipts, tradeId } = await walk.receipts(node);

  const sealed: { step: number; transactions: Transaction[]; earlier: SealedEntry[] }[] = [];
  for (const { step, unrevealed } of receipts.clearings) {
    if (unrevealed === 0 || genesis.params.depositNanoEur === 0n) continue;
    const { state, node: base } = await loadBase(access);
    // If pruning has passed the block or moved the base meanwhile, sealed orders would be missed.
    requireKept(access.core.chain, Math.min(node.height, base.height + 1));
    const earlier = state === null ? [] : listHiddenOrders({ state }, step);
    sealed.push({ step, earlier, transactions: await readTransactionsBefore(access, step, node) });
  }

  const linesOf = (member: number): Line[] => {
    const rules = { genesis, member, policyAtClearing: history.atClearing, policies: history.known() };
    return [
      ...buildTradeLines({ author: node.author, receipts, tradeId }, rules).map((line) =>
        history.isKnown(line.step) ? line : { ...line, tariff: null },
      ),
      ...sealed.flatMap(({ step, transactions, earlier }) =>
        buildDepositLines(rules, step, transactions, earlier),
      ),
      ...receipts.settlements
        .filter((line) => line.member === member)
        .flatMap((line) => buildSharingLines(genesis, line)),
      ...buildPostingLines(rules, receipts.actions),
    ];
  };

  /** Every member that may have a line. */
  const members = (): number[] => {
    const accounts = [
      node.author,
      ...receipts.trades.flatMap(({ buyer, seller }) => [buyer, seller]),
      ...[...receipts.settlements, ...receipts.actions].map(({ member }) => member),
      ...sealed.flatMap(({ earlier }) => earlier.map(({ account }) => account)),
      ...sealed.flatMap(({ transactions }) => transactions.map(({ body }) => body.account)),
    ];
    return [...new Set(accounts)].filter((account) => account < SYSTEM_ACCOUNT_BASE);
  };

  return { receipts, linesOf, members };
}
