import type { mineBlock } from '../../../chain/consensus/testing/helpers.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { type ChainStore, createChainStore } from '../../store/chain/chain-store.ts';

/** An indexed in-memory store holding a mined chain. */
export function storeOf(mined: Iterable<ReturnType<typeof mineBlock>>): ChainStore {
  const store = createChainStore(createMemoryStore(), 0n);
  store.index.enable();
  addBlocks(store, mined);
  return store;
}

export function addBlocks(store: ChainStore, mined: Iterable<ReturnType<typeof mineBlock>>): void {
  const blocks = [...mined].map(({ node, block, execution }) => ({
    node,
    block,
    receipts: execution.receipts,
  }));
  const { id, height } = blocks.at(-1)!.node;
  // Reads wait for this write.
  void store.persist({
    batch: 0,
    blocks,
    snapshots: [],
    dropSnapshots: [],
    commit: { tipId: id, tipHeight: height, finalHeight: 0, snapshotHeight: 0 },
    authored: null,
    forgetAuthored: [],
  });
}
