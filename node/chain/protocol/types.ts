/**
 * Every type on the wire, on disk and under a Merkle root. Canonical encoding is SSZ; an object's id is its SSZ root
 * (docs/protocol.md, section 3).
 */

import type { ValueOf } from '@chainsafe/ssz';
import {
  BooleanType,
  ByteListType,
  ByteVectorType,
  ContainerType,
  ListBasicType,
  ListCompositeType,
  UnionType,
} from '@chainsafe/ssz';
import { AuthorityChange, MAX_ORACLES, MAX_REGULATORS } from './authority-types.ts';
import { StructType } from './batched-roots.ts';
import { extensible } from './extensible.ts';
import { AnnouncePayload } from './incentives.ts';
import { LocalTerms } from './local-terms.ts';
import { membershipPayloads } from './membership.ts';
import { PredictionParams } from './prediction-params.ts';
import { Int32, Uint8, Uint16, Uint32, Uint53, Uint64, Uint256 } from './ssz-basic.ts';

/** The newest version that this software implements; `versions.ts` lists all of them. */
export const PROTOCOL_VERSION = 7;

/** Bounds of the v1 lists: consensus, part of every root. */
export const MAX_TRANSACTIONS = 2048;
export const MAX_MEMBERS = 65_536;
export const MAX_MINERS = 1024;
export const MAX_STEP_ENTRIES = 8192;
export const MAX_ZONES = 32;
/** Maximum signatures per transaction: both parties of a contract, or a quorum of regulators. */
export const MAX_SIGNATURES = 4;
/** Open steps kept in the state, in a ring: slot = step mod 64. */
export const STEP_RING = 64;
/** Maximum registrations awaiting the regulator, and maximum scheduled changes. */
export const MAX_REGISTRATIONS = 64;
export const MAX_PENDING = 64;
/** Maximum regulator and policy actions per block: a suspension per member and line, plus all pending changes. */
export const MAX_ACTIONS = 16_384;
/** Import maxima kept per member: 24 hours of the day x 4 weeks. */
export const USAGE_SLOTS = 96;

export const Bytes32 = new ByteVectorType(32);
export const Signature = new ByteVectorType(64);
/** A bit for each of the 720 blocks below a block, the nearest first, from the lowest bit of the first byte on. */
export const Conflicts = new ByteVectorType(90);

// ── Headers ─────────────────────────────────────────────────────────────────────────────────────────────────────────

export const HeaderBody = new ContainerType(
  {
    version: Uint32,
    height: Uint32,
    parent: Bytes32,
    timestampMs: Uint53,
    target: Uint256,
    author: Uint32,
    transactionsRoot: Bytes32,
    receiptsRoot: Bytes32,
    stateRoot: Bytes32,
    minersRoot: Bytes32,
    /** The blocks below this one that the author has signed against, on another branch. */
    conflicts: Conflicts,
  },
  { typeName: 'HeaderBody' },
);
/** Its root is SHA-256(root(body) || nonce): the block id and the proof of work. */
export const Header = new ContainerType({ body: HeaderBody, nonce: Bytes32 }, { typeName: 'Header' });
export const SignedHeader = new ContainerType(
  { header: Header, signature: Signature },
  { typeName: 'SignedHeader' },
);

// ── Members and policy ──────────────────────────────────────────────────────────────────────────────────────────────

export const Member = new StructType(
  {
    key: Bytes32,
    meterKey: Bytes32,
    neighbourhood: Uint8,
    latitudeMicroDeg: Int32,
    longitudeMicroDeg: Int32,
    connectionW: Uint32,
    pvWp: Uint32,
    batteryWh: Uint32,
    heating: Uint8,
    residents: Uint8,
    areaM2: Uint16,
    yearBuilt: Uint16,
    /** 0 active, 1 expelled, 2 left. */
    status: Uint8,
    /** No orders or contracts for steps below this number. */
    suspendedUntilStep: Uint32,
    creditLimitNanoEur: Uint64,
  },
  { typeName: 'Member' },
);

