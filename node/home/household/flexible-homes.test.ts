import { describe, expect, it } from 'vitest';
import { centralEuropeanTime } from '../../platform/util/calendar.ts';
import { createRng } from '../../platform/util/rng.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { expectedLoadW, type HomeAttributes } from '../forecast/load-profile.ts';
import { clearSkyPvW } from '../forecast/solar.ts';
import { leastHeaterW, waterHeaterOf } from './devices.ts';
import type { Car } from './flexible.ts';
import { createHomeMeter } from './home/meter.ts';
import { createHomeEnergy, createHousehold } from './household.ts';
import type { HomeModel } from './model.ts';

/** Noon in Turin. */
const START_MS = Date.UTC(2024, 5, 12, 10);
const hourMs = (hour: number) => START_MS + hour * HOUR_MS;
const interval = (hour: number) => ({ startMs: hourMs(hour), durationMs: HOUR_MS });
const hours = (count: number) => Array.from({ length: count }, (_, hour) => hour);
const sum = (values: number[]) => values.reduce((total, value) => total + value, 0);

const world = {
  expectedLoadW,
  clearSkyPvW,
  localTime: centralEuropeanTime,
  clearnessBpsAt: () => 10_000,
  temperatureAt: () => 2000,
};
/** From 18:00 until 07:00. */
const car: Car = {
  kind: 'car',
  fromMinute: 1080,
  untilMinute: 420,
  dailyWh: 8000,
  powerW: 3600,
  shiftCostMicroEurPerKwh: 0,
};
const heater = waterHeaterOf({
  dailyWh: 4000,
  powerW: leastHeaterW(4000),
  litres: 50,
  cop: 1,
  shiftCostMicroEurPerKwh: 0,
});
const EQUIPPED = { flexible: [car, heater], exportLimitW: 1000 };

const optionsOf = (model?: HomeModel, heating: HomeAttributes['heating'] = 'natural_gas') => ({
  attributes: { residents: 3, areaM2: 100, heating, yearBuilt: 1990 },
  location: { latitudeMicroDeg: 45_073_900, longitudeMicroDeg: 7_676_900 },
  pvWp: 6000,
  batteryWh: 3000,
  batteryPowerW: 1500,
  seed: 5n,
  model,
});

/** Each home runs one hour under an instruction, and reports that hour's flows. */
const HOMES = {
  'the step model'(model: HomeModel) {
    const house = createHousehold(optionsOf(model), world);
    const run = (hour: number, flexibleWh: number[] | null) =>
      house.deliver(interval(hour), { battery: null, flexibleWh });
    return { ...house, run };
  },
  'the continuous meter'(model: HomeModel) {
    const meter = createHomeMeter(optionsOf(model), world, START_MS);
    return {
      ...meter,
      run(hour: number, chargeWh: number[] | null, nextWh: number[] | null = null) {
        const planned = (at: number, wh: number[] | null) =>
          wh ? [{ fromMs: hourMs(at), untilMs: hourMs(at + 1), chargeWh: wh }] : [];
        meter.follow([...planned(hour, chargeWh), ...planned(hour + 1, nextWh)]);
        const [before, after] = [meter.readAt(hourMs(hour)), meter.readAt(hourMs(hour + 1))];
        const flows = (['loadWh', 'pvWh', 'curtailedWh', 'importWh', 'exportWh', 'lossWh'] as const).map(
          (name) => [name, after[name] - before[name]],
        );
        const flexible = after.flexible.map(({ chargedWh, owedWh }, i) => ({
          chargedWh: chargedWh - before.flexible[i]!.chargedWh,
          owedWh,
        }));
        return { ...Object.fromEntries(flows), storedWh: after.storedWh, flexible };
      },
    };
  },
};

