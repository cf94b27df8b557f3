/** Durations in milliseconds, and the time zone of a community's calendar. */

export const MINUTE_MS = 60_000;
export const QUARTER_MS = 15 * MINUTE_MS;
export const HOUR_MS = 60 * MINUTE_MS;
/** 24 hours; a local day has 23 or 25 when the clocks change. */
export const DAY_MS = 24 * HOUR_MS;

/** Zone of displayed and entered dates. Must agree with the consensus DST rule in `calendar.ts`. */
export const COMMUNITY_TIME_ZONE = 'Europe/Rome';
