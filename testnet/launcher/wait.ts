/** The one wait in real time: it asks again until a condition holds. A node's own waits follow `chainClock` instead. */
import { setTimeout as delay } from 'node:timers/promises';
import { raceSignal } from '../checks/patient-call.ts';

const POLL_MS = 250;

export interface Finding {
  /** What is still missing, to follow "waiting for"; null: the condition holds. */
  awaited: string | null;
}

/** Asks once. An error ends the wait. */
export type Condition<F extends Finding = Finding> = () => Promise<F>;

export interface Wait<F> {
  signal?: AbortSignal | undefined;
  /** Real ms between two polls. */
  pollMs?: number;
  /** Replaces the sleep between two polls. */
  pause?: (() => Promise<void>) | undefined;
  /** Real ms after which a poll is the last; default: no limit. */
  limitMs?: number;
  /** Called after each poll in which the condition does not hold; true ends the wait. */
  givesUp?(finding: F): Promise<boolean> | boolean;
}

/**
 * Asks at least once, and returns the last finding, which says what was missing if the wait gave up. Rejects with the
 * reason of an interruption.
 */
export async function waitUntil<F extends Finding>(
  condition: () => Promise<F> | F,
  wait: Wait<NoInfer<F>>,
): Promise<F> {
  const {
    signal = new AbortController().signal,
    pollMs = POLL_MS,
    limitMs = Infinity,
    pause,
    givesUp,
  } = wait;
  const endMs = performance.now() + limitMs;

  for (;;) {
    signal.throwIfAborted();
    const finding = await raceSignal(Promise.resolve(condition()), signal);
    if (finding.awaited === null || (await givesUp?.(finding)) || performance.now() >= endMs) return finding;

    await raceSignal(pause?.() ?? delay(pollMs, undefined, { signal }), signal);
  }
}
