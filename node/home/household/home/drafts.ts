/** Random draws for every hour and day of a home, from which its power is computed. */
import { createRng, deriveSeed, gaussian, type Rng } from '../../../platform/util/rng.ts';
import { meanBy } from '../../../platform/util/statistics.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import type { HouseholdOptions, HouseholdWorld } from '../options.ts';
import { type Cycle, drawCycles, LONGEST_CYCLE_HOURS } from './appliances.ts';
import { type HouseholdAttributes, type LoadMoment, NEUTRAL_CENTI_C } from './attributes.ts';
import { logNormal } from './random.ts';
import type { Resident } from './resident.ts';
import { COOLING_SHARE, thermalNeed } from './thermal.ts';

/*
 * The numbers here, in resident.ts and in appliances.ts are chosen so that sixteen homes scatter like the sixteen European
 * homes of the HAMLET project (TU Munich): ../statistics.slow.test.ts compares them.
 */

/** Hourly residual load (lighting, small devices): spread (log scale), AR(1) coefficient and number of terms. */
const REST_SIGMA = 0.36;
const REST_PHI = 0.8;
const REST_TERMS = 20;
/** Spread from day to day, and days on which nobody is at home. */
const DAY_SIGMA = 0.12;
const AWAY_PROBABILITY = 0.03;
const AWAY_FACTOR = 0.1;
/** Daily spread of the demand for heating and cooling (log scale). */
const COMFORT_SIGMA = 0.25;
/** Hourly PV noise from individual clouds. */
const ROOF_SIGMA = 0.04;
/** Cache sizes: more hours than the longest cycle spans, and the days that they touch. */
const KEPT_HOURS = 4 * LONGEST_CYCLE_HOURS;
const KEPT_DAYS = 3;

/** One hour's draws: mean powers in W, the cycles that start in it, and the seed for finer noise. */
export interface HourlyDraw {
  cycles: readonly Cycle[];
  /** Share of the clear sky's power that the roof yields. */
  readonly roof: number;
  readonly noiseSeed: number;
  readonly temperatureCentiC: number;
  /** Expected energy of the cycles and `restW` together. */
  readonly activeWh: number;
  restW: number;
  readonly heatingW: number;
  readonly coolingW: number;
}

interface DailyDraw {
  /** Factor on active use, mean 1. */
  readonly activity: number;
  /** Factor on heating and cooling, mean 1. */
  readonly comfort: number;
}

export interface HourlyDraws {
  /** By hour since 1970. */
  hourAt(index: number): HourlyDraw;
}

/** Memoises a function by index, evicting entries far from the latest computed index. */
function memoiseNearby<T>(reach: number, compute: (index: number) => T): (index: number) => T {
  const cache = new Map<number, T>();

  return (index) => {
    const cached = cache.get(index);
    if (cached !== undefined) return cached;

    const value = compute(index);
    cache.set(index, value);
    if (cache.size > 2 * reach) {
      for (const old of cache.keys()) if (Math.abs(index - old) > reach) cache.delete(old);
    }
    return value;
  };
}

/** Looks up single values of a function that computes `length` of them at once. */
function memoiseInBlocks<T>(length: number, compute: (indexes: number[]) => T[]): (index: number) => T {
  const blockAt = memoiseNearby(1, (block) => compute(Array.from({ length }, (_, i) => block * length + i)));
  return (index) => blockAt(Math.floor(index / length)).at(index % length)!;
}

/** Scales the days to a mean activity of exactly 1. */
function normaliseDays(days: readonly DailyDraw[]): DailyDraw[] {
  const meanActivity = meanBy(days, ({ activity }) => activity);
  return days.map(({ activity }) => ({ activity: activity / meanActivity, comfort: 1 }));
}

/** Scales the hours so that together they use exactly their expected energy. */
function normaliseHours(hours: HourlyDraw[]): HourlyDraw[] {
  const drawnWh = meanBy(hours, ({ cycles, restW }) =>
    cycles.reduce((wh, { startMs, endMs, watts }) => wh + (watts * (endMs - startMs)) / HOUR_MS, restW),
  );
  const factor = meanBy(hours, ({ activeWh }) => activeWh) / drawnWh;

  for (const hour of hours) {
    hour.restW *= factor;
    hour.cycles = hour.cycles.map(({ startMs, endMs, watts }) => ({ startMs, endMs, watts: watts * factor }));
  }
  return hours;
}

