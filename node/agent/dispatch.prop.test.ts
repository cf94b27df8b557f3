import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type Battery, powerLimitWh } from '../household/battery.ts';
import { createRng, type Rng } from '../util/rng.ts';
import { HOUR_MS } from '../util/time.ts';
import {
  type DispatchInterval,
  type DispatchOptions,
  type DispatchPlan,
  greedyDispatch,
  planDispatch,
} from './dispatch.ts';

interface Case {
  battery: Battery;
  storedWh: number;
  intervals: DispatchInterval[];
  options: DispatchOptions;
}

const efficiencies = fc.oneof(fc.constantFrom(1, 5000, 9000, 10_000), fc.integer({ min: 4000, max: 10_000 }));

function cases(size: {
  capacityWh: number;
  energyWh: number;
  price: number;
  intervals: number;
}): fc.Arbitrary<Case> {
  const price = fc.integer({ min: -size.price, max: size.price });
  return fc
    .record({
      battery: fc.record({
        capacityWh: fc.integer({ min: 0, max: size.capacityWh }),
        powerW: fc.integer({ min: 0, max: 2 * size.capacityWh }),
        efficiencyBps: efficiencies,
        wearMicroEurPerKwh: fc.oneof(fc.constant(0), fc.integer({ min: 0, max: size.price })),
      }),
      chargeShare: fc.integer({ min: 0, max: 100 }),
      intervals: fc.array(
        fc.record({
          netLoadWh: fc.integer({ min: -size.energyWh, max: size.energyWh }),
          buyMicroEurPerKwh: price,
          sellMicroEurPerKwh: price,
        }),
        { maxLength: size.intervals },
      ),
      options: fc.record({
        durationMs: fc.constantFrom(HOUR_MS / 4, HOUR_MS),
        mayChargeFromGrid: fc.boolean(),
        mayExportFromBattery: fc.boolean(),
        finalValueMicroEurPerKwh: price,
        levels: fc.integer({ min: 2, max: 120 }),
      }),
    })
    .map(({ chargeShare, ...rest }) => ({
      ...rest,
      storedWh: Math.floor((rest.battery.capacityWh * chargeShare) / 100),
    }));
}

const plan = ({ battery, storedWh, intervals, options }: Case) =>
  planDispatch(battery, storedWh, intervals, options);
const exactly = (given: Case): Case => ({
  ...given,
  options: { ...given.options, levels: given.battery.capacityWh + 2 },
});

/** Sixteen hours of a small home under tariffs as they are: export below import, both positive. */
function householdCase(rng: Rng): Case {
  const capacityWh = 200 + rng.below(800);
  const isFree = rng.below(2) === 1;
  return {
    battery: {
      capacityWh,
      powerW: 50 + rng.below(600),
      efficiencyBps: 8000 + rng.below(2001),
      wearMicroEurPerKwh: 20_000 * rng.below(3),
    },
    storedWh: rng.below(capacityWh + 1),
    intervals: Array.from({ length: 16 }, () => {
      const buyMicroEurPerKwh = 150_000 + rng.below(300_000);
      const sellMicroEurPerKwh = Math.floor(buyMicroEurPerKwh / 4) + rng.below(60_000);
      return { netLoadWh: rng.below(400) - 200, buyMicroEurPerKwh, sellMicroEurPerKwh };
    }),
    options: {
      durationMs: HOUR_MS,
      mayChargeFromGrid: isFree,
      mayExportFromBattery: isFree,
      finalValueMicroEurPerKwh: 120_000,
    },
  };
}

/** What one interval may do from a charge, by the rules alone: each pair of energy at the terminals and charge after. */
function* decisions(
  given: Case,
  t: number,
  storedWh: number,
): Generator<[terminalWh: number, afterWh: number]> {
  const { battery, options } = given;
  const { netLoadWh } = given.intervals[t]!;
  const limitWh = powerLimitWh(battery.powerW, options.durationMs);
  for (let takenWh = 0; takenWh <= limitWh; takenWh++) {
    if (takenWh > 0 && !options.mayChargeFromGrid && netLoadWh + takenWh > 0) break;
    const lossWh = Math.floor((takenWh * (10_000 - battery.efficiencyBps)) / 10_000);
    if (storedWh + takenWh - lossWh <= battery.capacityWh) yield [takenWh, storedWh + takenWh - lossWh];
  }
  for (let givenWh = 1; givenWh <= Math.min(limitWh, storedWh); givenWh++) {
    if (!options.mayExportFromBattery && netLoadWh - givenWh < 0) break;
    yield [-givenWh, storedWh - givenWh];
  }
}

