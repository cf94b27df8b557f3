import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  createUnitPrices,
  equality,
  gini,
  jainIndex,
  minMaxRatio,
  qualityOfExperience,
} from './fairness-kpis.ts';
import { communityStep } from './testing/steps.ts';

describe('gini', () => {
  it('runs from 0 for equal amounts to (n - 1) / n if one member has everything', () => {
    expect(gini([5n, 5n, 5n])).toBe(0);
    expect(gini([0n, 0n, 0n, 8n])).toBe(0.75);
    expect(gini([1n, 2n, 3n])).toBeCloseTo(2 / 9, 12);
  });

  it('treats losses by magnitude and stays within 0..1', async () => {
    expect(gini([-5n, -5n])).toBe(0);
    expect(gini([-5n, 5n])).toBe(0.5);
    expect(gini([0n, 0n])).toBeNull();
    expect(gini([])).toBeNull();
    await fc.assert(
      fc.property(fc.array(fc.bigInt({ min: -50n, max: 50n })), (amounts) => {
        const value = gini(amounts);
        if (value === null) expect(amounts.every((amount) => amount === 0n)).toBe(true);
        else expect(value >= 0 && value <= 1).toBe(true);
      }),
    );
  });

  it('equals the published double sum for non-negative amounts', async () => {
    await fc.assert(
      fc.property(fc.array(fc.bigInt({ min: 0n, max: 1_000n }), { minLength: 1 }), (amounts) => {
        const x = amounts.map(Number);
        const mean = x.reduce((sum, amount) => sum + amount, 0) / x.length;
        fc.pre(mean > 0);
        const differences = x.flatMap((a) => x.map((b) => Math.abs(a - b))).reduce((sum, d) => sum + d, 0);
        expect(gini(amounts)).toBeCloseTo(differences / (2 * x.length ** 2 * mean), 10);
      }),
    );
  });

  it('makes equality its complement', () => {
    expect(equality([0n, 0n, 0n, 8n])).toBe(0.25);
    expect(equality([3n, 3n])).toBe(1);
    expect(equality([0n])).toBeNull();
  });
});

describe("Jain's index", () => {
  it('runs from 1 / n to 1', () => {
    expect(jainIndex([4n, 4n])).toBe(1);
    expect(jainIndex([0n, 0n, 0n, 9n])).toBe(0.25);
    expect(jainIndex([1n, 3n])).toBe(0.8);
    expect(jainIndex([-3n, 3n])).toBe(0);
    expect(jainIndex([0n])).toBeNull();
    expect(jainIndex([])).toBeNull();
  });
});

describe('prices among members', () => {
  it('have quality of experience 1 when equal and 0 at the bounds', () => {
    expect(qualityOfExperience([0.1, 0.1, 0.1], 0, 1)).toBe(1);
    expect(qualityOfExperience([100, 300], 100, 300)).toBe(0);
    expect(qualityOfExperience([150, 250], 100, 300)).toBeCloseTo(0.5, 12);
    expect(qualityOfExperience([0, 400], 100, 300)).toBe(-1);
    expect(qualityOfExperience([], 100, 300)).toBeNull();
    expect(qualityOfExperience([100], 300, 300)).toBeNull();
  });

  it('have a min-max ratio', () => {
    expect(minMaxRatio([200, 200])).toBe(1);
    expect(minMaxRatio([50, 200, 100])).toBe(0.25);
    expect(minMaxRatio([0, 200])).toBe(0);
    expect(minMaxRatio([0, 0])).toBeNull();
    expect(minMaxRatio([-1, 200])).toBeNull();
    expect(minMaxRatio([])).toBeNull();
  });

  it("are averages over all tiers, on the side of a member's net position in a step", () => {
    const steps = [
      communityStep([
        { member: 2, boughtContractWh: 10, boughtGridWh: 10, costNanoEur: 4_000_000n },
        { member: 1, soldContractWh: 10, costNanoEur: -1_500_000n },
        { member: 3 },
      ]),
      // Sold more by contract than it had: on balance it still sells.
      communityStep([{ member: 1, soldContractWh: 30, boughtGridWh: 10, costNanoEur: -500_000n }]),
      communityStep([{ member: 1, boughtAuctionWh: 10, costNanoEur: 3_000_000n }]),
    ];
    const prices = createUnitPrices();
    for (const step of steps) prices.add(step);
    expect(prices.result()).toEqual({
      purchaseMicroEurPerKwh: [300_000, 200_000],
      saleMicroEurPerKwh: [2_000_000 / 30],
    });
  });
});
