/** The network, clock and timer of the weather and price clients. */
import { setTimeout as pause } from 'node:timers/promises';
import type { RequestPorts } from './retry.ts';

/** The real network and clock. Sleep timers do not keep the process alive. */
export function createSystemPorts(accept = 'application/json'): RequestPorts {
  return {
    fetch: (url, { signal }) => fetch(url, { signal, headers: { accept } }),
    nowMs: () => Date.now(),
    async sleep(durationMs, signal) {
      // An abort ends the sleep early; the caller checks the signal.
      await pause(durationMs, undefined, { signal, ref: false }).catch(() => {});
    },
  };
}
