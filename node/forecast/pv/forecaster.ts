/** What one roof will give in the next day, learnt from its own meter step by step. */

import { assert } from '../../util/errors.ts';
import { DAY_MS, HOUR_MS } from '../../util/time.ts';
import { clearSkyAt, type Panel, type Place, type PvSystem, panelShare } from '../solar.ts';
import { LEADS, leadOf } from './leads.ts';

/** Cloudless output is averaged over instants this far apart at most. */
const INSTANT_MS = 900_000;

/** A running mean of clearness: what it begins with, as much of it, and how fast it forgets per hour of full sun. */
interface Memory {
  readonly first: number;
  readonly weight: number;
  readonly forgetting: number;
}
const FIRST_CLEARNESS = 0.75;
/** About twenty minutes, three, thirty and a hundred and fifty hours of full sun: now, today, this month, this season. */
const MEMORIES: readonly Memory[] = [
  { first: FIRST_CLEARNESS, weight: 0.5, forgetting: 3 },
  { first: FIRST_CLEARNESS, weight: 0.5, forgetting: 0.35 },
  { first: FIRST_CLEARNESS, weight: 5, forgetting: 1 / 30 },
  { first: FIRST_CLEARNESS, weight: 20, forgetting: 1 / 150 },
];
const SEASON = 3;
/** Each hour of the day by itself, for trees and chimneys: against the season's mean, with this much of it. */
const HOUR_MEMORY: Memory = { first: 0, weight: 4, forgetting: 1 / 40 };
const LEAST_HOUR_FACTOR = 0.1;
const MOST_HOUR_FACTOR = 1.3;
/** Clearness beyond this was never seen in the mean of five minutes. */
const MOST_CLEARNESS = 1.2;
export interface MeteredPv {
  /** UTC ms. */
  readonly startMs: number;
  /** What the roof gave in the step, integer Wh >= 0. */
  readonly energyWh: number;
}

export interface PvForecaster {
  /**
   * Takes a delivered step; steps may lack, but each comes once and in order. False, and nothing learnt, for one that is
   * not after the last, or whose energy is no integer >= 0.
   */
  learn(delivered: MeteredPv): boolean;
  /**
   * Expected output of the step that begins at `startMs`, Wh, rounded to the nearest: 0 at night and without panels. Reads
   * delivered steps alone.
   */
  expectedWh(startMs: number): number;
}

/**
 * Output of a step under a cloudless sky, in hours of nominal power, a float >= 0. Without a temperature the month's usual
 * one counts.
 */
export function cloudlessHours(roof: Place & Panel, step: { startMs: number; stepMs: number }): number {
  const { startMs, stepMs } = step;
  const instants = Math.ceil(stepMs / INSTANT_MS);
  let sum = 0;
  for (let i = 0; i < instants; i++) {
    const at = clearSkyAt(startMs + ((i + 0.5) * stepMs) / instants, roof);
    if (at !== null) sum += panelShare(at, roof);
  }
  return (sum / instants) * (stepMs / HOUR_MS);
}

export interface PvForecasterOptions {
  readonly system: PvSystem;
  /** Length of a step, ms; the day is a whole number of steps. */
  readonly stepMs: number;
  /** `cloudlessHours` of this roof without a temperature, where roofs of one place share it; default: its own. */
  readonly cloudlessAt?: (startMs: number) => number;
}

interface Ratio {
  energy: number;
  cloudless: number;
}

const ratioOf = ({ energy, cloudless }: Ratio): number => energy / cloudless;

function remember(ratio: Ratio, { forgetting }: Memory, seen: Ratio): void {
  const kept = Math.exp(-forgetting * seen.cloudless);
  ratio.energy = ratio.energy * kept + seen.energy;
  ratio.cloudless = ratio.cloudless * kept + seen.cloudless;
}

/** What the metered steps have shown so far. */
function createSkyMemory() {
  const ratios = MEMORIES.map(({ first, weight }): Ratio => ({ energy: first * weight, cloudless: weight }));
  const hours = Array.from({ length: 24 }, (): Ratio => ({ energy: 0, cloudless: 0 }));
  /** What this hour of the day gives beside the mean of its season. */
  const factorOf = (hour: number): number => {
    const season = Math.max(ratioOf(ratios[SEASON]!), 0.01);
    const { energy, cloudless } = hours[hour]!;
    const own = (energy + HOUR_MEMORY.weight * season) / (cloudless + HOUR_MEMORY.weight) / season;
    return Math.min(MOST_HOUR_FACTOR, Math.max(LEAST_HOUR_FACTOR, own));
  };
  return {
    learn(hour: number, seen: Ratio): void {
      // Shade is the hour's, not the sky's: the shorter memories see the output without it.
      const unshaded = { energy: seen.energy, cloudless: seen.cloudless * factorOf(hour) };
      ratios.forEach((ratio, i) => void remember(ratio, MEMORIES[i]!, i === SEASON ? seen : unshaded));
      remember(hours[hour]!, HOUR_MEMORY, seen);
    },
    /** Clearness expected at an hour of the day, a lead away. */
    clearness(lead: number, hour: number): number {
      const weights = LEADS[lead]!.weights;
      let mean = 0;
      for (let i = 0; i < ratios.length; i++) mean += weights[i]! * ratioOf(ratios[i]!);
      return Math.min(MOST_CLEARNESS, Math.max(0, mean * factorOf(hour)));
    },
  };
}

/**
 * A forecaster of one roof. Its clearness is a mean of what the meter has shown within the hour, the day, the month and
 * the season, with weights per lead fitted to PVGIS for Turin (leads.ts); each hour of the day learns its own shade.
 * It keeps no wall clock and no randomness.
 */
export function createPvForecaster(options: PvForecasterOptions): PvForecaster {
  const { system, stepMs, cloudlessAt = (startMs) => cloudlessHours(system, { startMs, stepMs }) } = options;
  assert(Number.isSafeInteger(stepMs) && stepMs > 0 && DAY_MS % stepMs === 0, 'steps that divide the day');
  const sky = createSkyMemory();
  let knownUntilMs = Number.NEGATIVE_INFINITY;

  const hourOf = (startMs: number): number => Math.floor(((startMs + stepMs / 2) % DAY_MS) / HOUR_MS);
  const leadAt = (startMs: number) => leadOf((startMs + stepMs - knownUntilMs) / HOUR_MS);

  return {
    learn({ startMs, energyWh }) {
      if (!Number.isSafeInteger(energyWh) || energyWh < 0 || !Number.isSafeInteger(startMs)) return false;
      if (startMs < knownUntilMs) return false;
      knownUntilMs = startMs + stepMs;
      if (system.pvWp <= 0) return true;
      const cloudless = cloudlessAt(startMs);
      // More than any sky gives is a meter's mistake, and must not become a belief.
      const energy = Math.min(energyWh / system.pvWp, MOST_CLEARNESS * cloudless);
      if (cloudless > 0) sky.learn(hourOf(startMs), { energy, cloudless });
      return true;
    },
    expectedWh(startMs) {
      const cloudless = system.pvWp <= 0 ? 0 : cloudlessAt(startMs);
      if (cloudless === 0) return 0;
      return Math.round(cloudless * system.pvWp * sky.clearness(leadAt(startMs), hourOf(startMs)));
    },
  };
}
