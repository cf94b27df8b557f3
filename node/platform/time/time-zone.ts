/** Converts wall-clock times to instants. A wall-clock time is held as the milliseconds it would be in UTC. */
import { tzOffset } from '@date-fns/tz';
import { DAY_MS } from '../util/time.ts';

/** Whether a name is an IANA zone or a fixed offset such as `+01:00`. */
export function isTimeZone(name: string): boolean {
  // tzOffset falls back to any offset that it finds inside an unknown name.
  const isWellFormed = /^(?:[+-][01]\d:[0-5]\d|Etc\/GMT[+-]\d\d?|[a-z/_-]+)$/i.test(name);
  return isWellFormed && Number.isFinite(tzOffset(name, new Date(0)));
}

/** Caches the last UTC day queried, and its offset if constant that day. Intl takes microseconds per call. */
let lastDay: { timeZone: string; day: number; offsetMs?: number | null } | undefined;

/** Local time minus UTC. Throws a RangeError for an unknown zone. */
export function offsetMsAt(utcMs: number, timeZone: string): number {
  const day = Math.floor(utcMs / DAY_MS);
  if (lastDay?.day !== day || lastDay.timeZone !== timeZone) lastDay = { timeZone, day };
  else if (lastDay.offsetMs === undefined) {
    const offsetMs = lookUpOffsetMs(day * DAY_MS, timeZone);
    lastDay.offsetMs = offsetMs === lookUpOffsetMs((day + 1) * DAY_MS - 1, timeZone) ? offsetMs : null;
  }
  return lastDay.offsetMs ?? lookUpOffsetMs(utcMs, timeZone);
}

function lookUpOffsetMs(utcMs: number, timeZone: string): number {
  const minutes = tzOffset(timeZone, new Date(utcMs));
  if (Number.isNaN(minutes)) throw new RangeError(`no UTC offset for ${timeZone} at ${utcMs}`);
  return Math.round(minutes * 60_000);
}

/** Returns the ascending instants at which clocks show a time: none in the hour that DST skips, two in the repeated one. */
export function wallClockResolver(timeZone: string): (wallMs: number) => number[] {
  const offsetsByDay = new Map<number, readonly number[]>();
  return (wallMs) => {
    const day = Math.floor(wallMs / DAY_MS);
    const offsets = offsetsByDay.get(day) ?? [
      ...new Set([day - 1, day + 2].map((near) => offsetMsAt(near * DAY_MS, timeZone))),
    ];
    offsetsByDay.set(day, offsets);
    return offsets
      .filter((offset) => offsets.length === 1 || offsetMsAt(wallMs - offset, timeZone) === offset)
      .map((offset) => wallMs - offset);
  };
}

/** The first instant with this wall-clock time; a skipped time moves forward by the length of the skip. */
export const firstInstantAt = (wallMs: number, timeZone: string): number =>
  wallClockResolver(timeZone)(wallMs)[0] ?? wallMs - offsetMsAt(wallMs - DAY_MS, timeZone);

const ZONE_LABELS: readonly (readonly [RegExp, string])[] = [
  [/\b(?:CES?T|MES?Z)\b/i, 'Europe/Brussels'],
  [/\b(?:EES?T|OES?Z)\b/i, 'Europe/Athens'],
  [/\b(?:WET|WES?Z)\b/, 'Europe/Lisbon'],
  [/\bBST\b/i, 'Europe/London'],
];

/** The zone named in a heading such as `MTU (CET/CEST)`, `HourUTC` or `Time (UTC+1)`. */
export function timeZoneNamedIn(heading: string): string | undefined {
  const iana = heading.match(/\b[A-Z][a-z]+(?:\/[A-Z][A-Za-z_]+)+/g)?.find(isTimeZone);
  if (iana !== undefined) return iana;
  const text = heading.replace(/_|(?<=[a-z])(?=[A-Z])/g, ' ');
  const labelled = ZONE_LABELS.find(([pattern]) => pattern.test(text));
  if (labelled !== undefined) return labelled[1];
  const utc = /\b(?:UTC|GMT)\b(?: ?([+-])([01]?\d)(?::?([0-5]\d))?)?/i.exec(text);
  if (utc === null) return undefined;
  return utc[1] === undefined ? 'UTC' : `${utc[1]}${utc[2]!.padStart(2, '0')}:${utc[3] ?? '00'}`;
}
