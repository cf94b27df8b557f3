/** Bounds the oracles' influence on a step's reference price and temperature, under the chain's rules. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MAX_TEMPERATURE_CENTI_C, MAX_WHOLESALE_MICRO_EUR_PER_KWH } from './observations.ts';
import { bid, createTestGenesis, createTestMarket, observation } from './testing/helpers.ts';

const genesis = createTestGenesis({ members: 2, miners: 2, oracles: 5 });

interface Report {
  readonly price: number;
  readonly centiC: number;
}

/** The values that clearing step 0 accepted after these reports, each from a different oracle. */
function accepted(reports: readonly Report[], from = 0) {
  const market = createTestMarket(genesis);
  const bodies = reports.map(({ price, centiC }, i) => observation(0, (from + i) % 5, price, centiC));
  market.accept(market.startMs(0) - 1, bodies);
  const { staleFlags, wholesaleMicroEurPerKwh, temperatureCentiC } = market.accept(market.startMs(0), [])
    .clearings[0]!;
  return { staleFlags, price: wholesaleMicroEurPerKwh, centiC: temperatureCentiC };
}

const anyPrice = fc.integer({ min: -MAX_WHOLESALE_MICRO_EUR_PER_KWH, max: MAX_WHOLESALE_MICRO_EUR_PER_KWH });
const anyCentiC = fc.integer({ min: -MAX_TEMPERATURE_CENTI_C, max: MAX_TEMPERATURE_CENTI_C });
const report = fc.record({ price: anyPrice, centiC: anyCentiC });

describe('oracles', () => {
  it('cannot be manipulated by one liar: each value stays within the range of honest reports', async () => {
    await fc.assert(
      fc.property(
        fc.array(report, { minLength: 2, maxLength: 4 }),
        report,
        fc.nat({ max: 4 }),
        (honest, lie, place) => {
          const reports = [...honest];
          reports.splice(place % (honest.length + 1), 0, lie);
          const { staleFlags, price, centiC } = accepted(reports);
          expect(staleFlags).toBe(0);
          for (const [value, said] of [
            [price, honest.map((one) => one.price)],
            [centiC, honest.map((one) => one.centiC)],
          ] as const) {
            expect(value).toBeGreaterThanOrEqual(Math.min(...said));
            expect(value).toBeLessThanOrEqual(Math.max(...said));
          }
        },
      ),
      { numRuns: 60 },
    );
  });

  it('accept a false value if two of three report it', () => {
    const lie = { price: 9_000_000, centiC: 9000 };
    const honest = { price: 100_000, centiC: 2000 };
    expect(accepted([honest, lie, lie])).toMatchObject(lie);
    expect(accepted([honest, lie, lie, honest])).toMatchObject(honest);
    expect(accepted([honest, honest, lie])).toMatchObject(honest);
  });

  it('count equally: neither their order nor their indices matter', async () => {
    await fc.assert(
      fc.property(
        fc.array(report, { minLength: 3, maxLength: 5 }).chain((reports) =>
          fc.record({
            reports: fc.constant(reports),
            shuffled: fc.shuffledSubarray(reports, { minLength: reports.length }),
            from: fc.nat({ max: 4 }),
          }),
        ),
        ({ reports, shuffled, from }) => {
          expect(accepted(shuffled, from)).toEqual(accepted(reports));
        },
      ),
      { numRuns: 40 },
    );
  });
});

/** Clears steps 0 .. steps - 1; `reports` says how many oracles report a step, all the same values. */
function history(steps: number, reports: (step: number) => number) {
  const market = createTestMarket(genesis);
  const seen: { step: number; price: number; centiC: number; staleFlags: number }[] = [];
  for (let step = 0; step < steps; step++) {
    const oracles = Array.from({ length: reports(step) }, (_, i) => i);
    const bodies = oracles.map((oracle) => observation(step, oracle, 50_000 + step, 1000 + step));
    market.accept(market.startMs(step) - 1, bodies);
    const order = bid({ step: step + 1, account: 0, energyWh: 1, limit: 1 });
    for (const clearing of market.accept(market.startMs(step), [order]).clearings) {
      seen.push({
        step: clearing.step,
        price: clearing.wholesaleMicroEurPerKwh,
        centiC: clearing.temperatureCentiC,
        staleFlags: clearing.staleFlags,
      });
    }
  }
  return seen;
}

describe('missing oracle reports', () => {
  const { defaultWholesaleMicroEurPerKwh, defaultTemperatureCentiC, observationMaxAgeSteps } = genesis.params;

  it('keep the last accepted values, flagged, for 24 steps; then the defaults, until reports resume', () => {
    expect(observationMaxAgeSteps).toBe(24);
    const seen = history(32, (step) => (step <= 2 || step >= 30 ? 3 : 0));
    expect(seen.map(({ step }) => step)).toEqual(Array.from({ length: 32 }, (_, step) => step));
    for (const step of [0, 1, 2, 30, 31]) {
      expect(seen[step]).toMatchObject({ price: 50_000 + step, centiC: 1000 + step, staleFlags: 0 });
    }
    for (const step of [3, 26])
      expect(seen[step]).toMatchObject({ price: 50_002, centiC: 1002, staleFlags: 3 });
    for (const step of [27, 29]) {
      expect(seen[step]).toMatchObject({
        price: defaultWholesaleMicroEurPerKwh,
        centiC: defaultTemperatureCentiC,
        staleFlags: 3,
      });
    }
  });

  it('include steps with only two reports, so the old values persist', () => {
    const seen = history(4, (step) => [3, 2, 1, 3][step]!);
    expect(seen.map(({ price, staleFlags }) => [price, staleFlags])).toEqual([
      [50_000, 0],
      [50_000, 3],
      [50_000, 3],
      [50_003, 0],
    ]);
  });
});
