import { expect, it } from 'vitest';
import {
  accountSigner,
  createTestMember,
  decree,
  regulatorSigner,
  TEST_POLICY,
} from '../../../chain/market/testing/helpers.ts';
import { CHANGE } from '../../../chain/protocol/membership.ts';
import { Transaction } from '../../../chain/protocol/types.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { queuePosition } from '../../access/decree-trials.ts';
import { jsonOf } from '../../rpc/codec.ts';
import { findNextSequence, postponeExpiry } from '../regulator/decree-queue.ts';
import { callersOf } from '../testing/access.ts';
import { plannedChain } from '../testing/planned-chain.ts';
import {
  createNode,
  identify,
  sign,
  state,
  toCalendarMs,
  toClockMs,
  toNanoEur,
} from '../testing/small-market.ts';

const key = accountSigner(9).publicKey.toHex();
const evidence = 'ee'.repeat(32);
const member = 'p-0002';
const rates = {
  importLevyMicroEurPerKwh: 30_000,
  exportLevyMicroEurPerKwh: 20_000,
  sharedRewardMicroEurPerKwh: 10_000,
};
const correction = { amountNanoEur: '50000001', fromStep: 1, untilStep: 3, importWh: 0, exportWh: -6 };
const terms = { pvWp: 1, batteryWh: 2, connectionW: 3000, creditLimitNanoEur: '4000000000', meterKey: key };
const secondRegulator = regulatorSigner(1).publicKey.toHex();

