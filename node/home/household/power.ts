import { createRng, deriveSeed } from '../../platform/util/rng.ts';
import { HOUR_MS, MINUTE_MS } from '../../platform/util/time.ts';
import { LONGEST_CYCLE_HOURS } from './home/appliances.ts';
import type { HouseholdAttributes } from './home/attributes.ts';
import { createHourlyDraws, type HourlyDraw } from './home/drafts.ts';
import { fillNoise } from './home/random.ts';
import { createTypicalResident, drawResident } from './home/resident.ts';
import { runningAt, type Thermostat } from './home/thermal.ts';
import { type HomeSeries, hasWaterHeater, localWeather, stepOf } from './model.ts';
import type { HouseholdOptions, HouseholdWorld } from './options.ts';

const BPS_ONE = 10_000;

/** Load is constant within a slot, PV within a tick; both are aligned to absolute time. */
export const SLOT_MS = 10_000;
export const SLOTS_PER_HOUR = HOUR_MS / SLOT_MS;
const SLOTS_PER_MINUTE = MINUTE_MS / SLOT_MS;
const TICK_MS = 300_000;
const TICKS_PER_HOUR = HOUR_MS / TICK_MS;

/** Gaussian noise per minute and per slot, relative to the hour's residual load. */
const MINUTE_SIGMA = 0.08;
const SLOT_SIGMA = 0.03;
const MINUTES = HOUR_MS / MINUTE_MS;

/** One hour of a home, overwritten when another hour is requested. Energies are W x ms, exact integers. */
export interface HourTrace {
  index: number;
  temperatureCentiC: number;
  /** Mean power of the synthetic heating. */
  heatingW: number;
  /** By slot, integer W >= 0. */
  readonly loadW: Float64Array;
  /** By tick, integer W >= 0. */
  readonly pvW: Float64Array;
  /** Cumulative energy from the hour's start to the start of each slot or tick; the last entry is the total. */
  readonly loadWattMs: Float64Array;
  readonly pvWattMs: Float64Array;
}

/** Adds a power to the slots that begin in `[fromMs, untilMs)`, counted from the hour's start. */
function add(into: Float64Array, fromMs: number, untilMs: number, watts: number): void {
  const end = Math.min(SLOTS_PER_HOUR, Math.ceil(untilMs / SLOT_MS));
  for (let slot = Math.max(0, Math.ceil(fromMs / SLOT_MS)); slot < end; slot++) into[slot]! += watts;
}

/** Adds a device that runs for `duty` of each of its periods. */
function addPeriodic(
  into: Float64Array,
  startMs: number,
  { phaseMs, periodMs }: Thermostat,
  { watts, duty }: { watts: number; duty: number },
): void {
  if (watts === 0 || duty === 0) return;
  const first = Math.floor((startMs - phaseMs) / periodMs) * periodMs + phaseMs - startMs;
  for (let fromMs = first; fromMs < HOUR_MS; fromMs += periodMs) {
    add(into, fromMs, fromMs + duty * periodMs, watts);
  }
}

/** Rounds powers to whole watts and adds up their energy. */
function sumUp(powers: Float64Array, lengthMs: number, into: Float64Array): void {
  let wattMs = 0;
  for (let i = 0; i < powers.length; i++) {
    const watts = Math.round(powers[i]!);
    powers[i] = watts;
    wattMs += watts * lengthMs;
    into[i + 1] = wattMs;
  }
}

/** Caps the load. With `defers`, the energy above the limit is used in the next slots that have room, within the hour. */
function capLoad(load: Float64Array, limitW: number, defers: boolean): void {
  let excessW = 0;
  for (let i = 0; i < (excessW > 0 ? 2 : 1) * SLOTS_PER_HOUR; i++) {
    const slot = i < SLOTS_PER_HOUR ? i : i - SLOTS_PER_HOUR;
    const watts = load[slot]! + excessW;
    if (watts <= limitW && excessW === 0) continue;
    load[slot] = Math.min(limitW, watts);
    if (defers) excessW = Math.max(0, watts - limitW);
  }
}

