/** Orders of the call auction and their cancellation. */
import { accountName } from '../../protocol/accounts.ts';
import { createBody, kindOf, payloadOf } from '../../protocol/codec.ts';
import type { OrderPayload, TransactionBody } from '../../protocol/types.ts';
import { ASK, BID } from '../clearing/interface.ts';
import type { BlockContext } from '../context.ts';
import { type Violation, violation } from '../violation.ts';
import { orderWindow } from '../windows.ts';
import {
  checkCredit,
  checkHeadroom,
  checkMember,
  checkTrader,
  checkWindow,
  type Rule,
  reserve,
  worstCaseNanoEur,
} from './shared.ts';

/** The terms of an open or a revealed order; null for any other transaction. */
export function readOrderTerms(body: TransactionBody): OrderPayload | null {
  if (kindOf(body) === 'reveal') return payloadOf(body, 'reveal').order;
  return kindOf(body) === 'order' ? payloadOf(body, 'order') : null;
}

/** Checks the terms common to open and revealed orders. */
export function checkOrderTerms(
  context: BlockContext,
  body: TransactionBody,
  order: OrderPayload,
): Violation | null {
  const { step, account, sequence } = body;
  const { orderQuota } = context.genesis.params;

  if (sequence >= orderQuota) {
    return violation('TX_OVER_QUOTA', `sequence ${sequence}, the quota is ${orderQuota} orders per step`);
  }
  if (order.side !== BID && order.side !== ASK)
    return violation('ORDER_SIDE', `side ${order.side} is neither bid nor ask`);

  // A cancelled order stays in the book with 0 Wh, so its sequence cannot be reused.
  const use = context.bookUse(step, account);
  if (use.orders.has(sequence))
    return violation('TX_DUPLICATE', `order ${sequence} of ${accountName(account)} exists`);

  const { side, energyWh } = order;
  return (
    checkHeadroom(context, use, { account, step, side, energyWh }) ??
    checkCredit(context, account, worstCaseNanoEur(order))
  );
}

/** Adds an order to the book and reserves its worst-case cost. */
export function enterOrder(context: BlockContext, body: TransactionBody, order: OrderPayload): void {
  const { step, account, sequence } = body;
  const { side, energyWh, limitMicroEurPerKwh } = order;
  context.addOrder(step, { account, sequence, side, energyWh, limitMicroEurPerKwh });
  reserve(context, account, worstCaseNanoEur(order));
}

function checkOrder(context: BlockContext, body: TransactionBody): Violation | null {
  const { step, account } = body;

  // An open order would expose its limit before the gate, also to the last miner.
  if (context.genesis.params.sealedOrders) {
    return violation('ORDER_NOT_SEALED', 'this community accepts only sealed orders');
  }

  return (
    checkWindow(context, step, orderWindow(context.genesis, step)) ??
    checkTrader(context, account, step) ??
    checkOrderTerms(context, body, payloadOf(body, 'order'))
  );
}

/** The cancellation of the order that has this step, account and sequence. */
export function buildCancel({ step, account, sequence }: TransactionBody): TransactionBody {
  return createBody({ kind: 'cancel', step, account, sequence, payload: { orderSequence: sequence } });
}

function checkCancel(context: BlockContext, body: TransactionBody): Violation | null {
  const { step, account, sequence } = body;
  const refused =
    checkWindow(context, step, orderWindow(context.genesis, step)) ?? checkMember(context, account);
  if (refused) return refused;

  if (payloadOf(body, 'cancel').orderSequence !== sequence) {
    return violation('CANCEL_SEQUENCE', 'a cancellation must carry the sequence of its order');
  }

  const position = context.bookUse(step, account).orders.get(sequence);
  if (position === undefined || context.state.orders(step)[position]!.energyWh === 0) {
    return violation(
      'ORDER_NOT_OPEN',
      `${accountName(account)} has no open order ${sequence} for step ${step}`,
    );
  }

  return null;
}

function applyCancel(context: BlockContext, body: TransactionBody): void {
  const { step, account, sequence } = body;
  const order = context.state.orders(step)[context.bookUse(step, account).orders.get(sequence)!]!;
  reserve(context, account, -worstCaseNanoEur(order));
  context.cancelOrder(step, account, sequence);
}

export const orderRule: Rule = {
  check: checkOrder,
  apply: (context, body) => enterOrder(context, body, payloadOf(body, 'order')),
};
export const cancelRule: Rule = { check: checkCancel, apply: applyCancel };
