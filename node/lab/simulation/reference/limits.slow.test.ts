import { describe, expect, it } from 'vitest';
import { executeBody, isViolation } from '../../../chain/consensus/apply-block.ts';
import { checkGenesis, genesisRoot } from '../../../chain/consensus/genesis.ts';
import {
  ask,
  bid,
  createTestGenesis,
  createTestMarket,
  createTestState,
  reading,
  testSigner,
  testVerifier,
} from '../../../chain/market/testing/helpers.ts';
import { AGGREGATOR, TREASURY } from '../../../chain/protocol/accounts.ts';
import { compareTransactions, createBody } from '../../../chain/protocol/codec.ts';
import { Receipts } from '../../../chain/protocol/receipts.ts';
import {
  type Genesis,
  type TransactionBody,
  TransactionBody as TransactionBodyType,
} from '../../../chain/protocol/types.ts';
import { registrantOf } from './joining-rules.ts';
import { ReferenceViolation, referenceBlock, referenceGenesis, referenceInvariants } from './model.ts';
import { duePhases } from './phases.ts';
import type { ReferenceState } from './state.ts';
import { unsigned } from './testing/traffic.ts';

const MOST_WH = 41_666_666 * 24;
const GREATEST_UINT53 = 2 ** 53 - 1;

/** Six members with the largest connections, under the highest fees and factors that the rules allow. */
function extremeGenesis(price: number, connectionW = 41_666_666): Genesis {
  const genesis = createTestGenesis({
    members: 6,
    miners: 1,
    zones: 2,
    params: { stepNominalMs: 86_400_000, defaultWholesaleMicroEurPerKwh: price },
    policy: {
      aggregatorFeeBps: 10_000,
      networkFeeBps: 10_000,
      bonusTiers: [{ threshold: 0, factorBps: 65_535 }],
      penaltyTiers: [{ threshold: 0, factorBps: 65_535 }],
      zoneFeeMicroEurPerKwh: [10_000_000, 10_000_000],
    },
    member: { connectionW, creditLimitNanoEur: 10n ** 18n },
    grantNanoEur: 10n ** 18n,
  });
  expect(checkGenesis(genesis, { development: true })).toBeNull();
  return genesis;
}

/** Runs node and reference side by side from a state that is not the genesis's. */
function createPair(
  genesis: Genesis,
  start: {
    substitutedWh?: number;
    usageWh?: number;
    adminSequence?: number;
    systemTotal?: bigint;
    memberTotal?: bigint;
  },
) {
  const { substitutedWh = 0, usageWh = 0, adminSequence = 0, systemTotal = 0n, memberTotal = 0n } = start;
  const totals = { creditNanoEur: memberTotal, debitNanoEur: memberTotal };
  const rules = { genesis, genesisRoot: genesisRoot(genesis), verifier: testVerifier };
  const usage = Array.from({ length: 96 * genesis.members.length }, () => usageWh);
  let node = createTestState(genesis, { substitutedWh });
  for (const [slot, wh] of usage.entries()) node.setUsageWh(slot, wh);
  node.setMarket({ adminSequence });
  for (const member of genesis.members.keys())
    node.setAccount(member, { ...node.account(member), ...totals });
  const first = referenceGenesis(genesis);
  const systemBalances = first.systemBalances.map(({ creditNanoEur, debitNanoEur }) => ({
    creditNanoEur: creditNanoEur + systemTotal,
    debitNanoEur: debitNanoEur + systemTotal,
  }));
  for (const [i, totals] of systemBalances.entries()) node.setSystemBalance(AGGREGATOR + i, totals);
  let reference: ReferenceState = {
    ...first,
    systemBalances,
    adminSequence,
    accounts: first.accounts.map((account) => ({
      ...account,
      ...totals,
      substitutedWh: BigInt(substitutedWh),
    })),
    usageWh: usage.map(BigInt),
  };
  return {
    account: (member: number) => reference.accounts[member]!,
    treasury: () => node.systemBalance(TREASURY),
    usageWh: (slot: number) => reference.usageWh[slot],
    /** The violation that the node reports, and all those that the reference finds. */
    refusal(clockMs: number, body: TransactionBody) {
      const given = { clockMs, height: 1, author: 0, transactions: [unsigned(body)] };
      const executed = executeBody(rules, { parentState: node, ...given }, { ...given, isKnown: () => true });
      try {
        referenceBlock(genesis, reference, given);
      } catch (error) {
        if (!(error instanceof ReferenceViolation)) throw error;
        return [isViolation(executed) ? executed.code : null, error.codes];
      }
      return [isViolation(executed) ? executed.code : null, []];
    },
    /** The receipts on which both agree. */
    block(clockMs: number, bodies: readonly TransactionBody[] = []): Receipts {
      const transactions = bodies.map(unsigned).sort(compareTransactions);
      const executed = executeBody(
        rules,
        { parentState: node, clockMs, height: 1, author: 0 },
        { transactions, isKnown: () => true },
      );
      if (isViolation(executed)) throw new Error(`${executed.code}: ${executed.message}`);
      const result = referenceBlock(genesis, reference, { clockMs, height: 1, author: 0, transactions });
      expect(result.receipts).toEqual(executed.receipts);
      expect(result.receiptsRoot.toHex()).toBe(executed.receiptsRoot.toHex());
      expect(result.stateRoot.toHex()).toBe(executed.stateRoot.toHex());
      expect(referenceInvariants(genesis, result)).toEqual([]);
      [node, reference] = [executed.state, result.state];
      return executed.receipts;
    },
  };
}

