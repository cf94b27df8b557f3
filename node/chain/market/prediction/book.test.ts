import { describe, expect, it } from 'vitest';
import { decode, encode } from '../../protocol/codec.ts';
import { NO_TARIFF } from '../../protocol/presets/seed-policy.ts';
import { PredictionInputs } from '../../protocol/receipts.ts';
import {
  ask,
  bid,
  contract,
  createTestGenesis,
  createTestMarket,
  observation,
  reading,
} from '../testing/helpers.ts';
import { explainCommunity } from './community.ts';
import { sunBps } from './homes.ts';
import { checkPredictions } from './verify.ts';

const MEMBERS = 5;
/** Purchases cost 0.30 and feed-in pays 0.10, so the pool price is 0.20. */
const tariffAt = (energyMicroEurPerKwh) => ({
  ...NO_TARIFF,
  bands: [{ weekdays: 127, fromMinute: 0, untilMinute: 1440, energyMicroEurPerKwh }],
  feedInMicroEurPerKwh: 100_000,
});
const BOOK = [
  ask({ step: 2, account: 3, energyWh: 400, limit: 100_000 }),
  bid({ step: 2, account: 2, energyWh: 600, limit: 280_000 }),
  bid({ step: 2, account: 4, energyWh: 5000, limit: 110_000 }),
  contract({ step: 2, seller: 0, buyer: 1, energyWh: 1000, price: 120_000 }),
];

/** The prediction after step 0, which begins at midnight on 15 August in Turin. Member 0 exports 2 kWh in it. */
function firstPrediction({ version = 7, book = [], importWh = 800, member = {}, pending = [] }) {
  const genesis = createTestGenesis({
    version,
    members: MEMBERS,
    miners: 1,
    policy: { tariff: tariffAt(300_000) },
    member: { longitudeMicroDeg: 7_680_000, pvWp: 6000, batteryWh: 0, ...member },
  });
  const market = createTestMarket(genesis);
  market.state().setPendingPolicies(
    pending.map(([fromStep, price]) => ({
      fromStep,
      policy: { ...genesis.policy, tariff: tariffAt(price) },
    })),
  );
  const readings = Array.from({ length: MEMBERS }, (_, m) =>
    reading(0, m, m === 1 ? importWh : 0, m === 0 ? 2000 : 0),
  );
  market.accept(market.startMs(1), [...book, ...readings]);
  const { predictions, predictionInputs, trades } = market.accept(market.startMs(2), []);
  const prices = predictions[0].pricesMicroEurPerKwh;
  return { genesis, inputs: predictionInputs[0], predictions, prices, trades };
}

