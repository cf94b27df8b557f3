/**
 * Bounds the heap that requests take. A parsed body can be thirty times as large as its text, and stays until its
 * last call has ended. So a large body waits as bytes, outside the heap, until there is room for it.
 */
import { setImmediate } from 'node:timers/promises';
import { parseBody } from './body.ts';
import { createSemaphore } from './concurrency.ts';
import { isWrite } from './dispatch.ts';
import type { RpcLimits } from './limits.ts';
import type { Access } from './schema/method.ts';

export interface LargeBodies {
  /** Runs `work`, which decodes the body, once there is room for it. A small body passes those that wait. */
  runInTurn<T>(body: Buffer, access: Access, work: () => Promise<T>): Promise<T>;
}

export function createLargeBodies(limits: RpcLimits): LargeBodies {
  // Writes may wait for a stalled disk, so they have their own room.
  const reads = createSemaphore(limits.maxParsedBytes);
  const writes = createSemaphore(limits.maxParsedBytes);

  const hasWrite = (body: Buffer): boolean => parseBody(body.toString(), limits).entries.some(isWrite);

  async function runLarge<T>(body: Buffer, access: Access, work: () => Promise<T>): Promise<T> {
    const bytes = Math.min(body.length, limits.maxParsedBytes);
    let room = reads;
    await room.acquire(bytes);
    try {
      // Bodies that arrive together would otherwise all be parsed within one turn of the event loop.
      await setImmediate();

      if (access !== 'read' && hasWrite(body)) {
        reads.release(bytes);
        room = writes;
        await room.acquire(bytes);
      }
      return await work();
    } finally {
      room.release(bytes);
    }
  }

  return {
    runInTurn: (body, access, work) =>
      body.length > limits.largeBodyBytes ? runLarge(body, access, work) : work(),
  };
}
