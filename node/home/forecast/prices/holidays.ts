import { daysFromCivil, utcTime } from '../../../platform/util/calendar.ts';
import { DAY_MS } from '../../../platform/util/time.ts';

/** Whether a day, counted from 1970-01-01, is a public holiday. */
export type Holidays = (day: number) => boolean;

/** Sunday of Easter of the Gregorian calendar, days from 1970-01-01 (Meeus, Jones and Butcher's algorithm). */
export function easterDay(year: number): number {
  const golden = year % 19;
  const century = Math.floor(year / 100);
  const inCentury = year % 100;
  const skipped = Math.floor((century + 8) / 25);
  const moon =
    (19 * golden + century - Math.floor(century / 4) - Math.floor((century - skipped + 1) / 3) + 15) % 30;
  const weekday = (32 + 2 * (century % 4) + 2 * Math.floor(inCentury / 4) - moon - (inCentury % 4)) % 7;
  const late = Math.floor((golden + 11 * moon + 22 * weekday) / 451);
  const sum = moon + weekday - 7 * late + 114;
  return daysFromCivil(year, Math.floor(sum / 31), (sum % 31) + 1);
}

/** Fixed days as month * 100 + day, moving ones as days after Easter Sunday. */
const CALENDARS = {
  /** Law 260 of 1949 and its changes; Saint Francis (from 2026) is left out. */
  italy: { fixed: [101, 106, 425, 501, 602, 815, 1101, 1208, 1225, 1226], moving: [0, 1] },
  /** Days off that most countries of central and northern Europe share. */
  europe: { fixed: [101, 501, 1225, 1226], moving: [-2, 0, 1, 39, 50] },
} as const;

export type HolidayCalendar = keyof typeof CALENDARS;

export function holidaysOf(calendar: HolidayCalendar): Holidays {
  const { fixed, moving } = CALENDARS[calendar];
  const ofYear = new Map<number, ReadonlySet<number>>();

  return (day) => {
    const { year } = utcTime(day * DAY_MS);
    let days = ofYear.get(year);
    if (days === undefined) {
      const easter = easterDay(year);
      days = new Set([
        ...fixed.map((date) => daysFromCivil(year, Math.floor(date / 100), date % 100)),
        ...moving.map((after) => easter + after),
      ]);
      ofYear.set(year, days);
    }
    return days.has(day);
  };
}
