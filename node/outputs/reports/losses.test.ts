import { expect, it } from 'vitest';
import { listLosses, tabulateLosses } from './losses.ts';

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
];
const PAYMENTS = new Map([[1, { levies: 200_000_000n, rewards: 10_000_000n, refunds: 50_000_000n }]]);

it('splits each clear loss into sharing and the payments of the fund, the largest first', () => {
  const memberSavingsNanoEur = { 'p-0000': '-10000000', 'p-0001': '-30000000', 'p-0002': '-4000000' };
  const losses = listLosses({ withUnusedEnergy: { memberSavingsNanoEur } }, HOMES, PAYMENTS);

  expect(tabulateLosses(losses, 'CHF', (id) => id).rows).toEqual([
    ['p-0001', '0.1100', '-0.2000', '0.0100', '0.0500', '-0.0300'],
    ['p-0000', '-0.0100', '0.0000', '0.0000', '0.0000', '-0.0100'],
  ]);
});

it('leaves out stored energy where the outcome does', () => {
  expect(listLosses({}, HOMES, PAYMENTS).map(({ member }) => member)).toEqual(['p-0000', 'p-0002']);
});
