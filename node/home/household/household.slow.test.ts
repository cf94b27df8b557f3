import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { HeatingType } from '../../chain/protocol/households.ts';
import { createClearness } from '../../inputs/feeds/clearness.ts';
import { createClimate } from '../../inputs/feeds/climate.ts';
import { centralEuropeanTime } from '../../platform/util/calendar.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { expectedLoadW, type HomeAttributes } from '../forecast/load-profile.ts';
import { clearSkyPvW } from '../forecast/solar.ts';
import { correlation, sum } from './home/testing/statistics.ts';
import { createHousehold, type Delivery, type Household } from './household.ts';
import type { HouseholdOptions, HouseholdWorld } from './options.ts';

const TURIN = { latitudeMicroDeg: 45_073_900, longitudeMicroDeg: 7_676_900 };
/** 09:00 in Turin on Ferragosto 2024. */
const AUGUST_0900 = Date.UTC(2024, 7, 15, 7);

function worldOf(communitySeed: bigint): HouseholdWorld<HomeAttributes> {
  return {
    expectedLoadW,
    clearSkyPvW,
    localTime: centralEuropeanTime,
    clearnessBpsAt: createClearness(communitySeed).clearnessBpsAt,
    temperatureAt: createClimate(communitySeed).temperatureAt,
  };
}

const world = worldOf(1n);
const HEATING: readonly HeatingType[] = ['natural_gas', 'natural_gas', 'heat_pump', 'biomass'];

function optionsOf(index: number, fields: Partial<HouseholdOptions<HomeAttributes>> = {}) {
  return {
    attributes: {
      residents: 1 + (index % 5),
      areaM2: 60 + 15 * (index % 7),
      heating: HEATING[index % 4]!,
      yearBuilt: 1960 + 4 * (index % 16),
    },
    location: TURIN,
    pvWp: 0,
    batteryWh: 0,
    batteryPowerW: 0,
    seed: BigInt(1000 + index),
    ...fields,
  };
}

const house = (index: number, fields?: Partial<HouseholdOptions<HomeAttributes>>): Household =>
  createHousehold(optionsOf(index, fields), world);

function live(home: Household, startMs: number, count: number, durationMs = HOUR_MS): Delivery[] {
  return Array.from({ length: count }, (_, i) =>
    home.deliver({ startMs: startMs + i * durationMs, durationMs }),
  );
}

