/** Keeps what a test file leaves in shared modules from the next file in its worker. */
import { afterAll } from 'vitest';
import { recordSelection } from '../../node/cli/selection.ts';
import { chainClock } from '../../node/platform/time/clock.ts';
import { noteManualClock } from '../../node/platform/time/waiting.ts';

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

afterAll(async () => {
  // A repeating timer would move to the next file's fake timers, which then never run out.
  chainClock.after = after;
  for (const cancel of pending) cancel();

  // Printed commands and remedies would follow this file's last command and node.
  await recordSelection([]);
  noteManualClock(false);
});
