/** For tests: a server whose calls have effects that a test can see, and can hold up. */
import { onTestFinished } from 'vitest';
import type { RpcLimits } from '../limits.ts';
import type { RpcHandlers } from '../schema/methods.ts';
import { callBody, exampleHandlers, startTestServer } from './server.ts';

/** A write that books its number. With `id: undefined` it is a notification. */
export const write = (number: number) => callBody('dev_setClockSkew', { skewMs: number }, number);
/** Reads how many writes are booked. */
export const read = (id = 0) => callBody('chain_getInfo', undefined, id);

export async function startLedger(limits: Partial<RpcLimits> = {}, more: Partial<RpcHandlers> = {}) {
  let gate = Promise.resolve();
  let open = (): void => undefined;
  const ledger = {
    booked: [] as number[],
    reads: 0,
    running: 0,
    mostRunning: 0,
    /** Writes that begin from now on wait for `open`. */
    hold(): void {
      gate = new Promise((resolve) => {
        open = resolve;
      });
    },
    open: () => open(),
  };

  const handlers = exampleHandlers({
    async dev_setClockSkew({ skewMs }) {
      ledger.mostRunning = Math.max(ledger.mostRunning, ++ledger.running);
      await gate;
      // As a write to a disk does, this lets the event loop turn.
      await new Promise(setImmediate);
      ledger.running--;
      return { skewMs: ledger.booked.push(skewMs) } as never;
    },
    chain_getInfo() {
      ledger.reads++;
      return { height: ledger.booked.length } as never;
    },
    ...more,
  });

  const server = await startTestServer({ handlers, limits, checkResults: false });
  onTestFinished(ledger.open);
  return { ...server, ledger, auth: { authorization: `Bearer ${server.token}` } };
}
