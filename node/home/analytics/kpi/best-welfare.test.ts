import { expect, it } from 'vitest';
import { plainStep } from '../baselines/testing/markets.ts';
import { bestWelfareNanoEur } from './best-welfare.ts';

it('uses the cheapest legs, and none whose fee cancels the gain', () => {
  const tariff = { feeMicroEurPerKwh: [10, 150, 190] };
  const members = [
    { member: 0, netWh: -100, zone: 0 },
    { member: 1, netWh: 60, zone: 1 },
    { member: 2, netWh: 60, zone: 2 },
  ];
  // At 200 per kWh, 40 remain in zone 1 and nothing in zone 2.
  expect(bestWelfareNanoEur(plainStep([], { members, tariff }))).toBe(60n * 40n);
  tariff.feeMicroEurPerKwh[2] = 189;
  expect(bestWelfareNanoEur(plainStep([], { members, tariff }))).toBe(60n * 40n + 40n * 1n);
});
