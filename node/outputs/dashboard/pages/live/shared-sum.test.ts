import { expect, it } from 'vitest';
import { SAMPLE_OUTCOME } from '../../../../daemon/rpc/schema/outcome.ts';
import { sharedSum } from './shared-sum.ts';

const sumOf = (sharedWh: number) =>
  sharedSum({
    energy: { p2pWh: 9000, auctionWh: 5000, gridBuyWh: 1, gridSellWh: 1 },
    outcome: { ...SAMPLE_OUTCOME, sharedWh, nettedWh: 2320 },
  });

it('names the difference between shared and traded energy in either direction', () => {
  const terms = '= 14.000 kWh traded in advance + 2.320 kWh netted after metering';
  expect(sumOf(9920)).toBe(`Shared energy 9.920 kWh ${terms} − 6.400 kWh not confirmed by the meters.`);
  expect(sumOf(16_320)).toBe(`Shared energy 16.320 kWh ${terms}.`);
  expect(sumOf(17_000)).toBe(`Shared energy 17.000 kWh ${terms} + 0.680 kWh billed through the grid.`);
});