describe('node and reference at the extremes that the rules admit', () => {
  const cases = [10_000_000, -10_000_000].flatMap((price) =>
    [0, GREATEST_UINT53].flatMap((substitutedWh) =>
      ['import', 'export', 'silent'].map((meter) => ({ price, substitutedWh, meter })),
    ),
  );

  it.each(cases)('agree: $meter at $price with $substitutedWh Wh substituted', (given) => {
    const { price, substitutedWh, meter } = given;
    const genesis = extremeGenesis(price);
    const { startMs } = createTestMarket(genesis);
    const pair = createPair(genesis, { substitutedWh, usageWh: MOST_WH });
    const everybody = [...genesis.members.keys()];
    const orders = everybody.map((account) => {
      const fields = { step: 0, account, energyWh: MOST_WH };
      return account % 2 === 0 ? bid({ ...fields, limit: 90_000_000 }) : ask({ ...fields, limit: 0 });
    });
    pair.block(startMs(0) - 1, orders);
    expect(pair.block(startMs(0)).trades.length).toBeGreaterThan(0);
    const wh = (is: string) => (meter === is ? MOST_WH : 0);
    const readings = everybody.map((account) => reading(0, account, wh('import'), wh('export')));
    pair.block(startMs(1), meter === 'silent' ? [] : readings);
    const { trades, settlements } = pair.block(startMs(2));
    expect(settlements).toHaveLength(6);
    const most = Math.max(...trades.map((trade) => trade.energyWh));
    if (meter !== 'silent') expect(most).toBe(2 * MOST_WH);
    const refunds = trades.filter((trade) => trade.kind === 3 && trade.energyWh === 10 ** 9);
    expect(refunds).toHaveLength(substitutedWh > 0 && meter !== 'silent' ? 6 : 0);
    if (meter === 'silent') expect(settlements[0]!.importWh).toBe(substitutedWh > 0 ? 0 : MOST_WH);
  });

  it('agree on the largest allowed reading, and refuse one Wh more', () => {
    const genesis = extremeGenesis(115_000, 20_833_334);
    const { startMs } = createTestMarket(genesis);
    const pair = createPair(genesis, { substitutedWh: 0, usageWh: 0 });
    pair.block(startMs(1), [reading(0, 1, 5)]);
    // Two steps' energy of the connection are 1 000 000 032 Wh.
    for (const over of [reading(1, 0, 10 ** 9 + 1), reading(1, 0, 0, 10 ** 9 + 1)]) {
      expect(pair.refusal(startMs(2), over)).toEqual(['READING_IMPLAUSIBLE', ['READING_IMPLAUSIBLE']]);
    }
    pair.block(startMs(2), [reading(1, 0, 10 ** 9, 10 ** 9)]);
    const { settlements } = pair.block(startMs(3));
    expect(settlements[0]).toMatchObject({ importWh: 10 ** 9, exportWh: 10 ** 9 });
  });

  it('agree that a second reading completes the correction that the limit cut short', () => {
    const genesis = extremeGenesis(115_000);
    const { startMs } = createTestMarket(genesis);
    const pair = createPair(genesis, { substitutedWh: 10 ** 9 + 1, usageWh: 0 });
    const corrected: number[] = [];
    for (let step = 0; step < 3; step++) {
      pair.block(startMs(step + 1), [reading(step, 0, 5)]);
      const { settlements } = pair.block(startMs(step + 2));
      corrected.push(settlements[0]!.correctedWh);
    }
    expect(corrected).toEqual([10 ** 9, 1, 0]);
    expect(pair.account(0).substitutedWh).toBe(0n);
  });

  it("agree that an hour's history is capped at the connection limit", () => {
    const plain = extremeGenesis(115_000, 1000);
    const genesis = { ...plain, params: { ...plain.params, readingWindowMs: 24_000 } };
    const { startMs } = createTestMarket(genesis);
    const pair = createPair(genesis, { substitutedWh: 0, usageWh: 0 });
    pair.block(startMs(1), [reading(0, 0, 0), reading(0, 1, 0), reading(0, 2, 0)]);
    // Step 0 has not settled yet: the energy of two steps is plausible, and all of it falls to step 1.
    pair.block(startMs(2), [reading(1, 0, 48_000), reading(1, 1, 24_000), reading(1, 2, 23_999)]);
    pair.block(startMs(3));
    const { settlements } = pair.block(startMs(4));
    expect(settlements.map((line) => [line.step, line.importWh]).slice(0, 3)).toEqual([
      [1, 48_000],
      [1, 24_000],
      [1, 23_999],
    ]);
    const largestWh = (member: number) =>
      Math.max(...Array.from({ length: 96 }, (_, slot) => Number(pair.usageWh(96 * member + slot) ?? 0n)));
    expect([0, 1, 2].map(largestWh)).toEqual([24_000, 24_000, 23_999]);
  });
});

