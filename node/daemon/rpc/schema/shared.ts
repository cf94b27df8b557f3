/** Objects that several namespaces return. */

import * as z from 'zod';
import {
  accountName,
  bps,
  hash,
  hexBytes,
  hexNumber,
  int32,
  ms,
  nanoEur,
  text,
  uint,
  uint32,
} from './common.ts';
import { settledIncentives } from './incentives.ts';
import { postingReceipt } from './membership.ts';

export const TRADE_KIND_NAMES = ['P2P', 'AUCTION', 'GRID_BUY', 'GRID_SELL'] as const;
/** Phases of a step: before its order window, taking orders, delivering, taking readings, due, settled. */
export const STEP_PHASES = ['waiting', 'orders', 'delivery', 'readings', 'settlement', 'settled'] as const;
export type StepPhase = (typeof STEP_PHASES)[number];

export function stepPhase() {
  return z.enum(STEP_PHASES);
}

/** The fields with which a block's header, summary and row in the tree begin. */
export function blockFields() {
  return { height: uint32(), hash: hash(), parent: hash(), author: accountName(), timestampMs: ms() };
}

/** The block that holds a receipt. */
export const placeFields = () => ({ blockHeight: uint32(), blockHash: hash(), final: z.boolean() });

/** A header's fields and id. */
export function header() {
  return z.strictObject({
    ...blockFields(),
    version: uint32(),
    nonce: hash(),
    targetHex: hash(),
    leadingZeros: uint(64),
    transactionsRoot: hash(),
    receiptsRoot: hash(),
    stateRoot: hash(),
    minersRoot: hash(),
    conflicts: hexBytes(),
    signature: hexBytes(),
  });
}

/** A block as lists and subscriptions show it. */
export function blockSummary() {
  return z.strictObject({
    ...blockFields(),
    leadingZeros: uint(64),
    sizeBytes: uint32(),
    transactionCount: uint32(),
    tradeCount: uint32(),
    /** Sum of the block's trades. */
    tradedWh: uint(),
  });
}

type Json = string | number | boolean | null | Json[] | { [key: string]: Json };

/** Any JSON value whose integers JavaScript represents exactly. */
export function json(): z.ZodType<Json> {
  const value: z.ZodType<Json> = z.lazy(() =>
    z.union([z.string(), z.int(), z.boolean(), z.null(), z.array(value), z.record(z.string(), value)]),
  );
  return value;
}

export function transaction() {
  return z.strictObject({
    id: hash(),
    kind: text(40),
    step: uint32(),
    account: accountName(),
    parties: z
      .array(accountName())
      .describe(
        'the accounts that signed, a seller before its buyer; empty for a regulator, oracle or newcomer',
      ),
    sequence: uint(0xffff),
    payload: z
      .record(z.string(), json())
      .describe("depends on the kind; see the reference's transaction payloads"),
    signatures: z.array(hexBytes()),
    sizeBytes: uint32(),
  });
}

export function tradeReceipt() {
  return z.strictObject({
    id: hash(),
    step: uint32(),
    sequence: uint32(),
    kind: z.enum(TRADE_KIND_NAMES),
    seller: accountName(),
    buyer: accountName(),
    energyWh: uint32(),
    priceMicroEurPerKwh: int32().describe('seller price per kWh, before bonus'),
    feeNanoEur: nanoEur().describe('paid by the buyer on top of the price'),
    sellerBonusNanoEur: nanoEur(),
    buyerBonusNanoEur: nanoEur(),
    penaltyNanoEur: nanoEur(),
    marketTimeMs: ms(),
  });
}

/** A trade with the block that holds its receipt. */
export function trade() {
  return tradeReceipt().extend({ blockHash: hash(), blockHeight: uint32(), final: z.boolean() });
}

export function zonePrices() {
  return z.array(z.strictObject({ zone: uint(255), priceMicroEurPerKwh: int32() }));
}

/** The feeder's meter compared with the sum of the members' meters. */
export function feederCheck() {
  return z.strictObject({
    step: uint32(),
    feederImportWh: uint(),
    feederExportWh: uint(),
    membersImportWh: uint(),
    membersExportWh: uint(),
    substituted: uint32().describe('members with missing readings'),
    outside: z.boolean().describe('the difference exceeds the tolerance'),
  });
}

/** The rules of the auction, and the posted rate of a book that was too thin for them. */
export const CLEARING_RULES = [
  'kda',
  'pairwise-midpoint',
  'trade-reduction',
  'mid-market-rate',
  'posted-rate',
] as const;

