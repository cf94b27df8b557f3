/**
 * What a member has learnt of its own forecasts: how far the imbalance of a delivered step lay from the expected one. The
 * latest errors of an hour class and side are its empirical distribution (order statistics); a prudent prior stands
 * beside them until enough were seen.
 */
import { BPS_ONE } from '../protocol/units.ts';
import { hazenQuantile } from '../util/statistics.ts';

/** What a member expected of a step when it decided how much to trade. */
export interface ExpectedStep {
  /** Local hour at which the step begins, 0..23. */
  readonly hour: number;
  /** Import less export: above 0 a deficit, below 0 a surplus, Wh. */
  readonly imbalanceWh: number;
  /** Load and PV together, >= 0 Wh: what the imbalance is the small difference of. */
  readonly turnoverWh: number;
}

export interface ForecastErrors {
  /** A delivered step. Steps for which next to nothing was expected say nothing of an order and are left out. */
  learn(expected: ExpectedStep, realisedWh: number): void;
  /**
   * The energy on the expected side, >= 0 Wh, that with a probability of `shareBps` will not be reached; rounded down.
   * Without an imbalance it is 0.
   */
  quantileWh(expected: ExpectedStep, shareBps: number): number;
  /** Share of `energyWh` on the expected side that is expected not to be reached, 0..10 000, rounded up. */
  shortfallBps(expected: ExpectedStep, energyWh: number): number;
}

/** Errors that are remembered per hour class and side. */
const REMEMBERED = 60;
/** The prior weighs ten errors at first, and one less for every so many that were seen. */
const ERRORS_PER_PRIOR = 4;
/** A forecast is never surer than this of the smallest steps. */
const FLOOR_WH = 50;
/** Below it an imbalance is none. */
const LEAST_WH = 10;

/**
 * Errors before any was seen, bps of the turnover, ascending: the deciles of simulated homes by the hour (ten
 * mid-quantiles, 100 homes over a day), each taken a step lower, for the member's own home may be a worse one.
 */
const PRIOR_DEFICIT_BPS = [-7500, -5500, -4200, -3300, -2500, -1700, -800, 200, 2000, 8000];
const PRIOR_SURPLUS_BPS = [-6000, -3500, -2200, -1300, -600, -100, 400, 800, 1400, 2500];

/** First hours of the classes: night, morning, midday, evening; the night goes on at the end of the day. */
const MORNING = 7;
const MIDDAY = 11;
const EVENING = 17;
const NIGHT = 22;

/** 0 night, 1 morning, 2 midday, 3 evening. */
export function hourClass(hour: number): number {
  if (hour < MORNING || hour >= NIGHT) return 0;
  if (hour < MIDDAY) return 1;
  return hour < EVENING ? 2 : 3;
}

const HOUR_CLASSES = 4;

export function createForecastErrors(): ForecastErrors {
  const seen = Array.from({ length: 2 * HOUR_CLASSES }, (): number[] => []);
  /** Of the same classes, sorted; null: something was learnt since. */
  const samples: (Float64Array | null)[] = seen.map(() => null);
  const classOf = ({ hour, imbalanceWh }: ExpectedStep) => 2 * hourClass(hour) + (imbalanceWh > 0 ? 0 : 1);
  const drawSample = (expected: ExpectedStep): Float64Array => {
    const errors = seen[classOf(expected)]!;
    const prior = expected.imbalanceWh > 0 ? PRIOR_DEFICIT_BPS : PRIOR_SURPLUS_BPS;
    const weight = Math.max(0, prior.length - Math.floor(errors.length / ERRORS_PER_PRIOR));
    const sample = new Float64Array(weight + errors.length);
    for (let i = 0; i < weight; i++) {
      sample[i] = hazenQuantile(prior, Math.floor(((2 * i + 1) * BPS_ONE) / (2 * weight)));
    }
    sample.set(errors, weight);
    return sample.sort();
  };
  const sampleBps = (expected: ExpectedStep): Float64Array => {
    const at = classOf(expected);
    samples[at] ??= drawSample(expected);
    return samples[at];
  };

  return {
    learn(expected, realisedWh) {
      const { imbalanceWh } = expected;
      if (Math.abs(imbalanceWh) < LEAST_WH) return;
      const missedWh = imbalanceWh > 0 ? realisedWh - imbalanceWh : imbalanceWh - realisedWh;
      const at = classOf(expected);
      const errors = seen[at]!;
      samples[at] = null;
      errors.push(Math.floor((missedWh * BPS_ONE) / scaleWh(expected)));
      if (errors.length > REMEMBERED) errors.shift();
    },
    quantileWh(expected, shareBps) {
      if (expected.imbalanceWh === 0) return 0;
      return reachedWh(expected, hazenQuantile(sampleBps(expected), shareBps));
    },
    shortfallBps(expected, energyWh) {
      if (energyWh <= 0) return 0;
      const sample = sampleBps(expected);
      let missingWh = 0;
      for (const errorBps of sample) missingWh += Math.max(0, energyWh - reachedWh(expected, errorBps));
      return Math.ceil((missingWh * BPS_ONE) / (energyWh * sample.length));
    },
  };
}

function reachedWh(expected: ExpectedStep, errorBps: number): number {
  const errorWh = Math.floor((errorBps * scaleWh(expected)) / BPS_ONE);
  return Math.max(0, Math.abs(expected.imbalanceWh) + errorWh);
}

function scaleWh({ turnoverWh }: ExpectedStep): number {
  return turnoverWh + FLOOR_WH;
}