describe('node and reference where the regulator reaches a bound', () => {
  const admin = (kind: 'admit' | 'policy' | 'suspend', sequence: number, payload: object) =>
    createBody({ kind, step: 0, account: 0, sequence, payload: payload as never });
  const suspend = (sequence: number) =>
    admin('suspend', sequence, { member: 0, untilStep: 2, evidence: new Uint8Array(32).fill(1) });
  const register = (genesis: Genesis, label: string) => {
    const { publicKey: key } = testSigner(label);
    const member = { ...genesis.members[0]!, key };
    return createBody({
      kind: 'register',
      step: 0,
      account: registrantOf(key),
      sequence: 0,
      payload: { member },
    });
  };
  const admit = (registration: TransactionBody, sequence: number) =>
    admin('admit', sequence, { registration: TransactionBodyType.hashTreeRoot(registration), miner: false });

  it('agree that its sequence numbers wrap after 65 535', () => {
    const genesis = createTestGenesis({ members: 3, miners: 1 });
    const at = createTestMarket(genesis).startMs(0) - 1;
    const pair = createPair(genesis, { adminSequence: 65_535 });
    expect(pair.refusal(at, suspend(0))).toEqual(['ADMIN_SEQUENCE_AHEAD', ['ADMIN_SEQUENCE_AHEAD']]);
    expect(pair.refusal(at, suspend(65_534))).toEqual(['ADMIN_SEQUENCE', ['ADMIN_SEQUENCE']]);
    // The nearest number behind is 32 768 away, the farthest ahead one less.
    expect(pair.refusal(at, suspend(32_766))).toEqual(['ADMIN_SEQUENCE_AHEAD', ['ADMIN_SEQUENCE_AHEAD']]);
    expect(pair.refusal(at, suspend(32_767))).toEqual(['ADMIN_SEQUENCE', ['ADMIN_SEQUENCE']]);
    pair.block(at, [suspend(65_535)]);
    pair.block(at, [suspend(0)]);
    expect(pair.refusal(at, suspend(0))).toEqual(['ADMIN_SEQUENCE', ['ADMIN_SEQUENCE']]);
  });

  it('agree that 64 changes may be pending, but not 65', () => {
    const genesis = createTestGenesis({ members: 3, miners: 1 });
    const at = createTestMarket(genesis).startMs(0) - 1;
    const pair = createPair(genesis, {});
    const policy = (sequence: number) => admin('policy', sequence, { policy: genesis.policy, fromStep: 9 });
    pair.block(
      at,
      Array.from({ length: 63 }, (_, sequence) => policy(sequence)),
    );
    pair.block(at, [policy(63)]);
    expect(pair.refusal(at, policy(64))).toEqual(['ADMIN_FULL', ['ADMIN_FULL']]);
  });

  it.each([
    { members: 2729, params: { orderQuota: 1, contractQuota: 0 } },
    { members: 4, params: { orderQuota: 600, contractQuota: 1038 } },
    // 341 members at (1 + 8 + 3) entries are the maximum for two steps per block, as steps below 4 spacings need.
    { members: 340, params: { orderQuota: 1, contractQuota: 8, stepMs: 7999 } },
  ])('agree that $members members may grow by one, and no further', ({ members, params }) => {
    const few = createTestGenesis({ members: 1, miners: 1, params });
    const others = Array.from({ length: members - 1 }, (_, i) => ({
      ...few.members[0]!,
      key: Uint8Array.from({ length: 32 }, (_, byte) => [i % 256, i >> 8][byte] ?? 7),
    }));
    const genesis = { ...few, members: [...few.members, ...others] };
    expect(checkGenesis(genesis, { development: true })).toBeNull();
    const at = createTestMarket(genesis).startMs(0) - 1;
    const pair = createPair(genesis, {});
    const registrations = ['one', 'two'].map((label) => register(genesis, label));
    const [one, two] = registrations;
    pair.block(at, registrations);
    pair.block(at, [admit(one!, 0)]);
    expect(pair.refusal(at, admit(two!, 1))).toEqual(['REGISTER_FULL', ['REGISTER_FULL']]);
  });

  it('agree on the connection sizes that a larger community still allows', () => {
    const grown = (members: number) => {
      const genesis = createTestGenesis({
        members,
        miners: 1,
        params: { stepNominalMs: 86_400_000 },
        member: { connectionW: 41_666_666 },
      });
      const at = createTestMarket(genesis).startMs(0) - 1;
      return createPair(genesis, {}).refusal(at, register(genesis, 'large'));
    };
    expect(grown(49)).toEqual([null, []]);
    expect(grown(50)).toEqual(['REGISTER_FULL', ['REGISTER_FULL', 'REGISTER_MEMBER']]);
  });
});