export const Miner = new StructType({ member: Uint32, key: Bytes32 }, { typeName: 'Miner' });
export const Miners = new ListCompositeType(Miner, MAX_MINERS);

export const Tier = new StructType({ threshold: Uint32, factorBps: Uint16 }, { typeName: 'Tier' });

/** The retail price of energy in part of the week, in local time. */
export const TariffBand = new StructType(
  {
    /** Bit 0 Monday .. bit 6 Sunday. */
    weekdays: Uint8,
    fromMinute: Uint16,
    /** Exclusive; at most 1440. */
    untilMinute: Uint16,
    energyMicroEurPerKwh: Uint32,
  },
  { typeName: 'TariffBand' },
);

export const SHARING_KEYS = ['dynamic', 'static', 'static-redistributed'] as const;

/** How energy is shared after metering; from version 6. */
export const SharingTerms = new ContainerType(
  {
    /** Position in `SHARING_KEYS`. */
    key: Uint8,
    /** Static shares by member number; missing members have none. */
    sharesBps: new ListBasicType(Uint16, MAX_STEP_ENTRIES),
    /** Charges per kWh consumed from members, and VAT on these charges. */
    networkMicroEurPerKwh: Uint32,
    leviesMicroEurPerKwh: Uint32,
    vatBps: Uint16,
    /** Limits penalties and losses on undelivered energy to a member's savings so far. */
    lossProtection: new BooleanType(),
    /** The fund refunds its balance above this amount once a day. */
    fundReserveNanoEur: Uint64,
  },
  { typeName: 'SharingTerms' },
);

/** The aggregator's import and export prices, unless it follows the reference price. */
export const Tariff = extensible(
  {
    /** The first band containing a step's start applies. No bands: the reference price and the aggregator's margin. */
    bands: new ListCompositeType(TariffBand, 16),
    /** Network charge and levies per kWh from the aggregator, added to the band price; VAT applies to the total. */
    networkMicroEurPerKwh: Uint32,
    leviesMicroEurPerKwh: Uint32,
    vatBps: Uint16,
    feedInMicroEurPerKwh: Uint32,
    /** Paid to the buyer of energy shared between members, from the fund. */
    sharedMicroEurPerKwh: Uint32,
  },
  { sharing: SharingTerms, local: LocalTerms },
  { typeName: 'Tariff' },
);

export const Policy = new ContainerType(
  {
    /** 0 none, 1 maximise-p2p, 2 maximise-renewables, 3 maximise-community-profit, 4 maximum-chaos. */
    objective: Uint8,
    aggregatorFeeBps: Uint16,
    /** Share of the reference price that a trade across neighbourhoods pays, half on each leg. */
    networkFeeBps: Uint16,
    /** Share of the network fees that the author of the block receives. */
    minerFeeShareBps: Uint16,
    bonusTiers: new ListCompositeType(Tier, 8),
    penaltyTiers: new ListCompositeType(Tier, 8),
    /** Fixed fee per zone between it and the community hub, added to the share above; missing zones: 0. */
    zoneFeeMicroEurPerKwh: new ListBasicType(Uint32, MAX_ZONES),
    tariff: Tariff,
  },
  { typeName: 'Policy' },
);

