import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decode, encode } from '../../protocol/codec.ts';
import type { PredictionParams } from '../../protocol/prediction-params.ts';
import { HOURLY_PREDICTION } from '../../protocol/presets/prediction.ts';
import { Prediction, PredictionInputs } from '../../protocol/receipts.ts';
import { explainCommunity, forecastReferences, predictCommunity, predictHousehold } from './community.ts';
import { SEED_FACTORS } from './testing/seed-factors.ts';
import { createWindow } from './window.ts';

const calendar = { calendarStartMs: 1_755_208_800_000, stepNominalMs: 3_600_000 };
const share = fc.integer({ min: 0, max: 10_000 });
const paramsOf = fc
  .record({
    windowDays: fc.integer({ min: 1, max: 28 }),
    dayDecayBps: share,
    otherKindBps: share,
    priorBps: fc.integer({ min: 1, max: 10_000 }),
    levelSteps: fc.integer({ min: 1, max: 96 }),
    levelDecayBps: share,
    lastDecayBps: share,
    shareDecayBps: share,
    demandBps: share,
    isSeed: fc.boolean(),
  })
  .map(
    ({ isSeed, ...weights }): PredictionParams => ({
      ...HOURLY_PREDICTION,
      ...weights,
      ...(isSeed ? { factors: SEED_FACTORS } : {}),
    }),
  );
const reference = fc.integer({ min: -10_000_000, max: 10_000_000 });
/** The largest price of a tariff: three parts of 10 EUR, VAT of 100 %. */
const asked = fc.integer({ min: -20_000_000, max: 60_000_000 });
const price = fc.integer({ min: -1_000_000_000, max: 1_000_000_000 });
const shareBps = fc.integer({ min: 0, max: 40_000 });
const demand = fc.integer({ min: 0, max: 10_000_000_000 });
const centiC = fc.integer({ min: -10_000, max: 10_000 });
const by24 = (value: fc.Arbitrary<number>) => fc.array(value, { minLength: 24, maxLength: 24 });

const inputsOf: fc.Arbitrary<PredictionInputs> = fc.record({
  issuedStep: fc.integer({ min: 0, max: 1000 }),
  firstTargetStep: fc.integer({ min: 1001, max: 1064 }),
  settled: fc.record({
    stepPlus1: fc.constant(1),
    observedMicroEurPerKwh: reference,
    temperatureCentiC: centiC,
    priceMicroEurPerKwh: price,
    shareBps,
    demandWh: demand,
  }),
  boughtWh: fc.maxSafeNat(),
  newestStep: fc.integer({ min: 0, max: 1063 }),
  newestMicroEurPerKwh: reference,
  newestTemperatureCentiC: centiC,
  levelMicroEurPerKwh: fc.integer({ min: -20_000_000, max: 20_000_000 }),
  lastMicroEurPerKwh: fc.integer({ min: -40_000_000, max: 40_000_000 }),
  usualMicroEurPerKwh: by24(reference),
  reportedTargets: fc.nat({ max: 2 ** 24 - 1 }),
  referencesMicroEurPerKwh: by24(reference),
  askedMicroEurPerKwh: by24(asked),
  usualShareBps: by24(shareBps),
  recentShareBps: fc.integer({ min: -40_000, max: 40_000 }),
  usualDemandWh: demand,
  usualTemperatureCentiC: centiC,
  errorsBps: by24(share),
});

