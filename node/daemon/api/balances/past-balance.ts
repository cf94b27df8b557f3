/** `prosumer_getBalance`: a member's balance after any stored block, from the running totals. */

import { notStoredError } from '../../../chain/core/light/proven-state.ts';
import { accountName, computeBalanceNanoEur } from '../../../chain/protocol/accounts.ts';
import { genesisOf } from '../../access/node-access.ts';
import { moneyToJson } from '../../rpc/codec.ts';
import { notFound } from '../../rpc/errors.ts';
import type { Params, Result } from '../../rpc/schema/methods.ts';
import { blockAt } from '../history/branch.ts';
import { amountOf } from '../history/sums.ts';
import { openView, type View } from '../history/view.ts';
import { isFinal, type Queries, requireMemberAccount, resolveHeight } from '../queries.ts';
import { notKept, requireKept } from '../retention.ts';

interface Asked {
  member: number;
  height: number;
}

/** Checks that a light node can sum the member's lines above a height. Throws HISTORY_NOT_KEPT, LIGHT_DISABLED. */
async function requireLaterLines({ access }: Queries, view: View, { member, height }: Asked): Promise<void> {
  // An order that was sealed in a pruned block can forfeit its deposit in one of the first stored ones.
  if (view.base.node.height > 0 && genesisOf(access).params.sealedOrders) {
    const firstHeight = (await view.boundary(view.base.firstStep)).endHeight;
    if (height < firstHeight) {
      const message = `the balance at block ${height} is unavailable: this node has those from height ${firstHeight}`;
      throw notKept(message, { height, firstHeight });
    }
  }

  // A miner's share of fees depends on the policy, and a light node does not see a change of it.
  const countMined = async (at: number) => (await view.totals(at)).blocksByAuthor[member] ?? 0;
  const hasMined = (await countMined(view.tip.height)) > (await countMined(height));
  if (hasMined && !(await view.policies(view.tip)).isKnown(view.state.market().nextToClear))
    throw notStoredError("the policies that set a miner's share of fees");
}

/** A light node may lack the balance at its first block, so it subtracts the later lines from the proven balance. */
async function deriveLightBalance(queries: Queries, view: View, asked: Asked): Promise<bigint> {
  const { member, height } = asked;
  const balanceNanoEur = computeBalanceNanoEur(view.state.account(member));
  await requireLaterLines(queries, view, asked);

  const laterNanoEur =
    amountOf((await view.totals()).sums, member) - amountOf((await view.totals(height)).sums, member);
  return balanceNanoEur - laterNanoEur;
}

async function readBalance(queries: Queries, view: View, asked: Asked): Promise<bigint> {
  // Every member starts at zero, and a pruned node has no totals for genesis.
  if (asked.height === 0) return 0n;

  const { core, store } = queries.access;
  requireKept(core.chain, asked.height);
  if (store.isLight) return deriveLightBalance(queries, view, asked);
  return amountOf((await view.totals(asked.height)).sums, asked.member);
}

export async function getBalance(
  queries: Queries,
  params: Params<'prosumer_getBalance'>,
): Promise<Result<'prosumer_getBalance'>> {
  const { access } = queries;
  const { chain } = access.core;
  const view = await openView(queries);
  const member = requireMemberAccount(access, params.id);

  const height = params.height === 'latest' ? view.tip.height : resolveHeight(chain, params.height);
  if (height > view.tip.height)
    throw notFound('BLOCK', `no block at height ${height} yet`, `the tip is at height ${view.tip.height}`);

  const balanceNanoEur = moneyToJson(await readBalance(queries, view, { member, height }));
  const node = height === 0 ? chain.genesis : blockAt(chain, view.tip, height);
  return {
    member: accountName(member),
    balanceNanoEur,
    blockHeight: height,
    blockHash: node.idHex,
    final: isFinal(access, node),
    asOf: view.asOf,
  };
}
