/** Parses a cell as a date, a time of day, both, or a range of them. */

import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import { findMonth, isWeekday } from './calendar-names.ts';
import type { Cell } from './table.ts';

export const DATE_ORDERS = ['dmy', 'mdy', 'ymd'] as const;
export type DateOrder = (typeof DATE_ORDERS)[number];

/** Wall-clock midnight under each date order; NaN where that reading is not a calendar date. */
export type DateReadings = Readonly<Record<DateOrder, number>>;

export interface Timestamp {
  readonly date?: DateReadings;
  /** Since midnight, up to 24:00. */
  readonly timeMs?: number;
  readonly offsetMs?: number;
}

export interface TimeCell {
  readonly start: Timestamp;
  readonly end?: Timestamp | undefined;
}

const MAX_LENGTH = 100;
const OFFSET_HOURS = new Map(
  Object.entries({
    Z: 0,
    UTC: 0,
    GMT: 0,
    WET: 0,
    WEST: 1,
    BST: 1,
    CET: 1,
    MEZ: 1,
    CEST: 2,
    MESZ: 2,
    EET: 2,
    EEST: 3,
  }),
);
const NUMERIC_DATE = /^(\d{4}|\d\d?)([-/._]) ?(\d\d?)\2 ?(\d{4}|\d\d?)(?!\d)/;
/** Dates that read alike in every order: `20250617`, `2025 June 17`, `17 June 2025` and `June 17, 2025`. */
const CLEAR_DATES = [
  /^(?<year>(?:19|2\d)\d\d)(?<digits>[01]\d)(?<day>[0-3]\d)(?=$|[T ]|\d{4}(?:00)?$)/,
  /^(?<year>\d{4})\.?[ /-](?<name>\p{L}{3,})\.?[ /-](?<day>\d\d?)(?![\d:])/u,
  /^(?<day>\d\d?)(?:\.|st|nd|rd|th)?[ /-]?(?<name>\p{L}{3,})\.?,?[ /-](?<year>\d{4}(?!\d)|\d\d(?![\d:]))/u,
  /^(?<name>\p{L}{3,})\.? (?<day>\d\d?)(?:st|nd|rd|th)?,?[ /-](?<year>\d{4}(?!\d)|\d\d(?![\d:]))/u,
];
/** A word that stands apart, with its brackets and punctuation. */
const WORD = /(?<=^| )\(?(\p{L}+(?:-feira)?)\.?\)?,?(?: |$)/gu;
/** Words that join the parts of a date or a time, such as "of" and "o'clock". */
const FILLER = /^(?:at|of|um|den|uhr|à|às|a|las?|del?|alle|ore|om|uur|klo?|kell|godz|hod|[hrv])$/i;
/** A dash, an arrow or a word such as "to". */
const RANGE_SEPARATOR =
  / (?:[-/]|->|(?![ap]m )\p{L}{1,6})(?= )| ?[–—~→] ?|(?<=:\d\dZ?)\/|(?<=^[\d:]{4,8}|[ap]m)-(?=\d\d?:)|-(?=\d+[-/.]\d+[-/.]\d)/giu;
const HOUR_RANGE = /^(.{6,} )?([01]?\d|2[0-3]) ?[-–] ?([01]?\d|2[0-4])$/;
const CLOCK = /^(\d\d?):([0-5]\d)(?::([0-5]\d(?:[.,]\d+)?))?(?: ?([ap])\.?m\.?| Uhr)? ?(.*)$/i;

function midnightOf(year: string, month: string | number, day: string): number {
  const fullYear = Number(year) + (year.length === 2 ? 2000 : 0);
  const date = new Date(Date.UTC(fullYear, Number(month) - 1, Number(day)));
  const isValid =
    fullYear >= 1900 && date.getUTCMonth() + 1 === Number(month) && date.getUTCDate() === Number(day);
  return isValid ? date.getTime() : Number.NaN;
}

const inAnyOrder = (ms: number): DateReadings => ({ dmy: ms, mdy: ms, ymd: ms });

/** The date at the start of a text, and its length in characters. */
function leadingDate(text: string): [DateReadings, number] | null {
  const numeric = NUMERIC_DATE.exec(text);
  if (numeric !== null) {
    const [{ length }, a = '', , b = '', c = ''] = numeric;
    // No year has one digit: `1.8.0` is an OBIS code.
    if (a.length === 1 && c.length === 1) return null;
    const ymd = midnightOf(a, b, c);
    if (a.length === 4) return [inAnyOrder(ymd), length];
    return [{ dmy: midnightOf(c, b, a), mdy: midnightOf(c, a, b), ymd }, length];
  }

  const match = CLEAR_DATES.map((pattern) => pattern.exec(text)).find(Boolean);
  if (!match) return null;

  const { year, digits, name, day } = match.groups!;
  const month = digits ?? findMonth(name!);
  return month === 0 ? null : [inAnyOrder(midnightOf(year!, month, day!)), match[0].length];
}

