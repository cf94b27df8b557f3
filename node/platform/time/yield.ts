import { setImmediate } from 'node:timers/promises';

/**
 * Lets the event loop deliver Ctrl-C, which awaiting a promise does not, and throws the reason of `signal`. A long
 * computation calls this several times a second.
 */
export async function yieldToSignal(signal: AbortSignal | undefined): Promise<void> {
  await setImmediate();
  signal?.throwIfAborted();
}