export const Params = new ContainerType(
  {
    spacingMs: Uint32,
    finalityDepth: Uint32,
    confirmationDepth: Uint32,
    /** 0 off, 1 on: an author waits a third of the recent authors (docs/protocol.md, section 5). */
    authorSpacing: Uint8,
    /** Hashes per second of a miner with hash power 1.0 (advisory, not enforced). */
    hashUnit: Uint32,
    stepMs: Uint32,
    /** Length of a step in the calendar of loads, weather and prices. */
    stepNominalMs: Uint32,
    /** Calendar instant (UTC) at which step 0 begins to deliver. */
    calendarStartMs: Uint53,
    /** Market clock at which step 0 begins to deliver, after the genesis time. */
    firstStepDelayMs: Uint32,
    orderWindowMs: Uint32,
    readingWindowMs: Uint32,
    trueUpMs: Uint53,
    orderQuota: Uint16,
    /** 0 kda, 1 pairwise-midpoint, 2 trade-reduction, 3 mid-market-rate. */
    clearingRule: Uint8,
    /** Contracts per member, side and step. */
    contractQuota: Uint16,
    /** If a side of a step's book has fewer members, the posted mid-market rate replaces the rule; 0 disables this. */
    thinMarketMembers: Uint8,
    sealedOrders: new BooleanType(),
    /** Length of the reveal window at the end of the order window; 0 without sealed orders. */
    revealWindowMs: Uint32,
    /** Amount forfeited for a sealed order that is not revealed. */
    depositNanoEur: Uint64,
    /** Minimum steps between a decree and its effect. */
    timeLockSteps: Uint16,
    /** Maximum difference between the members' sum and the feeder meter, as a share of the larger. */
    feederToleranceBps: Uint16,
    maxBlockBytes: Uint32,
    maxBlockTransactions: Uint16,
    /** Reference price and temperature before any observation was accepted. */
    defaultWholesaleMicroEurPerKwh: Int32,
    defaultTemperatureCentiC: Int32,
    /** Steps after which the default replaces the last accepted observation. */
    observationMaxAgeSteps: Uint16,
    /** Source of the reference price: 0 the oracles' median, 1 the chain's own forecast of it. */
    referencePrice: Uint8,
    prediction: PredictionParams,
  },
  { typeName: 'Params' },
);

export const Genesis = extensible(
  {
    name: new ByteListType(64),
    timeMs: Uint53,
    params: Params,
    policy: Policy,
    members: new ListCompositeType(Member, MAX_MEMBERS),
    miners: Miners,
    regulatorThreshold: Uint8,
    regulators: new ListCompositeType(Bytes32, MAX_REGULATORS),
    oracles: new ListCompositeType(Bytes32, MAX_ORACLES),
    /** Meter of the feeder that serves all members; zero: there is none. */
    feederKey: Bytes32,
    /** Visible grant of the treasury to the community fund. */
    grantNanoEur: Uint64,
  },
  {
    /** The protocol version of block 0; absent in version 5. */
    version: Uint32,
    /** Peers must prove membership; absent: the network is open. */
    membersOnly: new BooleanType(),
  },
  { typeName: 'Genesis' },
);

// ── Transactions ────────────────────────────────────────────────────────────────────────────────────────────────────

export const OrderPayload = new ContainerType(
  { side: Uint8, energyWh: Uint32, limitMicroEurPerKwh: Int32 },
  { typeName: 'OrderPayload' },
);

/** A protocol version and the first step under its rules. */
export const Upgrade = new ContainerType({ version: Uint32, fromStep: Uint32 }, { typeName: 'Upgrade' });

