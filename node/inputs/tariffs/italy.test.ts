import { expect, it } from 'vitest';
import { createRng } from '../../platform/util/rng.ts';
import { createIncentiveTally } from './italy.ts';
import { premiumMicroEurPerKwh } from './italy-rates.ts';
import type { IncentiveSpec } from './schema.ts';

const NORTH: IncentiveSpec = { scheme: 'italy', zone: 'north' };

function ofQuarters(start: string, quarters: number[][], spec = NORTH, eurPerMwh = [100]) {
  const tally = createIncentiveTally(spec);
  for (const [i, netImportWh] of quarters.entries()) {
    const wholesaleMicroEurPerKwh = eurPerMwh[i % eurPerMwh.length]! * 1000;
    tally.add({ startMs: Date.parse(start) + i * 900_000, wholesaleMicroEurPerKwh, netImportWh });
  }
  return tally.result();
}

it.each<[Partial<IncentiveSpec>, number, number]>([
  // The first three are published by the region of Emilia-Romagna.
  [{ plantKw: 601 }, 180, 70],
  [{ plantKw: 601 }, 140, 110],
  [{ plantKw: 601 }, 50, 110],
  [{ plantKw: 600 }, 180, 80],
  [{ plantKw: 200 }, 100, 130],
  [{ plantKw: 200 }, 160, 110],
  [{ plantKw: 200 }, 250, 90],
  [{ grantPercent: 40 }, 100, 65],
  [{ grantPercent: 40 }, 160, 55],
  [{ grantPercent: 40 }, 250, 45],
  [{ grantPercent: 40, exemptPercent: 100 }, 100, 130],
  [{ grantPercent: 41 }, 100, 0],
  [{ zone: 'centre' }, 100, 124],
  [{ zone: 'south' }, 100, 120],
])('the premium of %j at %i EUR/MWh is %i', (plant, zonal, premium) => {
  expect(premiumMicroEurPerKwh({ ...NORTH, ...plant }, 2025, zonal * 1000)).toBe(premium * 1000);
});

const BURST = [-4000, 0, 0, 0].map((exported) => [exported, 1000]);

it('sums the quarters of a clock hour before taking the minimum', () => {
  expect(ofQuarters('2025-06-01T10:00Z', BURST)).toEqual({
    sharedWh: 4000,
    premiumNanoEur: 520_000_000n,
    valorisationNanoEur: 47_560_000n,
    totalNanoEur: 567_560_000n,
    byMemberNanoEur: [283_780_000n, 283_780_000n],
    notices: [],
  });
  expect(ofQuarters('2025-06-01T10:45Z', BURST).sharedWh).toBe(1000);
});

it("uses the hour's mean price, or a fixed one", () => {
  expect(ofQuarters('2025-06-01', BURST, NORTH, [100, 200]).premiumNanoEur).toBe(480_000_000n);
  expect(ofQuarters('2025-06-01', BURST, { ...NORTH, zonalPricePerMwh: 250 }).premiumNanoEur).toBe(
    360_000_000n,
  );
});

it.each([
  ['2024-12-31T23:00+01:00', 10_570n, 0],
  ['2025-01-01T00:00+01:00', 11_890n, 0],
  ['2026-06-01', 11_900n, 0],
  ['2027-06-01', 11_900n, 1],
  ['2028-06-01', 13_000n, 0],
  ['2016-06-01', 10_570n, 1],
])('dates the valorisation of %s, and reports a borrowed rate', (start, rate, notices) => {
  const result = ofQuarters(start, [[-1, 1]], { ...NORTH, valorisationPerMwh: { 2028: 13 } });
  expect([result.valorisationNanoEur, result.notices.length]).toEqual([rate, notices]);
});

it('divides the payment exactly while members join', () => {
  const rng = createRng(3n);
  const quarters = Array.from({ length: 200 }, (_, i) => [
    0,
    ...Array.from({ length: 2 + Math.floor(i / 33) }, () => rng.below(2001) - 1000),
  ]);
  const { byMemberNanoEur, totalNanoEur } = ofQuarters('2025-06-01', quarters, {
    ...NORTH,
    producersPercent: 33.33,
  });
  expect(byMemberNanoEur.reduce((sum, amount) => sum + amount)).toBe(totalNanoEur);
  expect(byMemberNanoEur.map((amount) => amount > 0n)).toEqual([false, ...Array(8).fill(true)]);
});