describe.each(Object.entries(HOMES))('%s', (name, open) => {
  /** Whole-Wh registers of the continuous meter are rounded one by one. */
  const roundingWh = name === 'the step model' ? 0 : 3;
  const live = (count: number, wanted: (hour: number) => number[] | null, model: HomeModel = EQUIPPED) => {
    const home = open(model);
    return hours(count).map((hour) => home.run(hour, wanted(hour), wanted(hour + 1)));
  };
  const carWh = (steps: ReturnType<typeof live>) => steps.map(({ flexible }) => flexible[0].chargedWh);

  it('charges a car on arrival, when its agent asks, or at the last moment', () => {
    const at = (charges: Record<number, number>) => hours(24).map((hour) => charges[hour] ?? 0);
    expect(carWh(live(24, () => null))).toEqual(at({ 6: 3600, 7: 3600, 8: 800 }));
    const night = at({ 12: 2000, 13: 3000, 15: 3000 });
    expect(carWh(live(24, (hour) => [night[hour] ?? 0, 0]))).toEqual(night);
    expect(carWh(live(24, () => [0, 0]))).toEqual(at({ 16: 800, 17: 3600, 18: 3600 }));
  });

  it('keeps deadline, comfort, export limit and energy under arbitrary instructions', () => {
    const rng = createRng(1n);
    const wanted = hours(73).map(() => [car, heater].map(() => (rng.below(4) === 0 ? rng.below(5000) : 0)));
    const steps = live(72, (hour) => wanted[hour]!, {
      ...EQUIPPED,
      period: { fromMs: START_MS, untilMs: hourMs(72) },
    });
    const energyOf = createHomeEnergy(optionsOf(EQUIPPED), world);
    for (const [hour, step] of steps.entries()) {
      const plain = energyOf(interval(hour));
      expect(step.loadWh).toBe(plain.loadWh + sum(step.flexible.map(({ chargedWh }) => chargedWh)));
      expect(Math.abs(step.pvWh + step.curtailedWh - plain.pvWh)).toBeLessThanOrEqual(roundingWh);
      expect(step.exportWh).toBeLessThanOrEqual(1000);
      expect(step.flexible[1].owedWh).toBeLessThanOrEqual(1163);
      const storedWh = step.storedWh - (steps[hour - 1]?.storedWh ?? 0);
      const residualWh = step.loadWh + step.exportWh + storedWh + step.lossWh - step.pvWh - step.importWh;
      expect(Math.abs(residualWh)).toBeLessThanOrEqual(roundingWh);
    }
    expect([0, 24, 48].map((first) => sum(carWh(steps).slice(first, first + 19)))).toEqual([
      8000, 8000, 8000,
    ]);
    expect(sum(steps.map(({ flexible }) => flexible[1].chargedWh)) + steps.at(-1).flexible[1].owedWh).toBe(
      12_000,
    );
    expect(sum(steps.map(({ curtailedWh }) => curtailedWh))).toBeGreaterThan(10_000);
  });

  it('keeps the connection, serves the heater first, and counts what the car misses', () => {
    const model = {
      flexible: [{ ...car, dailyWh: 30_000 }, heater],
      dailyLoadW: hours(24).map(() => 300),
      connectionLimitW: 1500,
    };
    const home = open(model);
    const steps = hours(20).map((hour) => home.run(hour, null));
    const shortfallWh =
      'readAt' in home ? home.readAt(hourMs(20)).shortfallWh : sum(steps.map((step) => step.shortfallWh));

    expect(Math.max(...steps.map(({ importWh }) => importWh))).toBe(1500);
    expect(Math.max(...steps.map(({ flexible }) => flexible[1].owedWh))).toBeLessThanOrEqual(heater.bufferWh);
    expect(shortfallWh).toBeGreaterThan(5000);
    expect(sum(carWh(steps)) + shortfallWh).toBe(30_000);
  });

  it('remembers across a restart what a car is owed', () => {
    const [first, second] = [open(EQUIPPED), open(EQUIPPED)];
    for (const hour of hours(10)) first.run(hour, [0, 0], [0, 0]);
    second.restore(JSON.parse(JSON.stringify(first.snapshot())));
    const [original, restored] = [first, second].map((home) =>
      hours(10).map((hour) => home.run(10 + hour, null)),
    );
    expect(restored).toEqual(original);
    expect(sum(carWh(restored!))).toBe(8000);
  });

  it('restores a snapshot without devices, and refuses a damaged one', () => {
    const [released, home] = [open({}), open(EQUIPPED)];
    released.run(0, null);
    const snapshot = JSON.parse(JSON.stringify(released.snapshot()));
    expect(Object.keys(snapshot).filter((key) => /owed|charging|curtailed/.test(key))).toEqual([]);
    home.restore(snapshot);
    expect(sum(carWh(hours(23).map((hour) => home.run(1 + hour, null))))).toBe(8000);
    const damaged = JSON.stringify(home.snapshot()).replace(/("owedWh":\[?)/, '$1-1');
    expect(() => home.restore(JSON.parse(damaged))).toThrow('invalid meter snapshot');
  });
});

it("limits a battery's set-point to the connection, in both directions", () => {
  const model = { dailyLoadW: hours(24).map(() => 0), connectionLimitW: 700 };
  const options = { ...optionsOf(model), pvWp: 0 };
  const [house, meter] = [createHousehold(options, world), createHomeMeter(options, world, START_MS)];

  for (const [hour, sign] of [1, 1, -1].entries()) {
    const bounds = { floorWh: 0, capWh: 3000 };
    const flow = house.deliver(interval(hour), {
      battery: { ...bounds, gridWh: sign * 1500 },
      flexibleWh: null,
    });
    expect(flow.importWh - flow.exportWh).toBe(sign * 700);

    meter.bound({ ...bounds, gridW: sign * 1500, untilMs: hourMs(hour + 1) });
    expect(meter.readAt(hourMs(hour + 0.9)).gridW).toBe(sign * 700);
  }
});

it('conserves exactly in the continuous meter', () => {
  const meter = createHomeMeter(optionsOf(EQUIPPED), world, START_MS);
  meter.readAt(hourMs(30) + 123_456);
  const { load, pv, loss, stored, curtailed, ...grid } = meter.snapshot();
  expect(load + grid.export + stored + loss).toBe(pv + grid.import);
  expect(curtailed).toBeGreaterThan(0);
});

it('leaves hot water out of the synthetic load of a home with a tank', () => {
  const weekOf = (model: HomeModel, heating: HomeAttributes['heating']) => {
    const energyOf = createHomeEnergy(optionsOf(model, heating), world);
    return hours(168).map((hour) => energyOf(interval(hour)).loadWh);
  };
  // At 20 °C, hot water is the only difference between electric and gas heating.
  expect(weekOf({ flexible: [heater] }, 'electric')).toEqual(weekOf({}, 'natural_gas'));
  expect(sum(weekOf({ flexible: [car] }, 'electric'))).toBeGreaterThan(1.2 * sum(weekOf({}, 'natural_gas')));
});
