import { describe, expect, it } from 'vitest';
import { createRng } from '../../../platform/util/rng.ts';
import type { Baseline, BaselineStep } from './baseline.ts';
import { billSharing, midMarketRate, supplyDemandRatio } from './pool.ts';
import { plainStep } from './testing/markets.ts';

const run = (baseline: Baseline, step: BaselineStep) => baseline(step, createRng(0n));
const costs = (baseline: Baseline, step: BaselineStep) =>
  run(baseline, step).members.map((member) => member.costNanoEur);

describe('mid-market rate', () => {
  it('is the middle of the grid prices where surplus equals deficit', () => {
    expect(costs(midMarketRate, plainStep([10, 30, -40]))).toEqual([2_000n, 6_000n, -8_000n]);
  });

  it('charges buyers the grid price for the shortfall', () => {
    // (10 x 200 + 30 x 300) / 40 = 275.
    expect(costs(midMarketRate, plainStep([20, 20, -10]))).toEqual([5_500n, 5_500n, -2_000n]);
  });

  it('pays sellers the grid price for what is left over', () => {
    // (10 x 200 + 30 x 100) / 40 = 125.
    expect(costs(midMarketRate, plainStep([10, -20, -20]))).toEqual([2_000n, -2_500n, -2_500n]);
  });

  it('rounds buyers up and sellers down; the community keeps the remainder', () => {
    const step = plainStep([1, -1], { gridBuyMicroEurPerKwh: 4, gridSellMicroEurPerKwh: 1 });
    expect(run(midMarketRate, step)).toMatchObject({
      members: [{ costNanoEur: 3n }, { costNanoEur: -2n }],
      gridNanoEur: 0n,
      communityNanoEur: 1n,
    });
    const negative = plainStep([1, -1], { gridBuyMicroEurPerKwh: -1, gridSellMicroEurPerKwh: -4 });
    expect(costs(midMarketRate, negative)).toEqual([-2n, 3n]);
  });

  it('shares energy pro rata, inside zones first, and halves the network fee', () => {
    const step = plainStep([40, 20, -30], { tariff: { feeMicroEurPerKwh: [7, 5] } });
    const zoned = { ...step, members: step.members.map((m) => ({ ...m, zone: m.member === 0 ? 0 : 1 })) };
    const outcome = run(midMarketRate, zoned);
    expect(outcome.trades).toEqual([
      { seller: 2, buyer: 1, energyWh: 10, priceMicroEurPerKwh: null, feeNanoEur: 0n },
      { seller: 2, buyer: 0, energyWh: 20, priceMicroEurPerKwh: null, feeNanoEur: 240n },
    ]);
    // Buyers: 30 x 200 + 30 x 300 = 15 000, and 120 of the 240; by 40 : 20.
    expect(outcome.members.map((member) => member.costNanoEur)).toEqual([10_080n, 5_040n, -5_880n]);
    expect(outcome).toMatchObject({ gridNanoEur: 9_000n, networkFeesNanoEur: 240n, communityNanoEur: 0n });
  });
});

describe('supply-demand ratio', () => {
  it('runs from the buying price at no surplus to the selling price at balance', () => {
    expect(costs(supplyDemandRatio, plainStep([10, 30]))).toEqual([3_000n, 9_000n]);
    expect(costs(supplyDemandRatio, plainStep([40, -40]))).toEqual([4_000n, -4_000n]);
  });

  it('follows the published hyperbola in between', () => {
    // R = 1/2: 100 x 300 / (200 / 2 + 100) = 150; buyers 150 / 2 + 300 / 2 = 225.
    expect(costs(supplyDemandRatio, plainStep([40, -20]))).toEqual([9_000n, -3_000n]);
    // R = 1/4: 30 000 / 150 = 200; buyers 50 + 225 = 275.
    expect(costs(supplyDemandRatio, plainStep([40, -10]))).toEqual([11_000n, -2_000n]);
  });

  it('stays at the selling price above balance', () => {
    expect(costs(supplyDemandRatio, plainStep([40, -41]))).toEqual([4_000n, -4_100n]);
    expect(costs(supplyDemandRatio, plainStep([-41]))).toEqual([-4_100n]);
  });

  it('takes its limit where the selling price is not above 0', () => {
    for (const gridSell of [0, -50]) {
      const step = plainStep([40, -20], { gridSellMicroEurPerKwh: gridSell });
      expect(costs(supplyDemandRatio, step)).toEqual([
        BigInt(20 * 300 + 20 * gridSell),
        BigInt(-20 * gridSell),
      ]);
    }
    const positive = plainStep([40, -20], { gridSellMicroEurPerKwh: 1 });
    // 300 / (299 / 2 + 1) = 1.99...: 20 Wh give 39.8 nanoEUR, rounded down.
    expect(costs(supplyDemandRatio, positive)[1]).toBe(-39n);
  });
});

describe('bill sharing', () => {
  it('shares what the community pays over deficits', () => {
    expect(costs(billSharing, plainStep([30, 10, -20]))).toEqual([4_500n, 1_500n, 0n]);
  });

  it('shares what the community earns over surpluses', () => {
    expect(costs(billSharing, plainStep([20, -30, -10]))).toEqual([0n, -1_500n, -500n]);
  });

  it('leaves sellers worse off than the grid where the community buys', () => {
    const [, , seller] = costs(billSharing, plainStep([30, 10, -20]));
    expect(seller!).toBeGreaterThan(-20n * 100n);
  });
});

describe('every pool', () => {
  it.each([
    ['mid-market rate', midMarketRate],
    ['supply-demand ratio', supplyDemandRatio],
    ['bill sharing', billSharing],
  ] as const)('%s takes empty, one-sided and idle communities', (_, pool) => {
    expect(run(pool, plainStep([]))).toMatchObject({ members: [], trades: [], gridNanoEur: 0n });
    expect(costs(pool, plainStep([0, 0]))).toEqual([0n, 0n]);
    expect(costs(pool, plainStep([5, 0]))).toEqual([1_500n, 0n]);
    expect(costs(pool, plainStep([-5, 0]))).toEqual([-500n, 0n]);
  });

  it.each([
    ['mid-market rate', midMarketRate],
    ['supply-demand ratio', supplyDemandRatio],
    ['bill sharing', billSharing],
  ] as const)('%s is exact at the limits of the numbers', (_, pool) => {
    const step = plainStep([2 ** 32 - 1, 2 ** 32 - 1, 1 - 2 ** 32], {
      gridBuyMicroEurPerKwh: 2 ** 31 - 1,
      gridSellMicroEurPerKwh: -(2 ** 31),
    });
    const outcome = run(pool, step);
    const paid = outcome.members.reduce((sum, member) => sum + member.costNanoEur, 0n);
    expect(outcome.gridNanoEur).toBe((2n ** 32n - 1n) * (2n ** 31n - 1n));
    expect(paid).toBe(outcome.gridNanoEur + outcome.communityNanoEur);
  });
});
