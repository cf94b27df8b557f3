import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  accountSigner,
  createTestMember,
  decree,
  meterSigner,
} from '../../../chain/market/testing/helpers.ts';
import { createBody } from '../../../chain/protocol/codec.ts';
import { buildAmendment, CHANGE, NEVER } from '../../../chain/protocol/membership.ts';
import { jsonOf } from '../../rpc/codec.ts';
import { temporaryFolder } from '../../rpc/testing/server.ts';
import { createHomeDocumentReader } from '../home/document.ts';
import { describeLine, describeReading, describeTotals } from '../statements/statement-rows.ts';
import { labelSimulated } from '../statements/statement-simulated.ts';
import { plannedChain } from '../testing/planned-chain.ts';
import {
  chain,
  createNode,
  getBlock,
  identify,
  state,
  toClockMs,
  toNanoEur,
} from '../testing/small-market.ts';

const { call, refuse } = createNode();
const changeMember = (change) => ({ member: (index) => ({ ...state.member(index), ...change }) });
const schedule = (kind, member, fromStep = 9) => ({
  pendingChanges: () => [{ kind, member, fromStep, key: new Uint8Array(32) }],
});
const toRegisters = (importWh, exportWh) => ({ importWh, exportWh });

it('prosumer_get and member_status keep every value in its own field', async () => {
  const terms = { connectionW: 1, pvWp: 2, batteryWh: 3 };
  const home = {
    ...terms,
    neighbourhood: 4,
    latitudeMicroDeg: 5,
    longitudeMicroDeg: 6,
    heating: 7,
    residents: 8,
    areaM2: 9,
    yearBuilt: 10,
    suspendedUntilStep: 11,
  };
  const counters = {
    p2pSteps: 12,
    gridSteps: 13,
    bonusBps: 14,
    penaltyBps: 15,
    substitutedWh: 16,
    nextMeteredStep: 17,
  };
  const account = () => ({
    ...counters,
    importRegisterWh: 18,
    exportRegisterWh: 19,
    creditNanoEur: 20n,
    debitNanoEur: 50n,
  });
  const node = createNode({
    state: {
      ...changeMember(home),
      ...schedule(CHANGE.departure, 1, 21),
      account,
      reservedNanoEur: () => 22n,
    },
  });
  const [key, creditLimitNanoEur] = [accountSigner(1).publicKey.toHex(), '200000000000'];

  expect(await node.call('prosumer_get', { id: '1' })).toMatchObject({
    ...home,
    ...counters,
    key,
    meterKey: meterSigner(1).publicKey.toHex(),
    miner: false,
    importWh: 18,
    exportWh: 19,
    creditNanoEur: '20',
    debitNanoEur: '50',
    reservedNanoEur: '22',
    creditLimitNanoEur,
  });
  expect(await node.call('member_status')).toMatchObject({
    key,
    terms: { ...terms, creditLimitNanoEur },
    leaveStep: 21,
    nextStep: 6,
    meter: null,
  });
});

it('prosumer_list fills its page, and treats neighbourhood 0 as a filter', async () => {
  const page = await call('prosumer_list', { cursor: 'p-0001', limit: 2 });
  expect(page).toMatchObject({ items: [{ id: 'p-0001' }, { id: 'p-0002' }], nextCursor: 'p-0003' });

  const elsewhere = createNode({ state: changeMember({ neighbourhood: 1 }) });
  expect((await elsewhere.call('prosumer_list', { neighbourhood: 0 })).items).toEqual([]);
});

// The member owes 126 ct.
it.each([
  ['active', [], changeMember({ suspendedUntilStep: 6 })],
  ['suspended', ['suspended'], changeMember({ suspendedUntilStep: 7 })],
  ['expelled', ['ended'], changeMember({ status: 1 })],
  ['left', ['ended'], changeMember({ status: 2 })],
  ['active', ['credit-low'], changeMember({ creditLimitNanoEur: 1_270_000_000n })],
  ['active', ['credit-exhausted'], changeMember({ creditLimitNanoEur: 1_260_000_000n })],
  ['active', ['expulsion'], schedule(CHANGE.expulsion, 1)],
  ['active', ['expulsion'], schedule(CHANGE.appealed, 1)],
  ['active', [], schedule(CHANGE.expulsion, 2)],
  ['active', [], schedule(CHANGE.key, 1)],
])('a member is %s, and its page has the tasks %j', async (status, tasks, changes) => {
  const node = createNode({ state: changes });

  expect((await node.call('prosumer_get', { id: '1' })).status).toBe(status);
  expect((await node.call('member_status')).memberStatus).toBe(status);
  expect((await createHomeDocumentReader(node.access, () => [])()).tasks).toEqual(tasks);
});

