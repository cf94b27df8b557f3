/** The network, clock and timer of the weather and price clients. */
import { setTimeout as pause } from 'node:timers/promises';
import type { RequestPorts } from './retry.ts';

/** The real network and clock. Sleep timers do not keep the process alive. */
export function createSystemPorts(accept = 'application/json'): RequestPorts {
  return {
    async fetch(url, { signal }) {
      const { EnvHttpProxyAgent, fetch } = await import('undici');
      // Each attempt has its own connection. A pool would hand a retry the one that has just gone silent.
      const dispatcher = new EnvHttpProxyAgent({ allowH2: false });
      try {
        return (await fetch(url, { signal, dispatcher, headers: { accept } })) as Response;
      } finally {
        // This waits for the body, which the caller reads.
        void dispatcher.close();
      }
    },
    nowMs: () => Date.now(),
    async sleep(durationMs, signal) {
      // An abort ends the sleep early; the caller checks the signal.
      await pause(durationMs, undefined, { signal, ref: false }).catch(() => {});
    },
  };
}