export const PAYLOAD_TYPES = {
  register: new ContainerType({ member: Member }, { typeName: 'RegisterPayload' }),
  admit: new ContainerType({ registration: Bytes32, miner: new BooleanType() }, { typeName: 'AdmitPayload' }),
  suspend: new ContainerType(
    { member: Uint32, untilStep: Uint32, evidence: Bytes32 },
    { typeName: 'SuspendPayload' },
  ),
  expel: new ContainerType({ member: Uint32, evidence: Bytes32 }, { typeName: 'ExpelPayload' }),
  policy: new ContainerType({ policy: Policy, fromStep: Uint32 }, { typeName: 'PolicyPayload' }),
  rotateKey: new ContainerType({ member: Uint32, key: Bytes32 }, { typeName: 'RotateKeyPayload' }),
  observation: new ContainerType(
    { temperatureCentiC: Int32, wholesaleMicroEurPerKwh: Int32 },
    { typeName: 'ObservationPayload' },
  ),
  order: OrderPayload,
  sealedOrder: new ContainerType({ commitment: Bytes32 }, { typeName: 'SealedOrderPayload' }),
  reveal: new ContainerType({ order: OrderPayload, salt: Bytes32 }, { typeName: 'RevealPayload' }),
  cancel: new ContainerType({ orderSequence: Uint16 }, { typeName: 'CancelPayload' }),
  contract: new ContainerType(
    {
      buyer: Uint32,
      energyWh: Uint32,
      priceMicroEurPerKwh: Int32,
      expiryHeight: Uint32,
      buyerSequence: Uint16,
    },
    { typeName: 'ContractPayload' },
  ),
  reading: new ContainerType(
    {
      importRegisterWh: Uint53,
      exportRegisterWh: Uint53,
      telemetryRoot: Bytes32,
      attested: new BooleanType(),
    },
    { typeName: 'ReadingPayload' },
  ),
  evidence: new ContainerType({ first: SignedHeader, second: SignedHeader }, { typeName: 'EvidencePayload' }),
  appeal: new ContainerType({ action: Bytes32, evidence: Bytes32 }, { typeName: 'AppealPayload' }),
  upgrade: Upgrade,
  ...membershipPayloads,
  authority: AuthorityChange,
  announce: AnnouncePayload,
};

/** Kinds in canonical block order: the number is the union's selector. */
export const TRANSACTION_KINDS = [
  'register',
  'admit',
  'suspend',
  'expel',
  'policy',
  'rotateKey',
  'observation',
  'order',
  'sealedOrder',
  'reveal',
  'cancel',
  'contract',
  'reading',
  'evidence',
  'appeal',
  'upgrade',
  'authority',
  'admitWithLimit',
  'amend',
  'post',
  'declare',
  'meter',
  'announce',
] as const;
export type TransactionKind = (typeof TRANSACTION_KINDS)[number];

export const TransactionBody = new ContainerType(
  {
    step: Uint32,
    /** Member, or the oracle's number for observations, or 0 for decrees. */
    account: Uint32,
    /** Below the quota for market kinds; the next decree's number otherwise. */
    sequence: Uint16,
    payload: new UnionType(TRANSACTION_KINDS.map((kind) => PAYLOAD_TYPES[kind])),
  },
  { typeName: 'TransactionBody' },
);
export const Transaction = new ContainerType(
  { body: TransactionBody, signatures: new ListCompositeType(Signature, MAX_SIGNATURES) },
  { typeName: 'Transaction' },
);
export const Transactions = new ListCompositeType(Transaction, MAX_TRANSACTIONS);
export const Block = new ContainerType(
  { signedHeader: SignedHeader, transactions: Transactions },
  { typeName: 'Block' },
);

export type HeaderBody = ValueOf<typeof HeaderBody>;
export type Header = ValueOf<typeof Header>;
export type SignedHeader = ValueOf<typeof SignedHeader>;
export type Member = ValueOf<typeof Member>;
export type Miner = ValueOf<typeof Miner>;
export type Tariff = ValueOf<typeof Tariff>;
export type SharingTerms = ValueOf<typeof SharingTerms>;
export type Upgrade = ValueOf<typeof Upgrade>;
export type Policy = ValueOf<typeof Policy>;
export type Params = ValueOf<typeof Params>;
export type Genesis = ValueOf<typeof Genesis>;
export type OrderPayload = ValueOf<typeof OrderPayload>;
export type Block = ValueOf<typeof Block>;

export type Payloads = { [K in TransactionKind]: ValueOf<(typeof PAYLOAD_TYPES)[K]> };
export type TransactionBody = ValueOf<typeof TransactionBody>;
export type Transaction = ValueOf<typeof Transaction>;