it.each([
  ['METER_DISCONNECTED', 'meter'],
  ['READING_REFUSED', 'readings-refused'],
  ['METER_TOPIC_SHARED', 'devices'],
  ['HOME_REPORT_REFUSED', 'devices'],
  ['HOME_SENSORS_DISAGREE', 'devices'],
  ['CLOCK_WRONG', 'clock'],
  ['PROTOCOL_UNSUPPORTED', 'update'],
])('the warning %s gives a household the task %s', async (code, task) => {
  expect(await createHomeDocumentReader(createNode().access, () => [{ code }])()).toMatchObject({
    tasks: [task],
    isSimulated: false,
  });
});

it('a registration waits for 96 steps', async () => {
  const registrations = () =>
    [4, 5].map((step) => ({ step, id: new Uint8Array(32), member: createTestMember(step) }));
  const node = createNode({
    state: { registrations, market: () => ({ nextToClear: 100 }) },
    config: { member: null },
    signer: accountSigner(5),
  });

  expect((await node.call('regulator_listRegistrations')).items).toMatchObject([
    { step: 5, untilStep: 101, meterKey: meterSigner(5).publicKey.toHex() },
  ]);
  expect(await node.call('member_status')).toMatchObject({
    status: 'registered',
    registrationUntilStep: 101,
  });
});

it.each([
  ['member_update', { pvWp: 4000, batteryWh: 0 }, { pvWp: 4000, batteryWh: 0 }, {}],
  ['member_leave', {}, { leaveStep: 9 }, { fromStep: 9, isMiner: false }],
  ['member_leave', { fromStep: 9, cancel: false }, { leaveStep: 9 }, { fromStep: 9 }],
  ['member_leave', { fromDate: '2025-08-16' }, { leaveStep: 24 }, { fromStep: 24 }],
  ['member_leave', { cancel: true }, { leaveStep: NEVER }, { fromStep: null }],
])('%s with %j declares %j', async (method, params, fields, result) => {
  const leaving = state.fork();
  const zero = new Uint8Array(32);
  leaving.setPendingChanges([
    { kind: CHANGE.departure, member: 1, fromStep: 30, transaction: zero, key: zero },
  ]);
  const node = createNode({ state: params.cancel ? leaving : {} });
  const body = createBody({
    kind: 'declare',
    step: 7,
    account: 1,
    sequence: 0,
    payload: buildAmendment(1, fields),
  });

  expect(await node.call(method, params)).toMatchObject({
    ...result,
    id: identify(body),
    step: 7,
    member: 'p-0001',
  });
  expect(node.sent).toEqual([body]);
});

it.each([
  ['AMEND_RANGE', { fromStep: 8 }, {}],
  ['RPC_INVALID_PARAMS', { fromStep: 9, cancel: true }, {}],
  ['TX_DUPLICATE', {}, { state: schedule(CHANGE.departure, 1) }],
  ['MEMBER_DISABLED', {}, { signer: null }],
  ['MEMBER_DISABLED', {}, { config: { member: null } }],
  ['TX_WINDOW_NOT_OPEN', {}, { core: { clockMs: () => toClockMs(-2) - 1 } }],
  ['TX_SIGNATURE', {}, { submit: async () => ({ violation: { code: 'TX_SIGNATURE', message: 'wrong' } }) }],
])('member_leave fails with %s for %j', async (reason, params, changes) => {
  expect(await createNode(changes).refuse('member_leave', params)).toBe(reason);
});

it('member_appeal cites the action and the evidence', async () => {
  const node = createNode({ config: { roles: ['light'] } });
  const params = { action: 'aa'.repeat(32), evidence: 'ee'.repeat(32) };

  await node.call('member_appeal', params);
  expect(jsonOf(node.sent[0].payload.value)).toEqual(params);
});

describe('a meter', () => {
  const none = toRegisters(0, 0);
  const first = { member: 1, opening: toRegisters(100, 40), closing: none, base: none };
  const second = { ...first, closing: toRegisters(7, 8) };
  const createWith = (...records) => createNode({ state: { meterRecords: () => records } });

  it('is shown with its opening registers, and the closing ones of its predecessor', async () => {
    const show = async (record) => (await createWith({ member: 0 }, record).call('member_status')).meter;

    expect(await show(first)).toEqual({ opening: first.opening, closing: null, isApplied: false });
    expect((await show(second)).closing).toEqual(second.closing);
  });

  it.each([
    ['a second opening', [second], {}],
    ['a replacement without an opening', [], { closing: first.opening }],
    ['a correction without a replacement', [first], { closing: first.opening, correct: true }],
    ['a closing register below the opening one', [first], { closing: toRegisters(5600, 39) }],
  ])('refuses %s', async (_, records, params) => {
    expect(await createWith(...records).refuse('member_recordMeter', { opening: none, ...params })).toBe(
      'METER_RECORD',
    );
  });

  it("has its final reading priced, up to the connection's limit", async () => {
    const bodies = [decree('amend', { step: 0, sequence: 0 }, buildAmendment(1, { leaveStep: 2 }))];
    const steps = [{ flowsWh: [0, 1000], bodies }, ...Array(2).fill({ flowsWh: [0, 0], silent: [1] })];
    const left = plannedChain(steps, { params: { stepNominalMs: 1_800_000 } });
    const price = (importWh) =>
      left.call('regulator_priceFinalReading', { member: '1', closing: toRegisters(importWh, 500) });

    // Step 1 was billed with an estimate of 1 kWh, and can carry 10.
    expect(await price(11_000)).toMatchObject({
      fromStep: 1,
      untilStep: 2,
      importWh: 9000,
      exportWh: 500,
      amountNanoEur: toNanoEur(30 + 5 - 300),
    });
    await expect(price(11_001)).rejects.toThrow('expected 1 to 11 kWh');
  });
});