function parseOffset(text: string): number {
  const label = text.replace(/[()]|\[.*\]$/g, '').toUpperCase();
  const match = /^(?:UTC|GMT)?([+-])([0-2]?\d)(?::?([0-5]\d))?$/.exec(label);
  if (match === null) return (OFFSET_HOURS.get(label) ?? Number.NaN) * HOUR_MS;
  return (match[1] === '-' ? -60_000 : 60_000) * (60 * Number(match[2]) + Number(match[3] ?? 0));
}

function parseClock(text: string): Timestamp | null {
  const match = CLOCK.exec(
    text.replace(/^(\d\d?)(?:h(\d\d)|(?= ?[ap]m$))/i, (_, hour, minute = '00') => `${hour}:${minute}`),
  );
  if (match === null) return null;
  const [, hours, minutes, seconds = '0', half, zone] = match;
  if (half !== undefined && Number(hours) > 12) return null;
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0);
  const timeMs =
    hour * HOUR_MS + Number(minutes) * 60_000 + Math.round(Number(seconds.replace(',', '.')) * 1000);
  if (timeMs > DAY_MS) return null;
  if (!zone) return { timeMs };
  const offsetMs = parseOffset(zone);
  return Number.isNaN(offsetMs) ? null : { timeMs, offsetMs };
}

function parsePlainTimestamp(text: string): Timestamp | null {
  // Unix time in seconds or milliseconds, from 2001 to 2033.
  if (/^1\d{8}0(?:000)?$/.test(text)) {
    const utcMs = Number(text.slice(0, 10)) * 1000;
    return { date: inAnyOrder(utcMs - (utcMs % DAY_MS)), timeMs: utcMs % DAY_MS, offsetMs: 0 };
  }

  const found = leadingDate(text);
  if (found === null) return parseClock(text);
  const [date, length] = found;
  const rest = text.slice(length).replace(/^[.,](?= |$)/, '');
  if (rest === '') return { date };

  const time = rest.replace(/^(?:T|[ _:@/–-]+)/i, '');
  const clock = parseClock(time.replace(/^(\d\d?)\.?(\d\d)(?:\.?00)?(?![\d:])/, '$1:$2'));
  return clock === null ? null : { date, ...clock };
}

/** Also accepts fillers, a weekday in any position, and the time before the date. */
function parseTimestamp(cell: string): Timestamp | null {
  const plain = parsePlainTimestamp(cell);
  if (plain !== null || !cell.includes(' ')) return plain;

  const parse = (text: string) =>
    parsePlainTimestamp(text.trim().replace(/^(\d\d?:[\d:]+(?: ?[ap]m)?),? (.{8,})$/i, '$2 $1'));
  const text = cell.replace(WORD, (token, word) => (FILLER.test(word) ? '' : token));
  const withoutFillers = parse(text);
  if (withoutFillers !== null) return withoutFillers;

  // Each word is tried in turn, because "mar" may be a Tuesday or March.
  for (const { 0: token, 1: word, index } of text.matchAll(WORD)) {
    const stamp = parse(text.slice(0, index) + text.slice(index + token.length));
    if (stamp?.date !== undefined && isWeekday(word!)) return stamp;
  }
  return null;
}

function parseRange(text: string): TimeCell | null {
  const [, day, from, to] = HOUR_RANGE.exec(text) ?? [];
  const dated = day === undefined ? {} : parseTimestamp(day.trim());
  // After a date, `13-15` may also be a quarter past one.
  const isHours = day === undefined || (Number(from) + 1) % 24 === Number(to) % 24;
  if (from !== undefined && dated !== null && dated.timeMs === undefined && isHours)
    return { start: { ...dated, timeMs: Number(from) * HOUR_MS }, end: { timeMs: Number(to) * HOUR_MS } };

  for (const { 0: separator, index } of text.matchAll(RANGE_SEPARATOR)) {
    if (OFFSET_HOURS.has(separator.trim().toUpperCase())) continue;
    const start = parseTimestamp(text.slice(0, index));
    const end =
      start?.timeMs === undefined ? null : parseTimestamp(text.slice(index + separator.length).trim());
    if (start && end && (start.date !== undefined || end.date === undefined)) return { start, end };
  }
  return null;
}

function parseText(text: string): TimeCell | null {
  if (!/\d/.test(text)) return null;
  const range = parseRange(text);
  if (range !== null) return range;
  const start = parseTimestamp(text);
  return start === null ? null : { start };
}

/** The files of one period repeat each other's cells. This holds a year of quarter-hours. */
const MAX_CACHED_CELLS = 40_000;
const parsedCells = new Map<string, TimeCell | null>();

/** Null if the cell is neither a date nor a time. In `DATE 04:00-05:00`, the last part is read as a UTC offset. */
export function parseTimeCell(cell: Cell | undefined): TimeCell | null {
  const text = String(cell ?? '');
  if (text.length > MAX_LENGTH) return null;

  const known = parsedCells.get(text);
  if (known !== undefined) return known;

  if (parsedCells.size === MAX_CACHED_CELLS) parsedCells.clear();
  const parsed = parseText(text);
  // The key is a copy, because a slice would keep the whole text of its file in memory.
  parsedCells.set([...text].join(''), parsed);
  return parsed;
}

export const isDated = (cell: Cell | undefined): boolean => parseTimeCell(cell)?.start.date !== undefined;