it.each([
  [
    { kind: 'suspend', member, untilStep: 8, evidence },
    { member: 2, untilStep: 8, evidence },
    /^suspend.*p-0002.*untilStep: 8/,
  ],
  [{ kind: 'lift', member }, { member: 2, untilStep: 0 }, /^lift/],
  [{ kind: 'expel', member, evidence }, { member: 2, evidence }, /^expel/],
  [
    { kind: 'updateMember', member, ...terms },
    { member: 2, ...terms },
    /p-0002: PV 1 Wp.* 2 Wh.* 3000 W.* 4.00 EUR.*meter key/,
  ],
  [
    { kind: 'endMembership', member, fromDate: '2025-08-16' },
    { member: 2, leaveStep: 24 },
    /step 24 \(2025-08-16 00:00[^|]*$/,
  ],
  [{ kind: 'endMembership', member: '0' }, { member: 0, leaveStep: 9 }, /miner seat/],
  [
    { kind: 'post', entries: [{ ...correction, kind: 'correction-debit', account: member, reference: 'a' }] },
    { entries: [{ ...correction, kind: 4, account: 2 }] },
    /correction-debit of 0.050000001 EUR, steps 1 to 2, import 0 Wh, export -6 Wh, reference/,
  ],
  [
    { kind: 'announce', entries: [10, 11, 13].map((step) => ({ step, ...rates })) },
    { entries: [10, 11, 13].map((step) => ({ step, ...rates })) },
    /10 to 11, \S+ 10:00 to \S+ 12:00 Europe\/Rome: import levy 0.03 EUR\/kWh, export levy 0.02 .*reward 0.01 .*13 to 13/,
  ],
  [
    { kind: 'policy', change: { networkFeeBps: 0 } },
    { fromStep: 9, policy: { networkFeeBps: 0 } },
    /09:00 .*2.00 % -> 0.00 %/,
  ],
  [{ kind: 'tariff', tariff: '{ buyPerKwh: 0.4 }' }, { fromStep: 9 }, /0.3000 .*-> 0.4000/],
  [
    { kind: 'changeMiner', add: member },
    { role: 0, member: 2, newKey: accountSigner(2).publicKey.toHex() },
    /add miner key \w+ of p-0002$/,
  ],
  [
    { kind: 'changeRegulator', add: key, threshold: 2 },
    { role: 2, newKey: key, threshold: 2 },
    /afterwards: 2/,
  ],
  [
    { kind: 'changeRegulator', add: key, remove: secondRegulator, threshold: 2, force: true },
    { oldKey: secondRegulator, newKey: key },
    new RegExp(`remove regulator key ${secondRegulator}.*add regulator key ${key}`),
  ],
])('proposal %#, $kind, submits what its signers read', async (action, payload, pattern) => {
  const { call, sent } = createNode();
  const result = await call('regulator_propose', { action });

  // A day after the last open step, unless the decree's own dates come first.
  const step = { suspend: 7, announce: 8, policy: 7, tariff: 7 }[action.kind] ?? 7 + 24;
  expect(jsonOf(sent)).toMatchObject([{ step, sequence: 0, payload: { value: payload } }]);
  expect(result).toMatchObject({ id: identify(sent[0]), step, expiresAtMs: toClockMs(step) });
  expect([result.kind, ...result.details].join(' | ')).toMatch(pattern);
});

it.each([
  ['RPC_INVALID_PARAMS', { kind: 'suspend', member, untilStep: 7, evidence }],
  ['RPC_INVALID_PARAMS', { kind: 'changeMiner', key }],
  ['RPC_INVALID_PARAMS', { kind: 'changeMiner', add: 'fund' }],
  ['AUTHORITY_UNKNOWN', { kind: 'changeMiner', remove: member }],
  ['AUTHORITY_LOCKOUT', { kind: 'changeRegulator', add: key, remove: secondRegulator, threshold: 2 }],
  ['TX_SIGNATURE', { kind: 'lift', member }],
])('a node whose core rejects everything reports %s for %j', async (reason, action) => {
  const { refuse } = createNode({
    submit: async () => ({ violation: { code: 'TX_SIGNATURE', message: 'wrong' } }),
  });
  expect(await refuse('regulator_propose', { action })).toBe(reason);
});

it('a review refuses a repeated signature, and a decree from the moment that it expires', async () => {
  const body = decree(
    'suspend',
    { step: 7, sequence: 0 },
    { member: 2, untilStep: 0, evidence: new Uint8Array(32) },
  );
  const { signatures } = sign(body);
  const review = (clockMs, given = signatures) => {
    const transaction = Transaction.serialize({ body, signatures: given }).toHex();
    return createNode({ core: { clockMs: () => clockMs } }).call('regulator_review', { transaction });
  };

  expect((await review(toClockMs(7) - 1)).missing).toBe(0);
  await expect(review(toClockMs(7))).rejects.toThrow('TX_WINDOW_CLOSED');
  await expect(review(toClockMs(6), [...signatures, ...signatures])).rejects.toThrow('COSIGN_SIGNATURE');
});

it.each([
  ['expel', {}, 7 + 672],
  ['suspend', { untilStep: 0 }, 7 + 672],
  ['suspend', { untilStep: 20 }, 19],
  ['upgrade', { fromStep: 0 }, 7 + 672],
  ['upgrade', { fromStep: 20 }, 18],
  ['policy', { fromStep: 20 }, 18],
  ['policy', { fromStep: 8 }, 7],
  ['announce', { entries: [{ step: 20 }, { step: 30 }] }, 18],
])('co-signers of %s with %j have until step %i', (kind, payload, step) => {
  expect(postponeExpiry(createNode().access, decree(kind, { step: 7, sequence: 0 }, payload)).step).toBe(
    step,
  );
});

it('lists the incentives, and the two days that can still be announced', async () => {
  const { call } = createNode({ state: { announced: () => [7, 8].map((step) => ({ step, ...rates })) } });

  expect(await call('regulator_listIncentives')).toMatchObject({
    items: [
      { step: 7, startMs: toCalendarMs(7), isFixed: true },
      { step: 8, isFixed: false },
    ],
    announceable: { fromStep: 8, untilStep: 56, fromMs: toCalendarMs(8), stepMs: 3_600_000 },
  });
});

it('lists the authorities, and pending changes in the order of their steps', async () => {
  const zero = new Uint8Array(32);
  const { call } = createNode({
    state: {
      pendingPolicies: () => [{ fromStep: 20, policy: state.policy() }],
      pendingChanges: () => [
        { kind: CHANGE.meterKey, member: 1, fromStep: 30, transaction: zero, key: fromHex(key) },
        { kind: CHANGE.departure, member: 2, fromStep: 10, transaction: zero, key: zero },
      ],
    },
  });

  expect((await call('regulator_listActions')).pending).toMatchObject([
    { kind: 'departure', member, key: null },
    { kind: 'policy' },
    { kind: 'meter-key', key },
  ]);
  expect(await call('regulator_getPolicy')).toMatchObject({
    aggregatorFeeBps: 500,
    networkFeeBps: 200,
    penaltyTiers: TEST_POLICY.penaltyTiers,
    regulatorThreshold: 1,
    timeLockSteps: 2,
    nextStep: 6,
    pending: [{ fromMs: toCalendarMs(20) }],
  });
  expect(await call('regulator_getAuthorities')).toMatchObject({
    miners: [{ member: 'p-0000', key: accountSigner(0).publicKey.toHex(), lastHeight: 45 }],
    quorum: 1,
    regulatorThreshold: 1,
  });
});

it('pages through the actions of one block', async () => {
  const bodies = [0, 1, 2].map((i) =>
    decree(
      'suspend',
      { step: 0, sequence: i },
      { member: i, untilStep: 10 + i, evidence: fromHex(evidence) },
    ),
  );
  const { call } = plannedChain([{ flowsWh: [0, 0, 0], bodies }]);

  const first = await call('regulator_listActions', { limit: 2 });
  const rest = await call('regulator_listActions', { limit: 1, cursor: first.nextCursor });

  expect(first.items.map(({ untilStep }) => untilStep)).toEqual([12, 11]);
  expect(rest).toMatchObject({ items: [{ untilStep: 10, blockHeight: 1, final: false }], nextCursor: null });
  expect((await call('regulator_listActions', { member: '0' })).items).toEqual(rest.items);
});

it('a replay keeps the actual and the simulated side apart', async () => {
  const { policy, members } = await createNode().call('regulator_simulatePolicy', {
    change: { tariff: { vatBps: 1000 } },
    toStep: 0,
  });

  expect(policy).toMatchObject({
    actual: { tariff: { vatBps: 0 } },
    simulated: { tariff: { vatBps: 1000 } },
  });
  expect(members[1]).toMatchObject({
    member: 'p-0001',
    changeNanoEur: toNanoEur(6),
    actual: { billNanoEur: toNanoEur(75) },
    simulated: { billNanoEur: toNanoEur(81) },
  });
});

it('an upgrade file respects the time lock, and reports its signers and when it is due', async () => {
  const { access } = plannedChain([{ flowsWh: [0] }], {
    version: 5,
    regulators: 2,
    threshold: 2,
    policy: TEST_POLICY,
  });
  const connect = (index, clockMs = toClockMs(2)) =>
    callersOf({
      ...access,
      regulator: regulatorSigner(index),
      core: { ...access.core, clockMs: () => clockMs },
    });

  expect((await connect(1).fail('upgrade_createFile', { fromStep: 7 })).data.reason).toBe(
    'UPGRADE_TIME_LOCK',
  );
  const { file, activationMs, ...created } = await connect(1).call('upgrade_createFile', { fromStep: 8 });
  expect(created).toMatchObject({ status: 'partly-signed', missing: 1, signedBy: [secondRegulator] });

  expect(await connect(1, activationMs - 1).call('upgrade_signFile', { file })).toMatchObject({
    file,
    due: false,
  });
  expect(await connect(0, activationMs).call('upgrade_signFile', { file })).toMatchObject({
    status: 'signed',
    due: true,
  });
  expect(await createNode().refuse('upgrade_createFile', { fromStep: 99 })).toBe('UPGRADE_VERSION');
});

it('sequence numbers wrap around', () => {
  const { access } = createNode({ state: { market: () => ({ adminSequence: 65_535 }) } });

  expect([65_534, 65_535, 0].map((sequence) => queuePosition(access, sequence))).toEqual([-1, 0, 1]);
  expect([65_533, 65_535].map((after) => findNextSequence(access, after))).toEqual([65_535, 0]);
});

it("admits a household with the founders' credit limit, or with the one that the regulator names", async () => {
  const admit = async (creditLimitNanoEur, granted) => {
    const home = createTestMember(9, { latitudeMicroDeg: 0, longitudeMicroDeg: 0, creditLimitNanoEur });
    const registered = state.fork();
    registered.setRegistrations([{ id: fromHex(evidence), step: 5, member: home }]);
    const { call } = createNode({ state: registered });

    const { kind, details } = await call('regulator_propose', {
      action: { kind: 'admit', registration: evidence, creditLimitNanoEur: granted },
    });
    return `${kind}: ${details.at(-1)}`;
  };

  expect(await admit(200_000_000_000n)).toMatch(/^admit: .* 6000 W.* 200.00 EUR/);
  expect(await admit(200_000_000_001n, '0')).toMatch(/^admit: .* 0.00 EUR/);
  await expect(admit(200_000_000_001n)).rejects.toThrow('ADMIT_CREDIT_LIMIT');
});
