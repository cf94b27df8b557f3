/** Follows a mined order or contract to its fills, its delivery and its statement lines. */

import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import type { Auction } from '../../../chain/market/clearing/auction.ts';
import { ASK, BID } from '../../../chain/market/clearing/interface.ts';
import { isTradingClosed, mayTrade } from '../../../chain/market/order-book.ts';
import { deliveryStartMs } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { genesisOf, tipState } from '../../access/node-access.ts';
import type { Result } from '../../rpc/schema/methods.ts';
import { findOrder, readStepBook, runAuction, type StepBook, type StepOrder } from '../book.ts';
import { findStepBlocks } from '../history/step-blocks.ts';
import { nameOf, type Queries } from '../queries.ts';
import { statementHandlers } from '../statements/statement.ts';
import { readStepState } from '../steps.ts';

type Trade = NonNullable<Result<'tx_getTimeline'>['trade']>;
type TradeClearing = Omit<NonNullable<Trade['clearing']>, 'block'>;
type Lines = TradeClearing['lines'];
type Fill = Pick<Lines[number], 'kind' | 'energyWh'>;
/** What became of an order, with lines of any form. */
type OrderClearing<L> = Omit<TradeClearing, 'lines'> & { lines: L[] };
type Unfilled = NonNullable<TradeClearing['unfilled']>;
type Cause = Omit<Unfilled, 'energyWh'>;

const TRADING_KINDS = ['order', 'sealedOrder', 'reveal', 'contract'];

const createCause = (reason: Cause['reason']): Cause => ({ reason, bestMicroEurPerKwh: null });

export function describeBlock({ height, idHex, author, timestampMs }: HeaderNode) {
  return { height, hash: idHex, author: nameOf(author), timestampMs };
}

function makeOutcome<L extends Fill>(energyWh: number, lines: L[], cause: Cause): OrderClearing<L> {
  const leftWh = lines.reduce((left, line) => left - line.energyWh, energyWh);
  return { lines, combined: false, unfilled: leftWh > 0 ? { energyWh: leftWh, ...cause } : null };
}

const isBeyondLimit = ({ side, limitMicroEurPerKwh: limit }: StepOrder, price: number): boolean =>
  side === BID ? price > limit : price < limit;

/** The price that suits an order best; null if there is none. */
function pickBest({ side }: StepOrder, prices: readonly number[]): number | null {
  if (prices.length === 0) return null;
  return side === BID ? Math.min(...prices) : Math.max(...prices);
}

/** Gives the auction's price as the cause of an unfilled order; null unless the order's limit missed it. */
function explainMissedPrice(order: StepOrder, price: number | null, bestLeft: number | null): Cause | null {
  if (price === null || !isBeyondLimit(order, price)) return null;

  const { limitMicroEurPerKwh } = order;
  return {
    reason: 'price',
    bestMicroEurPerKwh: bestLeft ?? price,
    limitMicroEurPerKwh,
    priceMicroEurPerKwh: price,
  };
}

/** Why the auction left part of an order. `zone` is its member's. */
function explainRest(order: StepOrder, zone: number, orders: readonly StepOrder[], auction: Auction): Cause {
  const isOpposite = ({ side }: StepOrder) => side !== order.side;
  if (!orders.some(isOpposite)) return createCause('no-counterparty');

  const left = orders.filter((other, row) => isOpposite(other) && other.energyWh > auction.filledWh[row]!);
  const best = pickBest(
    order,
    left.map((other) => other.limitMicroEurPerKwh),
  );

  // Some rules price each pair by itself.
  const paid = auction.fills.map((fill) =>
    order.side === BID ? fill.buyerPriceMicroEurPerKwh : fill.sellerPriceMicroEurPerKwh,
  );
  const price = paid.length === 0 ? null : (auction.zonePriceMicroEurPerKwh[zone] ?? pickBest(order, paid));
  const missed = explainMissedPrice(order, price, best);
  if (missed !== null) return missed;

  if (best === null) return createCause('used-up');
  if (!isBeyondLimit(order, best)) return { reason: 'not-matched', bestMicroEurPerKwh: best };
  return { reason: 'price', bestMicroEurPerKwh: best, limitMicroEurPerKwh: order.limitMicroEurPerKwh };
}

/** What the step's published prices alone tell about an unfilled order. */
async function explainByPrices({ access }: Queries, step: number, order: StepOrder): Promise<Cause> {
  const { neighbourhood } = tipState(access).member(order.account);
  const own = (await readStepState(access, step)).zonePrices.find(({ zone }) => zone === neighbourhood);
  return explainMissedPrice(order, own?.priceMicroEurPerKwh ?? null, null) ?? createCause(null);
}

/**
 * Finds an order's share of its member's `lines` by running the auction again, because receipts name members, not
 * orders. Null if that run differs from the receipts.
 */
