import { mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { encodeCommit } from '../../../../platform/storage/commit.ts';
import { authoredKey, headerKey, keptStepKey, tipKey } from '../../../../platform/storage/layout.ts';
import { openLevelStore } from '../../../../platform/storage/level-store.ts';
import { createMemoryStore } from '../../../../platform/storage/testing/memory-store.ts';
import { contradicts, emptyDatabase, finishReplacement, prepareReplacement } from './replace.ts';

const log = { info() {}, warn() {} };
const id = (byte) => new Uint8Array(32).fill(byte);
const put = (store, key, value = Uint8Array.of(1)) =>
  store.write([{ type: 'put', key, value }], { sync: true });

let root: string;
let dir: string;

async function inStore(path, work) {
  const store = await openLevelStore(path, { log });
  return work(store).finally(() => store.close());
}

const has = (path, ...keys) =>
  inStore(path, (store) => Promise.all(keys.map(async (key) => (await store.get(key)) !== null)));

const prepare = (isComplete) =>
  prepareReplacement(dir, log, async (store) => {
    await put(store, headerKey(640, id(6)));
    return isComplete;
  });

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'wattmesh-replace-'));
  dir = join(root, 'chain');
  const commit = { sequence: 1n, tipId: id(1), tipHeight: 15, finalHeight: 3, snapshotHeight: 0 };
  await inStore(dir, async (store) => {
    await put(store, tipKey(), encodeCommit(commit));
    await put(store, keptStepKey('statement', 1, 0));
  });
});
afterEach(() => rmSync(root, { recursive: true }));

it('keeps the old database, and takes over a guard that was written after the download', async () => {
  await prepare(true);
  await inStore(dir, (store) => put(store, authoredKey(id(1))));
  await finishReplacement(dir, log);

  const keys = [authoredKey(id(1)), headerKey(640, id(6)), keptStepKey('statement', 1, 0)];
  expect(readdirSync(root).sort()).toEqual(['chain', 'chain.until-15']);
  expect(await has(dir, ...keys)).toEqual([true, true, false]);
  expect(await has(`${dir}.until-15`, ...keys)).toEqual([true, false, true]);
});

it('empties a database for a resync, except for its guards, and keeps the old one', async () => {
  await inStore(dir, (store) => put(store, authoredKey(id(1))));

  expect((await emptyDatabase(dir, log)).aside).toMatch(/chain\.until-15$/);
  expect(readdirSync(root).sort()).toEqual(['chain', 'chain.until-15']);
  expect(await has(dir, authoredKey(id(1)), tipKey())).toEqual([true, false]);
  expect(await has(`${dir}.until-15`, authoredKey(id(1)), tipKey())).toEqual([true, true]);
});

it('empties a database although an interrupted replacement holds a chain', async () => {
  const commit = { sequence: 1n, tipId: id(6), tipHeight: 640, finalHeight: 640, snapshotHeight: 640 };
  await inStore(`${dir}.next`, (store) => put(store, tipKey(), encodeCommit(commit)));
  await inStore(`${dir}.next`, (store) => put(store, authoredKey(id(2))));
  await inStore(dir, (store) => put(store, authoredKey(id(1))));
  await emptyDatabase(dir, log);

  expect(await has(dir, authoredKey(id(1)), authoredKey(id(2)), tipKey())).toEqual([true, true, false]);
  expect(readdirSync(root).sort()).toEqual(['chain', 'chain.until-15', 'chain.until-640']);
});

it('leaves the folder as it was after an incomplete download', async () => {
  await prepare(false);
  await finishReplacement(dir, log);

  expect(readdirSync(root)).toEqual(['chain']);
  expect(await has(dir, tipKey())).toEqual([true]);
});

it('finishes after a crash between the two renames', async () => {
  await prepare(true);
  renameSync(dir, `${dir}.until-15`);
  await finishReplacement(dir, log);

  expect(await has(dir, headerKey(640, id(6)))).toEqual([true]);
});

it('finds a contradiction only in another header at the same height', async () => {
  const store = createMemoryStore();
  await put(store, headerKey(15, id(1)));

  const blocks = [
    { height: 15, id: id(1) },
    { height: 15, id: id(2) },
    { height: 14, id: id(2) },
  ];
  expect(await Promise.all(blocks.map((block) => contradicts(store, block)))).toEqual([false, true, false]);
});
