/** Receipts: the results of executing a block, under `receiptsRoot`. */

import { ContainerType, ListBasicType, ListCompositeType, type ValueOf } from '@chainsafe/ssz';
import { StructType } from './batched-roots.ts';
import { extensible, extensibleList } from './extensible.ts';
import { SettledIncentives } from './incentives.ts';
import { PostingReceipt } from './membership.ts';
import { PREDICTION_STEPS } from './prediction-params.ts';
import { Int32, Uint8, Uint16, Uint32, Uint53, Uint64 } from './ssz-basic.ts';
import { PriceRow } from './state.ts';
import { Bytes32, MAX_ACTIONS, MAX_STEP_ENTRIES, MAX_ZONES } from './types.ts';

export const TRADE_KINDS = ['P2P', 'AUCTION', 'GRID_BUY', 'GRID_SELL'] as const;
export type TradeKind = (typeof TRADE_KINDS)[number];

export const Trade = new ContainerType(
  {
    step: Uint32,
    /** Running number of the trade within its step: makes the id unique. */
    sequence: Uint32,
    kind: Uint8,
    seller: Uint32,
    buyer: Uint32,
    energyWh: Uint32,
    /** The seller's price per kWh, before its bonus; the buyer pays this plus the fee. */
    priceMicroEurPerKwh: Int32,
    feeNanoEur: Uint64,
    sellerBonusNanoEur: Uint64,
    buyerBonusNanoEur: Uint64,
    /** Part of the buyer's payment that goes to the fund. */
    penaltyNanoEur: Uint64,
    marketTimeMs: Uint53,
  },
  { typeName: 'Trade' },
);

export const ClearingReceipt = new ContainerType(
  {
    step: Uint32,
    /** The reference price: observed, or forecast where the genesis says so. */
    wholesaleMicroEurPerKwh: Int32,
    /** The oracles' median, or the fallback if there are too few reports. */
    observedMicroEurPerKwh: Int32,
    temperatureCentiC: Int32,
    /** Bit 0: price stale or default; bit 1: temperature stale or default. */
    staleFlags: Uint8,
    tradedWh: Uint53,
    orders: Uint32,
    contracts: Uint32,
    /** Clearing rule, or 255 where the book was too thin for it. */
    rule: Uint8,
    /** Sealed orders that were not revealed. */
    unrevealed: Uint32,
    zonePrices: new ListCompositeType(
      new StructType({ zone: Uint8, priceMicroEurPerKwh: Int32 }, { typeName: 'ZonePrice' }),
      MAX_ZONES,
    ),
  },
  { typeName: 'ClearingReceipt' },
);

export const METERINGS = ['exact', 'substituted', 'catch-up'] as const;

/** Bit of `SettlementLine.flags`: the step had no reading. */
export const SUBSTITUTED = 1;

/** A member's netting and rewards in a step of version 6. None of this money appears in a `Trade`. */
const Sharing = new ContainerType(
  {
    /** Position in `METERINGS`. */
    metering: Uint8,
    /** Bought from and sold to the pool. */
    nettedBoughtWh: Uint32,
    nettedSoldWh: Uint32,
    /** The member's part of the shared energy by the meters alone, as consumer or producer. */
    sharedWh: Uint32,
    /** Agreed energy that the meters of both parties cover. */
    deliveredWh: Uint32,
    /** The part of the purchase from the aggregator that a penalty applies to. */
    avoidableWh: Uint32,
    poolMicroEurPerKwh: Int32,
    /** The aggregator's prices for this member, and that of `correctedWh`. */
    buyMicroEurPerKwh: Int32,
    sellMicroEurPerKwh: Int32,
    correctionMicroEurPerKwh: Int32,
    /** Paid to the network operator on energy from members. */
    chargesNanoEur: Uint64,
    /** Paid from the fund on `deliveredWh` and on a consumer's `sharedWh`. */
    bonusNanoEur: Uint64,
    incentiveNanoEur: Uint64,
    /** Loss protection: received from and paid to trading partners. */
    reliefNanoEur: Uint64,
    reliefPaidNanoEur: Uint64,
    /** Share of the fund's surplus. */
    refundNanoEur: Uint64,
  },
  { typeName: 'Sharing' },
);

export const SettlementLine = extensible(
  {
    step: Uint32,
    member: Uint32,
    importWh: Uint53,
    exportWh: Uint53,
    boughtWh: Uint53,
    soldWh: Uint53,
    /** Import already settled by earlier substitutions, which this reading reverses. */
    correctedWh: Uint53,
    /** Bit 0: no reading, substituted. */
    flags: Uint8,
    p2pSteps: Uint32,
    gridSteps: Uint32,
    bonusBps: Uint16,
    penaltyBps: Uint16,
    /** Reasons for counter changes, as bit flags (docs/protocol.md, section 12). */
    reasons: Uint32,
  },
  {
    sharing: Sharing,
    /** Present only if an announced rate applied to the member. */
    incentives: SettledIncentives,
  },
  { typeName: 'SettlementLine' },
);

/** Comparison of the sum of the members' meters with the feeder meter. */
export const FeederCheck = new StructType(
  {
    step: Uint32,
    feederImportWh: Uint53,
    feederExportWh: Uint53,
    membersImportWh: Uint53,
    membersExportWh: Uint53,
    /** Members whose reading was substituted. */
    substituted: Uint32,
    /** 1: the difference exceeds the tolerance. */
    isOutside: Uint8,
  },
  { typeName: 'FeederCheck' },
);

