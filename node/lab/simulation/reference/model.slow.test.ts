import { beforeAll, describe, expect, it } from 'vitest';
import {
  buildBody,
  checkExecution,
  checkSignatures,
  executeBody,
  isViolation,
} from '../../../chain/consensus/apply-block.ts';
import {
  checkGenesis,
  createGenesisBlock,
  createGenesisState,
  genesisRoot,
} from '../../../chain/consensus/genesis.ts';
import type { ChainRules } from '../../../chain/consensus/header.ts';
import { linkHeader, marketClockMs } from '../../../chain/consensus/header-chain.ts';
import { fakeNode, mineBlock, mineHeader } from '../../../chain/consensus/testing/helpers.ts';
import {
  ask,
  bid,
  createTestGenesis,
  observation,
  reading,
  testVerifier,
} from '../../../chain/market/testing/helpers.ts';
import { compareTransactions, createBody, kindOf } from '../../../chain/protocol/codec.ts';
import { Receipts } from '../../../chain/protocol/receipts.ts';
import { State } from '../../../chain/protocol/state.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import {
  type Genesis,
  type Block as MinedBlock,
  type SignedHeader,
  TRANSACTION_KINDS,
  type Transaction,
} from '../../../chain/protocol/types.ts';
import { toChainTariff } from '../../../inputs/tariffs/convert.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { createRng, type Rng } from '../../../platform/util/rng.ts';
import { checkBills, checkResale, longOutages, NO_BILLS } from './billing.ts';
import {
  type ReferenceState,
  ReferenceViolation,
  referenceBlock,
  referenceClockMs,
  referenceGenesis,
  referenceInvariants,
} from './model.ts';
import { duePhases } from './phases.ts';
import { referenceStateRoot, stateValue } from './roots.ts';
import { noteRevealAuthor } from './sealed-rules.ts';
import { type Progress, versionOfState } from './state.ts';
import { note, noteReceipts, noteStates, noteVersion6, noteVersion7, seen } from './testing/coverage.ts';
import { randomGenesis, randomTimestamps, withAuthorities } from './testing/genesis.ts';
import { signedTransaction } from './testing/signing.ts';
import { randomTraffic, unsigned } from './testing/traffic.ts';
import { randomGenesisV6, randomTrafficV6, withMembership } from './testing/version-6.ts';
import { randomGenesisV7, withVersion7 } from './testing/version-7.ts';
import { startMs } from './timing.ts';
import { applied, brokenRules } from './transactions.ts';
import { activateDueUpgrade } from './upgrade-rules.ts';

const IS_FULL = process.env.WATTMESH_MODEL === 'full';
/** The fastest seeds that cover nearly every kind of event twice; WATTMESH_MODEL=full: 40. */
const SEEDS = IS_FULL
  ? Array.from({ length: 40 }, (_, i) => i + 1)
  : [1, 2, 4, 6, 7, 8, 9, 18, 19, 20, 21, 22];
const SEEDS_V6 = Array.from({ length: IS_FULL ? 40 : 6 }, (_, i) => i + 101);
const SEEDS_V7 = Array.from({ length: IS_FULL ? 40 : 4 }, (_, i) => i + 401);
const BLOCKS = 240;

beforeAll(() => installHasher());

/** The rules that the reference model finds broken; none when it accepts. */
function verdict(run: () => unknown): readonly string[] {
  try {
    run();
    return [];
  } catch (error) {
    if (error instanceof ReferenceViolation) return error.codes;
    throw error;
  }
}

interface Block {
  rules: ChainRules;
  node: StateStore;
  reference: ReferenceState;
  clockMs: number;
  height: number;
  author: number;
}

function nodeVerdict(block: Block, transactions: readonly Transaction[]): string | null {
  const { rules, node: parentState } = block;
  const result = executeBody(rules, { ...block, parentState }, { transactions, isKnown: () => true });
  return isViolation(result) ? result.code : null;
}

/** The node's own verdict on a mined block, signatures included. */
function nodeExecutes(rules: ChainRules, parentState: StateStore, block: MinedBlock, clockMs: number) {
  const { author, height } = block.signedHeader.header.body;
  const { transactions } = block;
  const input = { parentState, clockMs, height, author };
  const result = executeBody(rules, input, { transactions, isKnown: () => false });
  return isViolation(result) ? result : checkExecution(block, result);
}

