/** The tests' one loop that waits for a condition. */
import { setTimeout as delay } from 'node:timers/promises';

interface UntilOptions {
  timeoutMs?: number;
  /** A fixed pause between checks, for a condition that takes samples or causes traffic. */
  pauseMs?: number;
}

const LONGEST_PAUSE_MS = { cheapCheck: 100, costlyCheck: 2000 };

/** Grows with the wait, and with the cost of a check: one that starts a command would otherwise keep a core busy. */
function choosePauseMs(waitedMs: number, checkMs: number): number {
  return Math.max(
    Math.min(waitedMs / 10, LONGEST_PAUSE_MS.cheapCheck),
    Math.min(2 * checkMs, LONGEST_PAUSE_MS.costlyCheck),
  );
}

/** Waits until the condition holds; `what` names it in the timeout's error. An error in the condition ends the wait. */
export async function until(
  what: string,
  holds: () => Promise<boolean> | boolean,
  { timeoutMs = 120_000, pauseMs }: UntilOptions = {},
): Promise<void> {
  const startMs = performance.now();

  for (;;) {
    const checkStartMs = performance.now();
    if (await holds()) return;

    const nowMs = performance.now();
    if (nowMs - startMs > timeoutMs) throw new Error(`never: ${what}, in ${timeoutMs / 1000} s`);
    await delay(pauseMs ?? choosePauseMs(nowMs - startMs, nowMs - checkStartMs));
  }
}
