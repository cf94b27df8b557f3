/** The days on which SEPA orders settle: the business days of the Eurosystem's TARGET. Dates are YYYY-MM-DD. */
import { parseHolidayRule } from '../../../inputs/tariffs/holidays.ts';
import { DAY_MS } from '../../../platform/util/time.ts';
import { addDays } from '../period.ts';

const HOLIDAYS = ['01-01', 'easter-2', 'easter+1', '05-01', '12-25', '12-26'].map(
  (rule) => parseHolidayRule(rule)!,
);

function isTargetDay(date: string): boolean {
  const day = new Date(date);
  const isWeekend = [0, 6].includes(day.getUTCDay());

  return !isWeekend && !HOLIDAYS.some((isHoliday) => isHoliday(day.getTime() / DAY_MS));
}

const roll = (date: string, days: 1 | -1): string =>
  isTargetDay(date) ? date : roll(addDays(date, days), days);

export const targetDayFrom = (date: string): string => roll(date, 1);

export const nextTargetDay = (date: string): string => roll(addDays(date, 1), 1);

/** A bank needs a file one business day before it is executed. */
export const lastUploadDay = (executionDay: string): string => roll(addDays(executionDay, -1), -1);

/** The first business day at least `days` after the issue that leaves one for the upload. */
export function executionDay(issueDate: string, days: number): string {
  const wanted = targetDayFrom(addDays(issueDate, days));
  const earliest = nextTargetDay(targetDayFrom(issueDate));
  return wanted > earliest ? wanted : earliest;
}
