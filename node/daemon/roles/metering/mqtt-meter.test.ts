import { describe, expect, it } from 'vitest';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { Agent, AgentEvent, Home, MeteredStep } from '../../../home/agent/interface.ts';
import type { HomeFigures } from '../../../home/metering/home-link.ts';
import type { Reading, StoredReading } from '../../../home/metering/reading.ts';
import { createLoadAndPvEstimator, createStepDeltas } from './load-and-pv.ts';
import type { Metering } from './metering.ts';
import { createMqttMeter } from './mqtt-meter.ts';

const STEP_MS = 3_600_000;
const START_MS = 1_755_241_200_000;
const params = { calendarStartMs: START_MS, stepNominalMs: STEP_MS };

function learner() {
  const delivered: MeteredStep[] = [];
  const take = createStepDeltas({ params } as Parameters<typeof createStepDeltas>[0], (lesson) =>
    delivered.push(lesson),
  );
  const at = (steps: number, loadWh: number, pvWh: number, storedWh = 0) =>
    take({ atMs: START_MS + steps * STEP_MS, loadWh, pvWh, storedWh });
  return { delivered, at };
}

describe('load and PV samples of a metered home', () => {
  it('are the differences between the ends of steps', () => {
    const { delivered, at } = learner();
    at(0, 0, 0);
    at(0.5, 100, 40);
    at(1, 250, 90, 700);
    at(2, 600, 90, 400);
    expect(delivered).toEqual([
      { step: 0, loadWh: 250, pvWh: 90, storedWh: 700 },
      { step: 1, loadWh: 350, pvWh: 0, storedWh: 400 },
    ]);
  });

  it('accept values a tenth of a step late, and do not interpolate over an outage', () => {
    const onTime = learner();
    onTime.at(0, 0, 0);
    onTime.at(1.1, 250, 90);
    expect(onTime.delivered).toHaveLength(1);
    const late = learner();
    late.at(0, 0, 0);
    late.at(1.11, 250, 90);
    expect(late.delivered).toEqual([]);
  });

  it.each([0, 50, 100, 200, 299])(
    'cover a whole day of five-minute reports %i s off the quarter-hour',
    (seconds) => {
      const delivered: MeteredStep[] = [];
      const quarterly = { params: { ...params, stepNominalMs: 900_000 } } as Genesis;
      const take = createStepDeltas(quarterly, (lesson) => delivered.push(lesson));
      // 1200 W of load and 600 W of PV.
      for (let n = 0; n <= 289; n++) {
        const atMs = START_MS + ((n - 1) * 300 + seconds) * 1000;
        take({ atMs, loadWh: 100 * n, pvWh: 50 * n, storedWh: 700 });
      }
      const day = Array.from({ length: 96 }, (_, step) => ({ step, loadWh: 300, pvWh: 150, storedWh: 700 }));
      expect(delivered).toEqual(day);
    },
  );

  it('omit steps without a report at their start or end', () => {
    const { delivered, at } = learner();
    at(0, 0, 0);
    at(2, 600, 90);
    at(3, 700, 90);
    expect(delivered.map(({ step }) => step)).toEqual([2]);
  });

  it('continue while the PV sensor sleeps, and never count its lifetime total', () => {
    const { delivered, at } = learner();
    for (const [step, pvWh] of [undefined, undefined, 900_000, 900_400, undefined, 900_400].entries())
      at(step, 100 * step, pvWh);
    expect(delivered.map(({ loadWh, pvWh }) => `${loadWh} ${pvWh}`)).toEqual([
      '100 0',
      '100 0',
      '100 400',
      '100 0',
      '100 0',
    ]);
  });

  it('are not taken before the first step, or across a counter reset', () => {
    const { delivered, at } = learner();
    at(-1, 0, 0);
    at(0, 500, 50);
    at(1, 100, 10);
    expect(delivered).toEqual([]);
  });
});

const TURIN = { latitudeMicroDeg: 45_073_900, longitudeMicroDeg: 7_676_900 };

/** A meter reading; `hours` since the start of the calendar. */
const readingAt = (hours: number, fields: Partial<Reading> = {}): Reading => ({
  meterId: 'm1',
  sequence: hours * 60,
  atMs: START_MS + hours * STEP_MS,
  importWh: 0,
  exportWh: 0,
  powerW: 0,
  pvW: null,
  ...fields,
});

