/** Household appliances, modelled as cycles of constant power whose probability depends on the hour of the day. */
import { gaussian, type Rng } from '../../../platform/util/rng.ts';
import { HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import { logNormal, poisson } from './random.ts';

/** One run of a device at constant power; times in ms since 1970. */
export interface Cycle {
  readonly startMs: number;
  readonly endMs: number;
  readonly watts: number;
}

type Phase = readonly [watts: number, minutes: number];

interface Appliance {
  readonly name: string;
  readonly phases: readonly Phase[];
  /** Share of a home's active use over a day. */
  readonly share: number;
  /** Relative probability by local hour; 1 is the baseline. */
  readonly hours: readonly number[];
}

/** 24 weights from spans `[from hour, weight]`. */
function hours(...spans: readonly (readonly [from: number, weight: number])[]): number[] {
  return Array.from({ length: 24 }, (_, h) => spans.findLast(([from]) => from <= h)![1]);
}

/**
 * Rated powers and running times are our estimates for typical European appliances. The shares are tuned together with
 * the noise in power.ts, so that simulated homes vary like measured ones.
 */
export const APPLIANCES: readonly Appliance[] = [
  {
    name: 'kettle',
    phases: [[1800, 4]],
    share: 0.02,
    hours: hours([0, 0.1], [6, 4], [9, 1], [15, 2], [18, 1], [22, 0.3]),
  },
  {
    name: 'oven and hob',
    phases: [
      [1800, 10],
      [700, 30],
    ],
    share: 0.06,
    hours: hours([0, 0.03], [7, 0.5], [11, 3], [14, 0.3], [18, 4], [21, 0.3], [23, 0.03]),
  },
  {
    name: 'washing machine',
    phases: [
      [1900, 14],
      [200, 50],
      [450, 10],
    ],
    share: 0.03,
    hours: hours([0, 0.1], [7, 1.5], [12, 1], [20, 0.6], [23, 0.2]),
  },
  {
    name: 'dish washer',
    phases: [
      [1800, 14],
      [80, 35],
      [1800, 12],
    ],
    share: 0.03,
    hours: hours([0, 0.3], [8, 0.4], [13, 1.5], [15, 0.3], [20, 3], [23, 1]),
  },
  {
    name: 'vacuum cleaner or iron',
    phases: [[1000, 25]],
    share: 0.015,
    hours: hours([0, 0.01], [8, 1.5], [20, 0.3], [23, 0.01]),
  },
  {
    name: 'television and computers',
    phases: [[150, 120]],
    share: 0.1,
    hours: hours([0, 0.4], [7, 0.7], [18, 1.5], [23, 0.8]),
  },
];

/** Electric hot water; the other appliances' shares shrink accordingly. */
const BOILER: Appliance = {
  name: 'boiler',
  phases: [[1200, 35]],
  share: 0.25,
  hours: hours([0, 0.3], [6, 2.5], [9, 0.7], [18, 1.5], [23, 0.5]),
};

export const LONGEST_CYCLE_HOURS = 2;
/** Spread of appliance ownership and usage between homes (log scale). */
const TASTE_SIGMA = 0.5;

const energyWh = ({ phases }: Appliance): number =>
  phases.reduce((sum, [watts, minutes]) => sum + (watts * minutes) / 60, 0);

/** One home's appliances, prepared for sampling. */
export interface Kitchen {
  /** By local hour: each appliance's share of active use, and the residual share (lighting, small devices). */
  readonly cycleShares: readonly (readonly number[])[];
  readonly restShares: readonly number[];
  readonly cycleWh: readonly number[];
  readonly phases: readonly (readonly Phase[])[];
}

/** Without `rng`, the appliances of the average home. */
export function createKitchen(rng: Rng | null, hasBoiler: boolean): Kitchen {
  const owned = hasBoiler ? [...APPLIANCES, BOILER] : APPLIANCES;
  const liked = owned.map(({ share }) => (rng ? share * logNormal(TASTE_SIGMA, gaussian(rng)) : share));
  const rest = Math.max(0.1, 1 - owned.reduce((sum, { share }) => sum + share, 0));

  const weightsAt = (h: number) => owned.map((appliance, a) => liked[a]! * appliance.hours[h]!);
  const byHour = Array.from({ length: 24 }, (_, h) => {
    const weights = weightsAt(h);
    const total = weights.reduce((sum, weight) => sum + weight, rest);
    return { shares: weights.map((weight) => weight / total), rest: rest / total };
  });

  return {
    cycleShares: byHour.map(({ shares }) => shares),
    restShares: byHour.map((hour) => hour.rest),
    cycleWh: owned.map(energyWh),
    phases: owned.map(({ phases }) => phases),
  };
}

/** Starts fall on whole seconds. */
const START_SECONDS = 3600;

/** The cycles that start in an hour whose active use is `activeWh` on average. */
export function drawCycles(
  rng: Rng,
  kitchen: Kitchen,
  hour: { startMs: number; localHour: number; activeWh: number },
): Cycle[] {
  const cycles: Cycle[] = [];
  const shares = kitchen.cycleShares[hour.localHour]!;
  for (let a = 0; a < shares.length; a++) {
    const count = poisson(rng, (hour.activeWh * shares[a]!) / kitchen.cycleWh[a]!);
    for (let i = 0; i < count; i++) {
      let startMs = hour.startMs + rng.below(START_SECONDS) * (HOUR_MS / START_SECONDS);
      for (const [watts, minutes] of kitchen.phases[a]!) {
        const endMs = startMs + minutes * MINUTE_MS;
        cycles.push({ startMs, endMs, watts });
        startMs = endMs;
      }
    }
  }
  return cycles;
}