function drawDay(rng: Rng): DailyDraw {
  const presence = rng.next() < AWAY_PROBABILITY ? AWAY_FACTOR : 1;
  const meanPresence = 1 - AWAY_PROBABILITY * (1 - AWAY_FACTOR);
  const activity = (presence / meanPresence) * logNormal(DAY_SIGMA, gaussian(rng));
  const comfort = logNormal(COMFORT_SIGMA, gaussian(rng));
  return { activity, comfort };
}

/** A factor on an hour's residual load. Summing the AR(1) series anew lets hours be drawn in any order. */
function computeRestNoise(innovationAt: (index: number) => number, index: number): number {
  let sum = 0;
  for (let k = REST_TERMS - 1; k >= 0; k--) sum = sum * REST_PHI + innovationAt(index - k);

  const standardised = sum * Math.sqrt(1 - REST_PHI * REST_PHI);
  return logNormal(REST_SIGMA, standardised);
}

/** A pure function of seed and world; draws evicted from the cache are recomputed on demand. */
export function createHourlyDraws<Attributes extends HouseholdAttributes>(
  { attributes, seed, model }: HouseholdOptions<Attributes>,
  world: HouseholdWorld<Attributes>,
  resident: Resident,
): HourlyDraws {
  const seedRng = (label: string) => createRng(deriveSeed(seed, label));
  const drawLocalDay = (localDay: number) => drawDay(seedRng(`day:${localDay}`));
  const innovationAt = memoiseNearby(2 * REST_TERMS, (index) => gaussian(seedRng(`base:${index}`)));

  // A typical home's seed decides when it uses energy, but not how much, so its weeks and days are normalised.
  const typical = model?.typical?.levels;
  const dayAt = typical
    ? memoiseInBlocks(7, (week) => normaliseDays(week.map(drawLocalDay)))
    : memoiseNearby(KEPT_DAYS, drawLocalDay);

  const drawHour = (index: number): HourlyDraw => {
    const startMs = index * HOUR_MS;
    const { hour: localHour, weekday, month, offsetMs } = world.localTime(startMs);
    const day = dayAt(Math.floor((startMs + offsetMs) / DAY_MS));
    const temperatureCentiC = world.temperatureAt(startMs);
    const moment: LoadMoment = { localHour, weekday, month, temperatureCentiC };

    // Active use is the load at a temperature that needs no heating or cooling, less the fixed load.
    const neutralW = world.expectedLoadW(attributes, { ...moment, temperatureCentiC: NEUTRAL_CENTI_C });
    const habits = weekday >= 6 ? resident.weekendHabits : resident.workdayHabits;
    const activeW = Math.max(0, neutralW * resident.level - resident.fixedW);
    const activeWh = activeW * habits[localHour]! * day.activity;

    const { heatingW, coolingW } = thermalNeed(attributes, moment, world.expectedLoadW);
    const ownCoolingW = resident.hasCooling ? (coolingW * day.comfort) / COOLING_SHARE : 0;

    // These share one generator: another order would change every seeded result.
    const rng = seedRng(`hour:${index}`);
    const roof = resident.roofShare * (1 + ROOF_SIGMA * gaussian(rng));
    const cycles = drawCycles(rng, resident.kitchen, { startMs, localHour, activeWh });
    const noiseSeed = rng.below(2 ** 32);

    return {
      cycles,
      roof,
      noiseSeed,
      temperatureCentiC,
      activeWh,
      restW: activeWh * resident.kitchen.restShares[localHour]! * computeRestNoise(innovationAt, index),
      heatingW: heatingW * (typical?.thermal ?? day.comfort),
      coolingW: typical ? coolingW * typical.thermal : ownCoolingW,
    };
  };

  const hourAt = typical
    ? memoiseInBlocks(24, (day) => normaliseHours(day.map(drawHour)))
    : memoiseNearby(KEPT_HOURS, drawHour);
  return { hourAt };
}
