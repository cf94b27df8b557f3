/** Compares changes of power at the main meter with the battery's own moves, as the home's meter confirms them. */

import type { Genesis } from '../../../chain/protocol/types.ts';
import { clamp } from '../../../chain/protocol/units.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import { createMainMeterFlow, type MainMeterFlow } from './main-meter-flow.ts';
import type { MainMeterFault } from './step-log.ts';

/** Lags and windows below are counted in samples. */
const SAMPLE_MS = MINUTE_MS / 2;
const SOUND_LAGS = [0, 1, 2, 3];
/** A test looks for every delay up to 20 minutes. For a suspicion, a few will do. */
const LATE_LAGS = { test: Array.from({ length: 37 }, (_, i) => 4 + i), watch: [4, 6, 8, 11] };
const KEPT_SAMPLES = 100;
/** Readings that are further apart do not show single moves. */
const MAX_GAP_MS = 1.5 * MINUTE_MS;
/** Smaller changes of power tell nothing. */
const NOISE_W = 100;
/** A sound meter shows at least this part of a move, and at most this multiple of all batteries' moves. */
const SOUND_RATIO = { least: 0.6, most: 1.6 };
/** One sample adds at most this much evidence, so that a single coincidence proves nothing. */
const MAX_EVIDENCE = 1.5;
/** The sign of the test pulse, by minute. Its runs are irregular, so that no delay looks like another. */
const PULSES = '++---+++--++----++++--';

/** It follows the calendar, so that the pulses of several nodes add up rather than cancel. */
export const findPulseSign = (atMs: number): number =>
  PULSES[Math.floor(atMs / MINUTE_MS) % PULSES.length] === '+' ? 1 : -1;

/** How the mean power of a minute differs from that of the minute before, W. */
interface Sample {
  readonly atMs: number;
  readonly mainW: number;
  readonly askedW: number;
  /** At the home's meter; 0 unless a set-point asked for it. */
  readonly movedW: number;
}

/** The main meter shows `ratio` times each move, `lag` samples later. */
interface Fit {
  readonly lag: number;
  readonly ratio: number;
  /** By sample: the logarithm of the squared residual, which a neighbour's kettle hardly affects. */
  readonly misfits: readonly number[];
}

/** Evidence is a log-likelihood ratio: a clear response to one move gives 3 to 5. */
export interface Response {
  /** The fault that explains the readings best. */
  readonly fault: Omit<MainMeterFault, 'atMs'>;
  /** For that fault, against a sound meter. */
  readonly faultEvidence: number;
}

interface Conditions {
  readonly purpose: keyof typeof LATE_LAGS;
  /** The battery's part of the community's storage. */
  readonly share: number;
  readonly noiseW: number;
  /** Whether the register has not changed in the judged time. */
  readonly isStill: boolean;
}

/** The median of the ratios of response to move, weighted by the moves. */
function estimateRatio(movesW: readonly number[], mainsW: readonly number[]): number {
  const pairs = movesW
    .map((moveW, i) => ({ ratio: mainsW[i]! / moveW, weight: Math.abs(moveW) }))
    .filter(({ weight }) => weight > 0)
    .sort((a, b) => a.ratio - b.ratio);

  let left = sumBy(pairs, ({ weight }) => weight) / 2;
  for (const { ratio, weight } of pairs) {
    left -= weight;
    if (left <= 0) return ratio;
  }
  return 0;
}

const pickBest = (fits: readonly Fit[]): Fit =>
  fits
    .map((fit) => ({ fit, total: sumBy(fit.misfits, (misfit) => misfit) }))
    .reduce((best, next) => (next.total < best.total ? next : best)).fit;

function describeFit({ lag, ratio }: Fit, isStill: boolean): Response['fault'] {
  if (isStill)
    return { cause: 'frozen', evidence: "its registers stood still while the battery's power changed" };
  if (Math.abs(ratio) < SOUND_RATIO.least / 2) {
    return { cause: 'members', evidence: "it did not show the changes of this battery's power" };
  }
  if (ratio < 0) return { cause: 'sign', evidence: "it showed the battery's changes of power in reverse" };

  if (!SOUND_LAGS.includes(lag)) {
    const minutes = Math.round((lag * SAMPLE_MS) / MINUTE_MS);
    return {
      cause: 'delay',
      evidence: `it showed the battery's changes of power about ${minutes} minutes late`,
    };
  }
  return {
    cause: 'ratio',
    evidence: `it showed about ${Number(ratio.toPrecision(1))} times this battery's changes of power`,
  };
}

