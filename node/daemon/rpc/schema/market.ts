import * as z from 'zod';
import {
  accountName,
  accountParam,
  asOf,
  cursorParam,
  hash,
  hashParam,
  int32,
  limitParam,
  ms,
  orderParam,
  uint,
  uint32,
} from './common.ts';
import { method, signingMethod } from './method.ts';
import { outcome } from './outcome.ts';
import { proof, SAMPLE_PROOF } from './proof.ts';
import { SAMPLE_AS_OF, SAMPLE_ID, SAMPLE_TRADE } from './samples.ts';
import { feederCheck, stepPhase, TRADE_KIND_NAMES, tiersWh, trade, zonePrices } from './shared.ts';
import { TRANSACTION_STATUSES } from './timeline.ts';

/** A step as `market_getStep` and the topic `newStep` show it. */
export function stepState() {
  return z.strictObject({
    step: uint32(),
    phase: stepPhase(),
    calendarMs: ms().describe('calendar time used for loads, weather and prices'),
    ordersFromMs: ms().describe('market clock: the order window, up to deliveryFromMs'),
    deliveryFromMs: ms(),
    deliveryUntilMs: ms(),
    readingsUntilMs: ms(),
    cleared: z.boolean(),
    settled: z.boolean(),
    orders: uint32(),
    trades: uint32(),
    energy: tiersWh(),
    outcome: outcome().optional().describe('absent until the step is settled, and for an outage'),
    settlementBlockHash: hash().optional().describe('the block with the settlement lines'),
    wholesaleMicroEurPerKwh: int32().nullable(),
    temperatureCentiC: int32().nullable(),
    isObserved: z
      .boolean()
      .nullable()
      .describe('false: too few oracles reported, so earlier values apply; null: not cleared yet'),
    zonePrices: zonePrices(),
    feederCheck: feederCheck().nullable().describe('null: not settled yet, or no feeder reading'),
  });
}

export const SAMPLE_STEP = {
  step: 3,
  phase: 'delivery' as const,
  calendarMs: 1_723_716_000_000,
  ordersFromMs: 1_723_712_456_000,
  deliveryFromMs: 1_723_712_480_000,
  deliveryUntilMs: 1_723_712_492_000,
  readingsUntilMs: 1_723_712_504_000,
  cleared: true,
  settled: false,
  orders: 9,
  trades: 4,
  energy: { p2pWh: 0, auctionWh: 2300, gridBuyWh: 0, gridSellWh: 0 },
  wholesaleMicroEurPerKwh: 118_400,
  temperatureCentiC: 2650,
  isObserved: true,
  zonePrices: [{ zone: 0, priceMicroEurPerKwh: 142_500 }],
  feederCheck: null,
};

function levels() {
  return z.array(z.strictObject({ priceMicroEurPerKwh: int32(), energyWh: uint(), orders: uint32() }));
}

const ORDER_STATES = [
  'pending',
  'sealed',
  'open',
  'cancel-requested',
  'cancelled',
  'clearing',
  'filled',
  'partly-filled',
  'unfilled',
  'closed',
  'expired',
  'dropped',
] as const;

export function memberOrder() {
  return z.strictObject({
    id: hash().describe('of the order, or of its commitment'),
    step: uint32(),
    sequence: uint(0xffff),
    side: z
      .enum(['buy', 'sell'])
      .nullable()
      .describe("null, as are energy and limit: sealed, and shown only with the token of the member's node"),
    energyWh: uint32().nullable(),
    limitMicroEurPerKwh: int32().nullable(),
    state: z
      .enum(ORDER_STATES)
      .describe(
        "clearing: it awaits its auction; closed: its step takes no more orders, and this node cannot know the order's fill",
      ),
    filledWh: uint32().nullable().describe('null: not cleared, or not known'),
    priceMicroEurPerKwh: int32().nullable().describe('mean price of its fills'),
    canCancel: z.boolean(),
    note: z.string().nullable().describe('why it was dropped, or that its cancellation came too late'),
  });
}

