import { describe, expect, it } from 'vitest';
import { centralEuropeanTime } from '../../../platform/util/calendar.ts';
import { createRng, gaussian } from '../../../platform/util/rng.ts';
import { mean } from '../../../platform/util/statistics.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import { expectedLoadW, type HomeAttributes } from '../../forecast/load-profile.ts';
import { createPower } from '../power.ts';
import { APPLIANCES, createKitchen, drawCycles } from './appliances.ts';
import { fillNoise, logNormal, poisson } from './random.ts';
import { deviation, sum } from './testing/statistics.ts';
import { applianceLimitW, householdPeakW, ratedThermal, runningAt, thermalNeed } from './thermal.ts';

const GAS: HomeAttributes = { residents: 3, areaM2: 100, heating: 'natural_gas', yearBuilt: 1990 };
const world = {
  expectedLoadW,
  localTime: centralEuropeanTime,
  temperatureAt: () => 1000,
  clearSkyPvW: () => 0,
  clearnessBpsAt: () => 10_000,
};
const location = { latitudeMicroDeg: 45_073_900, longitudeMicroDeg: 7_676_900 };
const noRoof = { location, pvWp: 0, batteryWh: 0, batteryPowerW: 0 };

describe('noise', () => {
  it('is approximately normal', () => {
    const minutes = new Float64Array(20_000);
    fillNoise(minutes, 12_345);
    const rng = createRng(3n);
    for (const draws of [[...minutes], Array.from({ length: 20_000 }, () => gaussian(rng))]) {
      expect(Math.abs(mean(draws))).toBeLessThan(0.03);
      expect(Math.abs(deviation(draws) - 1)).toBeLessThan(0.03);
      const within = draws.filter((z) => Math.abs(z) < 1).length / draws.length;
      expect(Math.abs(within - 0.683)).toBeLessThan(0.03);
    }
  });

  it('is determined by its seed, even by 0', () => {
    const draw = (seed: number) => {
      const into = new Float64Array(60);
      fillNoise(into, seed);
      return [...into];
    };
    expect(draw(0)).toEqual(draw(0));
    expect(draw(2)).not.toEqual(draw(4));
    expect(deviation(draw(0))).toBeGreaterThan(0.5);
  });

  it('has factors of mean 1 and counts of the requested mean', () => {
    const rng = createRng(4n);
    expect(mean(Array.from({ length: 50_000 }, () => logNormal(0.5, gaussian(rng))))).toBeCloseTo(1, 1);
    expect(mean(Array.from({ length: 20_000 }, () => poisson(rng, 1.7)))).toBeCloseTo(1.7, 1);
    expect(poisson(rng, 0)).toBe(0);
  });
});

describe('appliances', () => {
  it('take their share of active use, and leave the rest', () => {
    const rng = createRng(5n);
    const kitchen = createKitchen(rng, false);
    for (const localHour of [3, 8, 12, 20]) {
      const shares = kitchen.cycleShares[localHour]!;
      expect(sum(shares) + kitchen.restShares[localHour]!).toBeCloseTo(1, 12);
      const drawn = Array.from({ length: 4000 }, () =>
        drawCycles(rng, kitchen, { startMs: 0, localHour, activeWh: 400 }),
      );
      const wh = drawn.flat().map(({ startMs, endMs, watts }) => (watts * (endMs - startMs)) / HOUR_MS);
      expect(Math.abs(sum(wh) / 4000 / (400 * sum(shares)) - 1)).toBeLessThan(0.1);
    }
  });

  it('start within their hour, on whole seconds, one phase after the other', () => {
    const rng = createRng(6n);
    const cycles = Array.from({ length: 500 }, () =>
      drawCycles(rng, createKitchen(rng, true), { startMs: DAY_MS, localHour: 19, activeWh: 900 }),
    ).flat();
    expect(cycles.length).toBeGreaterThan(200);
    const longest = Math.max(...APPLIANCES.map(({ phases }) => sum(phases.map(([, minutes]) => minutes))));
    expect(longest).toBeLessThanOrEqual(120);
    for (const { startMs, endMs, watts } of cycles) {
      expect(startMs % 1000).toBe(0);
      expect(startMs).toBeGreaterThanOrEqual(DAY_MS);
      expect(endMs).toBeLessThan(DAY_MS + HOUR_MS + longest * 60_000);
      expect(watts).toBeGreaterThan(0);
    }
  });

  it('cook in the evening and leave the night to the refrigerator', () => {
    const hourAt = createPower({ attributes: GAS, ...noRoof, seed: 8n }, world);
    const nights = Array.from({ length: 60 }, (_, day) => [
      ...hourAt(460_000 - (460_000 % 24) + day * 24 + 2).loadW,
    ]).flat();
    const sorted = nights.sort((a, b) => a - b);
    const [low, high] = [
      sorted[Math.floor(sorted.length / 4)]!,
      sorted[Math.floor((sorted.length * 3) / 4)]!,
    ];
    expect(high - low).toBeGreaterThan(30);
    expect(sorted[0]).toBeGreaterThan(5);
  });
});

