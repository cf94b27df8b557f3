/**
 * A model community whose members respond to factors (`response.ts`): one zone, six of ten homes with PV, batteries in
 * some homes with PV and in some without, a third of the load movable: same weather, loads, prices and dice under every
 * objective of one seed, so that differences are the policy's.
 */
import { createRng, deriveSeed, type Rng } from '../../util/rng.ts';
import type { Household, World } from './response.ts';

export const MEMBERS = 30;
export const STEPS = 24;
export const REFERENCE_MICRO_EUR_PER_KWH = 100_000;
const CHUNK_WH = 700;

const PRICE_SHAPE = [
  90, 86, 84, 83, 85, 92, 104, 114, 108, 96, 86, 80, 76, 74, 76, 84, 95, 110, 126, 134, 130, 118, 104, 95,
];
const LOAD_SHAPE = [2, 2, 2, 2, 2, 3, 5, 6, 5, 4, 3, 3, 4, 4, 3, 3, 4, 6, 8, 9, 8, 6, 4, 2];

const between = (rng: Rng, low: number, high: number) => Math.round(low + rng.next() * (high - low));

function household(rng: Rng, cloudiness: number): Household {
  const hasPv = rng.next() < 0.6;
  const peakWh = hasPv ? between(rng, 1500, 5000) : 0;
  const dailyWh = between(rng, 5000, 12_000);
  const hours = Array.from({ length: STEPS }, (_, hour) => hour);
  const sun = (hour: number) => Math.max(0, Math.sin(((hour - 5.5) / 14) * Math.PI)) * cloudiness;
  return {
    pvWh: hours.map((hour) => Math.round(peakWh * sun(hour) * (0.85 + 0.3 * rng.next()))),
    loadWh: hours.map((hour) => Math.round((dailyWh * LOAD_SHAPE[hour]! * (0.8 + 0.4 * rng.next())) / 100)),
    errorWh: hours.map(
      (hour) => between(rng, -150, 150) + Math.round(peakWh * sun(hour) * 0.1 * (rng.next() - 0.5)),
    ),
    capacityWh: rng.next() < (hasPv ? 0.6 : 0.3) ? between(rng, 5000, 10_000) : 0,
    chunks: Array.from({ length: 3 }, () => ({
      fromStep: 7,
      untilStep: between(rng, 18, 21),
      energyWh: CHUNK_WH,
      dislikeMicroEurPerKwh: between(rng, 0, 150_000),
      done: false,
    })),
    wearMicroEurPerKwh: between(rng, 0, 80_000),
    effortMicroEurPerKwh: between(rng, 0, 40_000),
    dice: hours.map(() => rng.next()),
  };
}

export function createWorld(seed: number): World {
  const rng = createRng(deriveSeed(BigInt(seed), 'toy community'));
  const cloudiness = 0.6 + 0.4 * rng.next();
  const level = 0.9 + 0.2 * rng.next();
  const homes = Array.from({ length: MEMBERS }, () => household(rng, cloudiness));
  const nets = PRICE_SHAPE.map((_, hour) => homes.map((home) => home.pvWh[hour]! - home.loadWh[hour]!));
  const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
  return {
    steps: STEPS,
    referenceMicroEurPerKwh: REFERENCE_MICRO_EUR_PER_KWH,
    homes,
    wholesale: PRICE_SHAPE.map((price) => Math.round(price * 1000 * level * (0.95 + 0.1 * rng.next()))),
    expectedNetWh: nets.map(sum),
    matchedShare: nets.map((net) => {
      const supplyWh = sum(net.filter((wh) => wh > 0));
      const demandWh = -sum(net.filter((wh) => wh < 0));
      return Math.min(supplyWh, demandWh) / Math.max(supplyWh, demandWh);
    }),
  };
}
