/** Makes pipelined HTTP requests take turns. The parser would otherwise start all that it has read at once. */
import type { Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';

/** Over all connections; each holds its headers and the start of its body. */
const MAX_WAITING = 4096;

export interface Turns {
  /**
   * Resolves one turn of the event loop after the connection's previous request has started. Null if too many are
   * waiting.
   */
  take(connection: Socket): Promise<void> | null;
}

export function createTurns(): Turns {
  const lastTurns = new WeakMap<Socket, Promise<void>>();
  let waiting = 0;

  return {
    take(connection) {
      if (waiting >= MAX_WAITING) return null;

      waiting++;
      const previous = lastTurns.get(connection) ?? Promise.resolve();
      const turn = previous.then(async () => {
        if (!connection.destroyed) await setImmediate();
        waiting--;
      });
      lastTurns.set(connection, turn);
      return turn;
    },
  };
}
