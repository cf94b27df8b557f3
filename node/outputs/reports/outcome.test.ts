import { expect, it } from 'vitest';
import { flatTariff } from '../../chain/market/sharing/testing/community.ts';
import { kpisOf } from '../../home/analytics/kpi/kpi-table.ts';
import { createStoreTally } from '../../home/analytics/kpi/stores.ts';
import { communityStep } from '../../home/analytics/kpi/testing/steps.ts';
import { outcomeOf, outcomeSentences, postponedCharging, withUnusedEnergy } from './outcome.ts';

it('states a loss, its baseline and where the money went', () => {
  const members = [
    { member: 0, importWh: 1000, costNanoEur: 350_000_000n },
    { member: 1, exportWh: 400, costNanoEur: -50_000_000n },
  ];
  expect(
    outcomeSentences(outcomeOf(kpisOf([communityStep(members, { fundDeltaNanoEur: 40_000_000n })]))),
  ).toEqual([
    'Members lost 0.0400 EUR: they paid 0.3000 EUR, and stand-alone would have paid 0.2600 EUR.',
    'Worse off than stand-alone: 1 of 2 members (largest loss 0.0500 EUR).',
    'Shared energy: 0.400 kWh, as metered.',
    "Stand-alone means the same metered flows at the grid's prices.",
    'Not counted: the fund gained 0.0400 EUR.',
  ]);
});

it('discloses savings that come from a grant or from emptier batteries', () => {
  const step = communityStep([{ member: 0, costNanoEur: -90_000_000n }], { fundDeltaNanoEur: -10_000_000n });
  expect(
    outcomeSentences(outcomeOf(kpisOf([step], { storedWh: 100, standAloneStoredWh: 600 }))).slice(4),
  ).toEqual([
    "This includes 0.0100 EUR from the fund's grant.",
    'Not counted: batteries end with 0.500 kWh less than stand-alone.',
  ]);
});

it('discloses charging that was moved beyond the last step', () => {
  // Uncontrolled, the car takes 4 kWh in the first step. Alone it takes 3 in the second, and as a member 1.
  const postponedWh = postponedCharging([
    { flows: [{ loadWh: 500, standAlone: { loadWh: 500, postponedWh: 4000 } }, undefined] },
    { flows: [{ loadWh: 1500, standAlone: { loadWh: 3500, postponedWh: -3000 } }] },
  ]);
  const outcome = outcomeOf(kpisOf([communityStep([{ member: 0 }])]));
  expect(outcomeSentences({ ...outcome, postponedWh }).at(-1)).toContain(
    '3.000 kWh beyond the last step, and stand-alone 1.000 kWh',
  );
});

it('says that the gain from planning leaves out stored energy', () => {
  const outcome = outcomeOf(kpisOf([communityStep([{ member: 0 }])]));
  expect(outcomeSentences({ ...outcome, ownDevicesGainNanoEur: '-2000000000' }).at(-1)).toMatch(
    /loses members 2\.0000 EUR.*leaves out stored energy/,
  );
});

it('has no outcome without a settled step', () => {
  expect(outcomeOf(kpisOf([]))).toBeNull();
});

it('tells a loss that a fuller battery makes up for from one that remains', () => {
  const step = communityStep([0, 1].map((member) => ({ member, costNanoEur: 100_000_000n })));
  const outcome = withUnusedEnergy(outcomeOf(kpisOf([step], { storedWh: 900, standAloneStoredWh: 0 })), [
    { savingNanoEur: '-100000000', storedDifferenceNanoEur: '150000000' },
    { savingNanoEur: '-100000000', storedDifferenceNanoEur: '30000000' },
  ]);
  expect(outcomeSentences(outcome).slice(0, 2)).toEqual([
    'Members lost 0.0200 EUR, counting the energy in batteries, cars and water heaters at both ends, at the mean pool price.',
    'Worse off than stand-alone: 1 of 2 members (largest loss 0.0700 EUR).',
  ]);
});

it('values the final battery charge and what a car charged ahead at the mean pool price', () => {
  const settled = (step, buyMicroEurPerKwh, loadWh, storedWh) => ({
    step,
    prices: { buyMicroEurPerKwh, sellMicroEurPerKwh: 100_000 },
    trades: [],
    lines: [{ member: 0, importWh: 0, exportWh: 0, boughtWh: 0, soldWh: 0 }],
    flows: [{ loadWh, storedWh, standAlone: { netWh: 0, uncontrolledWh: 0, loadWh: 500, storedWh: 200 } }],
  });
  const steps = [settled(0, 200_000, 2500, 5000), settled(1, 400_000, 500, 1200)];
  // 2 kWh in the car and 1 kWh in the battery, at the mean of 0.15 and 0.25.
  const stores = createStoreTally({ policy: { tariff: flatTariff() } });
  for (const step of steps) stores.add(step);
  expect(stores.gain(0).storedDifferenceNanoEur).toBe(600_000_000n);
});
