/** The usual value for a time of day: an exponentially weighted mean over a sliding window of past days. */

import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import type { LocalCalendar } from '../../protocol/local-terms.ts';
import { offsetMsOf } from '../../protocol/locale.ts';
import type { PredictionParams } from '../../protocol/prediction-params.ts';
import type { PriceRow } from '../../protocol/state.ts';
import type { Params, Policy } from '../../protocol/types.ts';
import { BPS_ONE } from '../../protocol/units.ts';
import { scaled } from './factors.ts';

/** A value by step; null where nothing is known. Magnitudes up to 10^10. */
export type Series = (step: number) => number | null;

export interface Calendar {
  readonly calendarStartMs: number;
  readonly stepNominalMs: number;
  /** Absent: central European time. */
  readonly local?: LocalCalendar | undefined;
}

export function calendarOf({ calendarStartMs, stepNominalMs }: Params, { tariff }: Policy): Calendar {
  return { calendarStartMs, stepNominalMs, local: tariff.local?.calendar };
}

/** Weights of the window's days, newest first, for the same and the other kind of day (weekday or weekend). */
export interface Window extends Calendar {
  readonly stepsPerDay: number;
  readonly priorBps: number;
  readonly sameKind: readonly number[];
  readonly otherKind: readonly number[];
}

export function createWindow(
  calendar: Calendar,
  params: Pick<PredictionParams, 'windowDays' | 'dayDecayBps' | 'otherKindBps' | 'priorBps'>,
): Window {
  const { calendarStartMs, stepNominalMs, local } = calendar;
  const sameKind: number[] = [];
  let weight = BPS_ONE;
  for (let day = 0; day < params.windowDays; day++) {
    sameKind.push(weight);
    weight = scaled(weight, params.dayDecayBps);
  }

  return {
    calendarStartMs,
    stepNominalMs,
    local,
    stepsPerDay: DAY_MS / stepNominalMs,
    priorBps: params.priorBps,
    sameKind,
    otherKind: sameKind.map((same) => scaled(same, params.otherKindBps)),
  };
}

/** Saturday or Sunday in local time; without a local calendar, in central European time without summer time. */
export function isWeekend({ calendarStartMs, stepNominalMs, local }: Calendar, step: number): boolean {
  const utcMs = calendarStartMs + step * stepNominalMs;
  const day = Math.floor((utcMs + (local === undefined ? HOUR_MS : offsetMsOf(local, utcMs))) / DAY_MS);
  // 1970-01-01 was a Thursday.
  return (day + 3) % 7 >= 5;
}

/** Length of the ring buffer of rows: the window plus one day. */
export function ringLength({ stepNominalMs }: Pick<Calendar, 'stepNominalMs'>, windowDays: number): number {
  return (windowDays + 1) * (DAY_MS / stepNominalMs);
}

/** The row of a step, if the ring still holds it. */
export function rowAt(rows: readonly PriceRow[], ring: number, step: number): PriceRow | null {
  if (step < 0) return null;
  const row = rows[step % ring];
  return row !== undefined && row.stepPlus1 === step + 1 ? row : null;
}

/**
 * Weighted mean of the prior and the values at the same time of day on the window's days, rounded down. The window
 * starts at the latest such step that is not after `newest`.
 */
export function computeUsual(
  window: Window,
  series: Series,
  given: { step: number; newest: number; prior: number },
): number {
  const { step, newest, prior } = given;
  const { stepsPerDay, sameKind, otherKind } = window;
  const weekend = isWeekend(window, step);

  let sum = prior * window.priorBps;
  let weights = window.priorBps;
  let past = step - stepsPerDay * Math.max(1, Math.ceil((step - newest) / stepsPerDay));
  for (let day = 0; day < sameKind.length; day++, past -= stepsPerDay) {
    const value = past < 0 ? null : series(past);
    if (value === null) continue;
    const weight = (isWeekend(window, past) === weekend ? sameKind : otherKind)[day]!;
    sum += value * weight;
    weights += weight;
  }

  return Math.floor(sum / weights);
}
