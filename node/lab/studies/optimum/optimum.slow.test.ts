import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { HomeModel } from '../../../home/household/model.ts';
import { createOptimumSolver, type OptimumOptions } from './optimum.ts';
import { MAX_POOLS } from './pools.ts';

/** Hourly steps, in kWh and cents. */
interface Step {
  net: number[];
  buy: number;
  sell: number;
}
interface Home {
  kwh?: number;
  kw?: number;
  initial?: number;
  efficiencyBps?: number;
  connectionKw?: number;
  model?: HomeModel;
}

const START_MS = Date.UTC(2025, 3, 1);
const supplier = (tariff: object) => ({ tariff, timeZone: 'UTC', currency: 'EUR' });
const car = (dailyWh: number, powerW: number, fromHour: number, untilHour: number) =>
  ({
    kind: 'car',
    dailyWh,
    powerW,
    fromMinute: 60 * fromHour,
    untilMinute: 60 * untilHour,
    shiftCostMicroEurPerKwh: 0,
  }) as const;

async function solve(given: Home[], steps: Step[], charges = 0, options: Partial<OptimumOptions> = {}) {
  const homes = steps[0]!.net.map((_, member) => given[member] ?? {});
  const solver = await createOptimumSolver({
    batteries: homes.map(({ kwh = 0, kw = 0, initial = 0, efficiencyBps = 10_000 }) => ({
      capacityWh: 1000 * kwh,
      powerW: 1000 * kw,
      initialWh: 1000 * initial,
      efficiencyBps,
      wearMicroEurPerKwh: 0,
    })),
    homes: homes.map(({ connectionKw = 1000 }) => ({ connectionW: 1000 * connectionKw, pvWp: 1000 })),
    models: homes.map(({ model }) => model),
    calendar: { params: { calendarStartMs: START_MS, stepNominalMs: 3_600_000 } },
    steps: steps.length,
    offsetMs: () => 0,
    hasCharges: charges > 0,
    ...options,
  });
  for (const [step, { net, buy, sell }] of steps.entries()) {
    solver.add({
      step,
      wholesaleMicroEurPerKwh: 0,
      energy: net.map((kwh) => ({ loadWh: 1000 * Math.max(0, kwh), pvWh: 1000 * Math.max(0, -kwh) })),
      prices: {
        buyMicroEurPerKwh: 1e4 * buy,
        sellMicroEurPerKwh: 1e4 * sell,
        chargesMicroEurPerKwh: 1e4 * charges,
      },
    });
  }
  const { costNanoEur, ...rest } = solver.result();
  return { cents: Number(costNanoEur) / 1e7, ...rest };
}

const flat = (nets: number[][], buy = 30, sell = 8) => nets.map((net) => ({ net, buy, sell }));

