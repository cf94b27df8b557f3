import { randomBytes } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createRetryingStore } from './retrying-store.ts';
import { openForTest, withRawLevel } from './testing/folder.ts';
import { describeStoreContract } from './testing/store-contract.ts';

describeStoreContract('level', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'wattmesh-store-'));
  let store = await openForTest(dir);
  async function reopen() {
    await store.close();
    store = await openForTest(dir);
    return store;
  }
  return {
    store,
    reopen,
    async damage(key, change) {
      await store.close();
      await withRawLevel(dir, async (db) => {
        const stored = (await db.get(key)) ?? new Uint8Array(0);
        await db.put(key, Uint8Array.from(change(Uint8Array.from(stored))));
      });
      return reopen();
    },
    async dispose() {
      await store.close();
      await rm(dir, { recursive: true, force: true });
    },
  };
});

it('frees the space of deleted records in a compaction, once the disk has room for it', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'wattmesh-store-'));
  onTestFinished(() => rm(dir, { recursive: true, force: true }));
  const reopen = () => openForTest(dir);
  const data = join(dir, 'data');
  const diskBytes = () => readdirSync(data).reduce((sum, name) => sum + statSync(join(data, name)).size, 0);
  const records = Array.from({ length: 100 }, (_, i) => ({
    type: 'put' as const,
    key: Uint8Array.of(1, i),
    value: Uint8Array.from(randomBytes(10_000)),
  }));
  const first = await reopen();
  await first.write(records, { sync: true });
  await first.close();
  // Opening moves the records from the log into a table, as time does for old blocks.
  let hasSpace = false;
  const timers: (() => void)[] = [];
  const after = (_delayMs: number, action: () => void) => {
    timers.push(action);
    return () => {};
  };
  const store = createRetryingStore(await reopen(), { reopen, after, hasSpace: async () => hasSpace });
  await store.write(
    records.slice(1).map(({ key }) => ({ type: 'del', key })),
    { sync: true },
  );
  await store.compact!(Uint8Array.of(1), Uint8Array.of(2));
  expect(diskBytes()).toBeGreaterThan(1_000_000);
  expect(store.skippedCompaction!()).toEqual({ reason: 'no-space' });

  hasSpace = true;
  timers.pop()!();
  await expect.poll(store.skippedCompaction!).toBeNull();
  expect(timers).toEqual([]);
  expect(diskBytes()).toBeLessThan(100_000);
  expect(await store.get(records[0]!.key)).toEqual(records[0]!.value);
  await store.close();
  await expect(store.compact!(Uint8Array.of(1), Uint8Array.of(2))).rejects.toMatchObject({
    code: 'STORE_CLOSED',
  });
});