async function replayAuction<L extends Fill>(
  queries: Queries,
  book: StepBook,
  order: StepOrder,
  lines: L[],
): Promise<OrderClearing<L> | null> {
  // The auction left out members who were suspended after ordering. Only the latest suspensions are in the state.
  const state = tipState(queries.access);
  const orders =
    book.orders.length === book.clearing!.orders
      ? book.orders
      : book.orders.filter((other) => mayTrade(other, state.member(other.account), book.step));
  if (orders.length !== book.clearing!.orders) return null;
  if (!orders.includes(order)) return makeOutcome(order.energyWh, [], createCause('suspended'));

  const { inForce, terms } = await runAuction(queries, { ...book, orders });
  const fills = inForce.auction.fills
    .map(({ buyerIndex, sellerIndex, energyWh }) => ({
      of: orders[order.side === BID ? buyerIndex : sellerIndex]!,
      energyWh,
    }))
    .filter((fill) => fill.of.account === order.account);
  if (fills.length !== lines.length || fills.some((fill, i) => fill.energyWh !== lines[i]!.energyWh))
    return null;

  const zone = state.member(order.account).neighbourhood;
  const cause = isTradingClosed(terms)
    ? createCause('trading-closed')
    : explainRest(order, zone, orders, inForce.auction);

  return makeOutcome(
    order.energyWh,
    lines.filter((_, i) => fills[i]!.of === order),
    cause,
  );
}

/** Finds an order's share of `all`, its member's lines of the step, and why the rest was not filled. */
export async function followOrder<L extends Fill>(
  queries: Queries,
  book: StepBook,
  order: StepOrder,
  all: readonly L[],
): Promise<OrderClearing<L>> {
  if (book.cancelled.includes(order)) return makeOutcome(order.energyWh, [], createCause('cancelled'));

  // A light node holds only its own member's orders, so it cannot run the auction.
  const lines = all.filter(({ kind }) => kind === (order.side === BID ? 'auction-purchase' : 'auction-sale'));
  const replayed = queries.access.store.isLight ? null : await replayAuction(queries, book, order, lines);
  if (replayed !== null) return replayed;

  const isOnlyOrder = !book.orders.some((other) => other !== order && other.account === order.account);
  const cause = await explainByPrices(queries, book.step, order);
  if (isOnlyOrder || lines.length === 0) return makeOutcome(order.energyWh, lines, cause);
  return { lines, combined: true, unfilled: null };
}

function followContract(body: TransactionBody, all: Lines): TradeClearing {
  const { buyer, energyWh, priceMicroEurPerKwh } = payloadOf(body, 'contract');
  const line = all.find(
    (sold) =>
      sold.kind === 'contract-sale' &&
      sold.counterparty === accountName(buyer) &&
      sold.energyWh === energyWh &&
      sold.priceMicroEurPerKwh === priceMicroEurPerKwh,
  );
  return makeOutcome(energyWh, line === undefined ? [] : [line], createCause(null));
}

/**
 * Follows an order or contract through clearing and settlement; null for other transactions. Throws HISTORY_NOT_KEPT.
 */
export async function followTrade(
  queries: Queries,
  body: TransactionBody,
  id: string,
): Promise<Trade | null> {
  const kind = kindOf(body);
  if (!TRADING_KINDS.includes(kind)) return null;

  const { step, account } = body;
  const genesis = genesisOf(queries.access);
  const isSettled = step < tipState(queries.access).market().nextToSettle;
  const blocks = await findStepBlocks(queries, step);
  const book = await readStepBook(queries, step);

  const order = findOrder(book, body);
  const side = kind === 'contract' ? ASK : order?.side;
  const open: Trade = {
    side: side === undefined ? null : side === BID ? 'buy' : 'sell',
    deliveryFromMs: deliveryStartMs(genesis, step),
    deliveryUntilMs: deliveryStartMs(genesis, step + 1),
    clearing: null,
    settlement: null,
  };
  if (blocks.length === 0 || book.clearing === null) return open;

  const range = { id: accountName(account), fromStep: step, toStep: step };
  const { lines, readings, totals } = await statementHandlers(queries).prosumer_getStatement(range, {
    access: 'read',
  });

  const follow = (): Promise<TradeClearing> | TradeClearing => {
    if (kind === 'contract') return followContract(body, lines);
    if (order !== undefined) return followOrder(queries, book, order, lines);
    const deposit = lines.filter(({ receiptId }) => receiptId === id);
    return { lines: deposit, combined: false, unfilled: { energyWh: 0, ...createCause('not-revealed') } };
  };

  const settlement = {
    block: describeBlock(blocks.at(-1)!),
    reading: readings[0] ?? null,
    stepNanoEur: totals.amountNanoEur,
  };
  const clearing = { block: describeBlock(blocks[0]!), ...(await follow()) };
  return { ...open, clearing, settlement: isSettled ? settlement : null };
}
