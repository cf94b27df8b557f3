import { beforeAll, describe, expect, it, vi } from 'vitest';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import type { Store } from '../../../platform/storage/interface.ts';
import { blockKey, FAMILIES, headerKey, parseKey, receiptsKey } from '../../../platform/storage/layout.ts';
import { folderDamagedError } from '../../../platform/storage/store-errors.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { type RecordedRun, recordRun } from '../../host/testing/crash-world.ts';
import { computePruneLimit } from './archive/window.ts';
import { createPruning } from './pruning.ts';

let life: RecordedRun;
beforeAll(async () => {
  await installHasher();
  life = await recordRun({ blocks: 20, seed: 4n });
});

const BASE = 12;

/** How the header at height 5 is lost. */
const LOSSES: [string, (records: Map<string, Uint8Array>, key: string) => unknown][] = [
  ['missing', (records, key) => records.delete(key)],
  ['damaged', (records, key) => records.get(key)!.fill(0)],
];

describe('pruning', () => {
  it.each(LOSSES)('removes blocks and receipts up to the base, and rewrites a %s header', async (_, lose) => {
    const records = new Map<string, Uint8Array>();
    const store = createMemoryStore(records);
    const ids = await fill(store);
    const headers = await Promise.all(ids.map(({ height, id }) => store.get(headerKey(height, id))));
    const lost = ids.find(({ height }) => height === 5)!;
    lose(records, headerKey(lost.height, lost.id).toHex());

    createPruning(store).prune(BASE);
    await expect.poll(() => store.get(blockKey(lost.height, lost.id))).toBeNull();
    for (const [i, { height, id }] of ids.entries()) {
      expect(await store.get(headerKey(height, id))).toEqual(headers[i]);
      const left = [await store.get(blockKey(height, id)), await store.get(receiptsKey(id))];
      expect(left.map((value) => value !== null)).toEqual([height > BASE, height > BASE]);
    }
  });

  it('compacts the store only after pruning a multiple of the interval', async () => {
    const compact = vi.fn(async (_from: Uint8Array, _to: Uint8Array) => {});
    const store = { ...createMemoryStore(), compact };
    const ids = await fill(store);
    const blockAt = (height: number) => blockKey(height, ids.find((block) => block.height === height)!.id);
    createPruning(store, () => false, BASE).prune(BASE - 1);
    await expect.poll(() => store.get(blockAt(BASE - 1))).toBeNull();
    expect(compact).not.toHaveBeenCalled();

    // After a restart.
    createPruning(store, () => false, BASE).prune(BASE);
    await expect.poll(() => compact.mock.calls.length).toBe(Object.keys(FAMILIES).length);
    expect(compact).toHaveBeenCalledWith(Uint8Array.of(0x10), Uint8Array.of(0x11));
  });

  it('reads the receipts of a batch together, and reports a height only once its blocks are deleted', async () => {
    const store = createMemoryStore();
    const ids = await fill(store);
    const { promise: released, resolve: release } = Promise.withResolvers<void>();
    const get = vi.fn(async (key: Uint8Array) => released.then(() => store.get(key)));
    const pruning = createPruning({ ...store, get }, () => true);
    pruning.prune(BASE);
    const due = ids.filter(({ height }) => height <= BASE);
    await expect.poll(() => get.mock.calls.length).toBe(due.length);
    expect(pruning.prunedHeight()).toBe(0);
    release();
    await expect.poll(pruning.prunedHeight).toBe(BASE);
    for (const { height, id } of due) expect(await store.get(blockKey(height, id))).toBeNull();
  });

  it('deletes a backlog of several batches, past a key that cannot be parsed', async () => {
    const records = new Map<string, Uint8Array>();
    const store = createMemoryStore(records);
    const keys = Array.from({ length: 600 }, (_, i) => blockKey(i + 1, new Uint8Array(32)));
    const ops = [...keys, keys[5]!.slice(0, -1)].map((key) => ({ type: 'put' as const, key, value: key }));
    await store.write(ops, { sync: true });
    const pruning = createPruning(store);
    pruning.prune(599);
    await expect.poll(pruning.prunedHeight).toBe(599);
    expect([...records.keys()]).toEqual([keys[599]!.toHex()]);
  });

  it('deletes no header while its block is stored', () => {
    const commit = { tipHeight: 200_000, finalHeight: 199_000, baseHeight: 110_592 } as never;
    expect(computePruneLimit(commit, 0)).toBeLessThanOrEqual(0);
    expect(computePruneLimit(commit, 64_000)).toBe(64_000 - 1536);
  });

  it('continues past unreadable headers', async () => {
    const store = createMemoryStore();
    const [{ height, id }] = (await fill(store)) as [{ height: number; id: Uint8Array }];
    const unreadable: Store = {
      ...store,
      range(from, to, limit) {
        if (from[0] === headerKey(height, id)[0]) throw folderDamagedError('chain', 'a piece of a table');
        return store.range(from, to, limit);
      },
    };
    createPruning(unreadable).prune(BASE);
    await expect.poll(() => store.get(blockKey(height, id))).toBeNull();
    expect(await store.get(headerKey(height, id))).not.toBeNull();
  });
});

async function fill(store: Store): Promise<{ height: number; id: Uint8Array }[]> {
  for (const batch of life.batches) await store.write(batch, { sync: true });
  const ids = life.batches.flat().flatMap(({ key }) => {
    const parsed = parseKey(key);
    return parsed?.family === 'block' ? [parsed] : [];
  });
  expect(ids.length).toBeGreaterThan(BASE);
  return ids;
}
