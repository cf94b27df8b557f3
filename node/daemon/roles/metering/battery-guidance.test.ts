import { describe, expect, it } from 'vitest';
import { createTestGenesis } from '../../../chain/market/testing/helpers.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import { expectedLoadW } from '../../../home/forecast/load-profile.ts';
import { createHomeMeter } from '../../../home/household/home/meter.ts';
import { readBatteryBounds } from '../../../home/metering/home-link.ts';
import { centralEuropeanTime } from '../../../platform/util/calendar.ts';
import { createBatteryGuidance } from './battery-guidance.ts';
import { runInverter, type Scenario } from './testing/inverter.ts';

const genesis = createTestGenesis();
const at = (step: number, minute = 0) => calendarMs(genesis, step) + minute * 60_000;
const BOUNDS = { floorWh: 0, capWh: 20_000 };
const overWire = (command: unknown) => readBatteryBounds(Buffer.from(JSON.stringify(command)));

/** A home without PV that charges its battery from the grid in step 0. */
function chargedHome() {
  const meter = createHomeMeter(
    {
      attributes: { residents: 2, areaM2: 80, heating: 'natural_gas', yearBuilt: 2000 },
      location: { latitudeMicroDeg: 45_000_000, longitudeMicroDeg: 7_000_000 },
      pvWp: 0,
      batteryWh: 20_000,
      batteryPowerW: 10_000,
      seed: 1n,
    },
    {
      expectedLoadW,
      localTime: centralEuropeanTime,
      clearSkyPvW: () => 0,
      clearnessBpsAt: () => 0,
      temperatureAt: () => 2000,
    },
    at(0),
  );
  meter.bound({ ...BOUNDS, gridW: 9000, untilMs: at(1) });
  return meter;
}

describe('battery set-points', () => {
  it.each([
    [-1500, 0],
    [-1500, 30],
    [1200, 30],
  ])('bring the meter to %i Wh when the trade is known at minute %i', (gridWh, knownAt) => {
    const meter = chargedHome();
    let minute = 0;
    const guidance = createBatteryGuidance({
      genesis,
      home: { batteryPowerW: 10_000, connectionW: 6000 },
      nowMs: () => at(1, minute),
      agent: { guide: (step) => (step === 1 && minute >= knownAt ? { ...BOUNDS, gridWh } : null) },
      publish: (command) => meter.bound(overWire(command)!),
    });
    const before = meter.readAt(at(1));
    for (; minute < 60; minute += 5)
      guidance.onReading({ atMs: at(1, minute), ...meter.readAt(at(1, minute)) });
    // The node fails here: the last set-point must expire automatically.
    const after = meter.readAt(at(3));
    const netWh = after.importWh - before.importWh - (after.exportWh - before.exportWh);
    expect(Math.abs(netWh - gridWh)).toBeLessThan(15);
  });

  it('survive a restart of the simulated home', () => {
    const [meter, restarted] = [chargedHome(), chargedHome()];
    meter.readAt(at(1));
    meter.bound({ ...BOUNDS, gridW: -1000, untilMs: at(2) });
    meter.readAt(at(1, 10));
    restarted.restore(JSON.parse(JSON.stringify(meter.snapshot())));
    // 1 kW for an hour less the first slot of ten seconds.
    expect(restarted.readAt(at(3)).exportWh).toBe(997);
  });

  it.each([
    ['charge beside a heat pump', { gridWh: 5200, netLoadWh: 2200 }, 5200],
    ['stay within the connection', { gridWh: 9000, netLoadWh: 6000 }, 8000],
    ['export beside PV', { gridWh: -7000, netLoadWh: -4000 }, -7000],
    ['ask no more than the load and the battery', { gridWh: 7000, netLoadWh: 2200 }, 5200],
    ['let a battery rest under any load', { gridWh: 8000, netLoadWh: 500, chargeWh: 0, capWh: 0 }, 8000],
    ['charge a fixed energy under any load', { gridWh: 8000, netLoadWh: 500, chargeWh: 1000 }, 8000],
  ])('%s', (_, guide, gridW) => {
    const commands = [];
    const guidance = createBatteryGuidance({
      genesis,
      home: { batteryPowerW: 3000, connectionW: 8000 },
      nowMs: () => at(1),
      agent: { guide: () => ({ ...BOUNDS, ...guide }) },
      publish: (command) => commands.push(command),
    });

    guidance.onReading({ atMs: at(1), importWh: 0, exportWh: 0 });
    expect(commands).toMatchObject([{ gridW }]);
    expect(guidance.sentIn(1).gridWh).toBe(gridW);
  });

  it('keep to the export limit when they catch up', () => {
    const commands = [];
    let minute = 0;
    const guidance = createBatteryGuidance({
      genesis,
      home: { batteryPowerW: 3000, connectionW: 8000 },
      exportLimitW: 4200,
      nowMs: () => at(1, minute),
      agent: { guide: () => ({ ...BOUNDS, gridWh: -4000, netLoadWh: -4000 }) },
      publish: (command) => commands.push(command),
    });

    for (minute of [0, 30]) guidance.onReading({ atMs: at(1, minute), importWh: 0, exportWh: minute });
    expect(commands).toMatchObject([{ gridW: -4000 }, { gridW: -4200 }]);
  });

  it('do not repeat the part of a step that passed before a restart', () => {
    const commands = [];
    createBatteryGuidance({
      genesis,
      home: { batteryPowerW: 3000, connectionW: 8000 },
      nowMs: () => at(1, 30),
      agent: { guide: () => ({ ...BOUNDS, gridWh: 1000 }) },
      publish: (command) => commands.push(command),
    }).onReading({ atMs: at(1, 30), importWh: 0, exportWh: 0 });
    expect(commands).toMatchObject([{ gridW: 1000 }]);
  });

  it('are refused without an expiry', () => {
    expect(overWire({ ...BOUNDS, gridW: -1000 })).toBeUndefined();
  });
});

describe('a modelled 3 kW inverter', () => {
  /** 300 W, and an oven of 2.5 kW that heats for 70 of every 190 seconds: more than the inverter has left. */
  const cycling = (second: number) => 300 + (second % 190 < 70 ? 2500 : 0);
  const sale: Scenario = { tradeW: -800, meterSeconds: 10, netLoadW: cycling };

  it('is asked for no more than its power when a load makes delivery impossible', () => {
    expect(runInverter({ ...sale, netLoadW: () => 4000 }).peakW).toBe(3000);
  });

  it('keeps a longer interval', () => {
    expect(runInverter({ ...sale, intervalMs: 300_000 }).leastPauseSeconds).toBeGreaterThanOrEqual(300);
  });

  it('returns to self-consumption at the end of the step in which the node crashes', () => {
    expect(runInverter({ ...sale, crashAt: 1000 })).toMatchObject({ lastChangeSecond: 1800, inForce: null });
  });
});