function stepTariff() {
  return z
    .strictObject({ buyMicroEurPerKwh: int32(), sellMicroEurPerKwh: int32() })
    .describe("the grid's prices in that step, at the newest wholesale price; a worse limit can lose money");
}

const ENERGY_LIMIT = 0xffff_ffff;

export const marketMethods = {
  market_getStep: method({
    summary: "Get a step's windows, phase, prices and energy (default: the current delivery step)",
    access: 'read',
    light: true,
    params: () => z.strictObject({ step: uint32().optional() }),
    result: () => stepState().extend({ asOf: asOf() }),
    example: () => ({ params: { step: 3 }, result: { ...SAMPLE_STEP, asOf: SAMPLE_AS_OF } }),
  }),
  market_getOrderBook: method({
    summary: "Get a step's orders by price (default: the next step to clear)",
    access: 'read',
    light: false,
    params: () =>
      z.strictObject({
        step: uint32().optional(),
        depth: limitParam().describe('price levels per side, best first'),
      }),
    result: () =>
      z.strictObject({
        step: uint32(),
        bids: levels(),
        asks: levels(),
        unavailable: z
          .string()
          .optional()
          .describe("cause and remedy, if the book is empty because this node lacks the step's blocks"),
        asOf: asOf(),
      }),
    example: () => ({
      params: { step: 4 },
      result: {
        step: 4,
        bids: [{ priceMicroEurPerKwh: 180_000, energyWh: 750, orders: 1 }],
        asks: [{ priceMicroEurPerKwh: 120_000, energyWh: 1200, orders: 2 }],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  market_getTariff: method({
    summary: "Get the grid's prices for the next step to clear, at the newest wholesale price",
    access: 'read',
    light: true,
    result: () =>
      z.strictObject({
        step: uint32(),
        buyMicroEurPerKwh: int32().describe('what a member pays the grid'),
        sellMicroEurPerKwh: int32().describe('what the grid pays a member'),
        asOf: asOf(),
      }),
    example: () => ({
      params: {},
      result: { step: 4, buyMicroEurPerKwh: 115_500, sellMicroEurPerKwh: 104_500, asOf: SAMPLE_AS_OF },
    }),
  }),
  market_listOpenSteps: method({
    summary: 'List the steps for which this node takes orders now, earliest first',
    access: 'read',
    light: true,
    result: () =>
      z.strictObject({
        items: z.array(z.strictObject({ step: uint32(), calendarMs: ms(), tariff: stepTariff() })),
        isSealed: z.boolean().describe('orders are sealed, so a step closes early for their reveal'),
        asOf: asOf(),
      }),
    example: () => ({
      params: {},
      result: {
        items: [
          {
            step: 4,
            calendarMs: 1_723_719_600_000,
            tariff: { buyMicroEurPerKwh: 115_500, sellMicroEurPerKwh: 104_500 },
          },
        ],
        isSealed: false,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  market_submitOrder: signingMethod({
    summary: "Sign an order with the node's member key and broadcast it",
    access: 'member',
    light: true,
    params: () =>
      z.strictObject({
        side: z.enum(['buy', 'sell']),
        energyWh: z.int().min(1).max(ENERGY_LIMIT),
        limitMicroEurPerKwh: int32(),
        step: uint32().optional().describe('default: the latest open step that can accept the order'),
      }),
    result: () =>
      z.strictObject({
        id: hash(),
        status: z.enum(TRANSACTION_STATUSES),
        step: uint32(),
        account: accountName(),
        sequence: uint(0xffff),
        tariff: stepTariff().optional(),
        isEarly: z.boolean().optional().describe('the step is not open yet, and the order waits until it is'),
        warnings: z.array(z.string()).optional().describe('why it may not trade, or may lose; absent: none'),
      }),
    example: () => ({
      params: { side: 'buy' as const, energyWh: 750, limitMicroEurPerKwh: 180_000, step: 4 },
      result: { id: SAMPLE_ID, status: 'pending' as const, step: 4, account: 'p-0003', sequence: 0 },
    }),
  }),
  market_cancelOrder: signingMethod({
    summary: "Withdraw a pending, mined or sealed order of the node's member, until its step's orders close",
    access: 'member',
    light: true,
    params: () =>
      z.strictObject({ id: hashParam().describe('as returned by market_submitOrder or market_listOrders') }),
    result: () =>
      z.strictObject({
        id: hash().describe('of the cancellation'),
        status: z.enum(TRANSACTION_STATUSES).describe('the order stands while its cancellation is pending'),
        orderId: hash(),
        step: uint32(),
        warnings: z.array(z.string()).describe('why it may come too late'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { id: SAMPLE_ID },
      result: {
        id: SAMPLE_ID,
        status: 'pending' as const,
        orderId: SAMPLE_ID,
        step: 4,
        warnings: [],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  market_listOrders: method({
    summary: "List a member's orders with their state, fill and price, latest step first",
    access: 'read',
    light: true,
    callsPerMinute: 240,
    params: () =>
      z.strictObject({
        member: accountParam().optional().describe("default: the node's member"),
        step: uint32()
          .optional()
          .describe("default: the latest 24 steps, and older ones with orders in the node's outbox"),
        limit: limitParam(),
        placedBy: z
          .enum(['owner', 'agent'])
          .optional()
          .describe("default: both; agent: sequence 0, unless the node's outbox knows it as a client's"),
      }),
    result: () => z.strictObject({ member: accountName(), items: z.array(memberOrder()), asOf: asOf() }),
    example: () => ({
      params: { step: 3 },
      result: {
        member: 'p-0003',
        items: [
          {
            id: SAMPLE_ID,
            step: 3,
            sequence: 1,
            side: 'buy' as const,
            energyWh: 750,
            limitMicroEurPerKwh: 180_000,
            state: 'filled' as const,
            filledWh: 750,
            priceMicroEurPerKwh: 142_500,
            canCancel: false,
            note: null,
          },
        ],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  market_listTrades: method({
    summary: 'List main-chain trades, newest first by default',
    access: 'read',
    light: true,
    params: () =>
      z.strictObject({
        step: uint32().optional(),
        kind: z.enum(TRADE_KIND_NAMES).optional(),
        member: accountParam().optional().describe('seller or buyer'),
        limit: limitParam(),
        cursor: cursorParam(),
        order: orderParam(),
      }),
    result: () =>
      z.strictObject({ items: z.array(trade()), nextCursor: z.string().nullable(), asOf: asOf() }),
    example: () => ({
      params: { step: 3, limit: 1 },
      result: { items: [SAMPLE_TRADE], nextCursor: null, asOf: SAMPLE_AS_OF },
    }),
  }),
  market_getCertificate: method({
    summary: "Get the certificate of a step's kda auction result, with proofs of its inputs",
    access: 'read',
    light: false,
    params: () =>
      z.strictObject({
        step: uint32()
          .optional()
          .describe('default: the latest cleared step; available until the next one clears'),
      }),
    result: () =>
      z.strictObject({
        step: uint32(),
        orders: z
          .array(z.strictObject({ member: accountName(), sequence: uint32(), filledWh: uint() }))
          .describe('all participating orders'),
        tradedWh: uint(),
        hubPriceMicroEurPerKwh: z.int().nullable().describe('null: a side of the book was empty'),
        zones: z.array(
          z.strictObject({
            priceMicroEurPerKwh: z.int().nullable(),
            netImportWh: z.int().describe('bought minus sold'),
            lowMicroEurPerKwh: z.int().nullable().describe('highest accepted ask or rejected bid'),
            highMicroEurPerKwh: z.int().nullable().describe('lowest accepted bid or rejected ask'),
          }),
        ),
        proofs: z
          .array(proof())
          .describe('clearing receipt, trades in its block, and the resulting book, members and policy'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { step: 3 },
      result: {
        step: 3,
        orders: [{ member: 'p-0003', sequence: 0, filledWh: 750 }],
        tradedWh: 750,
        hubPriceMicroEurPerKwh: 142_500,
        zones: [
          {
            priceMicroEurPerKwh: 142_500,
            netImportWh: 0,
            lowMicroEurPerKwh: 105_000,
            highMicroEurPerKwh: 180_000,
          },
        ],
        proofs: [SAMPLE_PROOF],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
