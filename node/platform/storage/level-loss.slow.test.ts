/** A database that disappears under a node. Each loss blocks for the second between the watch's two checks. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { Level } from 'level';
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

const findFile = (disk, pattern) =>
  join(
    disk,
    'data',
    readdirSync(join(disk, 'data')).find((name) => pattern.test(name)),
  );
const findLog = (disk) => findFile(disk, /\.log$/);

function replaceLog(disk) {
  cpSync(findLog(disk), join(disk, 'copy'));
  renameSync(join(disk, 'copy'), findLog(disk));
}

function imitateRotation(disk) {
  renameSync(findLog(disk), join(disk, 'data/000900.log'));
}

it.each([
  ['without its log', (disk) => rmSync(findLog(disk))],
  ['left with a copy of its log', replaceLog],
  ['left with a shortened log', (disk) => truncateSync(findLog(disk), 10)],
  ['left with a log of a higher number', imitateRotation],
  ['without its manifest', (disk) => rmSync(findFile(disk, /^MANIFEST/))],
  ['pointed at another manifest', (disk) => writeFileSync(join(disk, 'data/CURRENT'), 'MANIFEST-000777\n')],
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

it('notices an earlier copy that is written over it after a rotation, and leaves the live log alone', async () => {
  const { disk, store } = await openWatched();
  const manifest = findFile(disk, /^MANIFEST/);
  const earlier = readFileSync(manifest);
  await store.compact(Uint8Array.of(0), Uint8Array.of(255));
  await store.write(PUT, { sync: true });

  writeFileSync(manifest, earlier);
  await expect(store.write(PUT, { sync: false })).rejects.toMatchObject({ code: 'FOLDER_GONE' });
});

it.each([
  ['deleted', (log) => rmSync(log)],
  ['emptied', (log) => truncateSync(log, 0)],
])('acknowledges no write whose log is %s after the check before it', async (_, lose) => {
  const { disk, store } = await openWatched();
  const log = findLog(disk);
  const batch = Level.prototype.batch;
  const spy = vi.spyOn(Level.prototype, 'batch').mockImplementation(function (...args) {
    lose(log);
    return batch.apply(this, args);
  });
  onTestFinished(() => spy.mockRestore());

  await expect(store.write(PUT, { sync: true })).rejects.toMatchObject({ code: 'FOLDER_GONE' });
});

it('follows the log through its rotations, and then notices the loss of the newest', async () => {
  const { disk, onGone, store } = await openWatched();
  const logs = new Set();
  for (let index = 0; index < 120; index += 1) {
    await store.write([{ type: 'put', key: Uint8Array.of(index), value: new Uint8Array(300_000) }], {
      sync: false,
    });
    if (index % 50 === 0) await store.compact(Uint8Array.of(0), Uint8Array.of(255));
    logs.add(findLog(disk));
  }
  await store.compact(Uint8Array.of(0), Uint8Array.of(255));
  expect(logs.size).toBeGreaterThan(6);
  expect(onGone).not.toHaveBeenCalled();

  rmSync(findLog(disk));
  await expect(store.write(PUT, { sync: true })).rejects.toMatchObject({ code: 'FOLDER_GONE' });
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
