/** Durations in milliseconds, and the time zone of a community's calendar. */

export const MINUTE_MS = 60_000;
export const QUARTER_MS = 15 * MINUTE_MS;
export const HOUR_MS = 60 * MINUTE_MS;
/** 24 hours; a local day has 23 or 25 when the clocks change. */
export const DAY_MS = 24 * HOUR_MS;

/** Zone of displayed and entered dates. Must agree with the consensus DST rule in `calendar.ts`. */
export const COMMUNITY_TIME_ZONE = 'Europe/Rome';

/** A length of time in its two largest units, such as `4 min 5 s` or `3 d`. */
export function spanText(ms: number): string {
  const seconds = Math.round(ms / 1000);
  const parts: [number, string][] = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'min'],
    [seconds % 60, 's'],
  ];
  const first = parts.findIndex(([count]) => count > 0);
  if (first < 0) return '0 s';
  const shown = parts.slice(first, first + 2).filter(([count]) => count > 0);
  return shown.map(([count, unit]) => `${count} ${unit}`).join(' ');
}

/** The month `count` months after `month`, both as `YYYY-MM`. */
export function addMonths(month: string, count: number): string {
  const index = 12 * Number(month.slice(0, 4)) + Number(month.slice(5)) - 1 + count;
  return `${Math.floor(index / 12)}-${String((index % 12) + 1).padStart(2, '0')}`;
}

/** The longest study or testnet run: 28 years of 15-minute steps. */
export const MAX_RUN_STEPS = 1_000_000;