describe('the prediction of version 7', () => {
  it('prices the next step from its contracts and a trial clearing of its orders', () => {
    const { inputs, prices, trades } = firstPrediction({ book: BOOK });
    // 1000 Wh at 0.12 and 400 Wh at 0.28. Of the bid below the pool price, a fifth counts.
    expect(inputs.book).toMatchObject({
      agreedWh: 1400,
      agreedMicroEurPerKwh: 165_714,
      bidWh: 1200,
      askWh: 0,
    });
    // 1 + 1200 + 800 / 4 Wh more are needed, and 2000 / 4 + 1400 / 8 are spare:
    // (1400 x 0.165714 + 675 x 0.20 + 726 x 0.30) / 2801 = 0.208782, or 69.59 % of 0.30.
    expect(prices[0]).toBe(208_770);
    expect(trades.filter(({ step }) => step === 2).map(({ energyWh }) => energyWh)).toEqual([1000, 400]);
  });

  it('expects the aggregator to serve demand that no supply covers', () => {
    const book = [bid({ step: 2, account: 2, energyWh: 1799, limit: 280_000 })];
    // 500 of 2000 Wh at the pool price: 0.275, or 91.66 %.
    expect(firstPrediction({ book }).prices[0]).toBe(274_980);
  });

  it('learns from the first settled step, unless nobody bought in it', () => {
    // Members paid 66.66 % where 100 % was expected; a quarter of that remains two steps later.
    expect(firstPrediction({}).prices[0]).toBe(274_980);
    expect(firstPrediction({ importWh: 0 }).prices[0]).toBe(300_000);
    expect(firstPrediction({ version: 6 }).prices[0]).toBe(300_000);
  });

  it('expects cheap sunny hours on the first day, if the homes have PV', () => {
    const at = (hour, member) => firstPrediction({ importWh: 0, member }).prices[hour - 2];
    // Halfway between the pool and feed-in prices.
    expect([at(13, {}), at(23, {}), at(13, { pvWp: 0 })]).toEqual([150_000, 300_000, 300_000]);
    // Batteries offer 5 x 14 400 / 96 = 750 W of the 1500 W that five homes of three need.
    expect(at(23, { batteryWh: 14_400 })).toBe(249_990);
  });

  it('follows a scheduled tariff from its step', () => {
    const { inputs } = firstPrediction({ pending: [[4, 400_000]] });
    expect(inputs.askedMicroEurPerKwh.slice(0, 4)).toEqual([300_000, 300_000, 400_000, 400_000]);
  });

  it('is explained and verified from its encoded inputs', () => {
    const { genesis, inputs, predictions, prices } = firstPrediction({ book: BOOK });
    const check = (given) => checkPredictions(genesis, { inputs: given, predictions, importWh: new Map() });
    expect(check(decode(PredictionInputs, encode(PredictionInputs, inputs)))).toEqual([]);
    expect(check({ ...inputs, book: { ...inputs.book, bidWh: 900 } })).toContainEqual(
      expect.objectContaining({ field: 'pricesMicroEurPerKwh[0]' }),
    );
    const explained = prices.map((_, i) => explainCommunity(inputs, genesis.params.prediction, i).at(-1));
    expect(explained).toMatchObject(
      prices.map((price) => ({ factor: 'orders', priceMicroEurPerKwh: price })),
    );
  });

  it('leaves the receipts of version 6 without the book and its factor', () => {
    const { inputs, predictions } = firstPrediction({ version: 6, book: BOOK });
    expect([inputs.book, predictions[0].factorsBps.length]).toEqual([undefined, 14]);
  });
});

it("clears at the step's actual price if the trial clearing assumed another", () => {
  const genesis = createTestGenesis({ version: 7, members: 2, miners: 1, zones: 2 });
  const market = createTestMarket(genesis);
  market.accept(
    market.startMs(-1),
    [0, 1, 2].map((oracle) => observation(0, oracle, 100_000)),
  );
  market.accept(market.startMs(1), [
    ask({ step: 2, account: 0, energyWh: 1000, limit: 1 }),
    bid({ step: 2, account: 1, energyWh: 1000, limit: 200_000 }),
    reading(0, 0, 0, 0),
  ]);
  const { predictionInputs, trades } = market.accept(market.startMs(2), []);
  // Without reports the trial takes the forecast, and clearing the last price: 2 % of 0.10 on 1 kWh.
  expect(predictionInputs[0].referencesMicroEurPerKwh[0]).not.toBe(100_000);
  expect(trades.find(({ step }) => step === 2).feeNanoEur).toBe(2_000_000n);
});

// Noon elevation = 90 degrees - |latitude - declination|, with a declination of 23.44 degrees at the solstices.
it.each([
  ['Turin in June', 4507, 768, Date.UTC(2025, 5, 21, 11, 30), 68.37],
  ['Turin in December', 4507, 768, Date.UTC(2025, 11, 21, 11, 30), 21.49],
  ['Sydney in December', -3387, 15_121, Date.UTC(2025, 11, 21, 1, 55), 79.57],
  ['Los Angeles in June', 3405, -11_824, Date.UTC(2025, 5, 21, 19, 53), 79.39],
])('places the sun over %s', (_, latitude, longitude, noonMs, degrees) => {
  const place = { latitude, longitude };
  expect(sunBps(place, noonMs).now / 10_000).toBeCloseTo(Math.sin((degrees * Math.PI) / 180), 2);
  expect(sunBps(place, noonMs + 12 * 3_600_000).now).toBe(0);
});
