import { expect, it } from 'vitest';
import { familyRange, parseKey } from '../../../platform/storage/layout.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { createChainStore } from './chain-store.ts';

it('keeps every 4,096th state after its snapshot is dropped, until its block is pruned', async () => {
  const store = createChainStore(createMemoryStore(), 0n);
  const id = new Uint8Array(32);
  const snapshots = [4032, 4096, 4160, 8192].map((height) => ({ height, id, state: Uint8Array.of(1) }));
  const commit = { tipId: id, tipHeight: 9000, finalHeight: 9000, snapshotHeight: 8960 };
  const batch = {
    batch: 1,
    blocks: [],
    snapshots: [],
    dropSnapshots: [],
    authored: null,
    forgetAuthored: [],
  };
  async function kept() {
    const { from, to } = familyRange('milestone');
    const keys = [];
    for await (const { key } of store.raw.range(from, to)) keys.push(parseKey(key));
    return keys;
  }

  await store.persist({ ...batch, commit, snapshots });
  await store.persist({ ...batch, commit, dropSnapshots: snapshots });
  expect(await kept()).toMatchObject([{ height: 4096 }, { height: 8192 }]);

  await store.persist({ ...batch, commit: { ...commit, baseHeight: 4160 } });
  await expect.poll(async () => await kept()).toMatchObject([{ height: 8192 }]);
});
