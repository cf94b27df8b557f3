/** Whether a running node waits for disk space. */
import { isLackOfSpace } from '../../platform/files/no-space.ts';
import { rejected } from '../rpc/errors.ts';
import type { NodeAccess } from './node-access.ts';

/** Says which database waits for space; null if none does. */
export function describeFullDisk({ store, core, metering }: NodeAccess): string | null {
  const chain = store.waiting();
  if (chain !== null) return chain.message;

  const outbox = core.outbox?.saveFailure();
  if (outbox?.code === 'STORE_NO_SPACE') return outbox.message;

  const readings = metering?.store.failure();
  return readings && isLackOfSpace(readings) ? readings.message : null;
}

/** Throws STORE_NO_SPACE while the node cannot store blocks. */
export function requireDiskSpace({ store }: NodeAccess, consequence: string): void {
  if (store.waiting() === null) return;
  throw rejected({ code: 'STORE_NO_SPACE', message: `this node's disk is full, so ${consequence}` });
}
