/** The SSZ types that the observer needs: sections 1, 3 and 15 of the protocol. */
import * as ssz from '@chainsafe/ssz';

const [Uint8, Uint16, Uint32, Uint53] = [1, 2, 4, 8].map((bytes) => new ssz.UintNumberType(bytes));
const [Uint64, Uint256] = [8, 32].map((bytes) => new ssz.UintBigintType(bytes));
const [Bytes3, Bytes32, Bytes64, Bytes90] = [3, 32, 64, 90].map((bytes) => new ssz.ByteVectorType(bytes));
const Bool = new ssz.BooleanType();

/** SSZ has no signed numbers, so an Int32 is stored with an offset. JSON shows it without. */
export const encodeInt32 = (value) => value + 2 ** 31;
const Int32 = Object.assign(new ssz.UintNumberType(4), { fromJson: (text) => encodeInt32(Number(text)) });

const Container = (fields) => new ssz.ContainerType(fields);
const ByteList = (limit) => new ssz.ByteListType(limit);
const List = (type, limit) =>
  type.isBasic ? new ssz.ListBasicType(type, limit) : new ssz.ListCompositeType(type, limit);

// Headers

const HeaderBody = Container({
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
  conflicts: Bytes90,
});
export const Header = Container({ body: HeaderBody, nonce: Bytes32 });
const SignedHeader = Container({ header: Header, signature: Bytes64 });

// Transactions

export const ORDER_KIND = 7;
const Order = Container({ side: Uint8, energyWh: Uint32, limitMicroEurPerKwh: Int32 });

/** The other kinds stay opaque bytes. They decode, but their ids and signatures need their real types. */
const payloads = Array(23)
  .fill(ByteList(2 ** 20))
  .with(ORDER_KIND, Order);

export const TransactionBody = Container({
  step: Uint32,
  account: Uint32,
  sequence: Uint16,
  payload: new ssz.UnionType(payloads),
});
export const Transaction = Container({ body: TransactionBody, signatures: List(Bytes64, 4) });

// Messages

const Block = Container({ signedHeader: SignedHeader, transactions: List(Transaction, 2048) });

export const Batch = List(Transaction, 256);
export const BlockAnnouncement = Container({
  signedHeader: SignedHeader,
  knownIds: List(Bytes32, 2048),
  transactions: List(Transaction, 2048),
});
export const HeadersRequest = Container({ locator: List(Bytes32, 64), limit: Uint16 });
export const HeadersAnswer = List(SignedHeader, 512);
export const BlocksRequest = List(Bytes32, 64);
export const BlocksAnswer = List(Block, 64);
export const SubmitAnswer = List(Container({ code: ByteList(64), message: ByteList(512) }), 256);

// The genesis, whose root is part of every signed message

const Member = Container({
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
  status: Uint8,
  suspendedUntilStep: Uint32,
  creditLimitNanoEur: Uint64,
});

const FactorBands = List(Container({ from: Int32, factorBps: Uint16 }), 16);

const FactorTables = Container({
  region: List(Uint16, 32),
  residents: FactorBands,
  areaM2: FactorBands,
  heating: List(Uint16, 8),
  yearBuilt: FactorBands,
  consumptionWhPerHour: FactorBands,
  season: List(Uint16, 12),
  hour: List(Uint16, 24),
  temperatureCentiC: FactorBands,
});

const PredictionParams = Container({
  windowDays: Uint8,
  dayDecayBps: Uint16,
  otherKindBps: Uint16,
  priorBps: Uint16,
  levelSteps: Uint8,
  levelDecayBps: Uint16,
  lastDecayBps: Uint16,
  shareDecayBps: Uint16,
  demandBps: Uint16,
  ownBps: Uint16,
  errorBps: Uint16,
  startErrorBps: Uint16,
  factors: FactorTables,
});

const Params = Container({
  spacingMs: Uint32,
  finalityDepth: Uint32,
  confirmationDepth: Uint32,
  authorSpacing: Uint8,
  hashUnit: Uint32,
  stepMs: Uint32,
  stepNominalMs: Uint32,
  calendarStartMs: Uint53,
  firstStepDelayMs: Uint32,
  orderWindowMs: Uint32,
  readingWindowMs: Uint32,
  trueUpMs: Uint53,
  orderQuota: Uint16,
  clearingRule: Uint8,
  contractQuota: Uint16,
  thinMarketMembers: Uint8,
  sealedOrders: Bool,
  revealWindowMs: Uint32,
  depositNanoEur: Uint64,
  timeLockSteps: Uint16,
  feederToleranceBps: Uint16,
  maxBlockBytes: Uint32,
  maxBlockTransactions: Uint16,
  defaultWholesaleMicroEurPerKwh: Int32,
  defaultTemperatureCentiC: Int32,
  observationMaxAgeSteps: Uint16,
  referencePrice: Uint8,
  prediction: PredictionParams,
});

const TariffBand = Container({
  weekdays: Uint8,
  fromMinute: Uint16,
  untilMinute: Uint16,
  energyMicroEurPerKwh: Uint32,
});

const SharingTerms = Container({
  key: Uint8,
  sharesBps: List(Uint16, 8192),
  networkMicroEurPerKwh: Uint32,
  leviesMicroEurPerKwh: Uint32,
  vatBps: Uint16,
  lossProtection: Bool,
  fundReserveNanoEur: Uint64,
});

const LocalCalendar = Container({
  timeZone: ByteList(64),
  offsets: List(Container({ fromMs: Uint53, offsetMinutes: Int32 }), 128),
  holidays: List(Uint32, 1024),
  untilDay: Uint32,
});

const Tiers = List(Container({ threshold: Uint32, factorBps: Uint16 }), 8);

/** An optional field is part of its container only where it is present (section 16.1), so the type depends on the JSON. */
export function buildGenesisType(json) {
  const { sharing, local } = json.policy.tariff;

  const LocalTerms = Container({
    currency: Bytes3,
    calendar: LocalCalendar,
    buyIndexBps: Uint32,
    feedInIndexBps: Uint32,
    feedInFeeMicroEurPerKwh: Uint32,
    ...(local?.pricing && { pricing: Container({ currencyScale: Uint16, suspendsFeedIn: Bool }) }),
  });

  const Tariff = Container({
    bands: List(TariffBand, 16),
    networkMicroEurPerKwh: Uint32,
    leviesMicroEurPerKwh: Uint32,
    vatBps: Uint16,
    feedInMicroEurPerKwh: Uint32,
    sharedMicroEurPerKwh: Uint32,
    ...(sharing && { sharing: SharingTerms }),
    ...(local && { local: LocalTerms }),
  });

  const Policy = Container({
    objective: Uint8,
    aggregatorFeeBps: Uint16,
    networkFeeBps: Uint16,
    minerFeeShareBps: Uint16,
    bonusTiers: Tiers,
    penaltyTiers: Tiers,
    zoneFeeMicroEurPerKwh: List(Uint32, 32),
    tariff: Tariff,
  });

  return Container({
    name: ByteList(64),
    timeMs: Uint53,
    params: Params,
    policy: Policy,
    members: List(Member, 65536),
    miners: List(Container({ member: Uint32, key: Bytes32 }), 1024),
    regulatorThreshold: Uint8,
    regulators: List(Bytes32, 16),
    oracles: List(Bytes32, 16),
    feederKey: Bytes32,
    grantNanoEur: Uint64,
    ...(json.version && { version: Uint32 }),
  });
}
