import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ValueCurve } from './storage-value.ts';

interface Tranche {
  readonly wh: number;
  readonly price: number;
}

interface Opportunities {
  readonly charges: readonly Tranche[];
  readonly discharges: readonly Tranche[];
}

const units = (tranches: readonly Tranche[]) =>
  tranches.flatMap(({ wh, price }) => new Array<number>(wh).fill(price));
const sum = (values: number[]) => values.reduce((a, b) => a + b, 0);

/** Best revenue from every charge, trying every move. */
function exhaustive(capacityWh: number, steps: readonly Opportunities[], finalPrice: number): number[] {
  let values = Array.from({ length: capacityWh + 1 }, (_, wh) => wh * finalPrice);
  for (const step of steps.toReversed()) {
    const costs = units(step.charges).sort((a, b) => a - b);
    const gains = units(step.discharges).sort((a, b) => b - a);
    const revenue = (moveWh: number) => {
      if (moveWh > costs.length || -moveWh > gains.length) return -Infinity;
      return moveWh > 0 ? -sum(costs.slice(0, moveWh)) : sum(gains.slice(0, -moveWh));
    };
    values = values.map((_, from, later) =>
      Math.max(...later.map((value, to) => value + revenue(to - from))),
    );
  }
  return values;
}

it('gives the marginal values of an exhaustive search', async () => {
  const price = fc.integer({ min: -10, max: 30 });
  const step = fc
    .tuple(fc.array(fc.record({ wh: fc.nat(6), price }), { maxLength: 4 }), price)
    .map(([tranches, split]) => ({
      charges: tranches.filter((tranche) => tranche.price >= split),
      discharges: tranches.filter((tranche) => tranche.price < split),
    }));
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 12 }), fc.array(step), price, (capacityWh, steps, finalPrice) => {
      const values = exhaustive(capacityWh, steps, finalPrice);
      const marginal = values.slice(1).map((value, wh) => value - values[wh]!);
      const curve = new ValueCurve(capacityWh, finalPrice);
      for (const { charges, discharges } of steps.toReversed()) {
        for (const { wh, price } of charges) curve.offerCharge(wh, price);
        for (const { wh, price } of discharges) curve.offerDischarge(wh, price);
        curve.stepBack();
      }
      const limits = Array.from({ length: 42 }, (_, i) => i - 11);
      expect(limits.map((limit) => curve.levelWh(limit))).toEqual(
        limits.map((limit) => marginal.filter((value) => value > limit).length),
      );
    }),
    { seed: 23, numRuns: 500 },
  );
});

it('takes the charges of a step together as it takes them one by one, in any order of prices', async () => {
  const price = fc.integer({ min: -10, max: 30 });
  const steps = fc.array(fc.array(fc.record({ wh: fc.nat(6), price }), { maxLength: 6 }));
  const listLevels = (curve) => Array.from({ length: 42 }, (_, i) => curve.levelWh(i - 11));

  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 40 }), steps, price, (capacityWh, steps, finalPrice) => {
      const single = new ValueCurve(capacityWh, finalPrice);
      const together = new ValueCurve(capacityWh, finalPrice);

      for (const charges of steps) {
        const cheaperWh = charges.map(({ price }) => capacityWh - single.levelWh(price - 1));
        const offers = charges.map((charge) => ({ ...charge, laterWh: -1 }));
        together.offerCharges(offers);
        for (const { wh, price } of charges) single.offerCharge(wh, price);

        expect(offers.map(({ laterWh }) => laterWh)).toEqual(cheaperWh);
        expect(listLevels(together)).toEqual(listLevels(single));
        for (const curve of [single, together]) curve.stepBack();
      }
    }),
    { seed: 23, numRuns: 200 },
  );
});
