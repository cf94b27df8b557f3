/** Finds the months that the grid operator's files cover, and checks the files against them. */

import { checkPlausibility } from '../../../inputs/meter-exports/plausibility.ts';
import type { Period as Interval } from '../../../inputs/meter-exports/series.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import type { Official } from '../official-meters.ts';
import { finalSteps, type Period, spanText, stepStartMs } from '../period.ts';
import type { SettledMonth } from './settle-month.ts';

/** The months with final steps that the data overlap; only `period` if it was requested explicitly. */
export function listMonths(period: Period, spans: readonly Interval[], isAsked: boolean): string[] {
  if (spans.length === 0) return [period.month];
  const stepAt = (ms: number): number => (ms - period.calendarStartMs) / period.stepMs;
  const given = {
    fromStep: Math.floor(stepAt(Math.min(...spans.map(({ startMs }) => startMs)))),
    untilStep: Math.ceil(stepAt(Math.max(...spans.map(({ endMs }) => endMs)))),
  };
  const billed = finalSteps(isAsked ? period : { ...period, fromStep: 0 });
  const [fromStep, untilStep] = [
    Math.max(given.fromStep, billed.fromStep),
    Math.min(given.untilStep, billed.untilStep),
  ];
  if (fromStep >= untilStep) {
    throw usageError(
      `the export covers ${spanText(period, given)}, but the billed period is ${spanText(period, billed)}`,
      'use an export of that period',
    );
  }
  const monthOf = (step: number): string =>
    localDateAt(stepStartMs(period, step), period.timeZone).slice(0, 7);
  const months = [monthOf(fromStep)];
  while (months.at(-1)! < monthOf(untilStep - 1)) months.push(addMonths(months.at(-1)!, 1));
  return months;
}

/** Finds implausible values; a meter that changed hands is checked once. Throws USAGE for a member that the chain lacks. */
export function checkMeters(meters: ReadonlyMap<string, Official>, { month }: SettledMonth) {
  const unknownMember = [...meters.keys()].find((id) => !month.accounts.has(id));
  if (unknownMember !== undefined)
    throw usageError(
      `${unknownMember} is not a member of this community`,
      'correct the register or the export',
    );

  const seen = new Set<unknown>();
  const members = [...meters].flatMap(([name, official]) => {
    const series = official.import ?? official.export;
    if (seen.has(series)) return [];
    seen.add(series);
    return [{ name, hasBattery: true, flows: { import: official.import, export: official.export } }];
  });
  const [startMs, endMs] = [
    stepStartMs(month.period, month.fromStep),
    stepStartMs(month.period, month.untilStep),
  ];
  return checkPlausibility(members, month.period.timeZone, { startMs, endMs });
}
