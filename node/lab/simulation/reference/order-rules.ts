/** Orders and cancellations in the reference model: docs/protocol.md, section 9.2. */
import { kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { STATUS } from './codes.ts';
import { headroomChecks, traderChecks } from './headroom.ts';
import {
  bookOf,
  type Progress,
  type ReferenceOrder,
  type ReferenceState,
  withBook,
  withReserve,
  worstCaseNanoEur,
} from './state.ts';
import { type Check, orderTiming } from './timing.ts';

/** The order in an `order` or a `reveal`. */
export function entryOf(body: TransactionBody): ReferenceOrder {
  const order = kindOf(body) === 'order' ? payloadOf(body, 'order') : payloadOf(body, 'reveal').order;
  return {
    account: body.account,
    sequence: body.sequence,
    side: order.side,
    energyWh: BigInt(order.energyWh),
    limitMicroEurPerKwh: BigInt(order.limitMicroEurPerKwh),
  };
}

/** Checks common to open and revealed orders. */
export function orderEntryChecks(progress: Progress, body: TransactionBody, order: ReferenceOrder): Check[] {
  const { state, genesis } = progress;
  const { account, step, sequence } = body;
  const { side, energyWh } = order;
  const mine = bookOf(state, step).orders.filter((entry) => entry.account === account);
  const general: Check[] = [
    ...traderChecks(state, account, step),
    ['TX_OVER_QUOTA', sequence >= genesis.params.orderQuota],
    ['ORDER_SIDE', side > 1],
    ['TX_DUPLICATE', mine.some((entry) => entry.sequence === sequence)],
  ];
  if (state.members[account] === undefined) return general;

  const worstNanoEur = worstCaseNanoEur(order);
  return [...general, ...headroomChecks(progress, step, { account, side, energyWh, worstNanoEur })];
}

export function orderChecks(progress: Progress, body: TransactionBody): Check[] {
  return [
    ['ORDER_NOT_SEALED', progress.genesis.params.sealedOrders],
    ...orderTiming(progress, body.step),
    ...orderEntryChecks(progress, body, entryOf(body)),
  ];
}

export function withOrder(state: ReferenceState, step: number, order: ReferenceOrder): ReferenceState {
  const book = bookOf(state, step);
  const booked = withBook(state, { ...book, orders: [...book.orders, order] });
  return withReserve(booked, order.account, worstCaseNanoEur(order));
}

export function cancelChecks(progress: Progress, body: TransactionBody): Check[] {
  const { account, step, sequence } = body;
  const member = progress.state.members[account];
  const open = bookOf(progress.state, step).orders.some(
    (entry) => entry.account === account && entry.sequence === sequence && entry.energyWh > 0n,
  );
  return [
    ...orderTiming(progress, step),
    ['TX_UNKNOWN_ACCOUNT', member === undefined],
    ['TX_EXPELLED', member !== undefined && member.status !== STATUS.active],
    ['CANCEL_SEQUENCE', payloadOf(body, 'cancel').orderSequence !== sequence],
    ['ORDER_NOT_OPEN', !open],
  ];
}

export function applyCancel(state: ReferenceState, body: TransactionBody): ReferenceState {
  const { account, sequence, step } = body;
  const is = (entry: ReferenceOrder) => entry.account === account && entry.sequence === sequence;
  const book = bookOf(state, step);
  const released = withReserve(state, account, -worstCaseNanoEur(book.orders.find(is)!));
  return withBook(released, {
    ...book,
    orders: book.orders.map((entry) => (is(entry) ? { ...entry, energyWh: 0n } : entry)),
  });
}
