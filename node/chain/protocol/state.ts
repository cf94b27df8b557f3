/** The state of the ledger, under `stateRoot`. Written through `state-store.ts` only. */

import type { ValueOf } from '@chainsafe/ssz';
import {
  ContainerType,
  ListBasicType,
  ListCompositeType,
  VectorBasicType,
  VectorCompositeType,
} from '@chainsafe/ssz';
import { Authorities, MAX_ORACLES } from './authority-types.ts';
import { StructType } from './batched-roots.ts';
import { extensible } from './extensible.ts';
import { IncentiveState } from './incentives.ts';
import { MeterRecord, PostingState } from './membership.ts';
import { FORECAST_RING, MAX_PRICE_ROWS, PREDICTION_STEPS } from './prediction-params.ts';
import { Int32, Uint8, Uint16, Uint32, Uint53, Uint64 } from './ssz-basic.ts';
import {
  Bytes32,
  MAX_MEMBERS,
  MAX_MINERS,
  MAX_PENDING,
  MAX_REGISTRATIONS,
  MAX_STEP_ENTRIES,
  Member,
  Miners,
  Policy,
  STEP_RING,
  Upgrade,
  USAGE_SLOTS,
} from './types.ts';

/** Number of distinct authors whose blocks must have had room for reveals before a sealed-order step clears. */
export const REVEAL_AUTHORS = 3;

/** Balance is credit minus debit; both only grow. */
export const Balance = new StructType(
  { creditNanoEur: Uint64, debitNanoEur: Uint64 },
  { typeName: 'Balance' },
);

export const Account = new StructType(
  {
    creditNanoEur: Uint64,
    debitNanoEur: Uint64,
    /** Steps with a trade between members. */
    p2pSteps: Uint32,
    /** Steps with a purchase from the aggregator. */
    gridSteps: Uint32,
    bonusBps: Uint16,
    penaltyBps: Uint16,
    /** Consecutive broken agreements. */
    brokenSteps: Uint8,
    /** Registers up to which energy has been settled, and the energy settled by substitution since then. */
    importRegisterWh: Uint53,
    exportRegisterWh: Uint53,
    substitutedWh: Uint53,
    /** First step that no reading has settled yet. */
    nextMeteredStep: Uint32,
    /** Worst prices since then, at which unmetered energy settles: never in the owner's favour. */
    worstBuyMicroEurPerKwh: Int32,
    worstSellMicroEurPerKwh: Int32,
    worstRefundMicroEurPerKwh: Int32,
    /** The household's price factor on top of the community price and its genesis factors, and its error. */
    ownFactorBps: Uint16,
    ownErrorBps: Uint16,
  },
  { typeName: 'Account' },
);

export const OrderEntry = new StructType(
  { account: Uint32, sequence: Uint16, side: Uint8, energyWh: Uint32, limitMicroEurPerKwh: Int32 },
  { typeName: 'OrderEntry' },
);
export const ObservationEntry = new StructType(
  { oracle: Uint8, temperatureCentiC: Int32, wholesaleMicroEurPerKwh: Int32 },
  { typeName: 'ObservationEntry' },
);
export const ReadingEntry = new StructType(
  { account: Uint32, importRegisterWh: Uint53, exportRegisterWh: Uint53 },
  { typeName: 'ReadingEntry' },
);
/** A contract on chain, before delivery. */
export const ContractEntry = new StructType(
  {
    seller: Uint32,
    /** The contract's sequence numbers for the seller and the buyer. */
    sequence: Uint16,
    buyer: Uint32,
    buyerSequence: Uint16,
    energyWh: Uint32,
    /** The seller's price; the buyer pays this plus the fee, which was fixed at inclusion. */
    priceMicroEurPerKwh: Int32,
    feeMicroEurPerKwh: Uint32,
  },
  { typeName: 'ContractEntry' },
);
/** A sealed order that was not revealed yet. */
export const SealedEntry = new StructType(
  { account: Uint32, sequence: Uint16, commitment: Bytes32 },
  { typeName: 'SealedEntry' },
);
/** A member's agreed trades with other members in a step. */
export const Position = new StructType(
  {
    account: Uint32,
    boughtWh: Uint53,
    soldWh: Uint53,
    /** Net cost of its purchases: prices, fees and remainders minus bonuses; one of the two fields is 0. */
    paidNanoEur: Uint64,
    returnedNanoEur: Uint64,
  },
  { typeName: 'Position' },
);

