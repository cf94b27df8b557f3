import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ask, contract, EUR } from '../testing/helpers.ts';
import { flatTariff, runSteps } from './testing/community.ts';

it.each([1, -1])('a staged loss earns no relief for energy that the pool covered (direction %i)', (sign) => {
  // Member 0 passes EUR 10 to member 1, then fails an agreement with member 2 at the pool price.
  const staged = contract({ step: 0, seller: 1, buyer: 0, energyWh: 1000, price: 10_000_000 });
  const [seller, buyer] = sign > 0 ? [0, 2] : [2, 0];
  const failed = contract({ step: 1, seller, buyer, energyWh: 1000, price: 200_000 });
  const { balances } = runSteps([
    { flowsWh: [1000, -1000, 0, 0], bodies: [staged] },
    { flowsWh: [0, 0, 1000 * sign, -1000 * sign], bodies: [failed] },
  ]);
  expect(balances[0]! + balances[1]!).toBe(0n);
  expect(balances[2]).toBe((BigInt(-sign) * EUR) / 5n);
});

it.each([0, 1, 2])('trading back and forth gains nothing under key %i', async (key) => {
  const four = (min: number, max: number) =>
    fc.array(fc.integer({ min, max }), { minLength: 4, maxLength: 4 });
  const cases = fc.record({
    drawn: four(-3000, 3000),
    sharesBps: four(1, 2500),
    sign: fc.constantFrom(-1, 0, 1),
    energyWh: fc.integer({ min: 1, max: 6000 }),
    price: fc.integer({ min: -1_000_000, max: 1_000_000 }),
    hasPenalties: fc.boolean(),
    lossProtection: fc.boolean(),
  });
  const property = fc.property(cases, (given) => {
    const { drawn, sharesBps, sign, energyWh, price, hasPenalties, lossProtection } = given;
    const flowsWh = [...drawn.map((wh, member) => (member < 2 ? sign * Math.abs(wh) : wh)), 0];
    const tariff = flatTariff({
      key,
      sharesBps,
      networkMicroEurPerKwh: 12_345,
      lossProtection,
    });
    const tiers = [{ threshold: 0, factorBps: 11_000 }];
    const policy = {
      tariff: { ...tariff, sharedMicroEurPerKwh: 110_000 },
      bonusTiers: tiers,
      penaltyTiers: tiers,
    };
    const balanceOfPair = (isWashed: boolean) => {
      const steps = [0, 1].map((step) => ({
        flowsWh,
        bodies: [
          ...(hasPenalties ? [ask({ step, account: 4, energyWh: 2000, limit: 150_000 })] : []),
          ...(isWashed ? [contract({ step, seller: step, buyer: 1 - step, energyWh, price })] : []),
        ],
      }));
      const { balances } = runSteps(
        steps,
        { policy, grantNanoEur: 10n * EUR },
        { bonusBps: 11_000, penaltyBps: 11_000 },
      );
      return balances[0]! + balances[1]!;
    };
    // Each of the four lines may round by 1 Wh, at half the spread plus the penalty.
    expect(balanceOfPair(true) - balanceOfPair(false)).toBeLessThanOrEqual(4n * 130_000n);
  });
  await fc.assert(property, { seed: 6, numRuns: 40 });
});
