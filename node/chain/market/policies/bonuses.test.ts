import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { computeBonus, scaleBonuses } from './bonuses.ts';

const trade = {
  energyWh: 1000,
  sellerPriceMicroEurPerKwh: 100_000,
  buyerPriceMicroEurPerKwh: 102_000,
  sellerBonusBps: 10_500,
  buyerBonusBps: 10_500,
};

describe('promisedBonus', () => {
  it("is the buyer's saving and the seller's gain", () => {
    // 102 000 000 / 1.05 = 97 142 857.14, paid up to the next nanoEUR.
    expect(computeBonus(trade)).toEqual({ sellerNanoEur: 5_000_000n, buyerNanoEur: 4_857_142n });
    const none = { sellerBonusBps: 10_000, buyerBonusBps: 10_000 };
    expect(computeBonus({ ...trade, ...none })).toEqual({ sellerNanoEur: 0n, buyerNanoEur: 0n });
  });

  it('rounds each down', () => {
    const small = { ...trade, energyWh: 1, sellerPriceMicroEurPerKwh: 19, buyerPriceMicroEurPerKwh: 20 };
    expect(computeBonus(small)).toEqual({ sellerNanoEur: 0n, buyerNanoEur: 0n });
    const enough = { ...small, sellerPriceMicroEurPerKwh: 20, buyerPriceMicroEurPerKwh: 21 };
    expect(computeBonus(enough)).toEqual({ sellerNanoEur: 1n, buyerNanoEur: 1n });
  });

  it('promises nothing at a price of 0 or below', () => {
    const prices = { sellerPriceMicroEurPerKwh: -1, buyerPriceMicroEurPerKwh: 0 };
    expect(computeBonus({ ...trade, ...prices })).toEqual({ sellerNanoEur: 0n, buyerNanoEur: 0n });
    expect(computeBonus({ ...trade, sellerPriceMicroEurPerKwh: -1 }).buyerNanoEur).toBeGreaterThan(0n);
  });

  it('refuses a factor below 1', () => {
    expect(() => computeBonus({ ...trade, sellerBonusBps: 9999 })).toThrow('below 1');
    expect(() => computeBonus({ ...trade, buyerBonusBps: 9999 })).toThrow('below 1');
  });
});

describe('scaledBonuses', () => {
  const due = [
    { member: 3, amountNanoEur: 10n },
    { member: 1, amountNanoEur: 20n },
    { member: 3, amountNanoEur: 0n },
  ];
  const amounts = (fund: bigint) => scaleBonuses(due, fund).map(({ amountNanoEur }) => amountNanoEur);

  it('pays in full while the fund suffices, and scales down otherwise', () => {
    expect(amounts(31n)).toEqual([10n, 20n, 0n]);
    expect(amounts(30n)).toEqual([10n, 20n, 0n]);
    expect(amounts(29n)).toEqual([9n, 19n, 0n]);
    expect(amounts(0n)).toEqual([0n, 0n, 0n]);
    expect(scaleBonuses([], 0n)).toEqual([]);
  });

  it('refuses a fund or a bonus below zero', () => {
    expect(() => scaleBonuses(due, -1n)).toThrow('fund');
    expect(() => scaleBonuses([{ member: 0, amountNanoEur: -1n }], 5n)).toThrow('bonus');
  });

  it('never pays more than the fund nor than promised, and leaves less than 1 nanoEUR per bonus', async () => {
    const amount = fc.bigInt({ min: 0n, max: 2n ** 64n });
    const bonuses = fc.array(fc.record({ member: fc.nat({ max: 9 }), amountNanoEur: amount }), {
      maxLength: 30,
    });
    await fc.assert(
      fc.property(bonuses, amount, (promised, fund) => {
        const paid = scaleBonuses(promised, fund);
        expect(paid.map(({ member }) => member)).toEqual(promised.map(({ member }) => member));
        const sum = (list: typeof paid) => list.reduce((total, bonus) => total + bonus.amountNanoEur, 0n);
        for (const [i, bonus] of paid.entries())
          expect(bonus.amountNanoEur <= promised[i]!.amountNanoEur && bonus.amountNanoEur >= 0n).toBe(true);
        const payable = sum(promised) < fund ? sum(promised) : fund;
        expect(sum(paid) <= payable).toBe(true);
        expect(payable - sum(paid) < BigInt(Math.max(1, promised.length))).toBe(true);
      }),
      { numRuns: 1000 },
    );
  });
});
