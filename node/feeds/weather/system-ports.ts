/** The network, clock and timer of the weather and price clients. */
import { setTimeout as pause } from 'node:timers/promises';
import type { AskPorts } from './retry.ts';

/** Ports of this process; pauses do not keep it alive. */
export function createSystemPorts(accept = 'application/json'): AskPorts {
  return {
    fetch: (url, { signal }) => fetch(url, { signal, headers: { accept } }),
    nowMs: () => Date.now(),
    async sleep(durationMs, signal) {
      // Aborted: the pause is over, and whoever paused looks at the signal.
      await pause(durationMs, undefined, { signal, ref: false }).catch(() => {});
    },
  };
}
