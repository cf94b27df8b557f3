import { chainClock } from '../time/clock.ts';

/** Converts a delay from chain time to real time. It at most doubles, so that messages move while the clock stands. */
export function toRealDelayMs(chainMs: number): number {
  return chainMs / Math.max(0.5, chainClock.pace()?.rate ?? 1);
}
