/** The network, clock and timer of the weather and price clients. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Dispatcher } from 'undici';
import { findProxy } from './proxy.ts';
import type { RequestPorts } from './retry.ts';

/** Each attempt has its own connection. A pool would hand a retry the one that has just gone silent. */
async function createDispatcher(url: string): Promise<Dispatcher> {
  const { Agent, ProxyAgent } = await import('undici');
  const proxy = findProxy(url);
  if (proxy === null) return new Agent({ allowH2: false });

  try {
    return new ProxyAgent({ uri: proxy.url, allowH2: false });
  } catch {
    // That error holds the address, with its password.
    throw new Error(
      'its value is invalid; write http://HOST:PORT, and percent-encode a user name or password',
    );
  }
}

/** The real network and clock. Sleep timers do not keep the process alive. */
export function createSystemPorts(accept = 'application/json'): RequestPorts {
  return {
    async fetch(url, { signal }) {
      const { fetch } = await import('undici');
      const dispatcher = await createDispatcher(url);
      try {
        return (await fetch(url, {
          signal,
          dispatcher,
          headers: { accept },
          redirect: 'manual',
        })) as Response;
      } finally {
        // This waits for the body, which the caller reads.
        void dispatcher.close();
      }
    },
    nameProxy: (url) => findProxy(url)?.variable,
    nowMs: () => Date.now(),
    async sleep(durationMs, signal) {
      // An abort ends the sleep early; the caller checks the signal.
      await pause(durationMs, undefined, { signal, ref: false }).catch(() => {});
    },
  };
}
