/** The member life cycle through the handlers, with two of three regulators. */

import { beforeAll, expect, it } from 'vitest';
import { reading, register, testSigner } from '../../chain/market/testing/helpers.ts';
import { stepAt } from '../../chain/market/windows.ts';
import { type Signer, transactionMessage } from '../../chain/protocol/signing.ts';
import type { TransactionBody } from '../../chain/protocol/types.ts';
import { tipState } from '../access/node-access.ts';
import type { ParamsInput } from '../rpc/schema/methods.ts';
import { createFixture, type Fixture } from './testing/access.ts';
import { lastOpenStep } from './writes/windows.ts';

type Action = ParamsInput<'regulator_propose'>['action'];
const REGULATORS = ['a', 'b', 'c'].map((label) => testSigner(label));

let fixture: Fixture;
beforeAll(async () => {
  fixture = await createFixture(7, { regulators: REGULATORS, threshold: 2, version: 6 });
  await fixture.run(10_000);
});

const state = () => tipState(fixture.access);
const regulator = (index: number) => fixture.as({ regulator: REGULATORS[index]! });
const propose = (action: Action, after?: string) => regulator(2).call('regulator_propose', { action, after });
const cosign = ({ transaction }: { transaction: string }) =>
  regulator(0).call('regulator_cosign', { transaction });
const member = (index: number) =>
  fixture.as({
    signer: fixture.community.members[index]!.account,
    config: { ...fixture.access.config, member: index, metering: {} as never },
  });
const submit = (body: TransactionBody, signer: Signer) =>
  fixture.access.submit({ body, signatures: [signer.sign(transactionMessage(state().genesisRoot, body))] });
const payment = (reference: string): Action => ({
  kind: 'post',
  entries: [{ kind: 'payment', account: 'p-0001', amountNanoEur: '12500000000', reference }],
});
const imported = (importWh: number) => ({ importWh, exportWh: 0 });

/** Its reading window is still to open, whatever the block times. */
const stepInDelivery = () => stepAt(fixture.community.document.genesis, fixture.access.core.clockMs());

async function nextStep(): Promise<void> {
  const from = state().market().nextToClear;
  while (state().market().nextToClear === from) await fixture.run(1000);
}

it('a payment is co-signed after its order window, behind another action, and only once', async () => {
  const limit = await propose({ kind: 'updateMember', member: 'p-0001', creditLimitNanoEur: '7' });
  const paid = await propose(payment('RF18 5390'), limit.transaction);
  const unqueued = await propose(payment('another'));
  await fixture.run(50_000);
  const { details } = await fixture.call('regulator_review', { transaction: paid.transaction });
  expect(details).toEqual([expect.stringContaining('p-0001: payment of 12.50 EUR')]);
  await cosign(paid);
  await cosign(limit);
  await expect(cosign(unqueued)).rejects.toThrow('ADMIN_SEQUENCE');
  await expect(propose(payment('RF18 5390'))).rejects.toThrow('POSTING_DUPLICATE');
  await fixture.run(12_000);
  await expect(propose(payment(' rf18 5390'))).rejects.toThrow('POSTING_DUPLICATE');
  const { items } = await fixture.call('regulator_listActions', { kind: 'payment' });
  expect(items).toMatchObject([{ member: 'p-0001', posting: { amountNanoEur: '12500000000' } }]);
  expect(state().member(1).creditLimitNanoEur).toBe(7n);
});

it('a joiner does not choose a high credit limit', async () => {
  const signer = testSigner('joiner');
  const household = { ...state().member(0), key: signer.publicKey, creditLimitNanoEur: 10n ** 15n };
  await submit(register(lastOpenStep(fixture.access), household), signer);
  await fixture.run(12_000);
  const registration = (await fixture.call('regulator_listRegistrations')).items[0]!.id;
  await expect(propose({ kind: 'admit', registration })).rejects.toThrow('ADMIT_CREDIT_LIMIT');
  await cosign(await propose({ kind: 'admit', registration, creditLimitNanoEur: '300' }));
  await fixture.run(12_000);
  expect(state().member(5).creditLimitNanoEur).toBe(300n);
});

it('a replacement is checked, and a final reading refers to the new meter', async () => {
  const record = (params: ParamsInput<'member_recordMeter'>) => member(2).call('member_recordMeter', params);
  const final = (wh: number) =>
    fixture.call('regulator_priceFinalReading', { member: 'p-0002', closing: imported(wh) });
  await nextStep();
  await record({ opening: imported(4_000_000) });
  await nextStep();
  const swap = { closing: imported(4_000_900), opening: imported(50) };
  for (const wh of [4001, 40_009_000])
    await expect(record({ ...swap, closing: imported(wh) })).rejects.toThrow('does not fit');
  await record(swap);
  await nextStep();
  await expect(record(swap)).rejects.toThrow('already recorded');
  expect((await record({ ...swap, closing: imported(4_000_800), correct: true })).base).toEqual(
    imported(800),
  );

  await expect(member(2).call('member_leave', { fromDate: '2020-01-01' })).rejects.toThrow('too early');
  const { fromStep } = await member(2).call('member_leave');
  await submit(reading(stepInDelivery(), 2, 1000), fixture.community.members[2]!.meter);
  await expect(final(650)).rejects.toThrow('has not left');
  while (state().market().nextToSettle < fromStep!) await nextStep();
  expect(await member(2).call('member_status')).toMatchObject({ memberStatus: 'left' });
  // 800 Wh on the old meter and 600 Wh on the new one, of which 1000 Wh are billed.
  const price = state().account(2).worstBuyMicroEurPerKwh;
  expect(price).toBeGreaterThan(0);
  expect(await final(650)).toMatchObject({
    importWh: 400,
    untilStep: fromStep,
    amountNanoEur: String(-400 * price),
  });
});

it('admits a home without a node, which later takes over its account', async () => {
  const { key: _, meterKey: __, status, suspendedUntilStep, ...held } = state().member(0);
  const home = {
    ...held,
    latitudeMicroDeg: 0,
    longitudeMicroDeg: 0,
    heating: 'natural_gas',
    creditLimitNanoEur: '0',
  } as const;
  const { registration } = await regulator(2).call('regulator_registerHome', { home });
  await fixture.run(10_000);
  const id = state().memberCount();
  await cosign(await propose({ kind: 'admit', registration }));
  await fixture.run(10_000);
  const [account, meter] = [testSigner('own account'), testSigner('own meter')];
  await cosign(await propose({ kind: 'rotateKey', member: String(id), key: account.publicKey.toHex() }));
  await cosign(
    await propose({ kind: 'updateMember', member: String(id), meterKey: meter.publicKey.toHex() }),
  );
  for (let step = 0; step < fixture.community.document.genesis.params.timeLockSteps + 3; step++)
    await nextStep();
  expect(state().member(id)).toMatchObject({ key: account.publicKey, meterKey: meter.publicKey });
  expect((await submit(reading(stepInDelivery(), id, 100), meter)).violation).toBeNull();
});
