import fc from 'fast-check';
import { expect, it } from 'vitest';
import { createOptimumSolver } from './optimum.ts';
import { MAX_POOLS } from './pools.ts';

/** Hourly steps, in kWh and cents. */
interface Step {
  net: number[];
  buy: number;
  sell: number;
}
interface Home {
  kwh: number;
  kw: number;
  initial?: number;
  efficiencyBps?: number;
  connectionKw?: number;
}

async function solve(homes: Home[], steps: Step[], charges = 0) {
  const solver = await createOptimumSolver({
    batteries: homes.map(({ kwh, kw, initial = 0, efficiencyBps = 10_000 }) => ({
      capacityWh: 1000 * kwh,
      powerW: 1000 * kw,
      initialWh: 1000 * initial,
      efficiencyBps,
      wearMicroEurPerKwh: 0,
    })),
    connectionsW: homes.map(({ connectionKw = 1000 }) => 1000 * connectionKw),
    stepMs: 3_600_000,
    hasCharges: charges > 0,
  });
  for (const { net, buy, sell } of steps) {
    solver.add(new Map(net.map((kwh, member) => [member, 1000 * kwh])), {
      buyMicroEurPerKwh: 1e4 * buy,
      sellMicroEurPerKwh: 1e4 * sell,
      chargesMicroEurPerKwh: 1e4 * charges,
    });
  }
  const { costNanoEur, isLowerBound } = solver.result();
  return { cents: Number(costNanoEur) / 1e7, isLowerBound };
}

/** Tries every whole-kWh dispatch of the first two homes; without losses one of them is optimal. */
function search(homes: Home[], [step, ...rest]: Step[], charges: number, stored = [0, 0]): number {
  if (step === undefined) return 0;
  const moves = (i: number) =>
    [-2, -1, 0, 1, 2].filter(
      (kwh) => Math.abs(kwh) <= homes[i]!.kw && stored[i]! + kwh >= 0 && stored[i]! + kwh <= homes[i]!.kwh,
    );
  const costs = moves(0).flatMap((a) =>
    moves(1).map((b) => {
      const meters = [step.net[0]! + a, step.net[1]! + b, step.net[2]!];
      const total = (sign: number) => meters.reduce((sum, kwh) => sum + Math.max(0, sign * kwh), 0);
      const shared = Math.min(total(1), total(-1));
      const cost = step.buy * (total(1) - shared) - step.sell * (total(-1) - shared) + charges * shared;
      return cost + search(homes, rest, charges, [stored[0]! + a, stored[1]! + b]);
    }),
  );
  return Math.min(...costs);
}

it('equals an exhaustive search with unequal batteries, varying prices and charges', async () => {
  const between = (min: number, max: number) => fc.integer({ min, max });
  const home = fc.record({ kwh: between(0, 3), kw: between(1, 2) });
  const net = fc.array(between(-3, 3), { minLength: 3, maxLength: 3 });
  const steps = fc.array(fc.record({ net, buy: between(20, 40), sell: between(-5, 10) }), {
    minLength: 3,
    maxLength: 4,
  });
  await fc.assert(
    fc.asyncProperty(fc.tuple(home, home), steps, fc.constantFrom(0, 7), async (homes, day, charges) => {
      expect((await solve(homes, day, charges)).cents).toBeCloseTo(search(homes, day, charges), 4);
    }),
    { seed: 1, numRuns: 30 },
  );
});

it('respects losses, the initial charge and the connection', async () => {
  const home = { kwh: 10, kw: 10, initial: 1, efficiencyBps: 8000, connectionKw: 5 };
  const { cents } = await solve(
    [home],
    [
      { net: [0], buy: 10, sell: 0 },
      { net: [6], buy: 40, sell: 0 },
    ],
  );
  expect(cents).toBeCloseTo(5 * 10 + (6 - 1 - 4) * 40, 4);
});

it('carries energy through several windows', async () => {
  const steps = Array.from({ length: 2400 }, (_, t) => ({
    net: [t === 0 ? -10 : t === 2399 ? 10 : 0],
    buy: 30,
    sell: 8,
  }));
  expect((await solve([{ kwh: 10, kw: 10, efficiencyBps: 9000 }], steps)).cents).toBeCloseTo(30, 4);
});

it('reports a lower bound when unlike batteries are merged', async () => {
  const homes = Array.from({ length: MAX_POOLS + 1 }, (_, i) => ({
    kwh: 1,
    kw: 1,
    efficiencyBps: 9000 - 10 * i,
  }));
  const steps = [-1, 1].map((kwh) => ({ net: homes.map(() => kwh), buy: 30, sell: 0 }));
  const exact = homes.reduce((sum, { efficiencyBps }) => sum + 30 * (1 - efficiencyBps / 10_000), 0);
  const { cents, isLowerBound } = await solve(homes, steps);
  expect(isLowerBound).toBe(true);
  expect(cents).toBeLessThan(exact);
  expect(cents).toBeGreaterThan(0.999 * exact);
});
