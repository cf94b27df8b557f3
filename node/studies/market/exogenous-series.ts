/** What time brings to a community whatever its members do: load and PV of every home, weather, wholesale prices. */
import { createClearness } from '../../feeds/clearness.ts';
import { createClimate } from '../../feeds/climate.ts';
import { createSyntheticYear } from '../../feeds/synthetic-year.ts';
import { expectedLoadW, type HomeAttributes } from '../../forecast/load-profile.ts';
import { clearSkyPvW, solarPosition, sunAt } from '../../forecast/solar.ts';
import { createHousehold, type Household } from '../../household/household.ts';
import type { HouseholdWorld } from '../../household/options.ts';
import { calendarMs } from '../../market/windows.ts';
import type { Genesis } from '../../protocol/types.ts';
import { homeOf } from '../../services/member/household-meter.ts';
import { centralEuropeanTime } from '../../util/calendar.ts';
import { meanBy } from '../../util/statistics.ts';

/** Realised values; those of member m in step s stand at m x steps + s. */
interface Series {
  readonly steps: number;
  readonly loadWh: Uint32Array;
  readonly pvWh: Uint32Array;
}

export interface ExogenousSeries extends Series {
  /** By step. */
  readonly wholesaleMicroEurPerKwh: Int32Array;
  readonly temperatureCentiC: Int32Array;
  /** Before the first step. */
  readonly past: Series;
}

export interface ExogenousOptions {
  readonly genesis: Genesis;
  readonly steps: number;
  /** Steps before the first that members know of their homes. */
  readonly pastSteps: number;
  /** Sky, temperature and prices follow from it. */
  readonly feedsSeed: bigint;
  /** By member: habits, absences and appliances follow from it. */
  readonly householdSeeds: readonly bigint[];
}

/** Instants that a household asks about: hours, and the middles of its five-minute ticks. */
const GRID_MS = 150_000;
/** A household looks back some hours. */
const BEFORE_MS = 86_400_000;

/** A pure function of an instant, computed once for every instant of the study's grid. */
function remembered<T>(fromMs: number, of: (utcMs: number) => T): (utcMs: number) => T {
  const known: (T | undefined)[] = [];
  const originMs = fromMs - BEFORE_MS;
  return (utcMs) => {
    const at = (utcMs - originMs) / GRID_MS;
    if (at < 0 || !Number.isInteger(at)) return of(utcMs);
    let value = known[at];
    if (value === undefined) {
      value = of(utcMs);
      // Without holes, or the array would become a table.
      while (known.length < at) known.push(undefined);
      known[at] = value;
    }
    return value;
  };
}

const DEG_PER_MICRO_DEG = 1e-6;
/** The sun is this far below the horizon, and further by the members' distance, before nobody is asked for PV. */
const NIGHT_DEG = 1;

/** Instants at which no roof of the community sees the sun: their PV is 0 and need not be computed. */
function createNight({ members }: Genesis, fromMs: number): (utcMs: number) => boolean {
  const centre = {
    latitudeMicroDeg: meanBy(members, (member) => member.latitudeMicroDeg),
    longitudeMicroDeg: meanBy(members, (member) => member.longitudeMicroDeg),
  };
  const spread = members.reduce((most, { latitudeMicroDeg, longitudeMicroDeg }) => {
    const north = Math.abs(latitudeMicroDeg - centre.latitudeMicroDeg);
    const east = Math.abs(longitudeMicroDeg - centre.longitudeMicroDeg);
    return Math.max(most, north + east);
  }, 0);
  const below = -NIGHT_DEG - spread * DEG_PER_MICRO_DEG;
  return remembered(fromMs, (utcMs) => solarPosition({ ...centre, utcMs }).elevationDeg < below);
}