/** Least cost over all sequences of decisions in whole Wh, nanoEUR. */
function bruteForce(given: Case, t = 0, storedWh = given.storedWh): number {
  const interval = given.intervals[t];
  if (interval === undefined) return -storedWh * given.options.finalValueMicroEurPerKwh!;
  let best = Infinity;
  for (const [terminalWh, afterWh] of decisions(given, t, storedWh)) {
    const netWh = interval.netLoadWh + terminalWh;
    const grid = netWh * (netWh > 0 ? interval.buyMicroEurPerKwh : interval.sellMicroEurPerKwh);
    const wear = Math.max(0, -terminalWh) * given.battery.wearMicroEurPerKwh;
    best = Math.min(best, grid + wear + bruteForce(given, t + 1, afterWh));
  }
  return best;
}

function checkFlows(given: Case, { intervals: flows }: DispatchPlan) {
  const { battery, options } = given;
  const limitWh = powerLimitWh(battery.powerW, options.durationMs);
  expect(flows.length).toBe(given.intervals.length);
  let storedWh = given.storedWh;
  for (const [t, flow] of flows.entries()) {
    const { netLoadWh } = given.intervals[t]!;
    const deltaWh = flow.storedWh - storedWh;
    expect(netLoadWh + flow.gridExportWh + deltaWh + flow.lossWh).toBe(flow.gridImportWh);
    for (const value of Object.values(flow)) {
      expect(Number.isSafeInteger(value) && value >= 0 && !Object.is(value, -0)).toBe(true);
    }
    expect(flow.storedWh).toBeLessThanOrEqual(battery.capacityWh);
    expect(flow.gridImportWh * flow.gridExportWh).toBe(0);
    const takenWh = deltaWh + flow.lossWh;
    expect(Math.abs(takenWh)).toBeLessThanOrEqual(limitWh);
    const lossWh = takenWh > 0 ? Math.floor((takenWh * (10_000 - battery.efficiencyBps)) / 10_000) : 0;
    expect(flow.lossWh).toBe(lossWh);
    if (takenWh > 0 && !options.mayChargeFromGrid) expect(flow.gridImportWh).toBe(0);
    if (takenWh < 0 && !options.mayExportFromBattery) expect(flow.gridExportWh).toBe(0);
    storedWh = flow.storedWh;
  }
}

describe('planDispatch, tiny batteries', () => {
  it('costs exactly what the best of all whole-Wh decisions costs', () => {
    fc.assert(
      fc.property(cases({ capacityWh: 5, energyWh: 9, price: 9, intervals: 4 }), (given) => {
        expect(Number(plan(exactly(given)).costNanoEur)).toBe(bruteForce(given) + 0);
      }),
      { numRuns: 600 },
    );
  });

  it('is as exact up to 12 Wh and five intervals', () => {
    fc.assert(
      fc.property(cases({ capacityWh: 12, energyWh: 20, price: 12, intervals: 5 }), (drawn) => {
        // Of the sequences only so many can be tried one by one.
        const powerW = Math.min(drawn.battery.powerW, 5);
        const given = { ...drawn, battery: { ...drawn.battery, powerW } };
        given.options = { ...given.options, durationMs: HOUR_MS };
        expect(Number(plan(exactly(given)).costNanoEur)).toBe(bruteForce(given) + 0);
      }),
      { numRuns: 400 },
    );
  });
});