/** A member's netting and rewards in a step of protocol 6. None of this money appears in a trade. */
export function sharing() {
  return z.strictObject({
    metering: z.enum(['exact', 'substituted', 'catch-up']),
    nettedBoughtWh: uint32().describe('bought from the pool'),
    nettedSoldWh: uint32().describe('sold to the pool'),
    sharedWh: uint32().describe("the member's part of the shared energy, as consumer or producer"),
    deliveredWh: uint32().describe("agreed energy that both parties' meters cover"),
    avoidableWh: uint32().describe('purchases from the grid that a penalty applies to'),
    poolMicroEurPerKwh: int32(),
    buyMicroEurPerKwh: int32().describe("the grid's price for imports"),
    sellMicroEurPerKwh: int32().describe("the grid's price for exports"),
    correctionMicroEurPerKwh: int32().describe('refund price of correctedWh'),
    chargesNanoEur: nanoEur().describe('paid to the network operator on energy from members'),
    bonusNanoEur: nanoEur(),
    incentiveNanoEur: nanoEur(),
    reliefNanoEur: nanoEur().describe('loss protection received from trading partners'),
    reliefPaidNanoEur: nanoEur().describe('loss protection paid to trading partners'),
    refundNanoEur: nanoEur().describe("share of the fund's surplus"),
  });
}

/** All receipts of a block. */
export function receipts() {
  return z.strictObject({
    trades: z.array(tradeReceipt()),
    clearings: z.array(
      z.strictObject({
        step: uint32(),
        wholesaleMicroEurPerKwh: int32().describe('the reference price'),
        observedMicroEurPerKwh: int32().describe('as reported by the oracles'),
        temperatureCentiC: int32(),
        wholesaleStale: z.boolean(),
        temperatureStale: z.boolean(),
        tradedWh: uint(),
        orders: uint32(),
        contracts: uint32(),
        rule: z.enum(CLEARING_RULES),
        unrevealed: uint32().describe('sealed orders that lost their deposit'),
        zonePrices: zonePrices(),
      }),
    ),
    settlements: z.array(
      z.strictObject({
        step: uint32(),
        member: accountName(),
        importWh: uint(),
        exportWh: uint(),
        boughtWh: uint(),
        soldWh: uint(),
        correctedWh: uint(),
        substituted: z.boolean(),
        p2pSteps: uint32(),
        gridSteps: uint32(),
        bonusBps: bps(),
        penaltyBps: bps(),
        reasons: z.array(text(40)).describe('reason for the counter update'),
        sharing: sharing().optional().describe('absent in steps of protocol 5'),
        incentives: settledIncentives(),
      }),
    ),
    predictions: z.array(
      z.strictObject({
        issuedStep: uint32().describe('the step that was settled'),
        member: accountName().describe('no account: the community'),
        firstTargetStep: uint32(),
        pricesMicroEurPerKwh: z.array(int32()).describe('by target step'),
        confidencesBps: z.array(bps()),
        factorsBps: z.array(uint32()).describe('in the order of docs/protocol.md, section 11.2'),
        inputsRoot: hash(),
      }),
    ),
    predictionInputs: uint(8).describe('settled steps with prediction inputs in this block; see audit_list'),
    feederChecks: z.array(feederCheck()),
    actions: z.array(
      z.strictObject({
        kind: text(40),
        member: accountName(),
        fromStep: uint32(),
        untilStep: uint32(),
        bodyRoot: hash().describe('originating transaction; zero: automatic policy action'),
        posting: postingReceipt().optional(),
      }),
    ),
    emptyRanges: z.array(z.strictObject({ firstStep: uint32(), endStep: uint32() })),
  });
}

/** A reorganisation that this node saw. */
export function reorganisation() {
  return z.strictObject({
    atMs: ms(),
    depth: uint32().describe('disconnected blocks'),
    forkHeight: uint32(),
    forkHash: hash(),
    oldHeight: uint32(),
    oldHash: hash(),
    newHeight: uint32(),
    newHash: hash(),
  });
}

/** A block that a reorganisation removed from this node's chain. */
export function orphanedBlock() {
  return z.strictObject({
    height: uint32(),
    hash: hash(),
    author: accountName(),
    transactionCount: uint32().describe("on a light node, only its member's"),
    transactions: z
      .array(hash())
      .describe('at most 1000 ids for a race of one block, and otherwise 8000 in all'),
  });
}

/** Energy by tier. */
export function tiersWh() {
  return z.strictObject({ p2pWh: uint(), auctionWh: uint(), gridBuyWh: uint(), gridSellWh: uint() });
}

/** Cumulative work. */
export function work() {
  return hexNumber();
}
