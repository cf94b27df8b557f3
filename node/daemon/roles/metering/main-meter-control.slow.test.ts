import { describe, expect, it } from 'vitest';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { Agent, Following, Home, Leeway } from '../../../home/agent/interface.ts';
import type { Reading } from '../../../home/metering/reading.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import { createBatteryLink } from './battery-link.ts';
import { createMainMeterFlow } from './main-meter-flow.ts';
import { createSteeredHome, drawSpells, TICK_MS, TICKS_PER_HOUR } from './testing/building.ts';

const genesis = {
  params: { calendarStartMs: 0, stepNominalMs: HOUR_MS, stepMs: HOUR_MS },
  policy: { tariff: {} },
} as Genesis;
const battery = { capacityWh: 40_000, powerW: 3000, efficiencyBps: 9000 };
const SELLER = { mostWh: 0 };
const BUYER = { leastWh: 0 };
const FIVE = [0.1, 0.1, 0.2, 0.25, 0.35].map((share) => ({ share }));
const MIXED = [SELLER, SELLER, SELLER, BUYER, BUYER];

interface Scenario {
  readonly leeways: readonly Partial<Leeway>[];
  /** The other homes' load less PV. */
  readonly loadW: (minute: number) => number;
  readonly hours?: number;
  readonly intervalMs?: number;
  readonly resolutionWh?: number;
  readonly meterTicks?: number;
  readonly silentFromMinute?: number;
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

function allow(leeway: Partial<Leeway>): Following {
  return {
    follow() {},
    findLeeway: () => ({
      ...{ plannedWh: 0, leastWh: -3000, mostWh: 3000, netLoadWh: 0, share: 0.2 },
      guideAt: (gridWh) => ({ floorWh: 0, capWh: battery.capacityWh, gridWh }),
      predictFlowWh: (gridWh) => gridWh,
      ...leeway,
    }),
  };
}

/** One entry per tick. */
function runBuilding(scenario: Scenario) {
  const {
    leeways,
    loadW,
    hours = 1,
    intervalMs,
    resolutionWh = 1,
    meterTicks = 1,
    silentFromMinute = 60 * hours,
  } = scenario;
  const meter = createMainMeterFlow(genesis.params);
  const homes = leeways.map((leeway) =>
    createSteeredHome({ genesis, meter, battery, intervalMs, following: allow(leeway) }),
  );
  let [mainWh, lateWh] = [0, 0];

  return Array.from({ length: hours * TICKS_PER_HOUR }, (_, tick) => {
    const minute = (tick * TICK_MS) / MINUTE_MS;
    if (minute < silentFromMinute && tick % meterTicks === 0) {
      meter.read((tick - 1) * TICK_MS, resolutionWh * Math.floor(lateWh / resolutionWh));
    }

    const flowsW = homes.map((home) => home.tick(tick * TICK_MS, 0, 0));
    const mainW = loadW(minute) + sum(flowsW);
    [lateWh, mainWh] = [mainWh, mainWh + mainW / TICKS_PER_HOUR];
    return { minute, flowsW, mainW, mainWh, gridW: homes[0]!.state.command?.gridW ?? 0 };
  });
}

/** The part of the batteries' discharge that another battery takes at the same time. */
function measureExchange(ticks: ReturnType<typeof runBuilding>): number {
  const given = ticks.map(({ flowsW }) => -sum(flowsW.filter((watts) => watts < 0)));
  const taken = ticks.map(({ flowsW }) => sum(flowsW.filter((watts) => watts > 0)));
  return sum(given.map((watts, i) => Math.min(watts, taken[i]!))) / sum(given);
}

describe('five batteries behind a main meter', () => {
  it.each([
    ['every 10 s', {}],
    ['every minute', { meterTicks: 6 }],
    ['in units of 10 Wh', { resolutionWh: 10 }],
  ])('settle on a load without oscillating, with readings %s', (_, meter) => {
    const ticks = runBuilding({ leeways: FIVE, loadW: () => 5000, hours: 2, ...meter });

    expect(Math.min(...ticks.map(({ mainW }) => mainW))).toBeGreaterThan(-2000);
    expect(
      Math.max(...ticks.filter(({ minute }) => minute > 70).map(({ mainW }) => Math.abs(mainW))),
    ).toBeLessThan(500);
    expect(Math.abs(ticks.at(-1)!.mainWh)).toBeLessThan(150);
    expect(measureExchange(ticks)).toBe(0);
  });

  it('cover the load when only one of them can', () => {
    const ticks = runBuilding({ leeways: [SELLER, BUYER, BUYER, BUYER, BUYER], loadW: () => 2000 });

    expect(Math.abs(ticks.at(-1)!.mainWh)).toBeLessThan(100);
    expect(measureExchange(ticks)).toBeLessThan(0.01);
  });

  it.each([
    ['three sell', MIXED],
    ['one sells', [SELLER, BUYER, BUYER, BUYER, BUYER]],
  ])('do not charge each other when the load falls and %s', (_, leeways) => {
    const ticks = runBuilding({ leeways, loadW: (minute) => (minute < 80 ? 2500 : 800), hours: 3 });

    expect(measureExchange(ticks)).toBeLessThan(0.01);
  });

  it.each([
    ['all may do both', FIVE],
    ['some would sell and some buy', MIXED],
  ])('hardly charge each other under a restless load when %s', (_, leeways) => {
    const spells = drawSpells(createRng(7n), 6 * TICKS_PER_HOUR, 4);
    const loadW = (minute: number) => 2500 * spells[Math.round(6 * minute)]! - 500;

    expect(measureExchange(runBuilding({ leeways, loadW, hours: 6 }))).toBeLessThan(0.02);
  });
});

describe('a battery behind a main meter', () => {
  it('delivers no more than pays its owner', () => {
    const ticks = runBuilding({ leeways: [{ share: 1, leastWh: -1000 }], loadW: () => 5000 });

    expect(ticks.at(-1)!.mainWh).toBeCloseTo(4000, -2);
  });

  it("keeps the inverter's limit on writes", () => {
    const loadW = (minute: number) => 1500 + 1000 * Math.sin(minute / 5);
    const ticks = runBuilding({ leeways: [{ share: 1 }], loadW, hours: 2, intervalMs: 5 * MINUTE_MS });

    const writes = ticks.flatMap(({ gridW }, i) =>
      i > 0 && gridW !== ticks[i - 1]!.gridW ? i * TICK_MS : [],
    );
    expect(Math.min(...writes.slice(1).map((atMs, i) => atMs - writes[i]!))).toBe(5 * MINUTE_MS);
  });

  it('returns to its plan when the meter falls silent', () => {
    const ticks = runBuilding({
      leeways: [{ share: 1, plannedWh: -500 }],
      loadW: () => 2000,
      hours: 2,
      silentFromMinute: 50,
    });

    expect(ticks.find(({ minute }) => minute === 45)!.gridW).toBeLessThan(-1900);
    expect(ticks.find(({ minute }) => minute === 90)!.gridW).toBeCloseTo(-500, -2);
  });

  it('warns after six minutes without a reading, until the next one', () => {
    let nowMs = 0;
    const link = createBatteryLink({
      genesis,
      home: { batteryWh: 10_000 } as Home,
      agent: { following: allow({}) } as Agent,
      metering: { meterId: 'flat', mainMeterId: 'building', nowMs: () => nowMs, guideBattery() {} },
      trading: 'look-ahead',
    });

    nowMs = 6 * MINUTE_MS;
    expect(link.warnings()).toEqual([]);
    nowMs += 1;
    expect(link.warnings()).toMatchObject([{ code: 'MAIN_METER_SILENT' }]);
    link.onMainReading({ atMs: nowMs, importWh: 1, exportWh: 0 } as Reading);
    expect(link.warnings()).toEqual([]);
  });
});