export const StepBook = new ContainerType(
  {
    step: Uint32,
    /** Running number for trade ids. */
    trades: Uint32,
    /** The reference price and the observed price; -2^31 before the step is cleared. */
    wholesaleMicroEurPerKwh: Int32,
    observedMicroEurPerKwh: Int32,
    temperatureCentiC: Int32,
    orders: new ListCompositeType(OrderEntry, MAX_STEP_ENTRIES),
    observations: new ListCompositeType(ObservationEntry, MAX_ORACLES),
    readings: new ListCompositeType(ReadingEntry, MAX_STEP_ENTRIES),
    positions: new ListCompositeType(Position, MAX_STEP_ENTRIES),
    contracts: new ListCompositeType(ContractEntry, MAX_STEP_ENTRIES),
    sealed: new ListCompositeType(SealedEntry, MAX_STEP_ENTRIES),
    /** The first distinct authors of blocks that could hold reveals. */
    revealAuthors: new ListBasicType(Uint32, REVEAL_AUTHORS),
  },
  { typeName: 'StepBook' },
);

/** A household that asked to join. */
export const Registration = new ContainerType(
  { id: Bytes32, step: Uint32, member: Member },
  { typeName: 'Registration' },
);
/** A policy change scheduled for a later step. */
export const PendingPolicy = new ContainerType(
  { fromStep: Uint32, policy: Policy },
  { typeName: 'PendingPolicy' },
);
export const PendingChange = new StructType(
  {
    fromStep: Uint32,
    /** A value of `CHANGE`. */
    kind: Uint8,
    member: Uint32,
    /** The new key; zero for an expulsion. */
    key: Bytes32,
    /** Id of the transaction that ordered it. */
    transaction: Bytes32,
  },
  { typeName: 'PendingChange' },
);

/** Maximum offences recorded per miner; more would add no information. */
export const MAX_OFFENCES_PER_MINER = 8;
/** A proven equivocation: two blocks by one author on the same parent. */
export const Offence = new StructType({ author: Uint32, parent: Bytes32 }, { typeName: 'Offence' });

/** Scalars of the market that are not part of one step. */
export const MarketScalars = new StructType(
  {
    nextToClear: Uint32,
    nextToSettle: Uint32,
    wholesaleMicroEurPerKwh: Int32,
    /** Step of the last accepted observation plus 1; 0: none yet. */
    wholesaleStepPlus1: Uint32,
    temperatureCentiC: Int32,
    temperatureStepPlus1: Uint32,
    adminSequence: Uint16,
    /** The feeder's registers of its last reading, and the step after it. */
    feederImportRegisterWh: Uint53,
    feederExportRegisterWh: Uint53,
    feederNextStep: Uint32,
  },
  { typeName: 'MarketScalars' },
);

/** The price prediction's record of a settled step. */
export const PriceRow = new StructType(
  {
    /** 0: the row is empty. */
    stepPlus1: Uint32,
    observedMicroEurPerKwh: Int32,
    temperatureCentiC: Int32,
    /** Price per kWh paid by buying members. */
    priceMicroEurPerKwh: Int32,
    /** That price as a share of the aggregator's selling price; 0: none. */
    shareBps: Uint16,
    /** Import of all settled members. */
    demandWh: Uint53,
  },
  { typeName: 'PriceRow' },
);

/** History and measured errors of the price prediction (docs/protocol.md, section 11.2). */
export const PredictionState = new ContainerType(
  {
    /** A ring over past steps. */
    rows: new ListCompositeType(PriceRow, MAX_PRICE_ROWS),
    /** Ring of forecasts whose targets are not yet settled: the first target plus 1, and the prices. */
    firstTargetsPlus1: new VectorBasicType(Uint32, FORECAST_RING),
    pricesMicroEurPerKwh: new VectorBasicType(Int32, FORECAST_RING * PREDICTION_STEPS),
    /** Mean error of past forecasts by horizon. */
    errorsBps: new VectorBasicType(Uint16, PREDICTION_STEPS),
    /** The newest forecast of the reference price. */
    referenceFromPlus1: Uint32,
    referencesMicroEurPerKwh: new VectorBasicType(Int32, PREDICTION_STEPS),
  },
  { typeName: 'PredictionState' },
);

export const VersionSchedule = new ContainerType(
  { activated: new ListCompositeType(Upgrade, 64), pending: new ListCompositeType(Upgrade, 1) },
  { typeName: 'VersionSchedule' },
);
/** The schedule of a version 5 state. */
export const NO_UPGRADES: Readonly<VersionSchedule> = { activated: [], pending: [] };

