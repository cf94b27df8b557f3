/** Test fixtures: a small community with real keys, and a market that is driven block by block. */
import { createHash } from 'node:crypto';
import { loadVerifier, signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { assert } from '../../../platform/util/errors.ts';
import { buildGenesisStateValue } from '../../consensus/genesis.ts';
import { createBody, payloadOf } from '../../protocol/codec.ts';
import { BASE_PARAMS } from '../../protocol/presets/presets.ts';
import { SEED_POLICY } from '../../protocol/presets/seed-policy.ts';
import type { Receipts } from '../../protocol/receipts.ts';
import type { Signer, Verifier } from '../../protocol/signing.ts';
import type { Account } from '../../protocol/state.ts';
import { createStateStore, type StateStore } from '../../protocol/state-store.ts';
import type {
  Genesis as GenesisValue,
  Member,
  Params,
  Payloads,
  Policy,
  TransactionBody,
} from '../../protocol/types.ts';
import { BASE_VERSION, genesisVersion, versionField } from '../../protocol/versions.ts';
import { executeBlock } from '../pipeline.ts';
import { deriveRegistrant, openAccount } from '../rules/joining.ts';
import { computeCommitment } from '../rules/sealed.ts';
import { upgradeState } from '../upgrade.ts';
import type { Violation } from '../violation.ts';
import { deliveryStartMs } from '../windows.ts';

/** The ed25519 key of a label: the same on every run. */
export function testSigner(label: string): Signer {
  return signerFromSeed(createHash('sha256').update(label).digest());
}

export const testVerifier: Verifier = loadVerifier('node').verifier;

export const accountSigner = (member: number): Signer => testSigner(`account-${member}`);
export const meterSigner = (member: number): Signer => testSigner(`meter-${member}`);
export const oracleSigner = (oracle: number): Signer => testSigner(`oracle-${oracle}`);
export const regulatorSigner = (index: number): Signer =>
  testSigner(index === 0 ? 'regulator' : `regulator-${index}`);
export const feederSigner = (): Signer => testSigner('feeder');

export const EUR = 1_000_000_000n;

/** The demo's clock: a step of one hour lasts 12 s, order window 24 s, reading window 12 s. */
export const TEST_PARAMS: Params = {
  ...BASE_PARAMS,
  spacingMs: 2000,
  finalityDepth: 12,
  hashUnit: 22_500,
  stepMs: 12_000,
  calendarStartMs: 1_755_208_800_000,
  firstStepDelayMs: 24_000,
  orderWindowMs: 24_000,
  readingWindowMs: 12_000,
  trueUpMs: 240_000,
};

export const TEST_POLICY: Policy = SEED_POLICY;

export interface TestCommunity {
  /** Protocol version of the genesis; default 5. */
  version?: number;
  members?: number;
  miners?: number;
  oracles?: number;
  regulators?: number;
  /** Required regulator signatures; default 1. */
  threshold?: number;
  /** Whether the community has a feeder meter. */
  feeder?: boolean;
  zones?: number;
  params?: Partial<Params>;
  policy?: Partial<Policy>;
  member?: Partial<Member>;
  grantNanoEur?: bigint;
}

/** A test household whose keys and location derive from its index. */
export function createTestMember(index: number, change: Partial<Member> = {}): Member {
  return {
    key: accountSigner(index).publicKey,
    meterKey: meterSigner(index).publicKey,
    neighbourhood: 0,
    latitudeMicroDeg: 45_070_000 + index,
    longitudeMicroDeg: -7_680_000 - index,
    connectionW: 6000,
    pvWp: 3000,
    batteryWh: 10_000,
    heating: 1,
    residents: 3,
    areaM2: 90,
    yearBuilt: 1990,
    status: 0,
    suspendedUntilStep: 0,
    creditLimitNanoEur: 200n * EUR,
    ...change,
  };
}

/** A genesis of `members` households (12) of which the first `miners` (10) mine. */
export function createTestGenesis(given: TestCommunity = {}): GenesisValue {
  const zones = given.zones ?? 1;
  const members = Array.from({ length: given.members ?? 12 }, (_, index) =>
    createTestMember(index, { neighbourhood: index % zones, ...given.member }),
  );
  return {
    ...versionField(given.version ?? BASE_VERSION),
    name: new TextEncoder().encode('test'),
    timeMs: 1_755_250_000_000,
    params: { ...TEST_PARAMS, ...given.params },
    policy: { ...TEST_POLICY, ...given.policy },
    members,
    miners: members.slice(0, given.miners ?? 10).map(({ key }, member) => ({ member, key })),
    regulatorThreshold: given.threshold ?? 1,
    regulators: Array.from({ length: given.regulators ?? 1 }, (_, index) => regulatorSigner(index).publicKey),
    oracles: Array.from({ length: given.oracles ?? 3 }, (_, index) => oracleSigner(index).publicKey),
    feederKey: given.feeder ? feederSigner().publicKey : new Uint8Array(32),
    grantNanoEur: given.grantNanoEur ?? EUR,
  };
}

/** Initial values for every member's account. */
export type TestAccount = Partial<Account> & { reservedNanoEur?: bigint };

/** The state at the start of a test genesis; `account` and `reservedNanoEur` override every member's. */
export function createTestState(genesis: GenesisValue, given: TestAccount = {}): StateStore {
  const { reservedNanoEur = 0n, ...account } = given;
  const state = createStateStore({
    ...buildGenesisStateValue(genesis),
    accounts: genesis.members.map(() => ({ ...openAccount(0), ...account })),
    reservedNanoEur: genesis.members.map(() => reservedNanoEur),
  });
  return upgradeState(state, { version: genesisVersion(genesis), fromStep: 0 });
}

/** A market without headers: each `block` call changes the state as applyBlock does. */
export interface TestMarket {
  readonly genesis: GenesisValue;
  state(): StateStore;
  /** Start of a step's delivery on the market clock. */
  startMs(step: number): number;
  /** Executes a block; `violations[i]` is the reason body i was rejected. Throws when an invariant breaks. */
  block(
    clockMs: number,
    bodies?: readonly TransactionBody[],
    author?: number,
  ): { receipts: Receipts; violations: (Violation | null)[] };
  /** Like `block`, and throws when a body is refused. */
  accept(clockMs: number, bodies: readonly TransactionBody[], author?: number): Receipts;
}

export function createTestMarket(genesis: GenesisValue, initial = createTestState(genesis)): TestMarket {
  let state = initial;
  let height = 0;
  const market: TestMarket = {
    genesis,
    state: () => state,
    startMs: (step) => deliveryStartMs(genesis, step),
    block(clockMs, bodies = [], author = 0) {
      const genesisRoot = state.genesisRoot;
      height++;
      const input = { genesis, genesisRoot, state: state.fork(), clockMs, height, author };
      const { receipts, outcome } = executeBlock(input, (apply) => bodies.map(apply));
      state = input.state;
      return { receipts, violations: outcome };
    },
    accept(clockMs, bodies, author) {
      const { receipts, violations } = market.block(clockMs, bodies, author);
      for (const refused of violations)
        assert(refused === null, `refused: ${refused?.code} ${refused?.message}`);
      return receipts;
    },
  };
  return market;
}

/** Credit minus debit of a member or system account. */
export function balanceOf(state: StateStore, account: number): bigint {
  const entry = account < 0xffff_0000 ? state.account(account) : state.systemBalance(account);
  return entry.creditNanoEur - entry.debitNanoEur;
}

interface OrderFields {
  step: number;
  account: number;
  energyWh: number;
  limit: number;
  sequence?: number;
}

function order(side: number, { step, account, energyWh, limit, sequence = 0 }: OrderFields): TransactionBody {
  const payload = { side, energyWh, limitMicroEurPerKwh: limit };
  return createBody({ kind: 'order', step, account, sequence, payload });
}
export const bid = (fields: OrderFields): TransactionBody => order(0, fields);
export const ask = (fields: OrderFields): TransactionBody => order(1, fields);

export function cancel(step: number, account: number, sequence = 0): TransactionBody {
  return createBody({ kind: 'cancel', step, account, sequence, payload: { orderSequence: sequence } });
}

export function observation(step: number, oracle: number, price: number, centiC = 2000): TransactionBody {
  const payload = { temperatureCentiC: centiC, wholesaleMicroEurPerKwh: price };
  return createBody({ kind: 'observation', step, account: oracle, sequence: 0, payload });
}

export function reading(step: number, account: number, importWh: number, exportWh = 0): TransactionBody {
  const payload = {
    importRegisterWh: importWh,
    exportRegisterWh: exportWh,
    telemetryRoot: new Uint8Array(32),
    attested: true,
  };
  return createBody({ kind: 'reading', step, account, sequence: 0, payload });
}

interface ContractFields {
  step: number;
  seller: number;
  buyer: number;
  energyWh: number;
  price: number;
  sequence?: number;
  buyerSequence?: number;
  expiryHeight?: number;
}

export function contract(fields: ContractFields): TransactionBody {
  const { step, seller, buyer, energyWh, price } = fields;
  const { sequence = 0, buyerSequence = 0, expiryHeight = 1000 } = fields;
  const payload = { buyer, energyWh, priceMicroEurPerKwh: price, expiryHeight, buyerSequence };
  return createBody({ kind: 'contract', step, account: seller, sequence, payload });
}

/** Salt of the sealed orders of tests. */
export const SALT = new Uint8Array(32).fill(0x5a);

/** The commitment to an order, and its reveal. */
export function sealed(genesisRoot: Uint8Array, body: TransactionBody, salt = SALT) {
  const { step, account, sequence } = body;
  const terms = payloadOf(body, 'order');
  const commitment = computeCommitment({ genesisRoot, step, account, sequence, order: terms, salt });
  const slot = { step, account, sequence };
  return {
    commit: createBody({ kind: 'sealedOrder', ...slot, payload: { commitment } }),
    reveal: createBody({ kind: 'reveal', ...slot, payload: { order: terms, salt } }),
  };
}

type Decree =
  | 'authority'
  | 'admit'
  | 'admitWithLimit'
  | 'announce'
  | 'amend'
  | 'post'
  | 'suspend'
  | 'expel'
  | 'policy'
  | 'rotateKey'
  | 'upgrade';

/** A transaction of the regulator. */
export function decree<K extends Decree>(
  kind: K,
  at: { step: number; sequence: number },
  payload: Payloads[K],
): TransactionBody {
  return createBody({ kind, account: 0, ...at, payload });
}

export function register(step: number, member: Member): TransactionBody {
  return createBody({
    kind: 'register',
    step,
    account: deriveRegistrant(member.key),
    sequence: 0,
    payload: { member },
  });
}

export function appeal(step: number, account: number, action: Uint8Array): TransactionBody {
  const payload = { action, evidence: new Uint8Array(32) };
  return createBody({ kind: 'appeal', step, account, sequence: 0, payload });
}