describe('planDispatch, any battery', () => {
  const any = cases({ capacityWh: 20_000, energyWh: 8000, price: 500_000, intervals: 12 });

  it('conserves energy exactly, keeps limits and permissions, never trades both ways', () => {
    fc.assert(
      fc.property(any, (given) => checkFlows(given, plan(given))),
      { numRuns: 400 },
    );
  });

  it('is never worse than the seed nor than leaving the battery alone', () => {
    fc.assert(
      fc.property(any, (given) => {
        const { battery, storedWh, intervals, options } = given;
        const cost = plan(given).costNanoEur;
        expect(cost <= greedyDispatch(battery, storedWh, intervals, options).costNanoEur).toBe(true);
        const idle = greedyDispatch({ ...battery, powerW: 0 }, storedWh, intervals, options);
        expect(cost <= idle.costNanoEur).toBe(true);
      }),
      { numRuns: 400 },
    );
  });

  it('is at most as dear with 1 Wh levels as with any others', () => {
    fc.assert(
      fc.property(cases({ capacityWh: 400, energyWh: 200, price: 500_000, intervals: 8 }), (given) => {
        expect(plan(exactly(given)).costNanoEur <= plan(given).costNanoEur).toBe(true);
      }),
      { numRuns: 300 },
    );
  });

  it.each([
    { levels: 11, share: 0.99 },
    { levels: 101, share: 0.9985 },
  ])('reaches $share of the exact saving with $levels levels', ({ levels, share }) => {
    const rng = createRng(3n);
    let exactNanoEur = 0;
    let reachedNanoEur = 0;
    for (let n = 0; n < 150; n++) {
      const given = householdCase(rng);
      const { battery, storedWh, intervals, options } = given;
      const idle = greedyDispatch({ ...battery, powerW: 0 }, storedWh, intervals, options).costNanoEur;
      exactNanoEur += Number(idle - plan(exactly(given)).costNanoEur);
      reachedNanoEur += Number(idle - plan({ ...given, options: { ...options, levels } }).costNanoEur);
    }
    expect(exactNanoEur).toBeGreaterThan(0);
    expect(reachedNanoEur / exactNanoEur).toBeGreaterThan(share);
  });

  it('gives the same plan for the same input, which it leaves alone', () => {
    fc.assert(
      fc.property(any, (given) => {
        const copy = structuredClone(given);
        const first = plan(given);
        expect(given).toEqual(copy);
        expect(plan(copy)).toEqual(first);
      }),
      { numRuns: 100 },
    );
  });

  it('does not depend on the unit of money', () => {
    fc.assert(
      fc.property(
        cases({ capacityWh: 60, energyWh: 40, price: 300, intervals: 8 }),
        fc.integer({ min: 2, max: 50 }),
        (drawn, factor) => {
          const given = exactly(drawn);
          const { battery, options } = given;
          const scaled = {
            ...given,
            battery: { ...battery, wearMicroEurPerKwh: battery.wearMicroEurPerKwh * factor },
            intervals: given.intervals.map((interval) => ({
              netLoadWh: interval.netLoadWh,
              buyMicroEurPerKwh: interval.buyMicroEurPerKwh * factor,
              sellMicroEurPerKwh: interval.sellMicroEurPerKwh * factor,
            })),
            options: { ...options, finalValueMicroEurPerKwh: options.finalValueMicroEurPerKwh! * factor },
          };
          expect(plan(scaled).intervals).toEqual(plan(given).intervals);
          expect(plan(scaled).costNanoEur).toBe(plan(given).costNanoEur * BigInt(factor));
        },
      ),
      { numRuns: 200 },
    );
  });

  it('keeps the bill at or below the grid-only bill, from an empty battery and with nothing for the rest', () => {
    fc.assert(
      fc.property(any, (drawn) => {
        const given = {
          ...drawn,
          storedWh: 0,
          options: { ...drawn.options, finalValueMicroEurPerKwh: 0 },
        };
        const gridOnly = greedyDispatch(
          { ...given.battery, capacityWh: 0 },
          0,
          given.intervals,
          given.options,
        );
        expect(plan(given).gridNanoEur <= gridOnly.gridNanoEur).toBe(true);
      }),
      { numRuns: 400 },
    );
  });
});
