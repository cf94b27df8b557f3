import { expect, it, onTestFinished, vi } from 'vitest';
import type { PersistBatch } from '../../../chain/core/events.ts';
import type { StoreLog } from '../../../platform/storage/level-open.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { openStore } from './open-store.ts';
import { createPendingBlocks } from './pending-blocks.ts';

const NO_SPACE = new WattmeshError({ code: 'STORE_NO_SPACE', message: 'full', remedy: 'free space' });
const BLOCK = { node: { idHex: '01' } } as PersistBatch['blocks'][number];

vi.mock('../../../platform/storage/level-store.ts', () => ({
  openLevelStore: async () => ({ losses: [], write: () => Promise.reject(NO_SPACE), close: async () => {} }),
}));

async function openOnFullDisk() {
  const store = await openStore('no-such-folder', {} as StoreLog);
  onTestFinished(() => store.close());

  const pending = createPendingBlocks(store);
  return { store, pending, persist: () => pending.track([BLOCK], store.write([], { sync: true })) };
}

it('fails a starting node whose checkpoint does not fit on the disk', async () => {
  const { persist } = await openOnFullDisk();

  await expect(persist()).rejects.toBe(NO_SPACE);
});

it("gives a running node's reader the block that waits for space", async () => {
  const { store, pending, persist } = await openOnFullDisk();
  store.onWaiting(() => {});

  const written = persist();
  expect(await pending.awaitWrite(Uint8Array.of(1))).toBe(BLOCK);

  store.giveUp();
  await expect(written).rejects.toBe(NO_SPACE);
});
