import { expect, it } from 'vitest';
import { splitSavings, tabulateSavings } from './home-savings.ts';

const home = (id, saving, stored = 0, uncertainty = 0) => ({
  id,
  savingNanoEur: String(saving),
  storedDifferenceNanoEur: String(stored),
  storedUncertaintyNanoEur: String(uncertainty),
});

const HOMES = [
  home('p-0000', -10_000_000),
  home('p-0001', 20_000_000, -50_000_000),
  home('p-0002', -5_000_000, 1_000_000, 9_000_000),
  home('p-0003', 40_000_000),
];
const PAYMENTS = new Map([
  [1, { levies: 200_000_000n, rewards: 10_000_000n, refunds: 50_000_000n }],
  [3, { levies: 30_000_000n, rewards: 0n, refunds: 50_000_000n }],
]);

it('splits every saving into sharing and the payments of the fund, and counts only clear losses as worse off', () => {
  const memberSavingsNanoEur = { 'p-0000': '-10000000', 'p-0001': '-30000000', 'p-0002': '-4000000' };
  const { homeSavings, worseOff } = splitSavings(
    { withUnusedEnergy: { memberSavingsNanoEur } },
    HOMES,
    PAYMENTS,
  );

  expect(tabulateSavings(homeSavings, 'CHF', (id) => id).rows).toEqual([
    ['p-0001', '0.1100', '-0.2000', '0.0100', '0.0500', '-0.0300'],
    ['p-0000', '-0.0100', '0.0000', '0.0000', '0.0000', '-0.0100'],
    ['p-0002', '-0.0040', '0.0000', '0.0000', '0.0000', '-0.0040'],
    ['p-0003', '0.0200', '-0.0300', '0.0000', '0.0500', '0.0400'],
  ]);
  expect(worseOff).toEqual(homeSavings.slice(0, 2));
});

it('leaves out stored energy where the outcome does', () => {
  expect(splitSavings({}, HOMES, PAYMENTS).worseOff.map(({ member }) => member)).toEqual([
    'p-0000',
    'p-0002',
  ]);
});