describe('load and PV samples of a home that reports only its meter', () => {
  const learnt = (pvWp: number, readings: Reading[]) => {
    const delivered: MeteredStep[] = [];
    const take = createLoadAndPvEstimator(
      { params } as Parameters<typeof createLoadAndPvEstimator>[0],
      { ...TURIN, pvWp },
      (lesson) => delivered.push(lesson),
    );
    for (const reading of readings) take(reading);
    return delivered;
  };

  it('combine the registers with the PV output', () => {
    const readings = [
      readingAt(0, { importWh: 1000, exportWh: 50, pvW: 900 }),
      readingAt(0.5, { importWh: 1100, exportWh: 50, pvW: 1000 }),
      readingAt(1, { importWh: 1100, exportWh: 350, pvW: 600 }),
      readingAt(2, { importWh: 1500, exportWh: 350, pvW: 0 }),
    ];
    expect(learnt(4000, readings)).toEqual([
      { step: 0, loadWh: 600, pvWh: 800, storedWh: null },
      { step: 1, loadWh: 400, pvWh: 0, storedWh: null },
    ]);
  });

  it('assume typical PV output if it is not measured, and at least the export', () => {
    const day = [readingAt(0), readingAt(0.5, { importWh: 50 }), readingAt(1, { importWh: 100 })];
    expect(learnt(0, day)).toEqual([{ step: 0, loadWh: 100, pvWh: 0, storedWh: null }]);
    const [roof] = learnt(4000, day);
    expect(roof!.pvWh).toBeGreaterThan(500);
    expect(roof!.pvWh).toBeLessThan(2800);
    expect(roof!.loadWh).toBe(roof!.pvWh + 100);
    const bright = learnt(4000, [readingAt(0), readingAt(1, { exportWh: 3900 })]);
    expect(bright).toEqual([{ step: 0, loadWh: 0, pvWh: 3900, storedWh: null }]);
  });

  it('are interpolated when no reading falls near the boundaries', () => {
    const readings = [-0.4, 0.6, 1.6].map((hours, n) => readingAt(hours, { importWh: 1000 * n * n }));
    // 0.6 h at 1 kW and 0.4 h at 3 kW.
    expect(learnt(0, readings)).toEqual([{ step: 0, loadWh: 1800, pvWh: 0, storedWh: null }]);
  });

  it('ignore duplicate and late readings', () => {
    const [first, middle, last] = [0, 0.5, 1].map((hours) => readingAt(hours, { pvW: 1000 }));
    const early = { ...first!, atMs: middle!.atMs + 1 };
    const delivered = learnt(4000, [first!, middle!, middle!, first!, early, last!]);
    expect(delivered).toEqual([{ step: 0, loadWh: 1000, pvWh: 1000, storedWh: null }]);
  });
});

describe("a member's meter", () => {
  function member({ guide = null, home = {}, ...given } = {}) {
    const events: AgentEvent[] = [];
    let onReading = (_: StoredReading) => {};
    let onHome = (_: HomeFigures) => {};
    const ended: string[] = [];
    const metering = {
      meterId: 'm1',
      store: { onStored: () => () => {}, latest: () => null },
      onReading(listener: typeof onReading) {
        onReading = listener;
        return () => ended.push('readings');
      },
      onHome(listener: typeof onHome) {
        onHome = listener;
        return () => ended.push('home');
      },
      admit: () => {},
      nowMs: () => START_MS,
      guideBattery: () => {},
      ...given,
    } as unknown as Metering;
    const meter = createMqttMeter({
      genesis: { params } as Genesis,
      account: 1,
      firstStep: 0,
      metering,
      home: { ...TURIN, pvWp: 0, ...home } as Home,
      agent: { step: (event: AgentEvent) => events.push(event), guide: () => guide } as unknown as Agent,
      core: () => ({ clockMs: () => 0 }) as never,
      submitReading: () => {},
      onError: () => {},
    });
    return {
      meter,
      ended,
      lessons: () => events.map((event) => (event.type === 'delivered' ? event.delivered : event)),
      read: (reading: Reading) => onReading(reading as StoredReading),
      show: (figures: HomeFigures) => onHome(figures),
    };
  }

  it.each([
    [false, 'lowers the set-point', 0, 990],
    [true, 'steers no battery', 1000, 1000],
  ])('with a power above the set-point, found frozen: %s, %s', (isFrozen, _, leastW, mostW) => {
    let hours = 0;
    const setPointsW = [];
    const { meter, read } = member({
      guide: { floorWh: 0, capWh: 10_000, gridWh: 1000 },
      home: { batteryWh: 10_000, batteryPowerW: 3000, connectionW: 6000 },
      nowMs: () => START_MS + hours * STEP_MS,
      guideBattery: (command) => command && setPointsW.push(command.gridW),
      isPowerFrozen: () => isFrozen,
    });

    for (; hours < 0.25; hours += 1 / 64) read(readingAt(hours, { powerW: 1300 }));
    meter.stop!();

    expect(Math.min(...setPointsW)).toBeGreaterThanOrEqual(leastW);
    expect(Math.min(...setPointsW)).toBeLessThanOrEqual(mostW);
  });

  it('trains the agent from its registers while the home sends no reports', () => {
    const silent = member();
    silent.read(readingAt(0));
    silent.read(readingAt(1, { importWh: 9999, meterId: 'm2' }));
    silent.read(readingAt(1, { importWh: 300 }));
    expect(silent.lessons()).toEqual([{ step: 0, loadWh: 300, pvWh: 0, storedWh: null }]);
    const speaking = member();
    for (const hours of [0, 1]) {
      const atMs = START_MS + hours * STEP_MS;
      speaking.read(readingAt(hours, { importWh: 300 * hours }));
      speaking.show({ atMs, loadWh: 500 * hours, pvWh: 0, storedWh: 70 });
    }
    speaking.read(readingAt(2, { importWh: 900 }));
    expect(speaking.lessons()).toEqual([{ step: 0, loadWh: 500, pvWh: 0, storedWh: 70 }]);
    // The reports have stopped for more than an hour.
    speaking.read(readingAt(3, { importWh: 1300 }));
    expect(speaking.lessons().at(-1)).toEqual({ step: 2, loadWh: 400, pvWh: 0, storedWh: null });
    speaking.meter.stop!();
    expect(speaking.ended.sort()).toEqual(['home', 'readings']);
  });
});