/** Both must refuse, and the node must name a rule that the reference finds broken too. */
function expectRefused(block: Block, transactions: readonly Transaction[], code: string): void {
  const { genesis } = block.rules;
  expect(verdict(() => referenceBlock(genesis, block.reference, { ...block, transactions }))).toContain(code);
  note(code);
}

/** The reference's state before each transaction of a block, and after the last. */
function progressOf(block: Block, transactions: readonly Transaction[]): Progress[] {
  const { rules, reference: state, clockMs, height, author } = block;
  const receipts = Receipts.defaultValue();
  const begun = duePhases(
    activateDueUpgrade({ genesis: rules.genesis, clockMs, height, author, state, receipts }),
  );
  const all = [noteRevealAuthor(begun)];
  for (const { body } of transactions) all.push(applied(all.at(-1)!, body));
  return all;
}

/** Bodies that break a rule of the block as a whole. */
function compareBlockRules(block: Block, candidates: readonly Transaction[]): void {
  const swapped = [candidates[1]!, candidates[0]!, ...candidates.slice(2)];
  for (const transactions of [candidates, swapped, [...candidates, candidates.at(-1)!]]) {
    const code = nodeVerdict(block, transactions);
    if (code !== null) expectRefused(block, transactions, code);
    else {
      const accepted = () => referenceBlock(block.rules.genesis, block.reference, { ...block, transactions });
      expect(verdict(accepted)).toEqual([]);
    }
  }
}

function compareBlock(block: Block, candidates: readonly Transaction[], rng: Rng) {
  const { rules, node: parentState } = block;
  const built = buildBody(rules, { ...block, parentState }, candidates);
  const { transactions, execution, refused } = built;
  const result = referenceBlock(rules.genesis, block.reference, { ...block, transactions });
  expect(result.receipts).toEqual(execution.receipts);
  expect(result.receiptsRoot.toHex()).toBe(execution.receiptsRoot.toHex());
  if (!equalBytes(result.stateRoot, execution.stateRoot)) {
    // Shows which field differs.
    expect(stateValue(result.state)).toEqual(State.deserialize(execution.state.serialize()));
  }
  expect(result.stateRoot.toHex()).toBe(execution.stateRoot.toHex());
  expect(referenceInvariants(rules.genesis, result)).toEqual([]);
  const progress = refused.length > 0 ? progressOf(block, transactions) : [];
  for (const { transaction, violation } of refused) {
    const before = transactions.filter((other) => compareTransactions(other, transaction) < 0);
    if (violation.code.startsWith('BLOCK_')) {
      expectRefused(block, [...before, transaction], violation.code);
    } else {
      expect(brokenRules(progress[before.length]!, transaction.body)).toContain(violation.code);
      note(violation.code);
    }
  }
  if (candidates.length > 1 && rng.below(4) === 0) compareBlockRules(block, candidates);
  note('transaction', transactions.length);
  noteReceipts(result.receipts);
  noteStates(result);
  noteVersion6(result);
  noteVersion7(rules.genesis, result);
  note('long outage', longOutages(rules.genesis.params, block.reference, result.receipts));
  return { node: execution.state, reference: result.state, transactions, receipts: execution.receipts };
}

const GENESES = { 5: randomGenesis, 6: randomGenesisV6, 7: randomGenesisV7 };
type Version = keyof typeof GENESES;

function compareChain(seed: number, first: Version, last = first, hasMembership = false): void {
  const rng = createRng(BigInt(seed));
  const genesis = GENESES[first](rng);
  expect(checkGenesis(genesis, { development: true })).toBeNull();
  const rules = { genesis, genesisRoot: genesisRoot(genesis), verifier: testVerifier };
  const timestamps = randomTimestamps(rng, genesis, BLOCKS);
  const older = last === 5 ? randomTraffic(rng, genesis) : randomTrafficV6(rng, genesis, BLOCKS / 4);
  const market =
    last === 7 ? withVersion7(rng, genesis, older, first === 5 ? BLOCKS / 3 : BLOCKS / 5) : older;
  const traffic = hasMembership ? withMembership(rng, genesis, market, { isShortRun: false }) : market;
  let bills = NO_BILLS;
  let tip = fakeNode(null, { timestampMs: timestamps[0]! });
  let node = createGenesisState(genesis);
  let reference = referenceGenesis(genesis);
  for (let height = 1; height <= BLOCKS; height++) {
    const clockMs = referenceClockMs(timestamps.slice(0, height));
    expect(clockMs).toBe(marketClockMs(tip));
    const author = genesis.miners[rng.below(genesis.miners.length)]!.member;
    const before = height % 40 === 0 ? structuredClone(reference) : null;
    const block = { rules, node, reference, clockMs, height, author };
    const after = compareBlock(block, traffic({ clockMs, height, state: reference }), rng);
    if (before !== null) {
      expect(reference).toEqual(before);
      expect(State.hashTreeRoot(stateValue(after.reference)).toHex()).toBe(after.node.root().toHex());
      expect(State.serialize(stateValue(after.reference)).toHex()).toBe(after.node.serialize().toHex());
    }
    const billed = checkBills(bills, after.transactions, after.receipts);
    expect([...billed.broken, ...checkResale(reference, after.receipts)]).toEqual([]);
    bills = billed.bills;
    ({ node, reference } = after);
    tip = fakeNode(tip, { timestampMs: timestamps[height]! });
  }
  expect(versionOfState(reference)).toBe(last);
}

