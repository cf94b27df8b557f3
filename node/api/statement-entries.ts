/** Everything that one block moved on members' accounts. */
import type { HeaderNode } from '../consensus/header-chain.ts';
import type { Chain } from '../core/chain.ts';
import { commitWindow } from '../market/windows.ts';
import { isSystemAccount } from '../protocol/accounts.ts';
import type { Transaction } from '../protocol/types.ts';
import { notFound } from '../rpc/errors.ts';
import { genesisOf, type NodeAccess } from '../services/node-access.ts';
import { readBlock } from './blocks.ts';
import { accountOf, type Queries } from './queries.ts';
import { firstHeightAt } from './receipt-walk.ts';
import { depositLines, type Line, postingLines, sharingLines, tradeLines } from './statement-lines.ts';
import { actionsOf, type PolicyHistory } from './statement-policies.ts';

/** Throws PROSUMER_NOT_FOUND, also for a system account. */
export function memberOf(access: NodeAccess, id: string): number {
  const member = accountOf(access, id);
  if (!isSystemAccount(member)) return member;
  throw notFound('PROSUMER', `${id} is not a member`, 'community_getKpis has the balances of such accounts');
}

/** The main chain between two heights, inclusive, as far as it reaches. */
export function blocksBetween(chain: Chain, from: number, to: number): HeaderNode[] {
  const length = Math.max(0, Math.min(to, chain.tip().height) - from + 1);
  return Array.from({ length }, (_, i) => chain.mainChainAt(from + i)!);
}

/** The main chain from a market clock to a height. */
export const blocksSince = (chain: Chain, clockMs: number, toHeight: number): HeaderNode[] =>
  blocksBetween(chain, firstHeightAt(chain, clockMs), toHeight);

/** Transactions from the commit window of a step until the block that cleared it. */
async function transactionsBefore(
  access: NodeAccess,
  step: number,
  cleared: HeaderNode,
): Promise<Transaction[]> {
  const { fromMs } = commitWindow(genesisOf(access), step);
  const all: Transaction[] = [];
  for (const node of blocksSince(access.core.chain, fromMs, cleared.height - 1)) {
    all.push(...(await readBlock(access, node)).transactions);
  }
  return all;
}

/** Null for a block without market results or actions. `history` must have followed the block. */
export async function readEntries(queries: Queries, node: HeaderNode, history: PolicyHistory) {
  const { access, walk } = queries;
  if ((await walk.digest(node)).steps.size === 0 && (await actionsOf(queries, node)).length === 0)
    return null;
  const genesis = genesisOf(access);
  const { receipts, tradeIds } = await walk.receipts(node);
  const sealed: { step: number; transactions: Transaction[] }[] = [];
  for (const { step, unrevealed } of receipts.clearings) {
    if (unrevealed === 0 || genesis.params.depositNanoEur === 0n) continue;
    sealed.push({ step, transactions: await transactionsBefore(access, step, node) });
  }
  const linesOf = (member: number): Line[] => {
    const rules = { genesis, member, policyAtClearing: history.atClearing, policies: history.known() };
    return [
      ...tradeLines({ author: node.author, receipts, tradeIds }, rules).map((line) =>
        history.isKnown(line.step) ? line : { ...line, tariff: null },
      ),
      ...sealed.flatMap(({ step, transactions }) => depositLines(rules, step, transactions)),
      ...receipts.settlements
        .filter((line) => line.member === member)
        .flatMap((line) => sharingLines(genesis, line)),
      ...postingLines(rules, receipts.actions),
    ];
  };
  return { receipts, linesOf };
}