/** Fits the samples from `first` on. Null if the battery has hardly moved. */
function fitResponse(
  samples: readonly Sample[],
  first: number,
  { share, noiseW, isStill, purpose }: Conditions,
): Response | null {
  const judged = samples.slice(first);
  if (judged.filter(({ movedW }) => Math.abs(movedW) > NOISE_W).length < 3) return null;

  const mainsW = judged.map(({ mainW }) => mainW);
  const fitResponse = (
    lag: number,
    least: number,
    most: number,
    input: 'movedW' | 'askedW' = 'movedW',
  ): Fit => {
    const movesW = judged.map((_, i) => samples[first + i - lag]?.[input] ?? 0);
    const ratio = clamp(estimateRatio(movesW, mainsW), least, most);
    const misfits = mainsW.map((mainW, i) => Math.log(noiseW ** 2 + (mainW - ratio * movesW[i]!) ** 2));
    return { lag, ratio, misfits };
  };

  // The set-points also count, because it may be the home's own meter that is late.
  const least = SOUND_RATIO.least;
  const most = SOUND_RATIO.most / share;
  const sound = pickBest([
    ...SOUND_LAGS.map((lag) => fitResponse(lag, least, most)),
    fitResponse(1, least, most, 'askedW'),
  ]);
  const faulty = pickBest([
    fitResponse(0, 0, 0),
    ...(purpose === 'test' ? SOUND_LAGS : [1]).flatMap((lag) => [
      fitResponse(lag, -Infinity, -least),
      fitResponse(lag, 2 * most, Infinity),
    ]),
    ...LATE_LAGS[purpose].map((lag) => fitResponse(lag, least, most)),
  ]);

  const gains = sound.misfits.map((misfit, i) => (misfit - faulty.misfits[i]!) / 2);
  return {
    fault: describeFit(faulty, isStill),
    faultEvidence: sumBy(gains, (gain) => clamp(gain, -MAX_EVIDENCE, MAX_EVIDENCE)),
  };
}

/** Null where the readings are missing or too far apart. */
function measureChangeW(meter: MainMeterFlow, atMs: number): number | null {
  const [first, middle, last] = [2, 1, 0].map((minutes) => meter.findRegister(atMs - minutes * MINUTE_MS));
  if (!first || !middle || !last || Math.max(first.gapMs, middle.gapMs, last.gapMs) > MAX_GAP_MS) return null;

  return ((last.netWh - 2 * middle.netWh + first.netWh) * HOUR_MS) / MINUTE_MS;
}

export function createResponseWatch(genesis: Genesis, meter: MainMeterFlow) {
  const own = createMainMeterFlow(genesis.params);
  /** The energy that the set-points asked for, as if a meter counted it. */
  const asked = createMainMeterFlow(genesis.params);
  let askedTotal = { atMs: 0, wh: 0 };
  let samples: Sample[] = [];
  let nextMs = 0;

  function takeSample(atMs: number): void {
    const [mainW, ownW, askedW] = [meter, own, asked].map((each) => measureChangeW(each, atMs));
    if (mainW == null || ownW == null || askedW == null) {
      samples.push({ atMs, mainW: 0, askedW: 0, movedW: 0 });
      return;
    }

    // An inverter takes up to a minute to respond. A jump of a coarse register is larger than what was asked.
    const recentW = [askedW, ...samples.slice(-3).map((sample) => sample.askedW)];
    const isAsked = recentW.some((watts) => watts * ownW > 0 && Math.abs(ownW) <= 2 * Math.abs(watts));
    samples.push({ atMs, mainW, askedW, movedW: isAsked ? ownW : 0 });
  }

  return {
    onOwnReading: own.read,
    /** `askedW` has held since the last call. Returns whether the samples have reached a new minute. */
    update(atMs: number, askedW: number): boolean {
      const elapsedMs = asked.isSilent(atMs) ? 0 : atMs - askedTotal.atMs;
      askedTotal = { atMs, wh: askedTotal.wh + (askedW * elapsedMs) / HOUR_MS };
      asked.read(atMs, askedTotal.wh);

      // After a start, or a jump of the clock.
      if (Math.abs(atMs - nextMs) > meter.silentMs) [samples, nextMs] = [[], atMs];

      const isReady = (): boolean =>
        atMs - nextMs > 2 * MAX_GAP_MS || [meter, own, asked].every((each) => each.findRegister(nextMs));
      const firstMs = nextMs;
      for (; isReady(); nextMs += SAMPLE_MS) takeSample(nextMs);

      if (samples.length > KEPT_SAMPLES) samples = samples.slice(-KEPT_SAMPLES);
      return Math.floor(nextMs / MINUTE_MS) > Math.floor(firstMs / MINUTE_MS);
    },
    /** The median change of the main meter's power from minute to minute. */
    measureNoiseW(fromMs: number): number {
      const changesW = samples.flatMap(({ atMs, mainW }) => (atMs >= fromMs ? Math.abs(mainW) : []));
      return changesW.toSorted((a, b) => a - b)[Math.floor(changesW.length / 2)] ?? 0;
    },
    judge(purpose: Conditions['purpose'], fromMs: number, share: number): Response | null {
      const first = samples.findIndex(({ atMs }) => atMs >= fromMs);
      if (first < 0) return null;

      // A register that stands still has no rounding noise.
      const { resolutionWh, stillMs } = meter.describeRegister();
      const isStill = stillMs >= nextMs - SAMPLE_MS - fromMs;
      const countW = (resolutionWh * HOUR_MS) / MINUTE_MS;
      const noiseW = Math.max(NOISE_W, isStill ? countW / 2 : 1.5 * countW);
      return fitResponse(samples, first, { purpose, share, noiseW, isStill });
    },
  };
}
