import { describe, expect, it } from 'vitest';
import { createRng } from '../../../platform/util/rng.ts';
import { MINUTE_MS } from '../../../platform/util/time.ts';
import { drawSpells, TICKS_PER_HOUR } from './testing/building.ts';
import { runFaultyBuilding } from './testing/faulty-building.ts';

const SOUND = {};
const INVERTED = { countW: (watts) => -watts };
const LATE = { lateS: 180 };
const OFFSET = { countW: (watts) => watts + 600 };
const LOAD_W = 3000;

const rng = createRng(3n);
const flats = [0, 1, 2, 3].map(() => drawSpells(rng, 24 * TICKS_PER_HOUR, 4));
const restless = (minute) => flats.reduce((sum, spells) => sum + 750 * spells[Math.round(6 * minute)], 0);

const findPeakW = (steps) => Math.max(...steps.map(({ peakW }) => peakW));
const listCauses = (steps) => steps.map(({ cause }) => cause);

describe('flats of 3 kW and two batteries that plan to sell 2 kW', () => {
  // A fault in steps 1 and 2 is settled by the end of step 3.
  it.each([
    ['is inverted', 'sign', INVERTED],
    ['is three minutes late', 'delay', LATE],
    ['is a quarter of an hour late', 'delay', { lateS: 900 }],
    ['is frozen', 'frozen', { countW: () => 0 }],
    ['counts Wh as kWh', 'ratio', { countW: (watts) => 1000 * watts }],
    ['counts kWh as Wh', 'ratio', { countW: (watts) => watts / 1000 }],
    ['counts whole kWh', 'coarse', { unitWh: 1000 }],
    ['has an offset', 'members', OFFSET],
    ["misses one of the flats' phases", 'members', { countW: (watts, [flatsW]) => watts - flatsW / 3 }],
  ])('keep to the plan while the main meter %s, and resume', (_, cause, fault) => {
    const steps = runFaultyBuilding({
      phases: [
        [SOUND, 1],
        [fault, 5],
        [SOUND, 4],
      ],
    });

    expect(steps[0].cause).toBeUndefined();
    expect(steps[3].cause).toBeDefined();
    expect(steps[5].cause).toBe(cause);
    expect(steps[5].meanW).toBeGreaterThan(700);
    expect(findPeakW(steps)).toBeLessThan(2 * LOAD_W);

    expect(steps[9].cause).toBeUndefined();
    expect(Math.abs(steps[9].meanW)).toBeLessThan(100);
  });

  it.each([
    ['inverted', 'sign', INVERTED],
    ['late', 'delay', LATE],
    ['frozen', 'frozen', { countW: () => 0 }],
  ])(
    'find a meter that is %s by its response, when the plan is exact and a member offline',
    (_, cause, fault) => {
      const findOffline = () => 0;
      const steps = runFaultyBuilding({
        phases: [
          [{ findOffline }, 1],
          [{ ...fault, findOffline }, 3],
          [{ findOffline }, 2],
        ],
        plannedW: -LOAD_W / 2,
        loadW: (minute) => (minute < 240 ? LOAD_W : LOAD_W + 1000),
      });

      expect([steps[3].cause, steps[5].cause]).toEqual([cause, undefined]);
      // Without a main meter, nothing would flow either.
      expect(steps[3].peakW).toBeLessThan(50);
    },
  );

  it('find a missing plant although a member is offline', () => {
    const findOffline = () => 1;
    const steps = runFaultyBuilding({ phases: [[{ findOffline, countW: (watts) => watts + 30_000 }, 4]] });

    expect(steps[3].cause).toBe('members');
  });

  it.each([
    ['is inverted', INVERTED],
    ['is 150 s late', { lateS: 150 }],
    ['misses the batteries', { countW: (_, [flatsW]) => flatsW }],
  ])('use less than half of their 20 kW before they know that the meter %s', (_, fault) => {
    const steps = runFaultyBuilding({
      phases: [
        [SOUND, 1],
        [fault, 1],
      ],
      loadW: restless,
    });

    expect(steps[1].peakW).toBeLessThan(10_000);
  });

  it('do not take a meter that is an hour late for an inverted one', () => {
    const steps = runFaultyBuilding({
      phases: [
        [SOUND, 1],
        [{ lateS: 3600 }, 7],
      ],
      loadW: restless,
    });

    expect(steps[3].cause).toBe('delay');
    expect(listCauses(steps)).not.toContain('sign');
  });

  it.each([
    ['inverted', INVERTED],
    ['late', LATE],
  ])('make no higher peak than without a main meter, once they know that it is %s', (_, fault) => {
    const run = (faults) => runFaultyBuilding({ phases: [[faults, 6]], loadW: restless }).slice(2);

    expect(listCauses(run(fault))).not.toContain(undefined);
    expect(findPeakW(run(fault))).toBeLessThan(1.2 * findPeakW(run({ isSilent: true })));
  });

  it('remember a fault over a restart', () => {
    const steps = runFaultyBuilding({
      phases: [
        [SOUND, 1],
        [OFFSET, 5],
      ],
      restarts: [150, 270],
    });

    expect(listCauses(steps)).toEqual([undefined, undefined, undefined, 'members', 'members', 'members']);
    expect(steps[4].meanW).toBeCloseTo(1000, -2);
  });

  it('wait longer before they trust a meter whose fault has returned', () => {
    const steps = runFaultyBuilding({
      phases: [
        [SOUND, 1],
        [OFFSET, 3],
        [SOUND, 3],
        [OFFSET, 2],
        [SOUND, 4],
      ],
      plannedW: -500,
    });

    expect(steps.flatMap(({ cause }, step) => (cause ? step : []))).toEqual([3, 4, 8, 9, 10]);
  });

  it('reduce their gain under a meter that is 90 s late', () => {
    const steps = runFaultyBuilding({ phases: [[{ lateS: 90 }, 3]] });

    expect(findPeakW(steps.slice(1))).toBeLessThan(LOAD_W / 2);
    expect(listCauses(steps).filter(Boolean)).toEqual([]);
  });
});