/** Tries every whole-kWh dispatch of the first two homes; without losses one of them is optimal. */
function search(homes: Home[], [step, ...rest]: Step[], charges: number, stored = [0, 0]): number {
  if (step === undefined) return 0;
  const moves = (i: number) =>
    [-2, -1, 0, 1, 2].filter(
      (kwh) => Math.abs(kwh) <= homes[i]!.kw! && stored[i]! + kwh >= 0 && stored[i]! + kwh <= homes[i]!.kwh,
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
    fc.property(fc.tuple(home, home), steps, fc.constantFrom(0, 7), async (homes, day, charges) => {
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

it('reports a lower bound when dissimilar batteries are merged', async () => {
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

it('charges a car from the surplus, through the battery, and the rest in the cheapest hour of its stay', async () => {
  const home = { kwh: 2, kw: 2, model: { flexible: [car(7000, 3000, 1, 4)] } };
  const steps = [-2, 0, -3, 0, 0].map((kwh, hour) => ({
    net: [kwh],
    buy: [50, 40, 50, 20, 1][hour]!,
    sell: 0,
  }));
  expect((await solve([home], steps, 1)).cents).toBeCloseTo(2 * 20, 4);
});

it('heats water early only as far as the tank allows, and leaves nothing owed', async () => {
  const hourWeights = Array.from({ length: 24 }, (_, hour) => (hour === 0 ? 1 : 0));
  const heater = { kind: 'water-heater', dailyWh: 3000, powerW: 3000, bufferWh: 1000, hourWeights } as const;
  const home = { model: { flexible: [{ ...heater, shiftCostMicroEurPerKwh: 0 }] } };
  const steps = [40, 10, 20].map((buy) => ({ net: [0], buy, sell: 0 }));
  expect((await solve([home], steps)).cents).toBeCloseTo(2 * 40 + 10, 4);
});

it('keeps room in the battery for what the export limit would curtail', async () => {
  const home = { kwh: 2, kw: 5, model: { exportLimitW: 2000 } };
  const { cents, gridExportWh } = await solve([home], flat([[-2], [-5], [2]]));
  expect([cents, gridExportWh]).toEqual([expect.closeTo(-4 * 8, 4), 4000]);
});

it('curtails at a negative price only in homes with an export limit', async () => {
  const homes = [{ kwh: 1, kw: 1 }, { model: { exportLimitW: 9000 } }];
  expect((await solve(homes, flat([[-3, -4]], 30, -5))).cents).toBeCloseTo(2 * 5, 4);
});

it('shares from the lowest feed-in price to the highest purchase price, while that pays', async () => {
  const prices = [
    [0.4, 0],
    [0.15, 0],
    [0.3, 0.05],
    [0.3, 0.2],
  ];
  const homes = prices.map(([buyPerKwh, feedInPerKwh]) => ({
    model: { supplier: supplier({ buyPerKwh, feedInPerKwh }) },
  }));
  const { cents, isLowerBound } = await solve(homes, flat([[2, 3, -1, -4]]));
  expect([cents, isLowerBound]).toEqual([expect.closeTo(3 * 15 - 3 * 20, 4), false]);
});

it("does not pass a cheap supplier's energy through a meter without storing it", async () => {
  const cheap = { kwh: 4, kw: 4, efficiencyBps: 5000, model: { supplier: supplier({ buyPerKwh: 0.1 }) } };
  const { cents } = await solve(
    [cheap],
    flat([
      [0, 0],
      [0, 2],
    ]),
  );
  expect(cents).toBeCloseTo(4 * 10, 4);
  expect((await solve([cheap], flat([[4, 5]]))).cents).toBeCloseTo(4 * 10 + 5 * 30, 4);
});

it("shaves each month's peak, and adds standing charges for part of a month", async () => {
  const terms = supplier({ buyPerKwh: 0.3, peakPerKwMonth: 10, standingPerMonth: 6.2 });
  const home = { kwh: 3, kw: 3, model: { supplier: terms } };
  // April and 3 days of May draw 1 kW, with 7 and 5 kW in one hour each.
  const nets = Array.from({ length: 33 * 24 }, (_, hour) => [{ 400: 7, 760: 5 }[hour] ?? 1, 0]);
  const energy = 30 * (33 * 24 + 6 + 4);
  const monthly = 1000 * 4 + 620 + (3 / 31) * (1000 * 2 + 620);
  const second = { model: { supplier: terms } };
  expect((await solve([home, second], flat(nets))).cents).toBeCloseTo(energy + monthly + 620 * (34 / 31), 2);
});

it("dispatches a plant's battery for Italy's incentive, but does not charge it from the grid", async () => {
  const series = { startMs: START_MS, stepMs: 3_600_000, loadWh: [0, 0, 0] };
  const plant = { kwh: 9, kw: 9, efficiencyBps: 8000, model: { series } };
  const incentive = { scheme: 'italy', zone: 'south', valorisationPerMwh: { 2025: 10 } } as const;
  const steps = [
    { net: [0, 0], buy: 8, sell: 8 },
    { net: [-5, 0], buy: 28, sell: 8 },
    { net: [0, 9], buy: 28, sell: 8 },
  ];
  const { cents, incentiveNanoEur, isLowerBound } = await solve([plant], steps, 20, { incentive });
  expect(cents).toBeCloseTo(9 * 28 - 4 * 8 - 4 * 13, 4);
  expect([incentiveNanoEur, isLowerBound]).toEqual([520_000_000n, false]);
});

it('fills the battery, and buys nothing to sell it at once, where feed-in pays more than a purchase costs', async () => {
  const steps = [
    { net: [1, -1], buy: -10, sell: 8 },
    { net: [4, 0], buy: 30, sell: 8 },
  ];
  // The first step is not netted: one home imports 4 kWh, and the other exports 1 kWh.
  expect((await solve([{ kwh: 3, kw: 3 }], steps)).cents).toBeCloseTo(4 * -10 - 8 + 30, 4);
});
