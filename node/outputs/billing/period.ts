/** The calendar of a billing period. */

import type { Result } from '../../daemon/rpc/schema/methods.ts';
import type { WattmeshError } from '../../platform/util/errors.ts';
import { addMonths, DAY_MS } from '../../platform/util/time.ts';
import { minuteText } from '../reports/statement/rows.ts';
import { billingError } from './errors.ts';

export type Period = Result<'billing_getPeriod'>;

export const stepStartMs = (period: Pick<Period, 'calendarStartMs' | 'stepMs'>, step: number): number =>
  period.calendarStartMs + step * period.stepMs;

/** The local start of a step: `2027-03-01 00:00`. */
export const stepTime = (period: Period, step: number): string =>
  minuteText(stepStartMs(period, step), period.timeZone);

export const spanText = (period: Period, steps: { fromStep: number; untilStep: number }): string =>
  `${stepTime(period, steps.fromStep)} to ${stepTime(period, steps.untilStep)}`;

export const daysBetween = (from: string, until: string): number =>
  (Date.parse(until) - Date.parse(from)) / DAY_MS;
export const daysOfMonth = (month: string): number => daysBetween(`${month}-01`, `${addMonths(month, 1)}-01`);
export const addDays = (date: string, days: number): string =>
  new Date(Date.parse(date) + days * DAY_MS).toISOString().slice(0, 10);

export function notFinal(period: Period): WattmeshError {
  const { month, finalUntilStep, timeZone } = period;
  const settled =
    finalUntilStep === 0
      ? 'no step yet'
      : `the steps before ${stepTime(period, finalUntilStep)} (${timeZone})`;
  return billingError(
    'BILLING_NOT_FINAL',
    `${month} is not final: final blocks have settled ${settled}`,
    'repeat this once the chain has settled the whole month; see its step and finality with: wattmesh status',
  );
}

/** The final part of a period. Throws BILLING_NOT_FINAL if there is none. */
export function finalSteps(period: Period): { fromStep: number; untilStep: number } {
  const { fromStep, untilStep, finalUntilStep } = period;
  if (finalUntilStep <= fromStep) throw notFinal(period);
  return { fromStep, untilStep: Math.min(untilStep, finalUntilStep) };
}
