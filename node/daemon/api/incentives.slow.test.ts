import { expect, it } from 'vitest';
import { selectSteps } from '../../cli/commands/regulator/incentives.ts';
import { signerFromSeed } from '../../platform/crypto/ed25519.ts';
import { createFixture } from './testing/access.ts';

it('two regulators announce a levy and a capped reward, which every node lists', async () => {
  const regulators = [1, 2].map((byte) => signerFromSeed(new Uint8Array(32).fill(byte)));
  const fixture = await createFixture(7, { regulators, threshold: 2, version: 7 });
  await fixture.run(6000);
  const [first, second] = regulators.map((regulator) => fixture.as({ regulator }));
  const step = (await fixture.call('regulator_listIncentives')).announceable.fromStep + 5;
  const rates = { importLevyMicroEurPerKwh: 200_000, sharedRewardMicroEurPerKwh: 900_000 };
  const action = { kind: 'announce', entries: [step, step + 1].map((at) => ({ step: at, ...rates })) };
  const { transaction, details } = await first.call('regulator_propose', { action });
  expect(details).toEqual([
    expect.stringMatching(/import levy 0.2 EUR\/kWh, shared reward 0.9 EUR\/kWh \(capped at 0/),
  ]);
  await second.call('regulator_cosign', { transaction });
  for (let i = 0; i < 20 && fixture.core.mempool.list().length > 0; i++) await fixture.run(2000);
  const { items } = await fixture.call('regulator_listIncentives');
  expect(items).toMatchObject([{ step, announced: rates }, { step: step + 1 }]);
  expect(items[0].expected.sharedRewardMicroEurPerKwh).toBeLessThan(50_000);
  const late = { kind: 'announce', entries: [{ step: 0, ...rates }] };
  expect((await first.fail('regulator_propose', { action: late })).data.reason).toBe('INCENTIVE_STEP');
});

it('the command selects steps by local hour, across midnight and a clock change', () => {
  // 2025-10-25 20:00 in Rome; 02:00 occurs twice in that night.
  const announceable = { fromStep: 10, untilStep: 58, fromMs: Date.UTC(2025, 9, 25, 18), stepMs: 3_600_000 };
  const select = (given) => selectSteps(given, { announceable, timeZone: 'Europe/Rome' });
  expect(select({ hours: '23-1' })).toEqual([13, 14, 38, 39]);
  expect(select({ hours: '2-3', date: '2025-10-26' })).toEqual([16, 17]);
  expect(() => select({ hours: '18-20', date: '2025-10-25' })).toThrow('no step');
  expect(() => select({ hours: '6pm' })).toThrow('whole hours');
});