describe('forecasts of the reference price', () => {
  it('are integers in range for any history; level and last deviation sum to the newest deviation', async () => {
    const rows = fc.array(fc.option(reference, { nil: null, freq: 6 }), { minLength: 1, maxLength: 200 });
    await fc.assert(
      fc.property(rows, reference, paramsOf, fc.integer({ min: 1, max: 64 }), (past, last, params, ahead) => {
        const values = [...past, last];
        const newest = values.length - 1;
        const window = createWindow(calendar, params);
        const observed = (step: number) => values[step] ?? null;
        const {
          prices,
          usual,
          level,
          last: rest,
        } = forecastReferences(params, window, {
          observed,
          newest,
          first: newest + ahead,
        });
        for (const value of [...prices, ...usual, level, rest])
          expect(Number.isSafeInteger(value)).toBe(true);
        for (const value of prices) expect(Math.abs(value)).toBeLessThanOrEqual(10_000_000);
        expect(Math.abs(level)).toBeLessThanOrEqual(20_000_000);
        expect(Math.abs(rest)).toBeLessThanOrEqual(40_000_000);
      }),
      { numRuns: 60 },
    );
  });

  it('repeat a periodic history, and follow a constant price', async () => {
    const flat = { ...HOURLY_PREDICTION, factors: { ...HOURLY_PREDICTION.factors, hour: [], season: [] } };
    await fc.assert(
      fc.property(reference, fc.integer({ min: 1, max: 400 }), (value, newest) => {
        const window = createWindow(calendar, flat);
        const { prices } = forecastReferences(flat, window, {
          observed: () => value,
          newest,
          first: newest + 1,
        });
        expect(prices).toEqual(Array(24).fill(value));
      }),
    );
  });
});

describe('predictions', () => {
  it('fit their encoding, and the running price of the explanation ends at the predicted one', async () => {
    await fc.assert(
      fc.property(inputsOf, paramsOf, fc.integer({ min: 0, max: 23 }), (inputs, params, target) => {
        const inputsRoot = PredictionInputs.hashTreeRoot(inputs);
        const made = predictCommunity(inputs, { params, calendar, inputsRoot });
        expect(decode(Prediction, encode(Prediction, made))).toEqual(made);
        expect(decode(PredictionInputs, encode(PredictionInputs, inputs))).toEqual(inputs);
        const explained = explainCommunity(inputs, params, target);
        expect(explained.at(-1)!.priceMicroEurPerKwh).toBe(made.pricesMicroEurPerKwh[target]);
        for (const one of made.pricesMicroEurPerKwh) expect(Math.abs(one)).toBeLessThanOrEqual(1_000_000_000);
      }),
      { numRuns: 100 },
    );
  });

  it('of a household fit, too, and are those of the community where all its factors are 1.00', async () => {
    const factors = fc.array(fc.integer({ min: 1000, max: 40_000 }), { minLength: 7, maxLength: 7 });
    await fc.assert(
      fc.property(inputsOf, factors, share, (inputs, factorsBps, errorBps) => {
        const params = HOURLY_PREDICTION;
        const made = predictCommunity(inputs, { params, calendar, inputsRoot: new Uint8Array(32) });
        const own = predictHousehold(made, inputs.usualShareBps, { member: 7, factorsBps, errorBps });
        expect(decode(Prediction, encode(Prediction, own))).toEqual(own);
        const neutral = { member: 7, factorsBps: Array<number>(7).fill(10_000), errorBps: 0 };
        expect(predictHousehold(made, inputs.usualShareBps, neutral)).toEqual({ ...made, member: 7 });
      }),
      { numRuns: 100 },
    );
  });

  it("rise with the aggregator's price", async () => {
    await fc.assert(
      fc.property(inputsOf, fc.integer({ min: 0, max: 1_000_000 }), (inputs, more) => {
        const of = (askedMicroEurPerKwh: number[]) =>
          predictCommunity(
            { ...inputs, askedMicroEurPerKwh },
            { params: HOURLY_PREDICTION, calendar, inputsRoot: new Uint8Array(32) },
          ).pricesMicroEurPerKwh;
        const positive = inputs.askedMicroEurPerKwh.map((value) => Math.max(1, value));
        const low = of(positive);
        for (const [i, high] of of(positive.map((value) => value + more)).entries()) {
          expect(high).toBeGreaterThanOrEqual(low[i]!);
        }
      }),
      { numRuns: 50 },
    );
  });
});
