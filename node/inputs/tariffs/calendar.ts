/** Builds the chain's calendar from the system's time-zone database, which consensus itself never reads. */
import { type LocalCalendar, LocalTerms } from '../../chain/protocol/local-terms.ts';
import { asciiBytes } from '../../chain/protocol/locale.ts';
import { offsetMsAt } from '../../platform/time/time-zone.ts';
import { daysFromCivil, utcTime } from '../../platform/util/calendar.ts';
import { assert, WattmeshError } from '../../platform/util/errors.ts';
import { DAY_MS, MINUTE_MS } from '../../platform/util/time.ts';
import { parseHolidayRule, placeOfRule } from './holidays.ts';
import { publicHolidays } from './public-holidays.ts';

const YEARS_AHEAD = 10;
/** Shorter than the time between any two clock changes. */
const PROBE_MS = 6 * DAY_MS;

function offsetsOf(timeZone: string, fromMs: number, untilMs: number): LocalCalendar['offsets'] {
  const minutesAt = (utcMs: number) => Math.round(offsetMsAt(utcMs, timeZone) / MINUTE_MS) || 0;
  const offsets = [{ fromMs, offsetMinutes: minutesAt(fromMs) }];
  for (let probeMs = fromMs; probeMs < untilMs; probeMs += PROBE_MS) {
    let beforeMs = probeMs;
    let afterMs = probeMs + PROBE_MS;
    const offsetMinutes = minutesAt(afterMs);
    if (offsetMinutes === offsets.at(-1)!.offsetMinutes) continue;
    while (afterMs - beforeMs > MINUTE_MS) {
      const middleMs = Math.floor((beforeMs + afterMs) / 2 / MINUTE_MS) * MINUTE_MS;
      if (minutesAt(middleMs) === offsetMinutes) afterMs = middleMs;
      else beforeMs = middleMs;
    }
    offsets.push({ fromMs: afterMs, offsetMinutes });
  }
  return offsets;
}

/**
 * Covers the year of `startMs`, the one before and the ten after. The rules must have passed
 * `holidaysSchema`. Throws CONFIG_INVALID for an unknown place or too many holidays.
 */
export function buildCalendar(timeZone: string, startMs: number, rules: readonly string[]): LocalCalendar {
  const { year } = utcTime(startMs);
  const fromDay = Math.max(0, daysFromCivil(year - 1, 1, 1));
  const untilDay = daysFromCivil(year + YEARS_AHEAD + 1, 1, 1);
  const places = rules.flatMap((rule) => placeOfRule(rule) ?? []);
  const listed = publicHolidays({ places, fromYear: year - 1, untilYear: year + YEARS_AHEAD + 1 });
  const tests = rules
    .filter((rule) => placeOfRule(rule) === null)
    .map((rule) => {
      const test = parseHolidayRule(rule);
      assert(test !== null, `${rule} is not a holiday rule`);
      return test;
    });
  const days = Array.from({ length: untilDay - fromDay }, (_, i) => fromDay + i);
  const holidays = days.filter((day) => listed.has(day) || tests.some((test) => test(day)));
  const { limit } = LocalTerms.fields.calendar.fields.holidays;
  if (holidays.length > limit) {
    throw new WattmeshError({
      code: 'CONFIG_INVALID',
      message: `holidays: the rules give ${holidays.length} days in ${YEARS_AHEAD + 2} years, and the chain holds ${limit}`,
      remedy: 'list fewer countries or days',
    });
  }
  return {
    timeZone: asciiBytes(timeZone),
    offsets: offsetsOf(timeZone, fromDay * DAY_MS, untilDay * DAY_MS),
    holidays,
    untilDay,
  };
}
