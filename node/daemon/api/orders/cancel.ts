/** `market_cancelOrder`. The order and its reveal go on as before: withholding a reveal would forfeit the deposit. */

import { explainDrop } from '../../../chain/core/outbox/entry.ts';
import { buildCancel } from '../../../chain/market/rules/orders.ts';
import type { Violation } from '../../../chain/market/violation.ts';
import { orderWindow } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { kindOf, slotKey, transactionIdHex } from '../../../chain/protocol/codec.ts';
import type { TransactionBody, TransactionKind } from '../../../chain/protocol/types.ts';
import type { WattmeshError } from '../../../platform/util/errors.ts';
import { genesisOf, type NodeAccess } from '../../access/node-access.ts';
import { reportSync } from '../../access/sync-report.ts';
import { notFound, rejected } from '../../rpc/errors.ts';
import type { Result } from '../../rpc/schema/methods.ts';
import { asOf, type Queries } from '../queries.ts';
import { determineMinedStatus, findIncluded } from '../transactions.ts';
import { requireMember, signBody, type Write } from '../writes/signing.ts';
import { readOwnClockMs } from '../writes/windows.ts';

const ORDER_KINDS: readonly TransactionKind[] = ['order', 'sealedOrder', 'reveal'];
const LIST_ORDERS = 'list the orders of this member: wattmesh market orders';

async function requireBody(queries: Queries, id: string): Promise<TransactionBody> {
  const { mempool, outbox } = queries.access.core;
  const held = outbox?.get(id) ?? mempool.get(id);
  if (held !== undefined) return held.transaction.body;

  const included = await findIncluded(queries, id);
  if (included === null) throw notFound('TX', `this node knows no order ${id}`, LIST_ORDERS);
  return included.transactions[included.index]!.body;
}

/**
 * Says why an order is certain not to trade; null if it may. Cancelling such an order would withdraw whichever one now
 * has its number.
 */
function explainWhyGone({ core: { outbox } }: NodeAccess, id: string): Violation | null {
  const entry = outbox?.get(id);
  const dropped = entry === undefined ? null : explainDrop(entry);
  if (entry?.status !== 'invalid' || dropped?.code === 'TX_DUPLICATE') return dropped;

  const slot = slotKey(entry.transaction.body);
  const isReplaced = outbox!
    .list()
    .some(({ number, transaction }) => number > entry.number && slotKey(transaction.body) === slot);
  return isReplaced || entry.isSettled ? dropped : null;
}

/** Throws ORDER_NOT_OPEN unless the transaction is one of the member's orders, and may trade. */
function checkOrder(access: NodeAccess, id: string, body: TransactionBody): void {
  const refuse = (message: string, remedy = LIST_ORDERS) =>
    rejected({ code: 'ORDER_NOT_OPEN', message }, remedy);

  if (!ORDER_KINDS.includes(kindOf(body))) {
    throw refuse(`only orders can be cancelled, and this transaction is of kind ${kindOf(body)}`);
  }
  if (body.account !== access.config.member) {
    throw refuse(
      `this order belongs to ${accountName(body.account)}`,
      "cancel it on that member's node, which --node or --data-dir selects",
    );
  }

  const gone = explainWhyGone(access, id);
  if (gone !== null)
    throw refuse(`there is nothing to cancel, because the order was dropped: ${gone.message}`);
}

function listRisks(access: NodeAccess, order: TransactionBody): string[] {
  const { step } = order;
  const sync = reportSync(access);
  const isLate = readOwnClockMs(access) >= orderWindow(genesisOf(access), step).untilMs;

  return [
    isLate && `by this node's clock the orders of step ${step} have closed, so the cancel may come too late`,
    sync.state !== 'in-sync' &&
      `this node is not in sync (${sync.detail}); the cancel must reach a miner before step ${step} begins`,
    kindOf(order) === 'sealedOrder' &&
      `a sealed order is cancelled after its reveal: keep the node running until step ${step} begins`,
  ].filter((risk) => risk !== false);
}

export async function prepareCancel(
  queries: Queries,
  orderId: string,
): Promise<Write<Result<'market_cancelOrder'>>> {
  const { access } = queries;
  const { signer } = requireMember(access, 'cancel an order');
  const order = await requireBody(queries, orderId);
  const { step } = order;

  // Signatures are deterministic, so a second call finds the first one's cancellation.
  const transaction = signBody(access, signer, buildCancel(order));
  const id = transactionIdHex(transaction);
  const included = await findIncluded(queries, id);
  checkOrder(access, orderId, order);

  const explain = (refusal: Violation): WattmeshError => {
    const tooLate = `too late to cancel: the orders of step ${step} have closed`;
    const message = refusal.code === 'TX_WINDOW_CLOSED' ? tooLate : refusal.message;
    return rejected(
      { ...refusal, message },
      `see what became of the order: wattmesh market orders --step ${step}`,
    );
  };

  const isMined = included !== null;
  const status = isMined ? determineMinedStatus(queries, included.node) : 'pending';
  const warnings = isMined ? [] : listRisks(access, order);
  const answer = { id, status, orderId, step, warnings, asOf: asOf(access) };
  return { transactions: isMined ? [] : [transaction], answer, explain };
}
