/** Random draws for every hour and day of a home, from which its power is computed. */
import { createRng, deriveSeed } from '../../../platform/util/rng.ts';
import { meanBy } from '../../../platform/util/statistics.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import type { HouseholdOptions, HouseholdWorld } from '../options.ts';
import { type Cycle, drawCycles, LONGEST_CYCLE_HOURS } from './appliances.ts';
import type { HouseholdAttributes, LoadMoment } from './attributes.ts';
import { NEUTRAL_CENTI_C } from './attributes.ts';
import { gaussian, logNormal } from './random.ts';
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
export interface Draft {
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

interface Day {
  /** Factor on active use, mean 1. */
  readonly activity: number;
  /** Factor on heating and cooling, mean 1. */
  readonly comfort: number;
}

export interface Drafts {
  /** By hour since 1970. */
  hourAt(index: number): Draft;
}

/** Memoises a function by index, evicting entries far from the latest computed index. */
function near<T>(kept: number, of: (index: number) => T): (index: number) => T {
  const known = new Map<number, T>();
  return (index) => {
    let value = known.get(index);
    if (value === undefined) {
      value = of(index);
      known.set(index, value);
      if (known.size > 2 * kept) {
        for (const old of known.keys()) if (Math.abs(index - old) > kept) known.delete(old);
      }
    }
    return value;
  };
}

/** Looks up single values of a function that computes `length` of them at once. */
function inBlocks<T>(length: number, compute: (indexes: number[]) => T[]): (index: number) => T {
  const blockAt = near(1, (block) => compute(Array.from({ length }, (_, i) => block * length + i)));
  return (index) => blockAt(Math.floor(index / length)).at(index % length)!;
}

/** Scales the days to a mean activity of exactly 1. */
function levelDays(days: readonly Day[]): Day[] {
  const meanActivity = meanBy(days, ({ activity }) => activity);
  return days.map(({ activity }) => ({ activity: activity / meanActivity, comfort: 1 }));
}

/** Scales the hours so that together they use exactly their expected energy. */
function levelHours(hours: Draft[]): Draft[] {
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

/** A pure function of seed and world; draws evicted from the cache are recomputed on demand. */
export function createDrafts<Attributes extends HouseholdAttributes>(
  { attributes, seed, model }: HouseholdOptions<Attributes>,
  world: HouseholdWorld<Attributes>,
  resident: Resident,
): Drafts {
  const rngOf = (label: string) => createRng(deriveSeed(seed, label));
  const levels = model?.typical?.levels;

  const drawDay = (localDay: number): Day => {
    const rng = rngOf(`day:${localDay}`);
    const presence = rng.next() < AWAY_PROBABILITY ? AWAY_FACTOR : 1;
    const mean = 1 - AWAY_PROBABILITY * (1 - AWAY_FACTOR);
    const activity = (presence / mean) * logNormal(DAY_SIGMA, gaussian(rng));
    const comfort = logNormal(COMFORT_SIGMA, gaussian(rng));
    return { activity, comfort };
  };
  const dayAt = levels ? inBlocks(7, (week) => levelDays(week.map(drawDay))) : near(KEPT_DAYS, drawDay);

  const innovationAt = near(2 * REST_TERMS, (index) => gaussian(rngOf(`base:${index}`)));
  const restNoise = (index: number): number => {
    let sum = 0;
    for (let k = REST_TERMS - 1; k >= 0; k--) sum = sum * REST_PHI + innovationAt(index - k);
    return logNormal(REST_SIGMA, sum * Math.sqrt(1 - REST_PHI * REST_PHI));
  };

  const drawHour = (index: number): Draft => {
    const startMs = index * HOUR_MS;
    const { hour: localHour, weekday, month, offsetMs } = world.localTime(startMs);
    const day = dayAt(Math.floor((startMs + offsetMs) / DAY_MS));
    const temperatureCentiC = world.temperatureAt(startMs);
    const moment: LoadMoment = { localHour, weekday, month, temperatureCentiC };
    const neutralW = world.expectedLoadW(attributes, { ...moment, temperatureCentiC: NEUTRAL_CENTI_C });
    const habits = weekday >= 6 ? resident.weekendHabits : resident.workdayHabits;
    const activeW = Math.max(0, neutralW * resident.level - resident.fixedW);
    const activeWh = activeW * habits[localHour]! * day.activity;
    const rng = rngOf(`hour:${index}`);
    const roof = resident.roofShare * (1 + ROOF_SIGMA * gaussian(rng));
    const { heatingW, coolingW } = thermalNeed(attributes, moment, world.expectedLoadW);
    const ownCoolingW = resident.hasCooling ? (coolingW * day.comfort) / COOLING_SHARE : 0;
    return {
      cycles: drawCycles(rng, resident.kitchen, { startMs, localHour, activeWh }),
      roof,
      noiseSeed: rng.below(2 ** 32),
      temperatureCentiC,
      activeWh,
      restW: activeWh * resident.kitchen.restShares[localHour]! * restNoise(index),
      heatingW: heatingW * (levels?.thermal ?? day.comfort),
      coolingW: levels ? coolingW * levels.thermal : ownCoolingW,
    };
  };

  return {
    hourAt: levels ? inBlocks(24, (day) => levelHours(day.map(drawHour))) : near(KEPT_HOURS, drawHour),
  };
}