/** Factors of a prediction, in the order of their list. Before version 7 it ends with `recent`. */
export const FACTOR_NAMES = [
  'region',
  'residents',
  'area',
  'heating',
  'yearBuilt',
  'consumption',
  'own',
  'season',
  'hour',
  'aggregator',
  'share',
  'temperature',
  'demand',
  'recent',
  'orders',
] as const;
export type FactorName = (typeof FACTOR_NAMES)[number];

/** Predicted prices of the coming steps, for the community or for one household. */
export const Prediction = new ContainerType(
  {
    /** The step that was settled. */
    issuedStep: Uint32,
    /** 2^32 - 1: the community. */
    member: Uint32,
    firstTargetStep: Uint32,
    pricesMicroEurPerKwh: new ListBasicType(Int32, PREDICTION_STEPS),
    /** 10 000 minus the measured error at this horizon. */
    confidencesBps: new ListBasicType(Uint16, PREDICTION_STEPS),
    /** In the order of `FACTOR_NAMES`; the community's price factors refer to the first target. */
    factorsBps: new ListBasicType(Uint32, 16),
    inputsRoot: Bytes32,
  },
  { typeName: 'Prediction' },
);

/** The result of a trial clearing of the first target's order book, and the deviations of the settled step. */
const BookOutlook = new ContainerType(
  {
    /** Eligible orders and contracts. */
    entries: Uint32,
    /** Contracts and fills, and their mean price to the buyers, without the charges on shared energy. */
    agreedWh: Uint53,
    agreedMicroEurPerKwh: Int32,
    /** Unfilled energy of bids above the pool price plus a fifth of the other bids', and of asks below it. */
    bidWh: Uint53,
    askWh: Uint53,
    /** Members' demand beyond their agreements in the settled step, and their surplus left for netting. */
    shortWh: Uint53,
    spareWh: Uint53,
    poolMicroEurPerKwh: Int32,
    chargesMicroEurPerKwh: Int32,
  },
  { typeName: 'BookOutlook' },
);

/** All inputs of the community's prediction besides the genesis. Lists are indexed by target. */
export const PredictionInputs = extensible(
  {
    issuedStep: Uint32,
    firstTargetStep: Uint32,
    /** The settled step, as it joins the window, and the energy that members bought in it. */
    settled: PriceRow,
    boughtWh: Uint53,
    /** The newest step with an observation. */
    newestStep: Uint32,
    newestMicroEurPerKwh: Int32,
    newestTemperatureCentiC: Int32,
    /** Mean deviation of recent observations from the baseline, and the last one's deviation from that level. */
    levelMicroEurPerKwh: Int32,
    lastMicroEurPerKwh: Int32,
    usualMicroEurPerKwh: new ListBasicType(Int32, PREDICTION_STEPS),
    /** Bit h: enough oracles have reported on target h already. */
    reportedTargets: Uint32,
    referencesMicroEurPerKwh: new ListBasicType(Int32, PREDICTION_STEPS),
    /** The aggregator's selling prices at these reference prices. */
    askedMicroEurPerKwh: new ListBasicType(Int32, PREDICTION_STEPS),
    /** Baseline share of that price paid by members; then recent deviation and baselines for the settled step. */
    usualShareBps: new ListBasicType(Uint16, PREDICTION_STEPS),
    recentShareBps: Int32,
    usualDemandWh: Uint53,
    usualTemperatureCentiC: Int32,
    /** Mean error of past forecasts by horizon. */
    errorsBps: new ListBasicType(Uint16, PREDICTION_STEPS),
  },
  { book: BookOutlook },
  { typeName: 'PredictionInputs' },
);

export const RegulatorAction = extensible(
  { kind: Uint8, member: Uint32, fromStep: Uint32, untilStep: Uint32, transaction: Bytes32 },
  { posting: PostingReceipt },
  { typeName: 'RegulatorAction' },
);

/** All results of a block, under `receiptsRoot`. Never sent: each node recomputes them by executing the block. */
export const Receipts = new ContainerType(
  {
    trades: new ListCompositeType(Trade, MAX_STEP_ENTRIES),
    clearings: new ListCompositeType(ClearingReceipt, 8),
    settlements: extensibleList(SettlementLine, MAX_STEP_ENTRIES),
    predictions: new ListCompositeType(Prediction, MAX_STEP_ENTRIES),
    feederChecks: new ListCompositeType(FeederCheck, 8),
    actions: extensibleList(RegulatorAction, MAX_ACTIONS),
    /** Steps closed as an outage, as [first, end). */
    emptyRanges: new ListCompositeType(
      new StructType({ first: Uint32, end: Uint32 }, { typeName: 'StepRange' }),
      8,
    ),
    predictionInputs: new ListCompositeType(PredictionInputs, 8),
  },
  { typeName: 'Receipts' },
);

export type Sharing = ValueOf<typeof Sharing>;
export type Trade = ValueOf<typeof Trade>;
export type ClearingReceipt = ValueOf<typeof ClearingReceipt>;
export type Prediction = ValueOf<typeof Prediction>;
export type BookOutlook = ValueOf<typeof BookOutlook>;
export type PredictionInputs = ValueOf<typeof PredictionInputs>;
export type FeederCheck = ValueOf<typeof FeederCheck>;
export type RegulatorAction = ValueOf<typeof RegulatorAction>;
export type SettlementLine = ValueOf<typeof SettlementLine>;
export type Receipts = ValueOf<typeof Receipts>;