/** Writes an hour's PV power by tick: that of a typical home's arrays, or else the clear sky's with random losses. */
function drawPv(
  { pvWp, location, model }: HouseholdOptions<unknown>,
  world: HouseholdWorld<never>,
  { roof, temperatureCentiC }: Pick<HourlyDraw, 'roof' | 'temperatureCentiC'>,
  trace: HourTrace,
): void {
  const tickMs = (tick: number) => trace.index * HOUR_MS + tick * TICK_MS + TICK_MS / 2;
  // All ticks share one object, because this loop runs for every home and hour.
  const system = { utcMs: 0, pvWp, temperatureCentiC, ...location };

  if (model?.typical) {
    trace.pvW.fill(0);
    for (const { tiltDeg, azimuthDeg, share, factor } of model.typical.arrays) {
      system.tiltDeg = tiltDeg;
      system.azimuthDeg = azimuthDeg;
      for (let tick = 0; tick < TICKS_PER_HOUR; tick++) {
        system.utcMs = tickMs(tick);
        const pvW = factor * world.cloudyPvW(system, world.clearnessBpsAt(system.utcMs));
        trace.pvW[tick]! += share * Math.min(pvWp, pvW);
      }
    }
  } else {
    for (let tick = 0; tick < TICKS_PER_HOUR; tick++) {
      system.utcMs = tickMs(tick);
      const clearW = world.clearSkyPvW(system);
      const pvW = clearW === 0 ? 0 : (clearW * world.clearnessBpsAt(system.utcMs) * roof) / BPS_ONE;
      trace.pvW[tick] = Math.max(0, Math.min(pvWp, pvW));
    }
  }

  sumUp(trace.pvW, TICK_MS, trace.pvWattMs);
}

/**
 * Hourly traces of a home, by hour index since 1970; a pure function of seed and world. Models fridge and standby,
 * appliance cycles, an autocorrelated residual around the mean of such homes, thermostat-driven heating and cooling,
 * and PV under the community's weather. For meters only: this function exposes future values.
 */
function createSyntheticPower<Attributes extends HouseholdAttributes>(
  options: HouseholdOptions<Attributes>,
  world: HouseholdWorld<Attributes>,
): (index: number) => HourTrace {
  const house = createRng(deriveSeed(options.seed, 'house'));
  const typical = options.model?.typical;
  const resident = typical
    ? createTypicalResident(house, options.attributes, world.expectedLoadW, typical.levels)
    : drawResident(house, options.attributes, world.expectedLoadW);
  const drafts = createHourlyDraws(options, world, resident);

  /** Noise per minute, followed by noise per slot. */
  const noise = new Float64Array(MINUTES + SLOTS_PER_HOUR);
  const trace: HourTrace = {
    index: Number.NaN,
    temperatureCentiC: 0,
    heatingW: 0,
    loadW: new Float64Array(SLOTS_PER_HOUR),
    pvW: new Float64Array(TICKS_PER_HOUR),
    loadWattMs: new Float64Array(SLOTS_PER_HOUR + 1),
    pvWattMs: new Float64Array(TICKS_PER_HOUR + 1),
  };

  const drawLoad = (index: number, draft: HourlyDraw): void => {
    const startMs = index * HOUR_MS;
    const load = trace.loadW;
    fillNoise(noise, draft.noiseSeed);

    const { restW } = draft;
    for (let minute = 0, slot = 0; minute < MINUTES; minute++) {
      const watts = resident.standbyW + restW * (1 + MINUTE_SIGMA * noise[minute]!);
      for (let k = 0; k < SLOTS_PER_MINUTE; k++, slot++) {
        load[slot] = watts + SLOT_SIGMA * restW * noise[MINUTES + slot]!;
      }
    }

    addPeriodic(load, startMs, resident.fridge, resident.fridge);
    for (let k = 0; k <= LONGEST_CYCLE_HOURS; k++) {
      for (const cycle of drafts.hourAt(index - k).cycles) {
        add(load, cycle.startMs - startMs, cycle.endMs - startMs, cycle.watts);
      }
    }

    capLoad(load, resident.limitW, typical !== undefined);
    const { rated, thermostat } = resident;
    addPeriodic(load, startMs, thermostat, runningAt(draft.heatingW, rated.heatingW));
    addPeriodic(load, startMs, thermostat, runningAt(draft.coolingW, rated.coolingW));
    sumUp(load, SLOT_MS, trace.loadWattMs);
  };

  const isLoadUnused = typical && options.model?.series?.loadWh && !options.model.added?.heating;
  const drawHour = (index: number) => {
    if (isLoadUnused)
      return { roof: 1, heatingW: 0, temperatureCentiC: world.temperatureAt(index * HOUR_MS) };
    const draft = drafts.hourAt(index);
    drawLoad(index, draft);
    return draft;
  };

  return (index) => {
    if (trace.index === index) return trace;

    const draft = drawHour(index);
    trace.index = index;
    if (options.pvWp > 0) drawPv(options, world, draft, trace);
    trace.temperatureCentiC = draft.temperatureCentiC;
    trace.heatingW = draft.heatingW;
    return trace;
  };
}

