/** A database that disappears under a node. Each loss blocks for the second between the watch's two checks. */
import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { checkFolder, watchFolder } from '../files/folder-watch.ts';
import { scratchFile } from '../files/testing/scratch.ts';
import { openLevelStore } from './level-store.ts';

const log = { info() {}, warn() {} };
const loss = { contents: 'the orders', remedy: 'order again' };
const PUT = [{ type: 'put', key: Uint8Array.of(1), value: Uint8Array.of(2) }];

/** The node's folder and the store's are both links. */
async function openWatched() {
  const { dir: scratch } = scratchFile();
  const [real, node, disk] = ['real', 'node', 'disk'].map((name) => join(scratch, name));
  for (const folder of [real, disk]) mkdirSync(folder);
  symlinkSync(real, node, 'junction');
  const dir = join(node, 'outbox');
  symlinkSync(disk, dir, 'junction');

  const onGone = vi.fn();
  onTestFinished(watchFolder(node, onGone));
  const open = async (more) => {
    const store = await openLevelStore(dir, { log, loss, ...more });
    onTestFinished(() => store.close());
    return store;
  };

  const store = await open();
  await store.write(PUT, { sync: true });
  return { node, dir, disk, onGone, open, store };
}

function empty(dir) {
  for (const name of readdirSync(dir)) rmSync(join(dir, name), { recursive: true });
}

function replaceByCopy(disk) {
  renameSync(disk, `${disk}-old`);
  cpSync(`${disk}-old`, disk, { recursive: true });
}

it.each([
  ['deleted', (disk) => rmSync(disk, { recursive: true })],
  ['emptied', empty],
  ['left with empty folders', (disk) => empty(join(disk, 'data'))],
  ['replaced by a copy', replaceByCopy],
])('acknowledges no write once it is %s, and says what was lost', async (_, lose) => {
  const { dir, disk, onGone, store } = await openWatched();
  lose(disk);

  await expect(store.write(PUT, { sync: true })).rejects.toMatchObject({ code: 'FOLDER_GONE' });
  expect(onGone).toHaveBeenCalledOnce();
  expect(onGone.mock.lastCall[0]).toMatchObject({
    message: `stopped because the database ${dir} was deleted, emptied or replaced, with the orders`,
    remedy: expect.stringMatching(/otherwise order again$/),
  });
});

it('notices the loss without a write', async () => {
  const { disk, onGone } = await openWatched();
  empty(disk);
  await expect.poll(() => onGone.mock.calls, { timeout: 30_000 }).toHaveLength(1);
});

it('takes no compaction, salvage or replacement of a closed database for a loss', async () => {
  const { node, disk, open, store } = await openWatched();
  await store.compact(Uint8Array.of(0), Uint8Array.of(255));
  expect(checkFolder(node)).toBeNull();
  await store.close();

  replaceByCopy(disk);
  rmSync(join(disk, 'data/CURRENT'));
  expect(checkFolder(node)).toBeNull();

  expect((await open()).losses).toHaveLength(1);
  expect(checkFolder(node)).toBeNull();
});

it('does not create a database anew that was deleted between a failed write and its reopening', async () => {
  const { disk, open, store } = await openWatched();
  await store.close();
  await (await open({ isReopened: true })).close();

  empty(disk);
  await expect(open({ isReopened: true })).rejects.toMatchObject({ code: 'FOLDER_GONE' });
  expect(existsSync(join(disk, 'data'))).toBe(false);
});
