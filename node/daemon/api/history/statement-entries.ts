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
import type { Receipts } from '../../../chain/protocol/receipts.ts';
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

/** A block's receipts by account, so that the lines of all members cost one pass. Trades are given by position. */
function indexReceipts({ trades, settlements, actions }: Receipts) {
  const tradesOf = new Map<number, number[]>();
  for (const [index, { buyer, seller }] of trades.entries()) {
    tradesOf.getOrInsert(buyer, []).push(index);
    if (seller !== buyer) tradesOf.getOrInsert(seller, []).push(index);
  }

  return {
    tradesOf,
    settlementsOf: Map.groupBy(settlements, ({ member }) => member),
    actionsOf: Map.groupBy(actions, ({ member }) => member),
  };
}

/** Reads what a block books, from which `linesOf` builds a member's lines. `history` must have followed the block. */
export async function readEntries(queries: Queries, node: HeaderNode, history: PolicyHistory) {
  const { access, walk } = queries;
  const genesis = genesisOf(access);
  const { receipts, tradeId } = await walk.receipts(node);

  const sealed: { step: number; transactionsOf: Map<number, Transaction[]>; earlier: SealedEntry[] }[] = [];
  for (const { step, unrevealed } of receipts.clearings) {
    if (unrevealed === 0 || genesis.params.depositNanoEur === 0n) continue;
    const { state, node: base } = await loadBase(access);
    // If pruning has passed the block or moved the base meanwhile, sealed orders would be missed.
    requireKept(access.core.chain, Math.min(node.height, base.height + 1));
    const earlier = state === null ? [] : listHiddenOrders({ state }, step);
    const transactions = await readTransactionsBefore(access, step, node);
    sealed.push({ step, earlier, transactionsOf: Map.groupBy(transactions, ({ body }) => body.account) });
  }

  const { author } = node;
  const { tradesOf, settlementsOf, actionsOf } = indexReceipts(receipts);

  /** Without `hasIds`, lines of trades and settlements get an empty `receiptId`: it costs more than the line. */
  const linesOf = (member: number, { hasIds = true } = {}): Line[] => {
    const rules = { genesis, member, policyAtClearing: history.atClearing, policies: history.known() };
    const positions = member === author ? [...receipts.trades.keys()] : (tradesOf.get(member) ?? []);
    const own = {
      trades: positions.map((position) => receipts.trades[position]!),
      settlements: settlementsOf.get(member) ?? [],
    };
    const ownTradeId = (index: number) => (hasIds ? tradeId(positions[index]!) : '');

    const lines = buildTradeLines({ author, receipts: own, tradeId: ownTradeId }, rules);
    for (const line of lines) if (!history.isKnown(line.step)) line.tariff = null;
    for (const { step, transactionsOf, earlier } of sealed)
      lines.push(...buildDepositLines(rules, step, transactionsOf.get(member) ?? [], earlier));
    for (const settled of own.settlements)
      lines.push(...buildSharingLines(genesis, settled, hasIds ? undefined : ''));
    lines.push(...buildPostingLines(rules, actionsOf.get(member) ?? []));
    return lines;
  };

  /** Every member that may have a line. */
  const members = (): number[] => {
    const accounts = [
      author,
      ...tradesOf.keys(),
      ...settlementsOf.keys(),
      ...actionsOf.keys(),
      ...sealed.flatMap(({ earlier }) => earlier.map(({ account }) => account)),
      ...sealed.flatMap(({ transactionsOf }) => [...transactionsOf.keys()]),
    ];
    return [...new Set(accounts)].filter((account) => account < SYSTEM_ACCOUNT_BASE);
  };

  return { receipts, linesOf, members };
}
