/** Opens the database of a full or a light node's chain. */

import type { StoreLog } from '../../../platform/storage/level-open.ts';
import { type LevelStore, openLevelStore } from '../../../platform/storage/level-store.ts';
import {
  createRetryingStore,
  folderHasSpace,
  type RetryingStore,
} from '../../../platform/storage/retrying-store.ts';
import { folderDamagedError } from '../../../platform/storage/store-errors.ts';

const LOSS = {
  contents: "the chain, and a miner's record of the blocks that it signed",
  remedy:
    'peers supply the chain again, and a miner must start with WATTMESH_MINING_ENABLED=false until it is ready, so that it signs no block twice',
};

/** Opens a folder's store. It retries writes on a full disk once the running node listens with `onWaiting`. */
export async function openStore(
  dir: string,
  log: StoreLog,
): Promise<RetryingStore & Pick<LevelStore, 'losses'>> {
  const first = await openLevelStore(dir, { log, loss: LOSS });
  const store = createRetryingStore(first, {
    hasSpace: (bytes) => folderHasSpace(dir, bytes),
    async reopen() {
      const store = await openLevelStore(dir, { log, loss: LOSS, isReopened: true });
      if (store.losses.length === 0) return store;

      await store.close();
      // The core still assumes that the lost records exist; only start-up detects missing ones.
      throw folderDamagedError(dir, 'records were lost at runtime');
    },
  });

  // A node that is still starting could tell nobody why it waits, so its start fails instead.
  let isWatched = false;
  store.onWaiting(() => {
    if (!isWatched) store.giveUp();
  });

  return {
    ...store,
    losses: first.losses,
    onWaiting(listener) {
      const cause = store.waiting();
      if (cause !== null && !isWatched) throw cause;

      isWatched = true;
      store.onWaiting(listener);
    },
  };
}
