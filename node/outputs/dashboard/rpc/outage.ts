/** Whether the node still answers. The WebSocket cannot tell: a paused node keeps it open, and a proxy may lack it. */

import { createListeners } from '../listeners.ts';

let answeredMs: number | null = null;
let outage: { readonly answeredMs: number } | null = null;
const listeners = createListeners();

function setOutage(next: typeof outage): void {
  if ((next === null) === (outage === null)) return;

  outage = next;
  listeners.notify();
}

export function noteAnswer(): void {
  answeredMs = Date.now();
  setOutage(null);
}

/** One slow request is no outage while others are answered. */
export function noteFailure(sentMs: number): void {
  if (answeredMs !== null && answeredMs <= sentMs) setOutage({ answeredMs });
}

/** Null while the node answers, and before its first answer. Otherwise it has the browser's time of the last one. */
export function readOutage(): typeof outage {
  return outage;
}

/** Returns a function that unsubscribes. */
export const onOutage = listeners.subscribe;
