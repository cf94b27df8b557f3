import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createClearness } from '../../../inputs/feeds/clearness.ts';
import { createClimate } from '../../../inputs/feeds/climate.ts';
import { centralEuropeanTime } from '../../../platform/util/calendar.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import { expectedLoadW, type HomeAttributes } from '../../forecast/load-profile.ts';
import { clearSkyPvW } from '../../forecast/solar.ts';
import { createHousehold } from '../household.ts';
import type { HouseholdOptions } from '../options.ts';
import { createHomeMeter, type HomeMeter, type HomeMeterSnapshot } from './meter.ts';

const SLOT_MS = 10_000;
const START_MS = Date.UTC(2024, 5, 12, 3);

const world = {
  expectedLoadW,
  clearSkyPvW,
  localTime: centralEuropeanTime,
  clearnessBpsAt: createClearness(1n).clearnessBpsAt,
  temperatureAt: createClimate(1n).temperatureAt,
};

function optionsOf(fields: Partial<HouseholdOptions<HomeAttributes>> = {}): HouseholdOptions<HomeAttributes> {
  return {
    attributes: { residents: 3, areaM2: 100, heating: 'heat_pump', yearBuilt: 1990 },
    location: { latitudeMicroDeg: 45_073_900, longitudeMicroDeg: 7_676_900 },
    pvWp: 4000,
    batteryWh: 5000,
    batteryPowerW: 2500,
    seed: 77n,
    ...fields,
  };
}

const meterOf = (fields?: Partial<HouseholdOptions<HomeAttributes>>, startMs = START_MS): HomeMeter =>
  createHomeMeter(optionsOf(fields), world, startMs);

const conserves = ({ load, pv, loss, stored, ...meter }: HomeMeterSnapshot): boolean =>
  load + meter.export + stored + loss === pv + meter.import;

describe('the registers', () => {
  it.each([2000, 7000, 10_000, 13_000, 60_000, 900_000])(
    'are the same at any interval (%i ms)',
    (intervalMs) => {
      const coarse = meterOf();
      const fine = meterOf();
      for (let utcMs = START_MS; utcMs <= START_MS + 8 * HOUR_MS; utcMs += intervalMs) {
        const reading = fine.readAt(utcMs);
        if ((utcMs - START_MS) % HOUR_MS === 0) expect(reading).toEqual(coarse.readAt(utcMs));
      }
      expect(fine.readAt(START_MS + 9 * HOUR_MS)).toEqual(coarse.readAt(START_MS + 9 * HOUR_MS));
    },
  );

  it('conserve energy to the last W x ms, never fall, and follow the power', async () => {
    await fc.assert(
      fc.property(
        fc.record({
          seed: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
          pvWp: fc.integer({ min: 0, max: 8000 }),
          batteryWh: fc.integer({ min: 0, max: 9000 }),
          batteryPowerW: fc.integer({ min: 0, max: 5000 }),
          batteryEfficiencyBps: fc.integer({ min: 1, max: 10_000 }),
        }),
        fc.integer({ min: Date.UTC(2021, 0, 1), max: Date.UTC(2030, 0, 1) }),
        fc.array(fc.constantFrom(1, 2000, 9999, 10_000, 61_234, HOUR_MS, 5 * HOUR_MS), { maxLength: 20 }),
        (fields, startMs, gaps) => {
          const meter = meterOf(fields, startMs);
          let utcMs = startMs;
          let before = meter.readAt(utcMs);
          for (const gapMs of gaps) {
            utcMs += gapMs;
            const now = meter.readAt(utcMs);
            for (const name of ['importWh', 'exportWh', 'loadWh', 'pvWh'] as const) {
              expect(now[name]).toBeGreaterThanOrEqual(before[name]);
            }
            expect(now.loadW + now.batteryW).toBe(now.gridW + now.pvW);
            expect(now.storedWh).toBeLessThanOrEqual(fields.batteryWh);
            expect(conserves(meter.snapshot())).toBe(true);
            before = now;
          }
        },
      ),
      { numRuns: 60 },
    );
  });

  it('are those of the market simulation for load and PV, and for import without a roof', () => {
    const meter = meterOf();
    const bare = meterOf({ pvWp: 0, batteryWh: 0, batteryPowerW: 0 });
    const house = createHousehold(optionsOf(), world);
    let [loadWh, pvWh] = [0, 0];
    for (let h = 0; h < 48; h++) {
      const delivery = house.deliver({ startMs: START_MS + h * HOUR_MS, durationMs: HOUR_MS });
      loadWh += delivery.loadWh;
      pvWh += delivery.pvWh;
      const at = START_MS + (h + 1) * HOUR_MS;
      expect(meter.readAt(at)).toMatchObject({ loadWh, pvWh });
      expect(bare.readAt(at)).toMatchObject({ importWh: loadWh, exportWh: 0, storedWh: 0, pvWh: 0 });
    }
    expect(loadWh).toBeGreaterThan(5000);
    expect(pvWh).toBeGreaterThan(10_000);
  });

  it('grow at the reported power', () => {
    const meter = meterOf({ pvWp: 0, batteryWh: 0, batteryPowerW: 0 });
    let wattMs = 0;
    for (let utcMs = START_MS; utcMs < START_MS + HOUR_MS; utcMs += 2000)
      wattMs += meter.readAt(utcMs).gridW * 2000;
    expect(meter.readAt(START_MS + HOUR_MS).importWh).toBe(Math.floor(wattMs / HOUR_MS));
  });

  it('count from the start of the slot in which the meter was created', () => {
    const [early, late] = [meterOf({}, START_MS), meterOf({}, START_MS + SLOT_MS - 1)];
    expect(late.readAt(START_MS + HOUR_MS)).toEqual(early.readAt(START_MS + HOUR_MS));
    expect(early.readAt(START_MS + HOUR_MS).utcMs).toBe(START_MS + HOUR_MS);
    const next = meterOf({}, START_MS + SLOT_MS);
    next.readAt(START_MS + HOUR_MS);
    expect(next.snapshot().load).toBeLessThan(early.snapshot().load);
  });

  it('both grow within an hour when clouds and appliances alternate', () => {
    const meter = meterOf({ batteryWh: 0, batteryPowerW: 0 });
    const hours = Array.from({ length: 72 }, (_, h) => meter.readAt(START_MS + h * HOUR_MS));
    const both = hours.filter(
      ({ importWh, exportWh }, h) =>
        h > 0 && importWh > hours[h - 1]!.importWh && exportWh > hours[h - 1]!.exportWh,
    );
    expect(both.length).toBeGreaterThan(5);
  });
});