describe('block capacity in the reference model', () => {
  const genesis = createTestGenesis({ members: 3, miners: 1 });
  const { startMs } = createTestMarket(genesis);

  const deal = createBody({
    kind: 'contract',
    step: 0,
    account: 1,
    sequence: 0,
    payload: { buyer: 0, energyWh: 5, priceMicroEurPerKwh: 1, expiryHeight: 9, buyerSequence: 0 },
  });

  /** Progress of a block that already has some receipts. */
  function phases(
    written: { trades?: number; settlements?: number },
    steps: number,
    contracts: readonly TransactionBody[] = [],
  ): number[] {
    const run = (parent: ReferenceState, clockMs: number, bodies: TransactionBody[]) =>
      referenceBlock(genesis, parent, { clockMs, height: 1, author: 0, transactions: bodies.map(unsigned) })
        .state;
    const orders = [0, 2].map((account) => bid({ step: 0, account, energyWh: 10, limit: 1 }));
    let state = run(referenceGenesis(genesis), startMs(0) - 1, [...orders, ...contracts]);
    if (steps > 0) state = run(state, startMs(1), [reading(0, 0, 10)]);
    const { trades, settlements } = Receipts.fields;
    const receipts = {
      ...Receipts.defaultValue(),
      trades: Array(written.trades ?? 0).fill(trades.elementType.defaultValue()),
      settlements: Array(written.settlements ?? 0).fill(settlements.elementType.defaultValue()),
    };
    const given = { genesis, clockMs: startMs(steps), height: 1, author: 0 };
    const done = duePhases({ ...given, state, receipts });
    return [done.state.nextToClear, done.state.nextToSettle];
  }

  it('must hold a trade for every order and contract of a step that clears', () => {
    expect(phases({ trades: 8190 }, 0)).toEqual([1, 0]);
    expect(phases({ trades: 8191 }, 0)).toEqual([0, 0]);
    expect(phases({ trades: 8189 }, 0, [deal])).toEqual([1, 0]);
    expect(phases({ trades: 8190 }, 0, [deal])).toEqual([0, 0]);
  });

  it('must hold three trades and a line for every member when a step settles; later phases wait too', () => {
    expect(phases({}, 2)).toEqual([3, 1]);
    expect(phases({ trades: 8183, settlements: 8189 }, 2)).toEqual([3, 1]);
    expect(phases({ trades: 8184 }, 2)).toEqual([2, 0]);
    expect(phases({ settlements: 8190 }, 2)).toEqual([2, 0]);
  });
});

it.each([
  [7, 2n ** 60n, 0n],
  [7, 2n ** 60n - 1n, 2n ** 60n - 1n],
  [6, 2n ** 60n, 2n ** 60n],
])('version %i offsets a common system total of %s to %s', (version, systemTotal, left) => {
  const genesis = { ...createTestGenesis({ members: 2, grantNanoEur: 5n }), version };
  const pair = createPair(genesis, { systemTotal });
  pair.block(genesis.timeMs);
  expect(pair.treasury()).toEqual({ creditNanoEur: left, debitNanoEur: left + 5n });
});

it.each([
  [7, 6n, [null, []]],
  [7, 7n, ['POSTING_RANGE', ['POSTING_RANGE']]],
  [6, 7n, [null, []]],
])('version %i: a member 10 below a turnover of 2^63 pays 4 and %s', (version, second, refusal) => {
  const genesis = { ...createTestGenesis({ members: 2 }), version };
  const pair = createPair(genesis, { memberTotal: 2n ** 62n - 5n });
  const payment = { kind: 0, account: 1, fromStep: 0, untilStep: 0, importWh: 0, exportWh: 0 };
  const entries = [4n, second].map((amountNanoEur) => ({
    ...payment,
    amountNanoEur,
    reference: amountNanoEur,
  }));
  const body = createBody({ kind: 'post', step: 0, account: 0, sequence: 0, payload: { entries } });
  expect(pair.refusal(genesis.timeMs, body)).toEqual(refusal);
});
