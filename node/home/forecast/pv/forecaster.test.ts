import { existsSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { dataFile } from '../../../platform/util/testing/data-file.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import { clearSkyPvWh } from '../testing/clear-sky.ts';
import { createPvForecaster, type PvForecaster } from './forecaster.ts';

const SYSTEM = { latitudeMicroDeg: 45_073_900, longitudeMicroDeg: 7_676_900, pvWp: 5000 };
const START_MS = Date.UTC(2023, 4, 1);
const STEPS = [300_000, 900_000, HOUR_MS] as const;

const clearWh = (startMs: number, durationMs: number) => clearSkyPvWh({ ...SYSTEM, startMs, durationMs });

/** Feeds whole days of a sky with the given clearness per hour of the day. */
function taught(
  stepMs: number,
  days: number,
  clearnessAt: (hour: number, day: number) => number,
): PvForecaster {
  const forecaster = createPvForecaster({ system: SYSTEM, stepMs });
  for (let startMs = START_MS; startMs < START_MS + days * DAY_MS; startMs += stepMs) {
    const at = startMs - START_MS;
    const clearness = clearnessAt(Math.floor((at % DAY_MS) / HOUR_MS), Math.floor(at / DAY_MS));
    forecaster.learn({ startMs, energyWh: Math.round(clearWh(startMs, stepMs) * clearness) });
  }
  return forecaster;
}

/** The day from `fromMs` on, step by step, Wh. */
const dayWh = (forecaster: PvForecaster, fromMs: number, stepMs: number = HOUR_MS): number[] =>
  Array.from({ length: DAY_MS / stepMs }, (_, step) => forecaster.expectedWh(fromMs + step * stepMs));

const sum = (values: number[]): number => values.reduce((total, value) => total + value, 0);

describe('createPvForecaster', () => {
  it.each(STEPS)('forecasts the next 24 hours in integers, whatever the step: %i ms', (stepMs) => {
    const forecasts = dayWh(
      taught(stepMs, 20, () => 0.6),
      START_MS + 20 * DAY_MS,
      stepMs,
    );
    expect(forecasts.every((wh) => Number.isSafeInteger(wh) && wh >= 0)).toBe(true);
    const day = clearWh(START_MS + 20 * DAY_MS, DAY_MS);
    const share = sum(forecasts) / day;
    expect(share).toBeGreaterThan(0.55);
    expect(share).toBeLessThan(0.66);
  });

  it("learns the sky's clearness, fastest for the nearest hours", () => {
    const noon = START_MS + 10 * DAY_MS + 10 * HOUR_MS;
    const forecaster = taught(HOUR_MS, 10, () => 0.9);
    for (let startMs = START_MS + 10 * DAY_MS; startMs < noon; startMs += HOUR_MS) {
      forecaster.learn({ startMs, energyWh: Math.round(0.2 * clearWh(startMs, HOUR_MS)) });
    }
    const clearness = dayWh(forecaster, noon).map((wh, hour) => wh / clearWh(noon + hour * HOUR_MS, HOUR_MS));
    expect(clearness[0]).toBeLessThan(0.4);
    expect(clearness[5]).toBeGreaterThan(clearness[0]! + 0.1);
    expect(clearness[22]).toBeGreaterThan(clearness[5]!);
  });

  it('learns afternoon shading', () => {
    const forecaster = taught(HOUR_MS, 60, (hour) => (hour >= 14 ? 0.3 : 0.9));
    const clearness = (hour: number) => {
      const startMs = START_MS + 60 * DAY_MS + hour * HOUR_MS;
      return forecaster.expectedWh(startMs) / clearWh(startMs, HOUR_MS);
    };
    expect(clearness(10)).toBeGreaterThan(0.75);
    expect(clearness(16)).toBeLessThan(0.5);
  });

  it('expects nothing at night, and nothing without panels', () => {
    const none = createPvForecaster({ system: { ...SYSTEM, pvWp: 0 }, stepMs: HOUR_MS });
    expect(none.learn({ startMs: START_MS + 10 * HOUR_MS, energyWh: 900 })).toBe(true);
    expect(sum(dayWh(none, START_MS))).toBe(0);
    const midnight = START_MS + 3 * DAY_MS;
    expect(taught(HOUR_MS, 3, () => 1).expectedWh(midnight)).toBe(0);
  });

  it('rejects repeated steps, earlier steps and invalid energies', () => {
    const at = START_MS + 10 * HOUR_MS;
    const forecaster = createPvForecaster({ system: SYSTEM, stepMs: HOUR_MS });
    expect(forecaster.learn({ startMs: at, energyWh: 3000 })).toBe(true);
    const before = dayWh(forecaster, at + HOUR_MS);
    for (const [startMs, energyWh] of [
      [at, 0],
      [at - HOUR_MS, 0],
      [at + HOUR_MS - 1, 0],
      [at + HOUR_MS, -1],
      [at + HOUR_MS, 0.5],
      [at + HOUR_MS, Number.NaN],
      [at + HOUR_MS, Number.POSITIVE_INFINITY],
      [Number.NaN, 0],
    ] as const) {
      expect(forecaster.learn({ startMs, energyWh })).toBe(false);
    }
    expect(dayWh(forecaster, at + HOUR_MS)).toEqual(before);
    expect(forecaster.learn({ startMs: at + HOUR_MS, energyWh: 0 })).toBe(true);
    expect(dayWh(forecaster, at + HOUR_MS)).not.toEqual(before);
  });

  it('clamps readings above the possible solar output', () => {
    const forecaster = taught(HOUR_MS, 5, () => 0.8);
    const noon = START_MS + 5 * DAY_MS + 11 * HOUR_MS;
    forecaster.learn({ startMs: noon, energyWh: 4_000_000_000 });
    expect(forecaster.expectedWh(noon + HOUR_MS)).toBeLessThanOrEqual(
      Math.ceil(1.21 * clearWh(noon + HOUR_MS, HOUR_MS)),
    );
  });

  it('keeps the seasonal estimate after a gap', () => {
    const forecaster = taught(HOUR_MS, 30, (hour, day) => (day === 29 && hour > 8 ? 0 : 0.9));
    const soonWh = forecaster.expectedWh(START_MS + 30 * DAY_MS + 10 * HOUR_MS);
    const lateWh = forecaster.expectedWh(START_MS + 40 * DAY_MS + 10 * HOUR_MS);
    expect(lateWh).toBeGreaterThan(0.6 * clearWh(START_MS + 40 * DAY_MS + 10 * HOUR_MS, HOUR_MS));
    expect(soonWh).toBeGreaterThan(0);
  });

  it('is deterministic, and tolerates any meter values', async () => {
    await fc.assert(
      fc.property(
        fc.array(
          fc.record({ skip: fc.integer({ min: 0, max: 40 }), energyWh: fc.integer({ min: -5, max: 9000 }) }),
          {
            maxLength: 60,
          },
        ),
        fc.constantFrom(...STEPS),
        (readings, stepMs) => {
          const twins = [0, 1].map(() => createPvForecaster({ system: SYSTEM, stepMs }));
          let startMs = START_MS;
          for (const { skip, energyWh } of readings) {
            startMs += skip * stepMs;
            for (const twin of twins) twin.learn({ startMs, energyWh });
          }
          const [one, other] = twins.map((twin) => dayWh(twin, startMs + stepMs, stepMs));
          expect(one).toEqual(other);
          expect(one!.every((wh) => Number.isSafeInteger(wh) && wh >= 0)).toBe(true);
        },
      ),
      { numRuns: 60 },
    );
  });

  it('refuses steps that do not divide the day', () => {
    expect(() => createPvForecaster({ system: SYSTEM, stepMs: 7_000_000 })).toThrow('divide');
    expect(() => createPvForecaster({ system: SYSTEM, stepMs: 0 })).toThrow('divide');
  });
});

const PV_FILE = dataFile('pv-turin.csv.gz');

describe.skipIf(!existsSync(PV_FILE))(
  'createPvForecaster on PVGIS in Turin (skipped without its file)',
  () => {
    it('beats the previous-day and previous-hour baselines', () => {
      const lines = gunzipSync(readFileSync(PV_FILE)).toString('utf8').trim().split('\n').slice(1);
      const system = { ...SYSTEM, pvWp: 1_000_000 };
      const output = lines.map((line) => Math.round(Number(line.split(',')[3]) * system.pvWp));
      const first = Date.UTC(2021, 0, 1);
      // The series samples the sun at ten past the hour, so use a step centred on that instant.
      const startOf = (hour: number) => first + hour * HOUR_MS - 20 * 60_000;
      const forecaster = createPvForecaster({ system, stepMs: HOUR_MS });
      const squares = { next: 0, persistence: 0, day: 0, yesterday: 0 };
      let [hours, dayHours] = [0, 0];
      const from = 365 * 24;
      let previous = 0;
      for (let hour = 0; hour < output.length; hour++) {
        const value = output[hour]!;
        if (hour >= from && hour % 24 === 0) {
          for (const [i, expectedWh] of dayWh(forecaster, startOf(hour)).entries()) {
            if (hour + i >= output.length) continue;
            squares.day += (output[hour + i]! - expectedWh) ** 2;
            squares.yesterday += (output[hour + i]! - output[hour + i - 24]!) ** 2;
            dayHours++;
          }
        }
        if (hour >= from) {
          squares.next += (value - forecaster.expectedWh(startOf(hour))) ** 2;
          squares.persistence += (value - previous) ** 2;
          hours++;
        }
        previous = value;
        forecaster.learn({ startMs: startOf(hour), energyWh: value });
      }
      const rmse = (square: number, count: number) => Math.sqrt(square / count) / system.pvWp;
      expect(rmse(squares.next, hours)).toBeLessThan(0.071);
      expect(rmse(squares.next, hours)).toBeLessThan(0.7 * rmse(squares.persistence, hours));
      expect(rmse(squares.day, dayHours)).toBeLessThan(0.12);
      expect(rmse(squares.day, dayHours)).toBeLessThan(0.85 * rmse(squares.yesterday, dayHours));
    });
  },
);
