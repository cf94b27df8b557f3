/** Hour-ahead PV model: ridge regression on the recent clearness of this roof and nearby ones. */
import { utcTime } from '../../../platform/util/calendar.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { hourlyClearness, runningClearness, withoutGaps } from './clearness.ts';
import { type PvHistory, type PvSite, sunHeights } from './history.ts';
import { createPvModel, type HourInputs, type PvModel } from './model.ts';

const PLAIN_INPUTS = 25;
/** Number of random Fourier features; twice as many were no better. */
const WAVES = 60;
/** Inputs of the Fourier features: the last three hours, the other roofs, the day's mean, the sun's height. */
const WAVE_INPUTS = [1, 2, 3, 4, 6, 19] as const;
/** Running means over about an hour and a half, half a day and three days of sun. */
const DECAYS = { hours: 0.3, day: 0.85, days: 0.97 } as const;
const RIDGE = { lambda: 0.03, neighbours: 2 } as const;

interface Clearnesses {
  readonly hourly: Float64Array;
  readonly hours: Float64Array;
  readonly day: Float64Array;
  readonly days: Float64Array;
}

/** Season as the angle of the year. */
export function seasonAngle(utcMs: number): number {
  return (2 * Math.PI * (utcTime(utcMs).dayOfYear - 1)) / 365.25;
}

interface Neighbourhood {
  /** Mean of the other roofs one and two hours ago; its own where there is no other. */
  readonly others: number;
  readonly othersBefore: number;
  /** Standard deviation across roofs an hour ago, which indicates broken cloud. */
  readonly spread: number;
}

function around(all: readonly Clearnesses[], roof: number, hour: number): Neighbourhood {
  let others = 0;
  let othersBefore = 0;
  let mean = 0;
  for (let other = 0; other < all.length; other++) {
    const one = all[other]!.hourly[hour - 1]!;
    mean += one / all.length;
    if (other === roof) continue;
    others += one;
    othersBefore += all[other]!.hourly[hour - 2]!;
  }

  const count = all.length - 1;
  const own = all[roof]!.hourly;
  let variance = 0;
  for (const { hourly } of all) variance += (hourly[hour - 1]! - mean) ** 2 / all.length;

  return {
    others: count > 0 ? others / count : own[hour - 1]!,
    othersBefore: count > 0 ? othersBefore / count : own[hour - 2]!,
    spread: Math.sqrt(variance),
  };
}

/**
 * Random Fourier features that let a linear model approximate a Gaussian kernel of width 1 (Rahimi and Recht 2007,
 * "Random features for large-scale kernel machines"). The seed is fixed.
 */
function createWaves(): (inputs: Float64Array) => number[] {
  const rng = createRng(1n);
  const normal = () => Math.sqrt(-2 * Math.log(1 - rng.next())) * Math.cos(2 * Math.PI * rng.next());
  const waves = Array.from({ length: WAVES }, () => ({
    slopes: WAVE_INPUTS.map(normal),
    phase: 2 * Math.PI * rng.next(),
  }));

  return (inputs) =>
    waves.map(({ slopes, phase }) => {
      let angle = phase;
      for (let i = 0; i < slopes.length; i++) angle += slopes[i]! * inputs[WAVE_INPUTS[i]!]!;
      return Math.cos(angle);
    });
}

/**
 * Inputs of an hour: clearness one, two and three hours ago, nonlinear terms, the other roofs, running means, season,
 * sun height, and Fourier features of the most informative ones. The first three hours of a history reuse the inputs of
 * hour 3.
 */
function hourInputs(
  history: PvHistory,
  clear: readonly Float64Array[],
  sites: readonly PvSite[],
): HourInputs {
  const filled = withoutGaps(history, clear);
  const all: Clearnesses[] = filled.map((values, roof) => ({
    hourly: hourlyClearness(values, clear[roof]!),
    hours: runningClearness(values, clear[roof]!, DECAYS.hours),
    day: runningClearness(values, clear[roof]!, DECAYS.day),
    days: runningClearness(values, clear[roof]!, DECAYS.days),
  }));

  const heights = sites.map((site, roof) => sunHeights(history, clear[roof]!.length, site));
  const waves = createWaves();
  const inputs = new Float64Array(PLAIN_INPUTS + WAVES);

  return {
    size: inputs.length,
    at(roof, index) {
      const hour = Math.max(3, index);
      const { hourly, hours, day, days } = all[roof]!;
      const a = hourly[hour - 1]!;
      const b = hourly[hour - 2]!;
      const c = hourly[hour - 3]!;
      const { others, othersBefore, spread } = around(all, roof, hour);

      const angle = seasonAngle(history.startMs + hour * HOUR_MS);
      const sin = Math.sin(angle);
      const cos = Math.cos(angle);
      const up = heights[roof]![hour]!;
      const sky = clear[roof]![hour]!;
      const before = Math.min(2, clear[roof]![hour - 1]! / (sky + 0.03));

      const near = [1, a, b, c, others, othersBefore, day[hour]!, days[hour]!, hours[hour]!];
      const bends = [a * a, a * b, a ** 3, Math.abs(a - b), a * day[hour]!, others * a, spread, a * spread];
      const season = [sin, cos, up, a * up, a * cos, a * before, before, Math.min(1, 0.05 / (sky + 0.001))];

      inputs.set(near);
      inputs.set(bends, near.length);
      inputs.set(season, near.length + bends.length);
      inputs.set(waves(inputs), PLAIN_INPUTS);

      return { inputs, base: hours[hour]! };
    },
  };
}

/** Models the next hour. A forecast for hour i uses only the values before i. */
export function createHourAhead(
  history: PvHistory,
  clear: readonly Float64Array[],
  sites: readonly PvSite[],
): PvModel {
  return createPvModel({ history, clear, inputs: hourInputs(history, clear, sites), ridge: RIDGE });
}
