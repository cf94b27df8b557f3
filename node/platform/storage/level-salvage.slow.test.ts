import { readdir, rm, truncate, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { equalBytes } from '../util/bytes.ts';
import { blockKey, tipKey } from './layout.ts';
import { openForTest, withFolder, withRawLevel } from './testing/folder.ts';
import {
  flipMiddleBit,
  LOG,
  METADATA_DAMAGE,
  newestFile,
  repairInPlace,
  TABLE,
} from './testing/level-damage.ts';
import { buildStoreChild, startStoreChild } from './testing/store-child.ts';

const BLOCKS = 200;
const key = (height: number) => blockKey(height, new Uint8Array(32).fill(height));
const value = (height: number) => new Uint8Array(5000).fill(height);

/** Writes 100 blocks to the log; opening moves the earlier ones to a table. */
async function writeHundred(dir: string, first: number): Promise<void> {
  const store = await openForTest(dir);
  for (let height = first; height < first + 100; height++) {
    await store.write([{ type: 'put', key: key(height), value: value(height) }], { sync: false });
  }
  await store.close();
}

/** Half of the blocks are in a table, and half in the log. */
const withStore = (body: (dir: string, data: string) => Promise<void>) =>
  withFolder(async (dir) => {
    await writeHundred(dir, 0);
    await writeHundred(dir, 100);
    await body(dir, join(dir, 'data'));
  });

/** The first start, and two restarts that must report no loss, keep every block and keep what was written since. */
async function expectStarts(dir: string, expected: { blocks: number; losses: number }): Promise<void> {
  for (let start = 0; start < 3; start++) {
    const store = await openForTest(dir);
    let blocks = 0;
    for (let height = 0; height < BLOCKS; height++) {
      const found = await store.get(key(height));
      if (found !== null && equalBytes(found, value(height))) blocks++;
    }
    expect(await store.get(tipKey())).toEqual(start === 0 ? null : Uint8Array.of(start - 1));
    await store.write([{ type: 'put', key: tipKey(), value: Uint8Array.of(start) }], { sync: true });
    await store.close();
    expect({ blocks, losses: store.losses.length }).toEqual(
      start === 0 ? expected : { ...expected, losses: 0 },
    );
  }
  expect((await readdir(dir)).sort()).toEqual(['data', 'lock']);
}

describe('salvage', () => {
  it.each(Object.entries(METADATA_DAMAGE))('keeps every record when %s', (_, damage) =>
    withStore(async (dir, data) => {
      await damage(data);
      await expectStarts(dir, { blocks: BLOCKS, losses: 1 });
    }),
  );

  it('keeps a table whose entry was cut off an otherwise valid manifest', () =>
    withStore(async (dir, data) => {
      await withRawLevel(dir, async (db) => {
        const stored = (await db.get(key(0)))!;
        await db.del(key(0));
        const { compactRange } = db as unknown as {
          compactRange(from: Uint8Array, to: Uint8Array): Promise<void>;
        };
        // Compacting an empty range only moves the log to a new table.
        const flush = () => compactRange.call(db, Uint8Array.of(0xfd), Uint8Array.of(0xfe));
        await flush();
        await db.put(key(0), stored);
        await flush();
      });
      await METADATA_DAMAGE['the manifest is truncated']!(data);
      await expectStarts(dir, { blocks: BLOCKS, losses: 1 });
    }));

  it.each([
    ['a missing table', TABLE, rm],
    ['an empty table', TABLE, truncate],
    ['a missing log', LOG, rm],
  ] as const)('reports %s and keeps the rest', (_, pattern, damage) =>
    withStore(async (dir, data) => {
      await damage(await newestFile(data, pattern));
      await expectStarts(dir, { blocks: 100, losses: 1 });
    }),
  );

  it('loses one block when a table is damaged as well', () =>
    withStore(async (dir, data) => {
      await flipMiddleBit(await newestFile(data, TABLE));
      await rm(join(data, 'CURRENT'));
      await expectStarts(dir, { blocks: BLOCKS - 1, losses: 1 });
    }));

  it('fails on a full disk, and keeps every record for the next start', () =>
    withStore((dir, data) =>
      withFolder(async (programDir) => {
        await rm(join(data, 'CURRENT'));
        const child = startStoreChild(await buildStoreChild(programDir, `await print('ready');`), dir, 8);
        const outcome = await child.line();
        await child.kill();
        expect(outcome).toBe('failed STORE_NO_SPACE');
        await expectStarts(dir, { blocks: BLOCKS, losses: 1 });
      }),
    ));
});

describe('the unfinished tables of a killed compaction', () => {
  it.each([0, 100, 4096])('are harmless when the next one reuses their names (%i bytes)', (size) =>
    withFolder(async (dir) => {
      // The fourth table on level 0, which the last opening writes, starts a compaction.
      for (let table = 0; table < 4; table++) {
        await withRawLevel(dir, async (db) => {
          for (let i = 0; i < 100; i++) await db.put(Uint8Array.of(1, i, table), new Uint8Array(30_000));
        });
      }
      const data = join(dir, 'data');
      const last = Number.parseInt(basename(await newestFile(data, LOG)), 10);
      for (let number = last + 1; number < last + 10; number++) {
        await writeFile(join(data, `${String(number).padStart(6, '0')}.ldb`), new Uint8Array(size));
      }
      const store = await openForTest(dir);
      await store.close();
      expect(store.losses).toEqual([]);
    }),
  );
});

describe('compressed tables of an earlier salvage', () => {
  it('open intact', () =>
    withStore(async (dir, data) => {
      await repairInPlace(data);
      await expectStarts(dir, { blocks: BLOCKS, losses: 0 });
    }));

  it('survive another salvage', () =>
    withStore(async (dir, data) => {
      await repairInPlace(data);
      await rm(join(data, 'CURRENT'));
      await expectStarts(dir, { blocks: BLOCKS, losses: 1 });
    }));

  it('lose only the block with a flipped bit, and report it', () =>
    withStore(async (dir, data) => {
      await repairInPlace(data);
      await flipMiddleBit(await newestFile(data, TABLE));
      await expectStarts(dir, { blocks: BLOCKS - 1, losses: 1 });
    }));
});