/** The world of the daemon's households, each instant of it from `fromMs` on computed once for all of them. */
function createWorld(genesis: Genesis, feedsSeed: bigint, fromMs: number): HouseholdWorld<HomeAttributes> {
  const isNight = createNight(genesis, fromMs);
  const once = <T>(of: (utcMs: number) => T) => remembered(fromMs, of);
  const sun = once(sunAt);
  return {
    expectedLoadW,
    localTime: once(centralEuropeanTime),
    clearSkyPvW: (system) => (isNight(system.utcMs) ? 0 : clearSkyPvW(system, sun(system.utcMs))),
    clearnessBpsAt: once(createClearness(feedsSeed, genesis.params.calendarStartMs).clearnessBpsAt),
    temperatureAt: once(createClimate(feedsSeed).temperatureAt),
    battery: ({ netLoadWh }) => ({
      storedWh: 0,
      gridImportWh: Math.max(0, netLoadWh),
      gridExportWh: Math.max(0, -netLoadWh),
      lossWh: 0,
    }),
  };
}

/** Prices and temperatures, and room for what `createHomes` draws; `allocate` says where. */
export function emptyExogenousSeries(
  options: ExogenousOptions,
  allocate: (length: number) => Uint32Array = (length) => new Uint32Array(length),
): ExogenousSeries {
  const { genesis, steps, pastSteps, feedsSeed } = options;
  const seriesOf = (length: number) => ({
    steps: length,
    loadWh: allocate(genesis.members.length * length),
    pvWh: allocate(genesis.members.length * length),
  });
  const prices = createSyntheticYear(feedsSeed);
  const { temperatureAt } = createClimate(feedsSeed);
  const instants = Array.from({ length: steps }, (_, step) => calendarMs(genesis, step));
  return {
    ...seriesOf(steps),
    past: seriesOf(pastSteps),
    wholesaleMicroEurPerKwh: Int32Array.from(instants, (utcMs) => prices.at(utcMs)!),
    temperatureCentiC: Int32Array.from(instants, temperatureAt),
  };
}

/**
 * The homes of a community. They live through their past at once, and on through the genesis' calendar to the step that is
 * asked for. Loads and PV are those that the same homes have in a testnet or a simulation of the same seeds; batteries are
 * left to the caller, for they depend on decisions.
 */
export function createHomes(
  options: ExogenousOptions,
  exogenous: ExogenousSeries,
): (untilStep: number) => void {
  const { genesis, pastSteps, feedsSeed, householdSeeds } = options;
  const world = createWorld(genesis, feedsSeed, calendarMs(genesis, -pastSteps));
  const durationMs = genesis.params.stepNominalMs;
  const homes = genesis.members.map((member, m) => {
    const { attributes, pvWp, latitudeMicroDeg, longitudeMicroDeg } = homeOf(member);
    // With the shape of what the house asks the sky about: spreading it into that then costs a third (V8 of Node 20).
    const utcMs = genesis.params.calendarStartMs + 0.5;
    const location = { latitudeMicroDeg, longitudeMicroDeg, utcMs, pvWp, temperatureCentiC: 0 };
    return { attributes, location, pvWp, batteryWh: 0, batteryPowerW: 0, seed: householdSeeds[m]! };
  });
  const live = (house: Household, step: number, into: Series, at: number): void => {
    const { loadWh, pvWh } = house.deliver({ startMs: calendarMs(genesis, step), durationMs });
    into.loadWh[at] = loadWh;
    into.pvWh[at] = pvWh;
  };
  const { past } = exogenous;
  for (const [m, home] of homes.entries()) {
    const house = createHousehold(home, world);
    for (let i = 0; i < pastSteps; i++) {
      live(house, i - pastSteps, past, m * pastSteps + i);
    }
  }
  // Meters that count from the first step on round as those of the nodes do.
  const houses = homes.map((home) => createHousehold(home, world));
  let drawn = 0;
  return (untilStep) => {
    for (const [m, house] of houses.entries()) {
      for (let step = drawn; step < untilStep; step++) {
        live(house, step, exogenous, m * exogenous.steps + step);
      }
    }
    drawn = Math.max(drawn, untilStep);
  };
}

export function drawExogenousSeries(options: ExogenousOptions): ExogenousSeries {
  const exogenous = emptyExogenousSeries(options);
  createHomes(options, exogenous)(options.steps);
  return exogenous;
}
