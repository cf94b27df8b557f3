/** What the commands with `--follow` share. */
import { once } from 'node:events';
import type { RpcClient } from '../daemon/rpc/client.ts';
import { withInterrupt } from './interrupt.ts';
import { printNote } from './output.ts';

/** Returns a function that says when the node is lost, and when it is back. */
export function createOutageNotes(): (isAnswering: boolean, detail?: string) => void {
  let wasAnswering = true;

  return (isAnswering, detail = '') => {
    if (isAnswering === wasAnswering) return;
    wasAnswering = isAnswering;
    printNote(isAnswering ? `the node answers again${detail}` : 'the node does not answer; waiting for it');
  };
}

/** Runs `follow` until the command is interrupted, and then closes the client. */
export function followUntilInterrupt(
  client: RpcClient,
  follow: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  return withInterrupt(async (signal) => {
    try {
      // A paused node may hold a call open, which must not delay the end.
      await Promise.race([once(signal, 'abort'), follow(signal)]);
    } finally {
      client.close();
    }
  });
}
