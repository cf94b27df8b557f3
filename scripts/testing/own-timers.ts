/**
 * Ends a test file's timers on the chain clock with the file. The next file may share the worker, and a repeating timer
 * would move to its fake timers, which then never run out.
 */
import { afterAll } from 'vitest';
import { chainClock } from '../../node/platform/time/clock.ts';

const { after } = chainClock;
const pending = new Set<() => void>();

chainClock.after = (delayMs, run) => {
  const cancel = after(delayMs, () => {
    pending.delete(cancel);
    run();
  });
  pending.add(cancel);
  return cancel;
};

afterAll(() => {
  chainClock.after = after;
  for (const cancel of pending) cancel();
});
