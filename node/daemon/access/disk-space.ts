/** Whether a running node waits for disk space. */
import { isLackOfSpace } from '../../platform/files/no-space.ts';
import { rejected } from '../rpc/errors.ts';
import type { NodeAccess } from './node-access.ts';

/** Says what lacks space; null if nothing does. */
export function describeFullDisk({ store, core, metering, isDiskFull }: NodeAccess): string | null {
  const chain = store.waiting();
  if (chain !== null) return chain.message;

  const outbox = core.outbox?.saveFailure();
  if (outbox?.code === 'STORE_NO_SPACE') return outbox.message;

  const readings = metering?.store.failure();
  if (readings && isLackOfSpace(readings)) return readings.message;

  // An idle node has no failed write to learn it from.
  return isDiskFull?.() ? "the data folder's disk has no space left" : null;
}

/** Throws STORE_NO_SPACE while the node cannot store blocks. */
export function requireDiskSpace({ store, isDiskFull }: NodeAccess, consequence: string): void {
  if (store.waiting() === null && !isDiskFull?.()) return;
  throw rejected({ code: 'STORE_NO_SPACE', message: `this node's disk is full, so ${consequence}` });
}
