/** Holiday rules of a tariff: `IT`, `DE-BY`, `12-24`, `2027-03-17`, `easter+1` or `05-last-mon`. */

import { easterDay, holidaysOf } from '../../home/forecast/prices/holidays.ts';
import { localDateAt } from '../../platform/time/local-time.ts';
import { daysFromCivil, utcTime } from '../../platform/util/calendar.ts';
import { DAY_MS } from '../../platform/util/time.ts';
import { DAY_NAMES } from './bands.ts';

/** Takes days since 1970-01-01. */
type DayTest = (day: number) => boolean;

const ORDINALS = ['first', 'second', 'third', 'fourth', 'last'];
const LEAP_YEAR = 2000;
const dateOf = (day: number) => utcTime(day * DAY_MS);

function dateRule(rule: string): DayTest | null {
  const match = /^(?:(\d{4})-)?(\d\d)-(\d\d)$/.exec(rule);
  if (match === null) return null;
  const year = Number(match[1] ?? LEAP_YEAR);
  const month = Number(match[2]);
  const dayOfMonth = Number(match[3]);
  const isAnniversary: DayTest = (day) => dateOf(day).month === month && dateOf(day).day === dayOfMonth;
  const once = daysFromCivil(year, month, dayOfMonth);
  if (!isAnniversary(once)) return null;
  return match[1] === undefined ? isAnniversary : (day) => day === once;
}

function easterRule(rule: string): DayTest | null {
  const match = /^easter([+-]\d\d?)?$/.exec(rule);
  if (match === null) return null;
  const after = Number(match[1] ?? 0);
  return (day) => day - after === easterDay(dateOf(day - after).year);
}

function weekdayRule(rule: string): DayTest | null {
  const [, month, ordinal = '', name = ''] = /^(0[1-9]|1[0-2])-([a-z]+)-([a-z]+)$/.exec(rule) ?? [];
  if (!ORDINALS.includes(ordinal) || !DAY_NAMES.includes(name)) return null;
  return (day) => {
    const date = dateOf(day);
    if (date.month !== Number(month) || DAY_NAMES[date.weekday - 1] !== name) return false;
    if (ordinal === 'last') return dateOf(day + 7).month !== date.month;
    return ORDINALS[Math.floor((date.day - 1) / 7)] === ordinal;
  };
}

/** `YYYY-MM-DD` of a day since 1970-01-01. */
export const dateOfDay = (day: number): string => localDateAt(day * DAY_MS, 'UTC');

/** The code of a country, state or region, such as `DE-BY`; null for other text. `IT` is a built-in rule. */
export function placeOfRule(text: string): string | null {
  const code = text.trim().toUpperCase();
  return code !== 'IT' && /^[A-Z]{2}(?:-[A-Z0-9]{1,8}){0,2}$/.test(code) ? code : null;
}

/** Null for a place, and for text that is no rule. */
export function parseHolidayRule(text: string): DayTest | null {
  const rule = text.trim().toLowerCase();
  return rule === 'it' ? holidaysOf('italy') : (dateRule(rule) ?? easterRule(rule) ?? weekdayRule(rule));
}