/** Adds the mean power of each measured step to an hour. The series repeats after its end. */
function replay(series: HomeSeries, wh: readonly number[], hour: number, watts: Float64Array): void {
  for (let i = 0; i < watts.length; i++) {
    const step = stepOf(series, hour * HOUR_MS + (i * HOUR_MS) / watts.length);
    watts[i]! += (wh.at(step % wh.length)! * HOUR_MS) / series.stepMs;
  }
}

/** The hours of a home, by index since 1970: measured where its model has data, otherwise synthetic. */
export function createPower<Attributes extends HouseholdAttributes>(
  options: HouseholdOptions<Attributes>,
  world: HouseholdWorld<Attributes>,
): (index: number) => HourTrace {
  const { model } = options;
  if (model === undefined) return createSyntheticPower(options, world);

  const attributes = { ...options.attributes, hasWaterHeater: hasWaterHeater(model) };
  const syntheticAt = createSyntheticPower(
    { ...options, attributes, location: { ...options.location, ...model.roof } },
    {
      ...world,
      temperatureAt: localWeather(model, 'temperatureCentiC', world.temperatureAt),
      clearnessBpsAt: localWeather(model, 'clearnessBps', world.clearnessBpsAt),
    },
  );

  const { series, added, dailyLoadW, loadLimitW } = model;
  const addedShare = added?.pvWp ? added.pvWp / options.pvWp : 0;
  let trace: HourTrace | undefined;

  return (index) => {
    if (trace?.index === index) return trace;

    trace = syntheticAt(index);
    if (loadLimitW !== undefined) {
      capLoad(trace.loadW, loadLimitW, true);
      sumUp(trace.loadW, SLOT_MS, trace.loadWattMs);
    }

    if (dailyLoadW) {
      trace.loadW.fill(dailyLoadW[world.localTime(index * HOUR_MS).hour]!);
      sumUp(trace.loadW, SLOT_MS, trace.loadWattMs);
    }

    if (series?.loadWh) {
      trace.loadW.fill(added?.heating ? trace.heatingW : 0);
      replay(series, series.loadWh, index, trace.loadW);
      sumUp(trace.loadW, SLOT_MS, trace.loadWattMs);
    }

    if (series?.pvWh) {
      for (let tick = 0; tick < TICKS_PER_HOUR; tick++) trace.pvW[tick]! *= addedShare;
      replay(series, series.pvWh, index, trace.pvW);
      sumUp(trace.pvW, TICK_MS, trace.pvWattMs);
    }

    return trace;
  };
}

/** Energy of a piecewise constant power from the start of its hour to `atMs` (0..3 600 000), W x ms. */
function energyUntil(watts: Float64Array, sums: Float64Array, atMs: number): number {
  const lengthMs = HOUR_MS / watts.length;
  const i = Math.min(watts.length - 1, Math.floor(atMs / lengthMs));
  return sums[i]! + watts[i]! * (atMs - i * lengthMs);
}

/** Exact load and PV energy of a home over `[startMs, endMs)`, W x ms. */
export function integratePower(
  hourAt: (index: number) => HourTrace,
  startMs: number,
  endMs: number,
): { load: number; pv: number } {
  const energy = { load: 0, pv: 0 };
  for (let index = Math.floor(startMs / HOUR_MS); index * HOUR_MS < endMs; index++) {
    const { loadW, loadWattMs, pvW, pvWattMs } = hourAt(index);
    const fromMs = Math.max(0, startMs - index * HOUR_MS);
    const untilMs = Math.min(HOUR_MS, endMs - index * HOUR_MS);
    energy.load += energyUntil(loadW, loadWattMs, untilMs) - energyUntil(loadW, loadWattMs, fromMs);
    energy.pv += energyUntil(pvW, pvWattMs, untilMs) - energyUntil(pvW, pvWattMs, fromMs);
  }
  return energy;
}