describe('the meter', () => {
  const fields = { pvWp: 4000, batteryWh: 6000, batteryPowerW: 2500 };

  it('conserves energy exactly, and its registers add up and never fall', async () => {
    await fc.assert(
      fc.property(
        fc.record({
          seed: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
          pvWp: fc.integer({ min: 0, max: 8000 }),
          batteryWh: fc.integer({ min: 0, max: 15_000 }),
          batteryPowerW: fc.integer({ min: 0, max: 6000 }),
          startMs: fc.integer({ min: Date.UTC(2021, 0, 1), max: Date.UTC(2030, 0, 1) }),
          durations: fc.array(fc.constantFrom(2000, 60_001, 300_000, 900_000, HOUR_MS), { maxLength: 30 }),
        }),
        ({ startMs, durations, ...random }) => {
          const home = house(0, random);
          let before = { storedWh: 0, importRegisterWh: 0, exportRegisterWh: 0 };
          let nextMs = startMs;
          for (const durationMs of durations) {
            const now = home.deliver({ startMs: nextMs, durationMs });
            nextMs += durationMs;
            expect(now.loadWh + now.exportWh + now.storedWh - before.storedWh + now.lossWh).toBe(
              now.pvWh + now.importWh,
            );
            expect(
              Object.values(now)
                .flat()
                .every((value) => Number.isSafeInteger(value) && value >= 0),
            ).toBe(true);
            expect(now.importRegisterWh).toBe(before.importRegisterWh + now.importWh);
            expect(now.exportRegisterWh).toBe(before.exportRegisterWh + now.exportWh);
            expect(now.storedWh).toBeLessThanOrEqual(random.batteryWh);
            if (random.pvWp === 0) expect(now.pvWh).toBe(0);
            before = now;
          }
        },
      ),
      { numRuns: 60 },
    );
  });

  it('loses no energy however the day is split', () => {
    const startMs = Date.UTC(2024, 7, 15);
    const totals = (durationMs: number) => {
      const day = live(house(3, { pvWp: 4000 }), startMs, (24 * HOUR_MS) / durationMs, durationMs);
      return [sum(day.map((d) => d.loadWh)), sum(day.map((d) => d.pvWh))];
    };
    expect(totals(900_000)).toEqual(totals(HOUR_MS));
    expect(totals(2000)).toEqual(totals(HOUR_MS));
  });

  it('is deterministic per seed and differs between seeds', () => {
    const loads = (index: number, seed: bigint) =>
      live(house(index, { ...fields, seed }), AUGUST_0900, 48).map((d) => [d.loadWh, d.pvWh, d.storedWh]);
    expect(loads(1, 5n)).toEqual(loads(1, 5n));
    expect(loads(1, 5n)).not.toEqual(loads(1, 6n));
  });

  it('resumes from its JSON snapshot after a kill', () => {
    const whole = live(house(2, fields), AUGUST_0900, 40);
    for (const cut of [0, 1, 17, 39]) {
      const first = house(2, fields);
      const begun = live(first, AUGUST_0900, cut);
      const second = house(2, fields);
      second.restore(JSON.parse(JSON.stringify(first.snapshot())));
      const ended = live(second, AUGUST_0900 + cut * HOUR_MS, 40 - cut);
      expect([...begun, ...ended]).toEqual(whole);
    }
  });

  it("simulates a node's downtime: the next registers include it", () => {
    const whole = live(house(2, fields), AUGUST_0900, 30);
    const gapped = house(2, fields);
    live(gapped, AUGUST_0900, 10);
    expect(live(gapped, AUGUST_0900 + 25 * HOUR_MS, 5)).toEqual(whole.slice(25));
    const crooked = house(2, fields);
    live(crooked, AUGUST_0900, 10);
    const after = crooked.deliver({ startMs: AUGUST_0900 + 12.5 * HOUR_MS, durationMs: HOUR_MS });
    const attended = house(2, fields);
    live(attended, AUGUST_0900, 10);
    live(attended, AUGUST_0900 + 10 * HOUR_MS, 1, HOUR_MS / 2);
    expect(live(attended, AUGUST_0900 + 10.5 * HOUR_MS, 3)[2]).toEqual(after);
    expect(crooked.snapshot().nextStartMs).toBe(AUGUST_0900 + 13.5 * HOUR_MS);
  });

  it('reports only delivered intervals, each once', () => {
    const home = house(2, fields);
    expect(Object.keys(home).sort()).toEqual(['deliver', 'restore', 'snapshot']);
    const before = JSON.stringify(home.snapshot());
    home.deliver({ startMs: AUGUST_0900, durationMs: HOUR_MS });
    expect(JSON.stringify(home.snapshot())).not.toBe(before);
    for (const startMs of [AUGUST_0900, AUGUST_0900 + HOUR_MS - 1]) {
      expect(() => home.deliver({ startMs, durationMs: HOUR_MS })).toThrow(
        expect.objectContaining({ code: 'HOUSEHOLD_INTERVAL_DELIVERED' }),
      );
    }
    expect(home.deliver({ startMs: AUGUST_0900 + HOUR_MS, durationMs: HOUR_MS }).loadWh).toBeGreaterThan(0);
  });

  it.each([
    { startMs: 0.5, durationMs: HOUR_MS },
    { startMs: -1, durationMs: HOUR_MS },
    { startMs: AUGUST_0900, durationMs: 0 },
    { startMs: AUGUST_0900, durationMs: Number.NaN },
  ])('refuses the interval %j', (interval) => {
    expect(() => house(1).deliver(interval)).toThrow(
      expect.objectContaining({ code: 'HOUSEHOLD_INTERVAL_INVALID' }),
    );
  });

  it('refuses a gap too long to simulate in bounded work', () => {
    const home = house(1);
    home.deliver({ startMs: AUGUST_0900, durationMs: 1000 });
    expect(() => home.deliver({ startMs: AUGUST_0900 + 100_001_001, durationMs: 1000 })).toThrow(
      expect.objectContaining({ code: 'HOUSEHOLD_GAP_TOO_LONG' }),
    );
    expect(
      home.deliver({ startMs: AUGUST_0900 + 100_001_000, durationMs: 1000 }).importRegisterWh,
    ).toBeGreaterThan(0);
  });

  it.each([
    ['another version', { version: 2 }],
    ['another house', { seed: '1' }],
    ['a negative register', { importRegisterWh: -1 }],
    ['a fraction', { loadWattMs: 0.5 }],
    ['an overfull battery', { storedWh: 6001 }],
    ['a missing counter', { pvWattMs: undefined }],
  ])('refuses a snapshot with %s', (_, change) => {
    const home = house(2, fields);
    const snapshot = { ...home.snapshot(), ...change } as ReturnType<Household['snapshot']>;
    expect(() => home.restore(snapshot)).toThrow(
      expect.objectContaining({ code: 'HOUSEHOLD_SNAPSHOT_INVALID' }),
    );
    home.restore({ ...home.snapshot(), storedWh: 6000 });
  });
});

describe('PV under one sky', () => {
  it('is dark at night, absent without panels, and nearly the same per Wp on all roofs', () => {
    const homes = [0, 1, 2, 3].map((i) =>
      live(house(i, { pvWp: 3000 }), Date.UTC(2024, 3, 1), 30 * 24).map((d) => d.pvWh),
    );
    expect(homes[0]!.filter((_, i) => i % 24 === 0 || i % 24 === 23).every((wh) => wh === 0)).toBe(true);
    expect(correlation(homes[0]!, homes[1]!)).toBeGreaterThan(0.97);
    expect(homes[2]).not.toEqual(homes[3]);
    const perDay = sum(homes[0]!) / 30 / 3000;
    expect(perDay).toBeGreaterThan(2);
    expect(perDay).toBeLessThan(6);
    const clear = createHousehold(optionsOf(0, { pvWp: 3000 }), { ...world, clearnessBpsAt: () => 10_000 });
    const cloudless = live(clear, Date.UTC(2024, 3, 1), 30 * 24).map((d) => d.pvWh);
    expect(sum(homes[0]!)).toBeLessThan(sum(cloudless));
  });

  it('lets twelve homes trade by the third hour from 09:00 on an August day, unless the day is dark', () => {
    const batteries = [0, 0, 5000, 0, 10_000, 0];
    const communities = 100;
    const tradable = Array.from({ length: communities }, (_, community) => {
      const sky = worldOf(BigInt(community));
      const lives = Array.from({ length: 12 }, (_, i) => {
        const options = optionsOf(i, {
          pvWp: Math.round((4750 * i) / 11),
          batteryWh: batteries[i % 6]!,
          batteryPowerW: batteries[i % 6]! / 4,
          seed: BigInt(community * 100 + i),
        });
        return live(createHousehold(options, sky), AUGUST_0900, 3);
      });
      return [0, 1, 2].some(
        (hour) => lives.some((l) => l[hour]!.exportWh > 50) && lives.some((l) => l[hour]!.importWh > 50),
      );
    });
    expect(tradable.filter(Boolean).length).toBeGreaterThanOrEqual(98);
  });
});
