import { expect, it } from 'vitest';
import { flexiblePowerW, leastHeaterW } from '../../home/household/devices.ts';
import { neededW } from './community.ts';
import { createManifest, type ManifestOptions } from './manifest.ts';
import { parseManifest } from './manifest-file.ts';

const manifestOf = (options: Partial<ManifestOptions>) =>
  createManifest({ preset: 'demo', seed: '1', timeMs: 0, portBase: 1, ...options });
const devicesOf = (options: Partial<ManifestOptions>) =>
  manifestOf(options).nodes.flatMap(({ flexible = [] }) => flexible);

it('gives demo a few devices of each kind for every seed, and connections that carry them', () => {
  for (let seed = 0; seed < 100; seed++) {
    const { nodes } = manifestOf({ seed: String(seed) });
    const devices = nodes.flatMap(({ flexible = [] }) => flexible);
    const cars = devices.filter((device) => device.kind === 'car');
    const heaters = devices.filter((device) => device.kind === 'water-heater');
    expect(cars.length).toBeGreaterThanOrEqual(4);
    expect(heaters.length).toBeGreaterThanOrEqual(3);
    expect(heaters.every(({ powerW, dailyWh }) => powerW >= leastHeaterW(dailyWh))).toBe(true);
    for (const { home, flexible } of nodes) {
      expect(home!.connectionW).toBeGreaterThanOrEqual(
        neededW(home!) > home!.pvWp ? neededW(home!) + flexiblePowerW(flexible) : home!.pvWp,
      );
    }
  }
});

it('has the documented shares in a large community', () => {
  const devices = devicesOf({ preset: 'turin-100', light: { nodesPerProcess: 1, prosumers: 990 } });
  const cars = devices.filter((device) => device.kind === 'car');
  const shareUpTo = (microEur: number) =>
    devices.filter((device) => device.shiftCostMicroEurPerKwh <= microEur).length / devices.length;
  expect(cars).toHaveLength(400);
  expect((devices.length - cars.length) / 1000).toBeCloseTo(0.4, 1);
  expect(shareUpTo(25_000)).toBeCloseTo(0.44, 2);
  expect(shareUpTo(300_000)).toBeCloseTo(0.9, 2);
  const minutesAtHome = cars.reduce((sum, car) => sum + 1440 + car.untilMinute - car.fromMinute, 0);
  expect(minutesAtHome / 400 / 1440).toBeCloseTo(0.72, 1);
});

it.each([
  { protocol: 6 },
  { preset: 'turin-100', protocol: 5 },
  { preset: 'polito-2025' },
  { preset: 'pilot-15min' },
  { config: '{}', protocol: 7 },
])('has none with %j', (options) => {
  expect(devicesOf(options)).toEqual([]);
});

it('stores them in the manifest', () => {
  const manifest = manifestOf({});
  expect(parseManifest(JSON.stringify(manifest), 'manifest.json')).toEqual(manifest);
});
