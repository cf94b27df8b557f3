/** The blocks that are being written, for readers that ask for them meanwhile. */
import type { PersistBatch } from '../../../chain/core/events.ts';
import type { RetryControl } from '../../../platform/storage/retrying-store.ts';

type StoredBlock = PersistBatch['blocks'][number];

interface PendingBlocks {
  /** Settles like `written`. */
  track(blocks: readonly StoredBlock[], written: Promise<void>): Promise<void>;
  /** Waits for a block's write. A full disk can hold that up for ever, so it then returns the block itself. */
  awaitWrite(id: Uint8Array): Promise<StoredBlock | undefined>;
}

export function createPendingBlocks(store: Partial<RetryControl>): PendingBlocks {
  const pending = new Map<string, { stored: StoredBlock; written: Promise<void> }>();
  const readers = new Set<() => void>();
  let isListening = false;

  function wakeReaders(): void {
    for (const wake of readers) wake();
    readers.clear();
  }

  function awaitChange(): Promise<void> {
    // A listener tells the store that its node runs. A starting node may write a checkpoint, but has no readers.
    if (!isListening) store.onWaiting?.(wakeReaders);
    isListening = true;

    return new Promise<void>((wake) => readers.add(wake));
  }

  return {
    async track(blocks, written) {
      for (const stored of blocks) pending.set(stored.node.idHex, { stored, written });
      try {
        await written;
      } finally {
        for (const { node } of blocks) {
          if (pending.get(node.idHex)?.written === written) pending.delete(node.idHex);
        }
        wakeReaders();
      }
    },
    async awaitWrite(id) {
      const idHex = id.toHex();
      while (pending.has(idHex) && !store.waiting?.()) await awaitChange();
      return pending.get(idHex)?.stored;
    },
  };
}
