import { describe, expect, it } from 'vitest';
import { HOUR_MS } from '../../../platform/util/time.ts';
import type { FactorTables } from '../../protocol/prediction-params.ts';
import { FACTOR_NAMES } from '../../protocol/receipts.ts';
import {
  areValidTables,
  bandFactorBps,
  listFactorBps,
  lookUpHouseholdFactors,
  OWN_FACTOR,
  productBps,
  scaled,
} from './factors.ts';
import { SEED_FACTORS } from './testing/seed-factors.ts';

const home = { neighbourhood: 0, residents: 3, areaM2: 100, heating: 3, yearBuilt: 1990 };
const factorsOf = (change: Partial<typeof home>, importWh = 500, stepNominalMs = HOUR_MS) =>
  lookUpHouseholdFactors(SEED_FACTORS, { ...home, ...change }, { importWh, stepNominalMs });
const [REGION, RESIDENTS, AREA, HEATING, YEAR, CONSUMPTION] = [0, 1, 2, 3, 4, 5];

describe('factors of a household', () => {
  it("are in the order of their names, followed by the household's own factor", () => {
    expect(FACTOR_NAMES.slice(0, 7)).toEqual([
      'region',
      'residents',
      'area',
      'heating',
      'yearBuilt',
      'consumption',
      'own',
    ]);
    expect(OWN_FACTOR).toBe(6);
    expect(factorsOf({})).toEqual([10_000, 10_000, 10_000, 10_000, 10_000, 10_000]);
  });

  it.each([
    ['residents', RESIDENTS, [2, 9500], [3, 10_000]],
    ['residents', RESIDENTS, [4, 10_000], [5, 11_000]],
    ['areaM2', AREA, [59, 9800], [60, 10_000]],
    ['areaM2', AREA, [150, 10_000], [151, 10_700]],
    ['yearBuilt', YEAR, [1979, 11_000], [1980, 10_000]],
    ['yearBuilt', YEAR, [2015, 10_000], [2016, 9200]],
  ] as const)('match the EnergyPulse project: %s on both sides of a bound', (key, at, below, above) => {
    for (const [value, factorBps] of [below, above]) {
      expect(factorsOf({ [key]: value })[at]).toBe(factorBps);
    }
  });

  it('match the EnergyPulse project: heating by kind', () => {
    const by = [0, 1, 2, 3, 4].map((heating) => factorsOf({ heating })[HEATING]);
    expect(by).toEqual([9000, 8500, 10_500, 10_000, 10_000]);
  });

  it('use the import per hour, whatever the step length', () => {
    expect([3000, 3001].map((wh) => factorsOf({}, wh)[CONSUMPTION])).toEqual([10_000, 11_500]);
    const quarter = [750, 751].map((wh) => factorsOf({}, wh, HOUR_MS / 4)[CONSUMPTION]);
    expect(quarter).toEqual([10_000, 11_500]);
    expect(factorsOf({}, Number.MAX_SAFE_INTEGER, 1)[CONSUMPTION]).toBe(11_500);
  });

  it('are 1.00 where a table has no entry', () => {
    expect(factorsOf({ neighbourhood: 31 })[REGION]).toBe(10_000);
    expect(listFactorBps([9000], 0)).toBe(9000);
    expect(listFactorBps([9000], 1)).toBe(10_000);
    const bands = [
      { from: -5, factorBps: 1234 },
      { from: 7, factorBps: 4321 },
    ];
    expect([-6, -5, 6, 7].map((value) => bandFactorBps(bands, value))).toEqual([10_000, 1234, 1234, 4321]);
  });
});

describe('their product', () => {
  it('is rounded down after each factor', () => {
    // 9999 x 9999 / 10^4 = 9998.0001, x 1.5 = 14 997.
    expect(productBps([9999, 9999, 15_000])).toBe(14_997);
    expect(productBps([])).toBe(10_000);
  });

  it('stays within 0.1 and 4', () => {
    expect(productBps([1000])).toBe(1000);
    expect(productBps([1000, 9999])).toBe(1000);
    expect(productBps([20_000, 20_000])).toBe(40_000);
    expect(productBps([20_000, 20_001])).toBe(40_000);
  });

  it('rounds prices below zero down, too', () => {
    expect(scaled(-3, 5000)).toBe(-2);
    expect(scaled(3, 5000)).toBe(1);
  });
});

describe('tables of a genesis', () => {
  const withTable = (change: Partial<FactorTables>) => areValidTables({ ...SEED_FACTORS, ...change });

  it('require factors from 0.1 to 4', () => {
    expect(areValidTables(SEED_FACTORS)).toBe(true);
    expect([1000, 999].map((bps) => withTable({ region: [bps] }))).toEqual([true, false]);
    expect([40_000, 40_001].map((bps) => withTable({ hour: [bps] }))).toEqual([true, false]);
    const residents = (factorBps: number) => withTable({ residents: [{ from: 1, factorBps }] });
    expect([1000, 999, 40_000, 40_001].map(residents)).toEqual([true, false, true, false]);
  });

  it('require ascending bands', () => {
    const bands = (second: number) =>
      withTable({
        areaM2: [
          { from: 5, factorBps: 10_000 },
          { from: second, factorBps: 9000 },
        ],
      });
    expect([6, 5, 4].map(bands)).toEqual([true, false, false]);
  });
});