describe('a sound main meter', () => {
  const addLosses = (watts, homesW) => watts + 0.03 * homesW.reduce((sum, each) => sum + Math.abs(each), 0);
  const findOffline = (step) => (step % 6 === 3 ? 0 : undefined);

  it.each([
    [
      'with 3 % losses and a member that is offline at times',
      { countW: addLosses, findOffline },
      restless,
      60,
    ],
    ['in units of 10 Wh, once a minute, at 15-minute steps', { unitWh: 10, everyS: 60 }, restless, 15],
    [
      'beside a load that switches every three minutes',
      SOUND,
      (minute) => (minute % 6 < 3 ? 4000 : 1000),
      60,
    ],
    ['that rests because the plan is exact', SOUND, () => 2000, 60],
  ])('gives no warning %s', (_, meter, loadW, minutes) => {
    const steps = runFaultyBuilding({
      phases: [[meter, (12 * 60) / minutes]],
      loadW,
      stepMs: minutes * MINUTE_MS,
    });

    expect(listCauses(steps).filter(Boolean)).toEqual([]);
  });

  it('does not make the batteries cover a load that no member pays for', () => {
    const steps = runFaultyBuilding({ phases: [[{ countW: (watts) => watts + 200 }, 11]] });

    expect(steps[2].meanW).toBeLessThan(-150);
    expect(Math.abs(steps[10].meanW)).toBeLessThan(50);
  });
});

// Under these seeds, small pulses or a single test took the sound meter for a late or an inverted one.
describe.each([10n, 14n])('among very restless loads of 16 kW, seed %s', (seed) => {
  const draws = createRng(seed);
  const homes = Array.from({ length: 8 }, () => drawSpells(draws, 24 * TICKS_PER_HOUR, 4));
  const loadW = (minute) => homes.reduce((sum, spells) => sum + 2000 * spells[Math.round(6 * minute)], 0);
  const run = (meter, steps) =>
    listCauses(runFaultyBuilding({ phases: [[meter, steps]], loadW, plannedW: -8000 }));

  it('a sound meter gives no warning', () => expect(run(SOUND, 17).filter(Boolean)).toEqual([]));
  it('a late one is found within two hours', () => expect(run(LATE, 2)[1]).toBe('delay'));
});

it('batteries make up for a late burst of PV with at most a quarter of their power', () => {
  const loadW = (minute) => (minute >= 50 && minute < 54 ? -25_000 : 0);
  const mainsW = [];
  const countW = (watts) => mainsW.push(watts) && watts;
  runFaultyBuilding({ phases: [[{ countW }, 1]], plannedW: 0, loadW });

  expect(Math.max(...mainsW.slice(-6))).toBeLessThan(1.2 * 5000);
});

describe("the shared connection's limit", () => {
  it.each([
    ['follow the meter', SOUND],
    ['follow their plan', { isSilent: true }],
  ])('holds for batteries that would charge at full power, and %s', (_, meter) => {
    const scenario = { phases: [[meter, 2]], plannedW: 10_000, loadW: () => 0 };

    expect(findPeakW(runFaultyBuilding(scenario))).toBeGreaterThan(19_000);
    expect(findPeakW(runFaultyBuilding({ ...scenario, sharedConnectionW: 8000 }))).toBeLessThanOrEqual(8000);
  });
});
