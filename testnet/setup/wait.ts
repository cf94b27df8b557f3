/** The one wait in real time: it asks again until a condition holds. A node's own waits follow `chainClock` instead. */

import { setMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';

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
  pause?: ((finding: F) => Promise<void>) | undefined;
  /** Real ms after which a poll is the last; default: no limit. */
  limitMs?: number;
  /** Called after each poll in which the condition does not hold; true ends the wait. */
  givesUp?(finding: F): Promise<boolean> | boolean;
}

/** Waits for `work`, but rejects as soon as the signal aborts, and leaves `work` to end by itself. */
export function raceSignal<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    if (signal.aborted) abort();

    // Many calls wait on one signal.
    setMaxListeners(0, signal);
    signal.addEventListener('abort', abort);
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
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

    await raceSignal(pause?.(finding) ?? delay(pollMs, undefined, { signal }), signal);
  }
}
