/** Measures how long the stores' writes have been waiting for the disk. */
import type { WriteProgress } from '../../platform/storage/write-progress.ts';
import type { PendingWrites, StoreName } from '../access/node-access.ts';

export interface WriteWatch {
  /** Lists the stores that have pending writes. */
  list(): PendingWrites[];
  stop(): void;
}

/**
 * Samples each store's counters once a second; a store that this node lacks gives undefined. Time is counted in ticks
 * of the timer, because clocks also run while a laptop sleeps or the process is paused, and the chain's can be paced.
 */
export function watchWrites(stores: Record<StoreName, () => WriteProgress | undefined>): WriteWatch {
  const names = Object.keys(stores) as StoreName[];
  const waits = new Map<StoreName, { finished: number; seconds: number }>();

  function sample(store: StoreName): void {
    const { pending = 0, finished = 0 } = stores[store]() ?? {};
    const wait = waits.get(store);

    if (pending === 0) waits.delete(store);
    else waits.set(store, { finished, seconds: wait?.finished === finished ? wait.seconds + 1 : 0 });
  }

  function read(store: StoreName): PendingWrites {
    const { pending = 0, finished = 0 } = stores[store]() ?? {};
    const wait = waits.get(store);
    return { store, count: pending, waitedSeconds: wait?.finished === finished ? wait.seconds : 0 };
  }

  const timer = setInterval(() => names.forEach(sample), 1000).unref();

  return {
    list: () => names.map(read).filter(({ count }) => count > 0),
    stop: () => clearInterval(timer),
  };
}