describe('the clock of a meter', () => {
  it('goes back within a slot and no further', () => {
    const meter = meterOf();
    const late = meter.readAt(START_MS + HOUR_MS + SLOT_MS - 1);
    expect(meter.readAt(START_MS + HOUR_MS).importWh).toBeLessThanOrEqual(late.importWh);
    expect(() => meter.readAt(START_MS + HOUR_MS - 1)).toThrow(
      expect.objectContaining({ code: 'HOUSEHOLD_TIME_PASSED' }),
    );
  });

  it.each([0.5, Number.NaN, -1])('refuses %d', (utcMs) => {
    expect(() => meterOf({}, 0).readAt(utcMs)).toThrow(
      expect.objectContaining({ code: 'HOUSEHOLD_TIME_PASSED' }),
    );
  });
});

describe('the battery', () => {
  const noonMs = Date.UTC(2024, 5, 14, 10);
  const highest = (meter: HomeMeter): number =>
    Math.max(...Array.from({ length: 480 }, (_, i) => meter.readAt(START_MS + i * 360_000).storedWh));

  it('fills and empties within its bounds from the next slot on', () => {
    const free = meterOf();
    expect(highest(free)).toBe(5000);
    const capped = meterOf();
    capped.bound({ floorWh: 0, capWh: 1200 });
    expect(highest(capped)).toBe(1200);
    const kept = meterOf();
    expect(kept.readAt(noonMs + 6 * HOUR_MS).storedWh).toBeGreaterThan(3500);
    kept.bound({ floorWh: 3500, capWh: 5000 });
    expect(kept.readAt(noonMs + 17 * HOUR_MS).storedWh).toBe(3500);
    kept.bound(null);
    expect(kept.readAt(noonMs + 18 * HOUR_MS).storedWh).toBeLessThan(3500);
  });

  it('does not export the excess over a lowered cap, nor charge from the grid to reach a floor', () => {
    const meter = meterOf();
    const { storedWh } = meter.readAt(noonMs);
    meter.bound({ floorWh: 0, capWh: 10 });
    meter.readAt(noonMs + SLOT_MS);
    expect(meter.readAt(noonMs + 2 * SLOT_MS).batteryW).toBeLessThanOrEqual(0);
    expect(storedWh).toBeGreaterThan(1000);
    const empty = meterOf({ pvWp: 0 });
    empty.bound({ floorWh: 4000, capWh: 5000 });
    expect(empty.readAt(noonMs).storedWh).toBe(0);
  });

  it('charges and discharges no faster than it can', () => {
    const meter = meterOf({ batteryPowerW: 300 });
    const powers = Array.from({ length: 2000 }, (_, i) => meter.readAt(START_MS + i * 60_000).batteryW);
    expect([Math.min(...powers), Math.max(...powers)]).toEqual([-300, 300]);
  });

  it('loses a tenth of the charged energy', () => {
    const meter = meterOf();
    meter.readAt(START_MS + 3 * DAY_MS);
    const { loss, stored, pv, load, ...rest } = meter.snapshot();
    const charged = pv - rest.export - (load - rest.import);
    expect(charged).toBe(stored + loss);
    // A full charge takes 5 556 Wh; the roof fills the battery on each of three days of June, from wherever the night left it.
    expect(loss / HOUR_MS).toBeGreaterThan(300);
    expect(loss / HOUR_MS).toBeLessThan(3 * 556);
  });
});

