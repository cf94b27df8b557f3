import { describe, expect, it } from 'vitest';
import { mean } from '../../platform/util/statistics.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { createClimate, usualTemperatureAt } from './climate.ts';

const year = Array.from({ length: 8760 }, (_, h) => Date.UTC(2023, 0, 1) + h * HOUR_MS);

describe('climate of Turin', () => {
  it('keeps the normals: yearly mean about 12.5 C, January about 2.5 C, July about 22.5 C', () => {
    expect(Math.abs(mean(year.map(usualTemperatureAt)) - 1254)).toBeLessThan(60);
    const month = (m: number) =>
      mean(year.filter((utcMs) => new Date(utcMs).getUTCMonth() === m).map(usualTemperatureAt));
    expect(Math.abs(month(0) - 250)).toBeLessThan(100);
    expect(Math.abs(month(6) - 2250)).toBeLessThan(100);
  });

  it('is coldest about sunrise and warmest in the afternoon, in UTC', () => {
    const day = Array.from({ length: 24 }, (_, h) => usualTemperatureAt(Date.UTC(2024, 7, 15, h)));
    expect(day.indexOf(Math.min(...day))).toBe(5);
    expect(day.indexOf(Math.max(...day))).toBe(14);
    expect(Math.max(...day)).toBeGreaterThan(2600);
  });

  it('varies over whole days, is continuous, and is deterministic per seed', () => {
    const climate = createClimate(3n);
    const temperatures = year.map((utcMs) => climate.temperatureAt(utcMs));
    const noise = temperatures.map((value, i) => value - usualTemperatureAt(year[i]!));
    expect(temperatures.every(Number.isInteger)).toBe(true);
    expect(Math.abs(mean(noise))).toBeLessThan(100);
    const deviation = Math.sqrt(mean(noise.map((value) => value ** 2)));
    expect(deviation).toBeGreaterThan(200);
    expect(deviation).toBeLessThan(320);
    const steps = noise.slice(1).map((value, i) => Math.abs(value - noise[i]!));
    expect(Math.max(...steps)).toBeLessThan(60);
    for (const i of [8000, 17, 4000]) expect(createClimate(3n).temperatureAt(year[i]!)).toBe(temperatures[i]);
    expect(createClimate(4n).temperatureAt(year[0]!)).not.toBe(temperatures[0]);
  });
});
