/** Puts a series on the steps of a market and fills its gaps. */
import { WattmeshError } from '../../platform/util/errors.ts';
import { mean } from '../../platform/util/statistics.ts';
import { DAY_MS, QUARTER_MS } from '../../platform/util/time.ts';
import { joinPeriods, measure, missingIn, periodOf, periodText, type Series, totalWh } from './series.ts';

export interface StepGrid {
  readonly startMs: number;
  readonly stepMs: number;
  readonly steps: number;
}

interface Resampled {
  /** Integer Wh per step. */
  readonly wh: Float64Array;
  /** 1 for a step that is wholly or partly filled or interpolated. */
  readonly filled: Uint8Array;
  readonly filledSteps: number;
  /** Energy added to what was measured. */
  readonly filledWh: number;
}

export const FILL_RULE =
  "A gap is filled with the mean of the same time of day on the nearest measured days before and after it, or with the meter's mean power if there is no such day.";

/** Returns the estimated energy of the step that starts at a time. */
export function createEstimator(series: Series, stepMs: number): (fromMs: number) => number {
  const { startMs, endMs } = periodOf(series);
  const meanWh = (totalWh(series) * stepMs) / measure(series, startMs, endMs).coveredMs;
  const nearest = (fromMs: number, strideMs: number): number[] => {
    for (let at = fromMs + strideMs; strideMs < 0 ? at >= startMs : at < endMs; at += strideMs) {
      const { wh, coveredMs } = measure(series, at, at + stepMs);
      if (coveredMs === stepMs) return [wh];
    }
    return [];
  };
  // Consecutive missing days have the same neighbours, which keeps long gaps linear in time.
  const estimates = new Map<number, number>();
  return (fromMs) => {
    let wh = estimates.get(fromMs - DAY_MS);
    if (wh === undefined) {
      const neighbours = [...nearest(fromMs, -DAY_MS), ...nearest(fromMs, DAY_MS)];
      wh = neighbours.length > 0 ? mean(neighbours) : meanWh;
    }
    estimates.set(fromMs, wh);
    return wh;
  };
}

/** The steps sum to the energy measured within the grid plus `filledWh`, exactly. */
export function resample(series: Series, { startMs, stepMs, steps }: StepGrid): Resampled {
  const wh = new Float64Array(steps);
  const filled = new Uint8Array(steps);
  const estimate = createEstimator(series, stepMs);
  let filledWh = 0;
  for (let step = 0; step < steps; step++) {
    const fromMs = startMs + step * stepMs;
    const measured = measure(series, fromMs, fromMs + stepMs);
    const missingShare = 1 - measured.coveredMs / stepMs;
    const addedWh = missingShare > 0 ? Math.round(estimate(fromMs) * missingShare) : 0;
    wh[step] = measured.wh + addedWh;
    filled[step] = missingShare > 0 ? 1 : 0;
    filledWh += addedWh;
  }
  const stepAt = (ms: number) => Math.max(0, (ms - startMs) / stepMs);
  for (const period of series.interpolated) {
    filled.fill(1, Math.floor(stepAt(period.startMs)), Math.ceil(stepAt(period.endMs)));
  }
  return { wh, filled, filledSteps: filled.reduce((sum, flag) => sum + flag, 0), filledWh };
}

/** `resample(...).filledSteps`, at a cost that does not depend on the number of steps. */
export function countFilledSteps(series: Series, { startMs, stepMs, steps }: StepGrid): number {
  const stepAt = (ms: number) => Math.min(steps, Math.max(0, (ms - startMs) / stepMs));
  const periods = [
    ...missingIn(series, { startMs, endMs: startMs + steps * stepMs }),
    ...series.interpolated,
  ];
  const ranges = periods.map((period) => ({
    startMs: Math.floor(stepAt(period.startMs)),
    endMs: Math.ceil(stepAt(period.endMs)),
  }));
  return joinPeriods(ranges).reduce((count, range) => count + range.endMs - range.startMs, 0);
}

/** The whole steps that lie within every series. Throws PROFILE_FILE_INVALID if there is none. */
export function commonPeriod(named: readonly { name: string; series: Series }[], stepMs: number): StepGrid {
  const periods = named.map(({ name, series }) => ({ name, ...periodOf(series) }));
  const latest = periods.reduce((a, b) => (b.startMs > a.startMs ? b : a));
  const earliest = periods.reduce((a, b) => (b.endMs < a.endMs ? b : a));
  // In zones such as India's, hourly readings do not start on the UTC hour.
  const keepsPhase =
    latest.startMs % QUARTER_MS === 0 &&
    named.every(({ series }) => series.endMs.every((ms) => (ms - latest.startMs) % stepMs === 0));
  const startMs = keepsPhase ? latest.startMs : Math.ceil(latest.startMs / stepMs) * stepMs;
  const steps = Math.floor((earliest.endMs - startMs) / stepMs);
  if (steps > 0) return { startMs, stepMs, steps };
  const covered = [...new Set([earliest, latest])].map(
    (period) => `${period.name} covers ${periodText(period)}`,
  );
  throw new WattmeshError({
    code: 'PROFILE_FILE_INVALID',
    message: `the periods do not overlap by a whole step: ${covered.join(', but ')}`,
    remedy: 'download the same period for every meter, or leave one of them out',
  });
}
