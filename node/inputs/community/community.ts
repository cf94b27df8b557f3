/** Generates a testnet's households from a seed and a preset's ranges. */
import * as z from 'zod';
import { HEATING_TYPES } from '../../chain/protocol/households.ts';
import type { CommunityRanges } from '../../chain/protocol/presets/interface.ts';
import { expectedLoadW } from '../../home/forecast/load-profile.ts';
import { householdPeakW } from '../../home/household/home/thermal.ts';
import { between, createRng, deriveSeed, pick, type Rng } from '../../platform/util/rng.ts';

const count = z.int().min(0);

/** A member's registered home attributes; locations are rounded to a thousandth of a degree. */
export const Home = z.strictObject({
  neighbourhood: count,
  latitudeMicroDeg: z.int(),
  longitudeMicroDeg: z.int(),
  connectionW: count,
  pvWp: count,
  batteryWh: count,
  /** Position in the list of heating types: electric, heat pump, natural gas, biomass, other. */
  heating: count,
  residents: count,
  areaM2: count,
  yearBuilt: count,
});
export type Home = z.infer<typeof Home>;

const LOCATION_GRID_MICRO_DEG = 1000;
/** Percentage of homes per heating type, in index order; our estimate for a northern Italian city. */
const HEATING_SHARES = [8, 12, 70, 6, 4];

function drawHeating(rng: Rng): number {
  let rest = rng.below(HEATING_SHARES.reduce((sum, share) => sum + share, 0));
  return HEATING_SHARES.findIndex((share) => {
    rest -= share;
    return rest < 0;
  });
}

/** Draws `count` neighbourhood indexes from a pool of `size`, sorted ascending. */
function drawNeighbourhoods(rng: Rng, size: number, count: number): number[] {
  const all = Array.from({ length: size }, (_, i) => i);
  const drawn = Array.from({ length: Math.min(count, all.length) }, () => {
    return all.splice(rng.below(all.length), 1)[0]!;
  });
  return drawn.sort((a, b) => a - b);
}

function within(rng: Rng, [low, high]: readonly [number, number]): number {
  const cells = Math.floor((high - low) / LOCATION_GRID_MICRO_DEG);
  return low + LOCATION_GRID_MICRO_DEG * between(rng, 0, cells);
}

/** Sizes of Italian connections above 6 kW: whole kW up to 10, then fives (ARERA, resolution 782/2016). */
const FINE_STEP_W = 1000;
const FINE_UNTIL_W = 10_000;
const COARSE_STEP_W = 5000;

/** The smallest connection size in W that carries `neededW` and is at least the community's default, `leastW`. */
export function connectionSizeW(neededW: number, leastW: number): number {
  if (neededW <= leastW) return leastW;
  const stepW = neededW <= FINE_UNTIL_W ? FINE_STEP_W : COARSE_STEP_W;
  return Math.ceil(neededW / stepW) * stepW;
}

type Body = Omit<Home, 'neighbourhood' | 'latitudeMicroDeg' | 'longitudeMicroDeg' | 'connectionW'>;

/** Peak power through the meter: the larger of the home's peak demand and its PV rating. */
export function neededW({ heating, pvWp, ...attributes }: Body, devicesW = 0): number {
  const peakW = householdPeakW({ ...attributes, heating: HEATING_TYPES[heating]! }, expectedLoadW);
  return Math.max(peakW + devicesW, pvWp);
}

/**
 * One home per prosumer, deterministic for a given seed and ranges. A home gets a larger connection than the
 * community's default if its heating or PV needs it.
 */
export function drawHomes(ranges: CommunityRanges, seed: bigint): Home[] {
  const neighbourhoods = drawNeighbourhoods(
    createRng(deriveSeed(seed, 'neighbourhoods')),
    ranges.pool.length,
    ranges.neighbourhoods,
  );
  return Array.from({ length: ranges.prosumers }, (_, i) => {
    const rng = createRng(deriveSeed(seed, `home ${i}`));
    const neighbourhood = pick(rng, neighbourhoods);
    const box = ranges.pool[neighbourhood]!;
    const place = {
      neighbourhood,
      latitudeMicroDeg: within(rng, box.latitude),
      longitudeMicroDeg: within(rng, box.longitude),
    };
    const body = {
      pvWp: between(rng, ranges.panels.min, ranges.panels.max) * ranges.panelWp,
      batteryWh: pick(rng, ranges.batteryWh),
      heating: drawHeating(rng),
      residents: between(rng, 1, 5),
      areaM2: between(rng, 45, 180),
      yearBuilt: between(rng, 1920, 2020),
    };
    return { ...place, connectionW: connectionSizeW(neededW(body), ranges.connectionW), ...body };
  });
}

/**
 * Hash powers from 0.1 to 1.0 in tenths, redrawn while their mean is below 0.4, since weak miners make a slow chain.
 */
export function drawHashPowers(count: number, seed: bigint): number[] {
  const rng = createRng(deriveSeed(seed, 'hash power'));
  for (;;) {
    const tenths = Array.from({ length: count }, () => between(rng, 1, 10));
    if (tenths.reduce((sum, power) => sum + power, 0) >= 4 * count) return tenths.map((power) => power / 10);
  }
}
