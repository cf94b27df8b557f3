/** An order for a step that has not opened needs its credit only then, so a pending payment can still provide it. */
import { windowOf } from '../../../chain/core/mempool.ts';
import type { BlockContext } from '../../../chain/market/context.ts';
import { applyTransaction } from '../../../chain/market/transactions.ts';
import type { Violation } from '../../../chain/market/violation.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { queuePosition } from '../../access/decree-trials.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import { reviewDecrees } from '../../access/waiting-writes.ts';
import { nextBlock } from '../../store/chain/next-block.ts';

/** The next block after the regulator's waiting actions. One that it cannot include changes nothing. */
function applyDecrees(access: NodeAccess): BlockContext {
  const context = nextBlock(access.core);
  const bodies = reviewDecrees(access).flatMap(({ body, broken }) => (broken === null ? body : []));
  bodies.sort((a, b) => queuePosition(access, a.sequence) - queuePosition(access, b.sequence));

  for (const body of bodies) applyTransaction(context, body);
  return context;
}

/** Whether an order that lacks credit may have it in time. `check` repeats the order's checks on another state. */
export function mayGetCredit(
  access: NodeAccess,
  sent: TransactionBody,
  check: (context: BlockContext) => Violation | null,
): boolean {
  const { core, store } = access;
  if (windowOf(core.chain.rules, sent).fromMs <= core.clockMs()) return false;

  // A light node does not see the regulator's waiting actions.
  return store.isLight || check(applyDecrees(access)) === null;
}
