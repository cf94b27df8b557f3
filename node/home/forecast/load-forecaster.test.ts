import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { HOUR_MS } from '../../platform/util/time.ts';
import { createLoadForecaster } from './load-forecaster.ts';

const START_MS = Date.UTC(2025, 5, 2);
const HOME = { residents: 3, areaM2: 100, heating: 'natural_gas', yearBuilt: 1990 } as const;
const create = (stepMs = HOUR_MS) => createLoadForecaster({ attributes: HOME, stepMs, mostW: 3000 });
const at = (hours: number) => ({ startMs: START_MS + hours * HOUR_MS, temperatureCentiC: 2000 });

/** Feeds whole days of a home that uses `whAt` in each hour of the day, UTC. */
function taught(days: number, whAt: (hour: number) => number) {
  const forecaster = create();
  for (let hour = 0; hour < 24 * days; hour++) {
    expect(forecaster.learn({ ...at(hour), energyWh: whAt(hour % 24) })).toBe(true);
  }
  return forecaster;
}

describe('createLoadForecaster', () => {
  it("learns a home's hourly profile", () => {
    const nightOwl = taught(14, (hour) => (hour < 4 ? 900 : 150));
    for (const hour of [0, 2, 5, 12, 20]) {
      const expectedWh = nightOwl.expectedWh(at(14 * 24 + hour));
      expect(Math.abs(expectedWh - (hour < 4 ? 900 : 150))).toBeLessThan(hour < 4 ? 180 : 60);
    }
  });

  it('notices within a day that nobody is at home', () => {
    const forecaster = taught(14, () => 400);
    const usualWh = forecaster.expectedWh(at(14 * 24 + 12));
    for (let hour = 14 * 24; hour < 14 * 24 + 12; hour++) forecaster.learn({ ...at(hour), energyWh: 60 });
    expect(forecaster.expectedWh(at(14 * 24 + 12))).toBeLessThan(0.85 * usualWh);
  });

  it('clamps to the connection limit, and rejects invalid readings', () => {
    const [cut, full] = [create(), create()];
    cut.learn({ ...at(0), energyWh: 9_000_000 });
    full.learn({ ...at(0), energyWh: 3000 });
    expect(cut.expectedWh(at(1))).toBe(full.expectedWh(at(1)));
    for (const energyWh of [-1, 0.5, Number.NaN, Number.POSITIVE_INFINITY]) {
      expect(full.learn({ ...at(1), energyWh })).toBe(false);
    }
    expect(full.learn({ ...at(0), energyWh: 10 })).toBe(false);
    expect(full.learn({ ...at(1), energyWh: 10 })).toBe(true);
    expect(cut.expectedWh(at(2))).not.toBe(full.expectedWh(at(2)));
  });

  it('gives integers scaled to the step, for any history', async () => {
    const loads = fc.array(fc.integer({ min: 0, max: 5000 }), { maxLength: 60 });
    await fc.assert(
      fc.property(loads, fc.constantFrom(300_000, 900_000, HOUR_MS), (seen, stepMs) => {
        const forecaster = create(stepMs);
        seen.forEach((energyWh, i) => {
          forecaster.learn({ startMs: START_MS + i * stepMs, energyWh, temperatureCentiC: 500 });
        });
        const expectedWh = forecaster.expectedWh(at(100));
        expect(Number.isSafeInteger(expectedWh)).toBe(true);
        expect(expectedWh).toBeGreaterThanOrEqual(0);
        expect(expectedWh).toBeLessThanOrEqual((10 * 3000 * stepMs) / HOUR_MS);
      }),
      { numRuns: 50 },
    );
  });
});
