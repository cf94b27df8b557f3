/** Determines when a founded community's first step begins. */
import {
  formatIsoTime,
  localDateAt,
  localDayStartUtcMs,
  nextDate,
} from '../../../platform/time/local-time.ts';
import { offsetMsAt, wallClockResolver } from '../../../platform/time/time-zone.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import type { Plan, Terms } from './documents.ts';
import { basePreset, rehearsalWindows } from './parameters.ts';

export interface ScheduleOptions {
  /** Local `YYYY-MM-DD` or `YYYY-MM-DDTHH:MM`. */
  start?: string | undefined;
  rehearsal?: boolean | undefined;
  stepSeconds?: number | undefined;
  blockSeconds?: number | undefined;
  /** Seconds. */
  startIn?: number | undefined;
  sealedOrders: boolean;
}

type Clock = Pick<Terms, 'timeZone' | 'stepMinutes'>;
type Schedule = Pick<Plan, 'timeMs' | 'calendarStartMs' | 'rehearsal'>;

/** Time for founders to accept and start. */
const DEFAULT_LEAD_MS = 24 * HOUR_MS;
/** The genesis holds the delay as 32 bits of milliseconds. */
const MAX_LEAD_DAYS = 49;

/** `YYYY-MM-DDTHH:MM` in a time zone. */
export const localTimeText = (utcMs: number, timeZone: string): string => formatIsoTime(utcMs, timeZone);

function parseStart(text: string, timeZone: string): number {
  const [, date, time] = /^(20\d\d-\d\d-\d\d)(?:[T ]((?:[01]\d|2[0-3]):[0-5]\d))?$/.exec(text) ?? [];
  if (date === undefined) {
    throw usageError(`invalid --start "${text}"`, 'use a local date or time: 2027-03-01 or 2027-03-01T18:00');
  }

  const midnightMs = localDayStartUtcMs(date, timeZone);
  if (time === undefined) return midnightMs;

  const instants = wallClockResolver(timeZone)(Date.parse(`${date}T${time}Z`));
  if (instants.length === 1) return instants[0]!;
  throw usageError(`the clock change in ${timeZone} skips or repeats ${text}`, 'choose another --start');
}

function milliseconds(option: string, seconds: number, least: number, most: number): number {
  if (Number.isInteger(seconds) && seconds >= least && seconds <= most) return seconds * 1000;
  throw usageError(`invalid ${option} ${seconds}`, `use whole seconds from ${least} to ${most}`);
}

function planRehearsal(options: ScheduleOptions, { stepMinutes }: Clock): Plan['rehearsal'] {
  const { blockSeconds = 2, stepSeconds = 15 * blockSeconds } = options;
  const spacingMs = milliseconds('--block-seconds', blockSeconds, 2, 60);
  const stepMs = milliseconds('--step-seconds', stepSeconds, blockSeconds, stepMinutes * 60);

  const least = rehearsalWindows({ stepMs, spacingMs }, options.sealedOrders).orderWindowMs / 1000;
  const startIn = options.startIn ?? Math.max(least, 300);
  return { stepMs, spacingMs, firstStepDelayMs: milliseconds('--start-in', startIn, least, 7 * 86_400) };
}

/** Steps follow the local clock, and a real start leaves time for the first orders. Throws USAGE. */
export function checkSchedule({ timeMs, calendarStartMs, rehearsal }: Schedule, clock: Clock): void {
  const { timeZone, stepMinutes } = clock;
  const start = `the start ${localTimeText(calendarStartMs, timeZone)} (${timeZone})`;
  if ((calendarStartMs + offsetMsAt(calendarStartMs, timeZone)) % (stepMinutes * MINUTE_MS) !== 0) {
    throw usageError(
      `${start} is not a multiple of ${stepMinutes} minutes`,
      'choose a full hour with --start',
    );
  }

  const earliestMs = timeMs + basePreset().params.orderWindowMs;
  const latestMs = timeMs + MAX_LEAD_DAYS * DAY_MS;
  if (rehearsal !== null || (calendarStartMs >= earliestMs && calendarStartMs <= latestMs)) return;
  throw usageError(
    `${start} is too ${calendarStartMs < earliestMs ? 'early' : 'far ahead'}`,
    `choose a --start after ${localTimeText(earliestMs, timeZone)} and before ${localTimeText(latestMs, timeZone)}; a --rehearsal can use any date`,
  );
}

/** Throws USAGE and DATE_INVALID. */
export function scheduleOf(options: ScheduleOptions, clock: Clock, nowMs: number): Schedule {
  const { timeZone } = clock;
  const start = options.start ?? nextDate(localDateAt(nowMs + DEFAULT_LEAD_MS, timeZone));
  const rehearsal = options.rehearsal ? planRehearsal(options, clock) : null;
  return { timeMs: nowMs, calendarStartMs: parseStart(start, timeZone), rehearsal };
}
