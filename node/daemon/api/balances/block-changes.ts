/** The field `balanceChanges` of `chain_getBlock`. */

import {
  type BalanceChange,
  listBalanceChanges,
  listGenesisChanges,
} from '../../../chain/accounting/balance-changes.ts';
import type { Line } from '../../../chain/accounting/statement-lines.ts';
import { findCommonAncestor, type HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { genesisOf } from '../../access/node-access.ts';
import { moneyToJson } from '../../rpc/codec.ts';
import type { Result } from '../../rpc/schema/methods.ts';
import { hasResults } from '../../store/chain/index/terms.ts';
import { blockAt, blocksFrom } from '../history/branch.ts';
import { readEntries } from '../history/statement-entries.ts';
import type { PolicyHistory } from '../history/statement-policies.ts';
import { openView, type View } from '../history/view.ts';
import { nameOf, type Queries } from '../queries.ts';
import { requireKept } from '../retention.ts';
import { describeLine } from '../statements/statement-rows.ts';

type ChangeRow = NonNullable<Result<'chain_getBlock'>['balanceChanges']>[number];

/** The policies up to a block of any branch. The view knows those of the main chain only. */
async function loadBranchPolicies({ access }: Queries, view: View, node: HeaderNode): Promise<PolicyHistory> {
  const { chain } = access.core;
  const isMain = node.height <= view.tip.height && blockAt(chain, view.tip, node.height).idHex === node.idHex;
  const fork = isMain ? node : findCommonAncestor(view.tip, node);
  requireKept(chain, Math.min(node.height, fork.height + 1));

  const history = (await view.policies(fork)).copy();
  for (const side of blocksFrom(chain, fork.height + 1, node)) await history.follow(side);
  return history;
}

async function readChanges(queries: Queries, node: HeaderNode): Promise<BalanceChange[]> {
  if (node.height === 0) return listGenesisChanges(genesisOf(queries.access));
  if (!hasResults((await queries.walk.receipts(node)).receipts)) return [];

  const view = await openView(queries);
  const history = await loadBranchPolicies(queries, view, node);
  const { receipts, members, linesOf } = await readEntries(queries, node, history);

  // A step that began in pruned blocks may have had a tariff that this node no longer knows.
  const dropUnknownTariff = (line: Line): Line =>
    line.step < view.base.firstStep ? { ...line, tariff: null } : line;

  const linesByMember = new Map(members().map((member) => [member, linesOf(member).map(dropUnknownTariff)]));
  return listBalanceChanges(linesByMember, receipts.actions);
}

/** Reads what a block did to each balance. Throws HISTORY_NOT_KEPT, RECEIPTS_MISSING. */
export async function readBalanceChanges(queries: Queries, node: HeaderNode): Promise<ChangeRow[]> {
  return (await readChanges(queries, node)).map(({ account, amountNanoEur, lines }) => ({
    account: nameOf(account),
    amountNanoEur: moneyToJson(amountNanoEur),
    lines: lines.map((line) => ({
      ...describeLine(queries, { node, line }),
      receiptId: line.receiptId === '' ? null : line.receiptId,
    })),
  }));
}