/** A member reports that an author signed two blocks on one parent. */
function accusationOf(first: SignedHeader, second: SignedHeader, clockMs: number, genesis: Genesis) {
  const { firstStepDelayMs, stepMs } = genesis.params;
  const step = Math.max(0, Math.floor((clockMs - genesis.timeMs - firstStepDelayMs) / stepMs) + 1);
  return createBody({ kind: 'evidence', step, account: 11, sequence: 0, payload: { first, second } });
}

describe('the reference model and the node', () => {
  it.each(SEEDS)(`agree on every block of seed %i`, (seed) => compareChain(seed, 5));
  it.each(SEEDS_V6)('agree under version 6: seed %i', (seed) => compareChain(seed, 6));
  it.each(SEEDS_V6)('agree across an upgrade: seed %i', (seed) => compareChain(seed + 100, 5, 6));
  it.each(SEEDS_V7)('agree under version 7: seed %i', (seed) => compareChain(seed, 7, 7, seed % 4 === 0));
  it.each(SEEDS_V7.slice(SEEDS_V7.length / 2))('agree across upgrades to 7: seed %i', (seed) =>
    compareChain(seed + 100, seed % 2 === 0 ? 6 : 5, 7),
  );
  it.each([301, 302, 303, 304])('agree on members and postings: seed %i', (seed) =>
    compareChain(seed, seed % 2 === 0 ? 6 : 5, 6, true),
  );

  it.each([0, 1, 2, 3, 4])('agree on delivered and undelivered sales under objective %i', (objective) => {
    const base = createTestGenesis({ version: 6, members: 3, miners: 1 });
    const genesis = { ...base, policy: { ...base.policy, objective } };
    const rules = { genesis, genesisRoot: genesisRoot(genesis), verifier: testVerifier };
    const asks = [1, 2].map((account) => ask({ step: 0, account, energyWh: 500, limit: 80_000 }));
    const orders = [bid({ step: 0, account: 0, energyWh: 1000, limit: 130_000 }), ...asks];
    const readings = [reading(0, 0, 1000), reading(0, 1, 0, 1200), reading(0, 2, 0)];
    const receipts = Receipts.defaultValue();
    let last = { node: createGenesisState(genesis), reference: referenceGenesis(genesis), receipts };
    for (const [i, bodies] of [orders, [], readings, []].entries()) {
      const block = { ...last, rules, clockMs: startMs(genesis, i - 1), height: i + 1, author: 0 };
      last = compareBlock(block, bodies.map(unsigned), createRng(1n));
    }
    expect(last.receipts.settlements.map(({ sharing }) => sharing?.deliveredWh)).toEqual([500, 500, 0]);
  });

  it.each([2000, 9000, -9000])('agree on %i EUR/MWh in a currency of small units', (eurPerMwh) => {
    const context = { timeZone: 'UTC', currency: 'HUF', startMs: 0 };
    const tariff = toChainTariff({ wholesale: { exchangeRate: 400 }, vatPercent: 20 }, context);
    const genesis = createTestGenesis({ version: 7, members: 2, miners: 1, policy: { tariff } });
    const rules = { genesis, genesisRoot: genesisRoot(genesis), verifier: testVerifier };
    const reports = [0, 1].map((oracle) => observation(0, oracle, 1000 * eurPerMwh));
    let last = { node: createGenesisState(genesis), reference: referenceGenesis(genesis) };
    for (const [i, bodies] of [reports, [], [reading(0, 0, 1000), reading(0, 1, 0, 400)], []].entries()) {
      const block = { ...last, rules, clockMs: startMs(genesis, i - 1), height: i + 1, author: 0 };
      last = compareBlock(block, bodies.map(unsigned), createRng(1n));
    }
    expect(last.reference.nextToSettle).toBe(1);
  });

  it.each([6, 7])('activate or stop at the earliest possible successor of version %i', (version) => {
    const genesis = createTestGenesis({ version });
    const rules = { genesis, genesisRoot: genesisRoot(genesis), verifier: testVerifier };
    const opensMs = (step: number) => startMs(genesis, step) - genesis.params.orderWindowMs;
    const payload = { version: version + 1, fromStep: 2 + genesis.params.timeLockSteps };
    const decree = unsigned(createBody({ kind: 'upgrade', step: 0, account: 0, sequence: 0, payload }));
    const states = { node: createGenesisState(genesis), reference: referenceGenesis(genesis) };
    const first = { rules, ...states, clockMs: opensMs(0), height: 1, author: 0 };
    const { node, reference } = compareBlock(first, [decree], createRng(1n));
    const due = { ...first, node, reference, height: 2, clockMs: opensMs(payload.fromStep - 1) };
    const versionAt = (clockMs: number) =>
      versionOfState(compareBlock({ ...due, clockMs }, [], createRng(1n)).reference);
    expect(versionAt(due.clockMs - 1)).toBe(version);
    if (version === 6) return expect(versionAt(due.clockMs)).toBe(7);
    expect(nodeVerdict(due, [])).toBe('PROTOCOL_UNSUPPORTED');
    expectRefused(due, [], 'PROTOCOL_UNSUPPORTED');
  });

  const mined = [31, 32, 33, 34, 35, 36, 37, 38, 39].map((seed) => ({ seed, sealedOrders: seed % 2 === 0 }));
  it.each(mined)(
    'agree on mined and signed blocks: $seed, sealed $sealedOrders',
    ({ seed, sealedOrders }) => {
      const params = { sealedOrders, revealWindowMs: 12_000, depositNanoEur: 1000n };
      const genesis = withAuthorities(createTestGenesis({ zones: 3, params, version: seed === 39 ? 7 : 5 }));
      const rules = { genesis, genesisRoot: genesisRoot(genesis), verifier: testVerifier };
      let state = createGenesisState(genesis);
      let parent = linkHeader(null, createGenesisBlock(genesis, state).signedHeader);
      let reference = referenceGenesis(genesis);
      const rng = createRng(BigInt(seed));
      const market = seed >= 35 ? randomTrafficV6(rng, genesis, 5) : randomTraffic(rng, genesis, 15);
      const older = seed > 35 ? withMembership(rng, genesis, market) : market;
      const traffic = seed === 39 ? withVersion7(rng, genesis, older, 0) : older;
      const timestamps = [genesis.timeMs];
      expect(referenceStateRoot(reference).toHex()).toBe(parent.signed.header.body.stateRoot.toHex());
      let last: SignedHeader | null = null;
      for (let height = 1; height <= 40; height++) {
        const author = height % 10;
        const clockMs = referenceClockMs(timestamps);
        const bodies = traffic({ clockMs, height, state: reference }).map(({ body }) => body);
        const rival = last === null ? null : mineHeader(rules, parent.parent!, { author: (height - 1) % 10 });
        if (last !== null) bodies.push(accusationOf(last, rival!, clockMs, genesis));
        const candidates = bodies.flatMap((body) => signedTransaction(genesis, reference, body) ?? []);
        const sound = candidates.filter((tx) => checkSignatures(rules, state, tx) === null);
        const mined = mineBlock(rules, { parent, state, author }, sound);
        const { transactions, signedHeader } = mined.block;
        const { timestampMs, stateRoot, receiptsRoot } = signedHeader.header.body;
        expect(nodeExecutes(rules, state, mined.block, clockMs)).toBeNull();
        const result = referenceBlock(genesis, reference, { clockMs, height, author, transactions });
        expect(result.stateRoot.toHex()).toBe(stateRoot.toHex());
        expect(result.receiptsRoot.toHex()).toBe(receiptsRoot.toHex());
        timestamps.push(timestampMs);
        [parent, state, reference, last] = [mined.node, mined.execution.state, result.state, signedHeader];
        for (const { body } of transactions) note(`mined ${kindOf(body)}`);
      }
    },
  );

  it('were compared on every case that the rules cover', () => {
    const numbered = (what: string, count: number) => Array.from({ length: count }, (_, i) => `${what} ${i}`);
    // Supply in an expensive shortage without a round trip is too rare at random: `rules-properties.slow.test.ts` compares it.
    const reasons = numbered('reason', 13).filter((name) => name !== 'reason 8');
    const expected = [
      ...['transaction', 'phase', 'outage', 'observed', 'stale', 'substituted', 'corrected', 'unrevealed'],
      ...['bonus', 'penalty', 'negative price', 'trade across zones', 'rest for the fund'],
      ...['community prediction', 'household prediction', 'negative prediction', 'own factor', 'level'],
      ...['reported target', 'recent share', 'observed since', 'measured errors', 'forecast reference'],
      ...['feeder inside', 'feeder outside', 'late member', 'true-up over'],
      ...[...numbered('trade of kind', 4), ...numbered('action of kind', 32), ...reasons],
      ...[...numbered('trade under rule', 4), 'trade under rule 255', ...numbered('objective', 5)],
      ...TRANSACTION_KINDS.map((kind) => `mined ${kind}`),
      ...['TX_WINDOW_CLOSED', 'TX_STEP_TOO_FAR', 'TX_UNKNOWN_ACCOUNT', 'TX_EXPELLED', 'TX_OVER_QUOTA'],
      ...['TX_DUPLICATE', 'TX_SUSPENDED', 'ORDER_SIDE', 'ORDER_BOTH_SIDES', 'ORDER_NOT_SEALED'],
      ...['ORDER_ENERGY', 'ORDER_CREDIT', 'CANCEL_SEQUENCE', 'ORDER_NOT_OPEN', 'OBSERVATION_RANGE'],
      ...['READING_BACKWARDS', 'READING_IMPLAUSIBLE', 'BLOCK_TOO_MANY', 'BLOCK_BYTES', 'BLOCK_ORDER'],
      ...['ORDER_NOT_OPEN_RULE', 'SEALED_COMMITMENT', 'REVEAL_UNKNOWN', 'REVEAL_MISMATCH', 'REVEAL_LATE'],
      ...['CONTRACT_ONESELF', 'CONTRACT_EXPIRED', 'CONTRACT_PRICE', 'EVIDENCE_NONE'],
      ...['REGISTER_ACCOUNT', 'REGISTER_KEY', 'REGISTER_MEMBER', 'REGISTER_FULL', 'ADMIT_MINER'],
      ...['ADMIT_UNKNOWN', 'ADMIN_SEQUENCE', 'ADMIN_SEQUENCE_AHEAD', 'SUSPEND_LONG', 'SANCTION_EVIDENCE'],
      ...['FORM', 'UNKNOWN', 'DUPLICATE', 'COUNT', 'BUSY', 'THRESHOLD'].map((rule) => `AUTHORITY_${rule}`),
      ...['ROTATE_MINER', 'POLICY_TIME_LOCK', 'POLICY_RANGE'],
      ...['AMEND_RANGE', 'POSTING_RANGE', 'POSTING_PERIOD', 'POSTING_DUPLICATE'],
      ...['TX_VERSION', 'UPGRADE_FILE', 'UPGRADE_VERSION', 'UPGRADE_TIME_LOCK', 'upgrade cancelled'],
      ...[...numbered('netting by key', 3), 'netting by key default', 'fully netted step', 'long outage'],
      ...[...numbered('delivery under objective', 5), 'chargesNanoEur', 'reliefNanoEur'],
      ...['bonusNanoEur', 'incentiveNanoEur', 'refundNanoEur'],
      ...['penalty, loss protection true', 'penalty, loss protection false'],
      ...['departed', 'contract of a departed member', 'reading after expulsion'],
      ...['policy changed since clearing', 'version 5 step in a version 6 block'],
      ...['activation of version 7', 'version 6 step in a version 7 block', 'superseded policy'],
      ...[...numbered('two reports, stale flags', 4), 'price of the day before', 'no day before'],
      ...[
        'guarded relief',
        'inverted step',
        'contracts without trading',
        'scaled price',
        'price at the limit',
      ],
      ...[...numbered('import levy, metering', 3), 'export levy, metering 0', 'export levy, metering 2'],
      ...['announced reward', 'levies after an outage', 'INCENTIVE_STEP', 'INCENTIVE_RANGE'],
    ];
    expect(expected.filter((what) => !seen.has(what))).toEqual([]);
  });
});
