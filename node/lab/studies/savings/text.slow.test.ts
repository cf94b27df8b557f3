import { expect, it } from 'vitest';
import { describeGainsOverNetted, savingsFiles, savingsSentences, savingsTable } from './text.ts';

const member = (name, savingCents, storedDifferenceWh) => ({
  name,
  savingNanoEur: String(savingCents * 1e7),
  storedDifferenceWh,
  storedDifferenceNanoEur: String(storedDifferenceWh * 100_000),
  ownDevicesGainNanoEur: null,
  nettedCostNanoEur: null,
});

it('names the members whose result depends on the final charge of their battery', () => {
  const members = [
    member('A', -30, 1000),
    member('B', -5, 1000),
    member('C', 5, -1000),
    member('D', 30, -1000),
  ];
  const total = { incentiveNanoEur: null, storedDifferenceNanoEur: null, isLoadKnown: true };
  expect(
    savingsSentences({ members, total, currency: 'EUR', optimum: null, nettedCostNanoEur: null }),
  ).toEqual([
    'Would lose by joining: A (0.30 EUR, but 1.0 kWh more in its stores, worth 0.10 EUR).',
    'Show a loss that the energy gained by their stores can make up for: B (0.05 EUR, but 1.0 kWh more in its stores, worth 0.10 EUR).',
    'Avoid a loss only because their stores lost energy: C (0.05 EUR, but 1.0 kWh less in its stores, worth 0.10 EUR).',
  ]);
});

it('names who gains and loses against plain sharing, incentives included', () => {
  const members = [
    { name: 'Store', nettedCostNanoEur: '5000000000', costNanoEur: '2000000000', incentiveNanoEur: '0' },
    {
      name: 'Flat',
      nettedCostNanoEur: '4000000000',
      costNanoEur: '4500000000',
      incentiveNanoEur: '1000000000',
    },
    { name: 'Roof', nettedCostNanoEur: '-7000000000', costNanoEur: '-6000000000', incentiveNanoEur: '0' },
    { name: 'Shed', nettedCostNanoEur: '0', costNanoEur: '40', incentiveNanoEur: '0' },
  ];
  expect(describeGainsOverNetted({ members, currency: 'EUR' })[0]).toContain(
    '2 members gain 3.50 EUR (Store 3.00, Flat 0.50); Roof loses 1.00 EUR.',
  );
});

it('does not print a small loss as zero', () => {
  const costs = { standAloneCostNanoEur: '0', costNanoEur: '1000000' };
  const row = { ...member('A', -0.1, 0), ...costs, incentiveNanoEur: null, receivedWh: 0, suppliedWh: 0 };
  expect(savingsTable({ members: [row], total: row }).rows[0]).toContain('loss < 0.01');
});

it('marks a loss within the uncertain value of stored energy in savings.csv', () => {
  const costs = {
    standAloneCostNanoEur: '0',
    costNanoEur: '0',
    incentiveNanoEur: null,
    uncontrolledCostNanoEur: '0',
    ownDevicesGainNanoEur: '0',
  };
  const members = [-10, -11, -15, -16].map((cents) => ({
    ...member('A', cents, 1000),
    ...costs,
    storedUncertaintyNanoEur: '50000000',
  }));
  const rows = savingsFiles({ members, currency: 'EUR', sharedEnergy: [] })
    ['savings.csv'].trim()
    .split(/\r?\n/);

  expect(rows.map((row) => row.split(',').at(-1))).toEqual([
    'loss',
    'none',
    'uncertain',
    'uncertain',
    'clear',
  ]);
});