/** A cleared contract or auction fill; the buyer's price includes fees. */
const Agreement = new StructType(
  {
    seller: Uint32,
    buyer: Uint32,
    energyWh: Uint32,
    sellerMicroEurPerKwh: Int32,
    buyerMicroEurPerKwh: Int32,
  },
  { typeName: 'Agreement' },
);
const Offer = new StructType({ seller: Uint32, energyWh: Uint32 }, { typeName: 'Offer' });

/** The terms of a step as they were at clearing, kept until it settles. */
export const ClearedStep = new ContainerType(
  {
    step: Uint32,
    policy: Policy,
    /** Members that no longer take part. */
    departed: new ListBasicType(Uint32, MAX_STEP_ENTRIES),
    agreements: new ListCompositeType(Agreement, MAX_STEP_ENTRIES),
    /** By seller, unmatched asks that were cheaper than the aggregator. */
    offers: new ListCompositeType(Offer, MAX_STEP_ENTRIES),
  },
  { typeName: 'ClearedStep' },
);

/** State added by version 6; its optional field holds the additions of version 7. */
export const StateExtension = extensible(
  {
    schedule: VersionSchedule,
    clearedSteps: new ListCompositeType(ClearedStep, STEP_RING),
    /** Total saving against stand-alone by member; credit or debit is 0. */
    savings: new ListCompositeType(Balance, MAX_MEMBERS),
    authorities: Authorities,
    postings: PostingState,
    /** At most one per member. */
    meters: new ListCompositeType(MeterRecord, MAX_MEMBERS),
    /** Two per member: the least step of its next `declare` and of its next `meter`. Missing entries are 0. */
    nextOwnSteps: new ListBasicType(Uint32, 2 * MAX_MEMBERS),
  },
  { incentives: IncentiveState },
  { typeName: 'StateExtension' },
);

export const SYSTEM_ACCOUNT_COUNT = 4;

export const State = extensible(
  {
    genesisRoot: Bytes32,
    market: MarketScalars,
    members: new ListCompositeType(Member, MAX_MEMBERS),
    accounts: new ListCompositeType(Account, MAX_MEMBERS),
    /** Per member, the worst-case cost of open orders and contracts; packed because every order changes it. */
    reservedNanoEur: new ListBasicType(Uint64, MAX_MEMBERS),
    systemBalances: new VectorCompositeType(Balance, SYSTEM_ACCOUNT_COUNT),
    steps: new VectorCompositeType(StepBook, STEP_RING),
    /** Per member and hour of the day, the largest import of each of the last four weeks: [member][week][hour]. */
    usageWh: new ListBasicType(Uint32, MAX_MEMBERS * USAGE_SLOTS),
    miners: Miners,
    policy: Policy,
    registrations: new ListCompositeType(Registration, MAX_REGISTRATIONS),
    pendingPolicies: new ListCompositeType(PendingPolicy, MAX_PENDING),
    pendingChanges: new ListCompositeType(PendingChange, MAX_PENDING),
    prediction: PredictionState,
    offences: new ListCompositeType(Offence, MAX_MINERS * MAX_OFFENCES_PER_MINER),
  },
  { extension: StateExtension },
  { typeName: 'State' },
);

/** For views and paths only: the state with every optional field, of which a tree may lack some. */
export const FullState = new ContainerType(
  { ...State.fields, extension: StateExtension.extended },
  { typeName: 'State' },
);

export type VersionSchedule = ValueOf<typeof VersionSchedule>;
export type Agreement = ValueOf<typeof Agreement>;
export type ClearedStep = ValueOf<typeof ClearedStep>;
export type Balance = ValueOf<typeof Balance>;
export type Account = ValueOf<typeof Account>;
export type OrderEntry = ValueOf<typeof OrderEntry>;
export type ObservationEntry = ValueOf<typeof ObservationEntry>;
export type ReadingEntry = ValueOf<typeof ReadingEntry>;
export type Position = ValueOf<typeof Position>;
export type ContractEntry = ValueOf<typeof ContractEntry>;
export type SealedEntry = ValueOf<typeof SealedEntry>;
export type StepBook = ValueOf<typeof StepBook>;
export type Registration = ValueOf<typeof Registration>;
export type PendingPolicy = ValueOf<typeof PendingPolicy>;
export type PendingChange = ValueOf<typeof PendingChange>;
export type Offence = ValueOf<typeof Offence>;
export type PriceRow = ValueOf<typeof PriceRow>;
export type PredictionState = ValueOf<typeof PredictionState>;
export type MarketScalars = ValueOf<typeof MarketScalars>;
