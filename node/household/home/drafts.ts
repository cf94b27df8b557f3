/** What is drawn for every hour and day of a home before its power is known. */
import { createRng, deriveSeed } from '../../util/rng.ts';
import { DAY_MS, HOUR_MS } from '../../util/time.ts';
import type { HouseholdOptions, HouseholdWorld } from '../options.ts';
import { type Cycle, drawCycles, LONGEST_CYCLE_HOURS } from './appliances.ts';
import type { HouseholdAttributes, LoadMoment } from './attributes.ts';
import { NEUTRAL_CENTI_C } from './attributes.ts';
import { gaussian, logNormal } from './random.ts';
import type { Resident } from './resident.ts';
import { COOLING_SHARE, thermalNeed } from './thermal.ts';
import { drawSession } from './vehicle.ts';

/*
 * The numbers here, in resident.ts and in appliances.ts are chosen so that sixteen homes scatter like the sixteen European
 * homes of the HAMLET project (TU Munich): household-statistics.test.ts compares them.
 */

/** Spread of the hourly rest (light and small things) around its mean (log scale), its persistence, the terms that carry it. */
const REST_SIGMA = 0.36;
const REST_PHI = 0.8;
const REST_TERMS = 20;
/** Spread from day to day, and days on which nobody is at home. */
const DAY_SIGMA = 0.12;
const AWAY_PROBABILITY = 0.03;
const AWAY_FACTOR = 0.1;
/** How much warmer or cooler people want it than others, by the day (log scale). */
const COMFORT_SIGMA = 0.25;
/** Single clouds. */
const ROOF_SIGMA = 0.04;
/** Kept are more hours than the longest cycle looks back, and the days a session may begin on. */
const KEPT_HOURS = 4 * LONGEST_CYCLE_HOURS;
const KEPT_DAYS = 3;

/** An hour: mean powers, W, what starts in it, and seeds of what is finer. */
export interface Draft {
  readonly cycles: readonly Cycle[];
  /** Share of the clear sky's power that the roof yields. */
  readonly roof: number;
  readonly noiseSeed: number;
  readonly temperatureCentiC: number;
  readonly restW: number;
  readonly heatingW: number;
  readonly coolingW: number;
}

interface Day {
  /** Of active use, mean 1. */
  readonly activity: number;
  /** Of heating and cooling, mean 1. */
  readonly comfort: number;
  readonly session: Cycle | null;
}

export interface Drafts {
  /** By hour since 1970. */
  hourAt(index: number): Draft;
  /** The car's sessions that may touch an hour. */
  sessionsNear(startMs: number): Cycle[];
}

/** A value per index, kept while near. */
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

/** A pure function of seed and world; what lies far from the hour asked for last is drawn again when asked for. */
export function createDrafts<Attributes extends HouseholdAttributes>(
  { attributes, seed, vehicle }: HouseholdOptions<Attributes>,
  world: Omit<HouseholdWorld<Attributes>, 'battery'>,
  resident: Resident,
): Drafts {
  const rngOf = (label: string) => createRng(deriveSeed(seed, label));
  const dayAt = near(KEPT_DAYS, (localDay: number): Day => {
    const rng = rngOf(`day:${localDay}`);
    const presence = rng.next() < AWAY_PROBABILITY ? AWAY_FACTOR : 1;
    const mean = 1 - AWAY_PROBABILITY * (1 - AWAY_FACTOR);
    const activity = (presence / mean) * logNormal(DAY_SIGMA, gaussian(rng));
    const comfort = logNormal(COMFORT_SIGMA, gaussian(rng));
    const { offsetMs } = world.localTime(localDay * DAY_MS);
    const session = vehicle ? drawSession(rng, vehicle, localDay * DAY_MS - offsetMs) : null;
    return { activity, comfort, session };
  });
  const innovationAt = near(2 * REST_TERMS, (index) => gaussian(rngOf(`base:${index}`)));
  const restNoise = (index: number): number => {
    let sum = 0;
    for (let k = REST_TERMS - 1; k >= 0; k--) sum = sum * REST_PHI + innovationAt(index - k);
    return logNormal(REST_SIGMA, sum * Math.sqrt(1 - REST_PHI * REST_PHI));
  };
  const hourAt = near(KEPT_HOURS, (index): Draft => {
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
    return {
      cycles: drawCycles(rng, resident.kitchen, { startMs, localHour, activeWh }),
      roof,
      noiseSeed: rng.below(2 ** 32),
      temperatureCentiC,
      restW: activeWh * resident.kitchen.restShares[localHour]! * restNoise(index),
      heatingW: heatingW * day.comfort,
      coolingW: resident.hasCooling ? (coolingW * day.comfort) / COOLING_SHARE : 0,
    };
  });
  return {
    hourAt,
    sessionsNear(startMs) {
      const today = Math.floor((startMs + world.localTime(startMs).offsetMs) / DAY_MS);
      const sessions = [today - 1, today, today + 1].map((day) => dayAt(day).session);
      return sessions.filter((session) => session !== null);
    },
  };
}
