/** Reads a length of time from the command line. */
import { usageError } from './usage-error.ts';

const UNITS_MS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** `500ms`, `2s`, `15m`, `24h`, `7d`, or seconds; a whole number of ms from 1. Throws USAGE. */
export function durationMs(option: string, text: string): number {
  const match = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)?$/.exec(text);
  const ms = match === null ? Number.NaN : Number(match[1]) * UNITS_MS[match[2] ?? 's']!;
  if (Number.isSafeInteger(ms) && ms >= 1) return ms;
  throw usageError(
    `invalid --${option} ${text}: expected a duration`,
    `use, for example, --${option} 2s, 15m or 24h`,
  );
}
