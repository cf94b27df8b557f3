/** Whether a running node's disk has stopped finishing writes. */
import { describeFullDisk } from './disk-space.ts';
import type { NodeAccess, StoreName } from './node-access.ts';

/** A store that has a pending write, and has finished nothing for this long, is stalled. */
const STALLED_SECONDS = 30;

export interface DiskStall {
  readonly stores: readonly StoreName[];
  readonly message: string;
}

/** Returns null if no store is stalled. A full disk is reported as that instead. */
export function findDiskStall(access: NodeAccess): DiskStall | null {
  const pending = access.listPendingWrites?.() ?? [];
  const stalled = pending.filter(({ waitedSeconds }) => waitedSeconds >= STALLED_SECONDS);
  if (stalled.length === 0 || describeFullDisk(access) !== null) return null;

  const waits = stalled.map(({ store, waitedSeconds }) => `of the ${store} for ${waitedSeconds} s`);
  return {
    stores: stalled.map(({ store }) => store),
    message: `the disk has finished no write ${waits.join(', nor ')}`,
  };
}