describe("a meter's snapshot", () => {
  it('resumes from its JSON snapshot after a kill at any instant', () => {
    const whole = meterOf();
    const killed = meterOf();
    for (const atMs of [0, 1, SLOT_MS - 1, SLOT_MS, 7 * HOUR_MS + 3, 40 * HOUR_MS]) {
      killed.readAt(START_MS + atMs);
      const snapshot = JSON.parse(JSON.stringify(killed.snapshot())) as HomeMeterSnapshot;
      const restored = meterOf({}, 0);
      restored.restore(snapshot);
      const later = START_MS + atMs + 11 * HOUR_MS;
      const fresh = meterOf();
      expect(restored.readAt(later)).toEqual(fresh.readAt(later));
    }
    expect(killed.readAt(START_MS + 50 * HOUR_MS)).toEqual(whole.readAt(START_MS + 50 * HOUR_MS));
  });

  it('keeps the battery bounds, including those of the current slot', () => {
    const eveningMs = Date.UTC(2024, 5, 12, 18);
    const whole = meterOf();
    whole.readAt(eveningMs);
    whole.bound({ floorWh: 4900, capWh: 5000 });
    whole.readAt(eveningMs + SLOT_MS);
    whole.bound({ floorWh: 0, capWh: 100 });
    const restored = meterOf();
    restored.restore(JSON.parse(JSON.stringify(whole.snapshot())) as HomeMeterSnapshot);
    for (const afterMs of [2 * SLOT_MS - 1, 2 * SLOT_MS, 2 * HOUR_MS, 20 * HOUR_MS]) {
      expect(restored.readAt(eveningMs + afterMs)).toEqual(whole.readAt(eveningMs + afterMs));
      expect(restored.snapshot()).toEqual(whole.snapshot());
    }
  });

  it.each([
    ['another version', { version: 1 }],
    ['another home', { seed: '1' }],
    ['a negative register', { import: -1 }],
    ['a fraction', { load: 0.5 }],
    ['an overfull battery', { stored: 5000 * HOUR_MS + 1 }],
    ['a time within a slot', { untilMs: START_MS + 1 }],
    ['a missing counter', { loss: undefined }],
    ['missing bounds', { nextCap: undefined }],
  ])('refuses a snapshot with %s', (_, change) => {
    const meter = meterOf();
    meter.readAt(START_MS + HOUR_MS);
    const snapshot = { ...meter.snapshot(), ...change } as HomeMeterSnapshot;
    expect(() => meter.restore(snapshot)).toThrow(
      expect.objectContaining({ code: 'HOUSEHOLD_SNAPSHOT_INVALID' }),
    );
    meter.restore({ ...meter.snapshot(), stored: 5000 * HOUR_MS });
    expect(meter.readAt(START_MS + HOUR_MS).storedWh).toBe(5000);
  });
});
