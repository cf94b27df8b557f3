import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createTestGenesis } from '../../chain/market/testing/helpers.ts';
import { calendarMs, deliveryStartMs } from '../../chain/market/windows.ts';
import { localClock } from '../../chain/protocol/locale.ts';
import { createRng } from '../../platform/util/rng.ts';
import { PRICING } from './pricing.ts';
import { createSimulatedHome } from './simulated-home.ts';
import { viewAt } from './testing/view.ts';

const genesis = createTestGenesis({ version: 7 });
const hourOf = (step) => localClock(genesis.policy)(calendarMs(genesis, step)).hour;
const STEPS = 72;
const period = { fromMs: calendarMs(genesis, 0), untilMs: calendarMs(genesis, STEPS) };
const CAR = {
  kind: 'car',
  fromMinute: 18 * 60,
  untilMinute: 7 * 60,
  dailyWh: 10_000,
  powerW: 4000,
  shiftCostMicroEurPerKwh: 0,
};
const HEATER = {
  kind: 'water-heater',
  dailyWh: 4800,
  powerW: 1500,
  bufferWh: 2000,
  hourWeights: new Array(24).fill(1),
  shiftCostMicroEurPerKwh: 0,
};

/** Three days of a home that expects the load `loadAt` beside its devices, and has `realAt`. */
function run(
  flexible,
  {
    buyAt = () => 300_000,
    demandAt = () => 0,
    loadAt = () => 0,
    realAt = loadAt,
    view = {},
    ...options
  } = {},
) {
  const at = (step) => ({
    prices: { buyMicroEurPerKwh: buyAt(step), sellMicroEurPerKwh: 50_000, chargesMicroEurPerKwh: 0 },
    demandWh: demandAt(step),
  });
  const home = createSimulatedHome({
    genesis,
    period,
    flexible,
    account: 0,
    neighbourhood: 0,
    connectionW: 10_000,
    battery: { capacityWh: 0, powerW: 0, efficiencyBps: 9000, wearMicroEurPerKwh: 0 },
    dispatcher: 'look-ahead',
    trading: null,
    forecast: { learn: () => {}, forecast: (step) => ({ loadWh: loadAt(step), pvWh: 0 }) },
    community: { at, wholesaleMicroEurPerKwh: () => 0, deviceDemandWh: demandAt, hasOneMember: () => false },
    pricing: PRICING.truthful,
    sizing: 'point',
    past: [],
    rng: createRng(1n),
    ...options,
  });
  return Array.from({ length: STEPS }, (_, step) => {
    home.decide(step, viewAt(deliveryStartMs(genesis, step - 1), { isNetted: () => true, ...view }));
    return home.deliver(step, { loadWh: realAt(step), pvWh: 0 });
  });
}

const hoursOf = (results) => [
  ...new Set(results.flatMap(({ loadWh }, step) => (loadWh > 0 ? hourOf(step) : []))),
];
const totalWh = (results) => results.reduce((sum, { loadWh }) => sum + loadWh, 0);
const peakWh = (results) => Math.max(...results.map(({ importWh }) => importWh));
const shortfallWh = (results) => results.reduce((sum, result) => sum + result.shortfallWh, 0);
const inHours = (from, until, inside, outside) => (step) =>
  hourOf(step) >= from && hourOf(step) < until ? inside : outside;
const importsIn = (results, from, until) =>
  results
    .filter((_, step) => step >= 24 && step < 48 && hourOf(step) >= from && hourOf(step) < until)
    .map(({ importWh }) => importWh);
const eveningLevy = (rate) => ({
  incentives: new Map(
    Array.from({ length: 2 * STEPS }, (_, step) => [
      step,
      {
        importLevyMicroEurPerKwh: hourOf(step) >= 18 && hourOf(step) < 22 ? rate : 0,
        exportLevyMicroEurPerKwh: 0,
        sharedRewardMicroEurPerKwh: 0,
      },
    ]),
  ),
});

