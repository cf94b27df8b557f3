/** The timestamp that a miner gives its block. This is the miner's policy; validity does not depend on it. */
import { readingWindow, stepAt } from '../market/windows.ts';
import type { Genesis } from '../protocol/types.ts';

/** A reading window that closed longer ago than this many steps belongs to an outage. */
const MAX_LATE_STEPS = 2;

/**
 * Returns the current time, or `earliestMs` if that is later. A block that would skip a whole reading window is dated at
 * that window's last millisecond instead: each timestamp is the market clock of one later block, which can then hold the
 * step's readings.
 */
export function chooseTimestampMs(
  genesis: Genesis,
  { parentMs, earliestMs, nowMs }: { parentMs: number; earliestMs: number; nowMs: number },
): number {
  const { untilMs } = readingWindow(genesis, Math.max(0, stepAt(genesis, parentMs)));
  const skipsWindow = nowMs >= untilMs && nowMs < untilMs + MAX_LATE_STEPS * genesis.params.stepMs;

  return skipsWindow && earliestMs < untilMs ? untilMs - 1 : Math.max(earliestMs, nowMs);
}
