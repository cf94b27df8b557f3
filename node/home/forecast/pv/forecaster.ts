/** Online PV forecast for one roof up to a day ahead, learnt from its meter. */

import { assert } from '../../../platform/util/errors.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import { clearSkyAt, type Panel, type Place, type PvSystem, panelShare } from '../solar.ts';

/** Cloudless output is averaged over instants this far apart at most. */
const INSTANT_MS = 900_000;

/** A running mean of clearness: its prior, the prior's weight, and the decay rate per hour of full sun. */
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
/** Per-hour memory for shading by trees and chimneys, shrunk towards the seasonal mean with this weight. */
const HOUR_MEMORY: Memory = { first: 0, weight: 4, forgetting: 1 / 40 };
const LEAST_HOUR_FACTOR = 0.1;
const MOST_HOUR_FACTOR = 1.3;
/** No higher five-minute mean clearness has been observed. */
const MOST_CLEARNESS = 1.2;
export interface MeteredPv {
  /** UTC ms. */
  readonly startMs: number;
  /** PV output in the step, integer Wh >= 0. */
  readonly energyWh: number;
}

export interface PvForecaster {
  /**
   * Records a delivered step. Steps arrive once each and in order, possibly with gaps. Returns false and ignores the
   * step if it is not after the last one or its energy is not an integer >= 0.
   */
  learn(delivered: MeteredPv): boolean;
  /**
   * Expected output of the step that begins at `startMs`, Wh, rounded to the nearest: 0 at night and without panels.
   * Uses only delivered steps.
   */
  expectedWh(startMs: number): number;
}

interface Lead {
  /** Maximum hours from the newest metered step to the end of the forecast step. */
  readonly untilHours: number;
  /** Weights of the clearness within the hour, the day, the month and the season; least squares on output. */
  readonly weights: readonly [number, number, number, number];
}

/** Forecast weights by lead time, fitted to PVGIS for Turin, 2021-2023, four roofs. */
const LEADS: readonly Lead[] = [
  { untilHours: 1, weights: [0.842, 0.041, 0.034, 0.084] },
  { untilHours: 2, weights: [0.727, 0.063, 0.043, 0.168] },
  { untilHours: 3, weights: [0.642, 0.055, 0.055, 0.25] },
  { untilHours: 6, weights: [0.497, 0.039, 0.076, 0.389] },
  { untilHours: 12, weights: [0.245, 0.172, 0.074, 0.51] },
  { untilHours: 24, weights: [0.17, 0.228, 0.06, 0.543] },
  // Fitted at a two-day lead, when recent cloud cover no longer matters.
  { untilHours: 72, weights: [0, 0, 0.214, 0.788] },
];

/** Index of the lead that covers `hours`; longer times use the last one. */
function leadOf(hours: number): number {
  const lead = LEADS.findIndex(({ untilHours }) => hours <= untilHours);
  return lead < 0 ? LEADS.length - 1 : lead;
}

/** Clear-sky output of a step in hours of nominal power, a float >= 0. The temperature defaults to the seasonal one. */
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
  /** Shared `cloudlessHours` (without a temperature) for roofs at one place; by default computed for this roof. */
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

/** Running clearness statistics of the metered steps. */
function createSkyMemory() {
  const ratios = MEMORIES.map(({ first, weight }): Ratio => ({ energy: first * weight, cloudless: weight }));
  const hours = Array.from({ length: 24 }, (): Ratio => ({ energy: 0, cloudless: 0 }));
  /** Ratio of this hour's clearness to the seasonal mean. */
  const factorOf = (hour: number): number => {
    const season = Math.max(ratioOf(ratios[SEASON]!), 0.01);
    const { energy, cloudless } = hours[hour]!;
    const own = (energy + HOUR_MEMORY.weight * season) / (cloudless + HOUR_MEMORY.weight) / season;
    return Math.min(MOST_HOUR_FACTOR, Math.max(LEAST_HOUR_FACTOR, own));
  };

  return {
    learn(hour: number, seen: Ratio): void {
      // Shading depends on the hour, not the weather, so remove it for the shorter memories.
      const unshaded = { energy: seen.energy, cloudless: seen.cloudless * factorOf(hour) };
      ratios.forEach((ratio, i) => void remember(ratio, MEMORIES[i]!, i === SEASON ? seen : unshaded));
      remember(hours[hour]!, HOUR_MEMORY, seen);
    },
    /** Expected clearness for a lead index and an hour of the day. */
    clearness(lead: number, hour: number): number {
      const weights = LEADS[lead]!.weights;
      let mean = 0;
      for (let i = 0; i < ratios.length; i++) mean += weights[i]! * ratioOf(ratios[i]!);
      return Math.min(MOST_CLEARNESS, Math.max(0, mean * factorOf(hour)));
    },
  };
}

/**
 * Forecasts one roof. Clearness is a weighted mean of the metered clearness over the last hour, day, month and season,
 * with weights per lead time fitted to PVGIS for Turin (leads.ts). Shading is learnt per hour of the day. No wall
 * clock, no randomness.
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
      // Clamp physically impossible readings, so that meter errors are not learnt.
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