describe('a car', () => {
  it('spreads its stay at a flat price, unless that inconveniences its owner', () => {
    // 10 kWh in 13 hours, in bands of 200 W.
    expect(peakWh(run([CAR]))).toBe(800);
    expect(hoursOf(run([{ ...CAR, shiftCostMicroEurPerKwh: 60_000 }]))).toEqual([18, 19, 20]);
  });

  it("fills the gaps in its home's load among equal prices, also without a cost on high import", () => {
    const home = { buyAt: inHours(2, 6, 140_000, 300_000), loadAt: inHours(2, 4, 1000, 0) };
    const results = run([CAR], { ...home, highImportCostMicroEurPerKwh: 0 });
    expect(importsIn(results, 2, 6)).toEqual([3000, 3000, 3000, 3000]);
  });

  it('gives up a small gain to avoid a high import, but no gain above the stated cost', () => {
    const cheaperBy = (gain) => inHours(3, 4, 300_000 - gain, 300_000);
    expect(peakWh(run([CAR], { buyAt: cheaperBy(3000) }))).toBeLessThan(1500);
    expect(peakWh(run([CAR], { buyAt: cheaperBy(3000), highImportCostMicroEurPerKwh: 0 }))).toBe(4000);
    expect(peakWh(run([CAR], { buyAt: cheaperBy(50_000) }))).toBe(4000);
  });

  it('waits for the cheap hours, unless the rule is greedy', () => {
    const buyAt = (step) => (hourOf(step) >= 2 && hourOf(step) < 6 ? 140_000 : 300_000);
    expect(hoursOf(run([CAR], { buyAt }))).toEqual([2, 3, 4, 5]);
    expect(hoursOf(run([CAR], { buyAt, dispatcher: 'greedy' }))).toEqual([18, 19, 20]);
  });

  it("avoids an announced levy only if it exceeds the owner's inconvenience, and never when alone", () => {
    const car = { ...CAR, shiftCostMicroEurPerKwh: 100_000 };
    expect(hoursOf(run([car], { view: eveningLevy(200_000) }))).toEqual([22, 23, 0, 1, 2, 3, 4, 5, 6]);
    expect(hoursOf(run([car], { view: eveningLevy(50_000) }))).toEqual([18, 19, 20]);
    expect(hoursOf(run([car], { view: eveningLevy(200_000), isAlone: true }))).toEqual([18, 19, 20]);
  });

  it("moves into the neighbours' surplus for a bonus that its tier earns", () => {
    // Neighbours' energy is expected at 0.1875 against 0.30; a bonus of a tenth of the pool price of 0.175 tips the balance.
    const car = { ...CAR, fromMinute: 8 * 60, untilMinute: 17 * 60, shiftCostMicroEurPerKwh: 120_000 };
    const demandAt = (step) => (hourOf(step) >= 12 && hourOf(step) < 15 ? -5000 : 0);
    const home = { demandAt, highImportCostMicroEurPerKwh: 0 };
    expect(hoursOf(run([car], home))).toEqual([8, 9, 10]);
    expect(hoursOf(run([car], { ...home, view: { bonusBps: 11_000 } }))).toEqual([12, 13, 14]);
  });
});

describe('a stated connection', () => {
  const car = { ...CAR, powerW: 11_000, dailyWh: 20_000 };
  const home = { connectionLimitW: 3000, buyAt: inHours(0, 7, 140_000, 300_000), loadAt: () => 400 };

  it.each(['look-ahead', 'greedy'])('slows the devices, which still get their energy (%s)', (dispatcher) => {
    const results = run([car, HEATER], { ...home, dispatcher });
    expect(peakWh(results)).toBe(3000);
    expect(shortfallWh(results)).toBe(0);
    expect(totalWh(results)).toBe(totalWh(run([car, HEATER], { loadAt: home.loadAt, dispatcher: 'greedy' })));
  });

  it('leaves the car time for load that the plan did not foresee', () => {
    const results = run([car], { ...home, realAt: inHours(5, 7, 1200, 400) });
    expect(peakWh(results)).toBe(3000);
    expect(shortfallWh(results)).toBe(0);
  });

  it.each(['look-ahead', 'greedy'])(
    'holds where the deadline cannot, and counts the shortfall (%s)',
    (dispatcher) => {
      // Each of the two whole stays has 13 hours of 1 kW for its 20 kWh.
      const results = run([car], { ...home, connectionLimitW: 1400, dispatcher });
      expect(peakWh(results)).toBe(1400);
      expect(shortfallWh(results)).toBe(2 * 7000);
    },
  );
});

it('gives every device its energy within deadline and comfort, and never pays more than without control', async () => {
  const prices = fc.array(fc.integer({ min: 60_000, max: 500_000 }), { minLength: 24, maxLength: 24 });
  await fc.assert(
    fc.property(prices, (byHour) => {
      const buyAt = (step) => byHour[hourOf(step)];
      const cost = (results) => results.reduce((sum, { importWh }, step) => sum + importWh * buyAt(step), 0);
      const planned = run([CAR, HEATER], { buyAt, highImportCostMicroEurPerKwh: 0 });
      const greedy = run([CAR, HEATER], { buyAt, dispatcher: 'greedy' });
      expect(totalWh(planned)).toBe(totalWh(greedy));
      expect(cost(planned)).toBeLessThanOrEqual(cost(greedy));
      for (const [step, { flexible }] of planned.entries()) {
        if (hourOf(step) === 6) expect(flexible[0].owedWh).toBe(0);
        expect(flexible[1].owedWh).toBeLessThanOrEqual(HEATER.bufferWh);
      }
    }),
    { seed: 7, numRuns: 10 },
  );
});
