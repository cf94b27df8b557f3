import fc from 'fast-check';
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

/** Three days of a home that has only the devices. */
function run(flexible, { buyAt = () => 300_000, demandAt = () => 0, view = {}, ...options } = {}) {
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
    forecast: { learn: () => {}, forecast: () => ({ loadWh: 0, pvWh: 0 }) },
    community: { at, wholesaleMicroEurPerKwh: () => 0, deviceDemandWh: demandAt, hasOneMember: () => false },
    pricing: PRICING.truthful,
    sizing: 'point',
    past: [],
    rng: createRng(1n),
    ...options,
  });
  return Array.from({ length: STEPS }, (_, step) => {
    home.decide(step, viewAt(deliveryStartMs(genesis, step - 1), { isNetted: () => true, ...view }));
    return home.deliver(step, { loadWh: 0, pvWh: 0 });
  });
}

const hoursOf = (results) => [
  ...new Set(results.flatMap(({ loadWh }, step) => (loadWh > 0 ? hourOf(step) : []))),
];
const totalWh = (results) => results.reduce((sum, { loadWh }) => sum + loadWh, 0);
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
  it('charges on arrival at a flat price', () => {
    expect(hoursOf(run([CAR]))).toEqual([18, 19, 20]);
  });

  it('waits for the cheap hours, unless the rule is greedy', () => {
    const buyAt = (step) => (hourOf(step) >= 2 && hourOf(step) < 6 ? 140_000 : 300_000);
    expect(hoursOf(run([CAR], { buyAt }))).toEqual([2, 3, 4]);
    expect(hoursOf(run([CAR], { buyAt, dispatcher: 'greedy' }))).toEqual([18, 19, 20]);
  });

  it("avoids an announced levy only if it exceeds the owner's inconvenience, and never when alone", () => {
    const car = { ...CAR, shiftCostMicroEurPerKwh: 100_000 };
    expect(hoursOf(run([car], { view: eveningLevy(200_000) }))).toEqual([22, 23, 0]);
    expect(hoursOf(run([car], { view: eveningLevy(50_000) }))).toEqual([18, 19, 20]);
    expect(hoursOf(run([car], { view: eveningLevy(200_000), isAlone: true }))).toEqual([18, 19, 20]);
  });

  it("moves into the neighbours' surplus for a bonus that its tier earns", () => {
    // Neighbours' energy is expected at 0.1875 against 0.30; a bonus of a tenth of the pool price of 0.175 tips the balance.
    const car = { ...CAR, fromMinute: 8 * 60, untilMinute: 17 * 60, shiftCostMicroEurPerKwh: 120_000 };
    const demandAt = (step) => (hourOf(step) >= 12 && hourOf(step) < 15 ? -5000 : 0);
    expect(hoursOf(run([car], { demandAt }))).toEqual([8, 9, 10]);
    expect(hoursOf(run([car], { demandAt, view: { bonusBps: 11_000 } }))).toEqual([12, 13, 14]);
  });
});

it('gives every device its energy within deadline and comfort, and never pays more than without control', () => {
  const prices = fc.array(fc.integer({ min: 60_000, max: 500_000 }), { minLength: 24, maxLength: 24 });
  fc.assert(
    fc.property(prices, (byHour) => {
      const buyAt = (step) => byHour[hourOf(step)];
      const cost = (results) => results.reduce((sum, { importWh }, step) => sum + importWh * buyAt(step), 0);
      const planned = run([CAR, HEATER], { buyAt });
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