it('a statement has the readings and totals of its steps', async () => {
  expect(await call('prosumer_getStatement', { id: '1', fromStep: 1, toStep: 2 })).toMatchObject({
    readings: [
      { step: 1, blockHeight: 33, final: true },
      {
        step: 2,
        importWh: 800,
        exportWh: 0,
        boughtWh: 500,
        soldWh: 0,
        outcome: { costNanoEur: toNanoEur(21.5) },
      },
    ],
    totals: {
      valueNanoEur: toNanoEur(-47),
      kinds: [
        { lines: 2, energyWh: 2000 },
        { lines: 1, energyWh: 300 },
      ],
      tariff: { energyNanoEur: toNanoEur(-9) },
    },
  });
});

it('the rows and totals of a statement keep every amount in its own field', () => {
  const amounts = {
    valueNanoEur: 1n,
    feeNanoEur: 2n,
    bonusNanoEur: 4n,
    penaltyNanoEur: 8n,
    amountNanoEur: 15n,
  };
  const line = { ...amounts, counterparty: 2, tariff: null };

  expect(describeLine({}, { node: {}, line })).toMatchObject(jsonOf(amounts));
  expect(describeTotals([line])).toMatchObject(jsonOf(amounts));

  const reading = { correctedWh: 1, bonusBps: 2, penaltyBps: 3 };
  expect(describeReading({}, {}, reading)).toMatchObject(reading);
});

it('readings count as simulated from the first step of a period until before its last', async () => {
  const dataDir = await temporaryFolder();
  writeFileSync(join(dataDir, 'simulated-steps.json'), '[{"fromStep":11,"untilStep":13}]');
  const { access } = createNode({ dataDir });
  const label = async (member) => {
    const { readings } = await labelSimulated(
      access,
      member,
      [10, 11, 12, 13].map((step) => ({ step })),
    );
    return readings.filter(({ simulated }) => simulated).map(({ step }) => step);
  };

  expect([await label(1), await label(2)]).toEqual([[11, 12], []]);
});

describe('billing', () => {
  it('ends at the last step that a final block settled', async () => {
    expect(await call('billing_getPeriod')).toMatchObject({
      month: '2025-08',
      fromStep: 0,
      untilStep: 17 * 24,
      finalUntilStep: 2,
      stepMs: 3_600_000,
    });
    expect(await refuse('billing_getPeriod', { month: '2025-07' })).toBe('DATE_INVALID');
    expect(await call('billing_getSteps', { fromStep: 1, untilStep: 2 })).toMatchObject({
      items: [{ step: 1 }],
      nextStep: 2,
    });

    for (const method of ['billing_getSteps', 'billing_getActivity']) {
      expect(await refuse(method, { fromStep: 0, untilStep: 3 })).toBe('BILLING_NOT_FINAL');
    }
  });

  it("sums each member's readings, and lists only actual ones", async () => {
    const node = createNode({ chain: { finalOnDisk: chain.tip } });
    const { items } = await node.call('billing_getActivity', { fromStep: 2, untilStep: 4, detail: 'meters' });
    const metered = {
      step: 2,
      isCatchUp: false,
      importWh: 800,
      exportWh: 0,
      buyMicroEurPerKwh: 300_000,
      sellMicroEurPerKwh: 100_000,
    };

    expect(items).toMatchObject([
      { importWh: 0, exportWh: 1200, firstReadingStep: 2, lines: [], readings: [] },
      { importWh: 1000, exportWh: 0, metered: [metered, { step: 3 }] },
      { substitutedSteps: 0 },
      { substitutedSteps: 1, metered: [{ step: 2 }] },
    ]);
  });

  it('refuses the cursor of another branch', async () => {
    const cursor = `5:${getBlock(6).idHex}`;
    expect(await refuse('billing_getActivity', { fromStep: 0, untilStep: 1, cursor })).toBe('BILLING_CURSOR');
  });
});