describe('heating and cooling', () => {
  const electric = { ...GAS, heating: 'electric' } as const;
  const moment = { localHour: 18, weekday: 2, month: 1, temperatureCentiC: 0 };

  it('are what the weather adds', () => {
    expect(thermalNeed(electric, { ...moment, temperatureCentiC: 1500 }, expectedLoadW)).toEqual({
      heatingW: 0,
      coolingW: 0,
    });
    expect(
      thermalNeed(electric, { ...moment, temperatureCentiC: 1400 }, expectedLoadW).heatingW,
    ).toBeGreaterThan(50);
    expect(thermalNeed(electric, { ...moment, temperatureCentiC: 2600 }, expectedLoadW)).toEqual({
      heatingW: 0,
      coolingW: 0,
    });
    expect(thermalNeed(electric, { ...moment, temperatureCentiC: 2700 }, expectedLoadW)).toEqual({
      heatingW: 0,
      coolingW: 40,
    });
  });

  it('cycle above their minimum power, and never exceed their rated power', () => {
    expect(runningAt(0, 2000)).toEqual({ watts: 0, duty: 0 });
    expect(runningAt(100, 0)).toEqual({ watts: 0, duty: 0 });
    expect(runningAt(350, 2000)).toEqual({ watts: 700, duty: 0.5 });
    expect(runningAt(700, 2000)).toEqual({ watts: 700, duty: 1 });
    expect(runningAt(2000, 2000)).toEqual({ watts: 2000, duty: 1 });
    expect(runningAt(2001, 2000)).toEqual({ watts: 2000, duty: 1 });
  });

  it('are limited by devices of a cold winter and a hot summer', () => {
    const rated = ratedThermal(electric, expectedLoadW);
    const day = { localHour: 12, weekday: 1, month: 1 };
    const cold = (temperatureCentiC: number) =>
      thermalNeed(electric, { ...day, temperatureCentiC }, expectedLoadW).heatingW;
    expect(cold(-1000)).toBe(rated.heatingW);
    expect(cold(-1001)).toBeGreaterThan(rated.heatingW);
    expect(cold(-999)).toBeLessThan(rated.heatingW);
    expect(householdPeakW(electric, expectedLoadW)).toBe(Math.ceil(3300 + rated.heatingW));
    expect(householdPeakW(GAS, expectedLoadW)).toBe(Math.ceil(3300 + rated.coolingW));
    expect([3, 4].map((residents) => applianceLimitW({ ...GAS, residents }))).toEqual([3300, 4500]);
  });

  it('appear in the load of a cold day', () => {
    const dayWh = (heating: HomeAttributes['heating'], temperatureCentiC: number) => {
      const home = { attributes: { ...GAS, heating }, ...noRoof, seed: 9n };
      const hourAt = createPower(home, { ...world, temperatureAt: () => temperatureCentiC });
      return sum(Array.from({ length: 24 }, (_, h) => hourAt(460_000 + h).loadWattMs.at(-1)! / HOUR_MS));
    };
    expect(dayWh('electric', -500) - dayWh('electric', 1500)).toBeGreaterThan(15_000);
    expect(dayWh('heat_pump', -500) - dayWh('heat_pump', 1500)).toBeGreaterThan(5000);
    expect(dayWh('natural_gas', -500) - dayWh('natural_gas', 1500)).toBeLessThan(2000);
  });
});
