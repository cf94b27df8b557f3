/** A rotation of the log that coincides with another fault. The wait between the watch's two checks is skipped. */
import { openSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Level } from 'level';
import { expect, it, onTestFinished, vi } from 'vitest';
import { checkFolder, watchFolder } from '../files/folder-watch.ts';
import { scratchFile } from '../files/testing/scratch.ts';
import { IS_WINDOWS } from '../util/testing/platform.ts';
import { openLevelStore } from './level-store.ts';

vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal();
  return { ...fs, openSync: vi.fn(fs.openSync), readdirSync: vi.fn(fs.readdirSync) };
});

async function openWatched() {
  const { dir: node } = scratchFile();
  const dir = join(node, 'outbox');
  const unwatch = watchFolder(node, () => {});
  const wait = vi.spyOn(Atomics, 'wait').mockReturnValue('timed-out');
  const loss = { contents: 'the orders', remedy: 'order again' };
  const store = await openLevelStore(dir, { log: { info() {}, warn() {} }, loss });
  onTestFinished(async () => {
    await store.close();
    unwatch();
    wait.mockRestore();
  });

  const put = (bytes = 1) =>
    store.write([{ type: 'put', key: Uint8Array.of(1), value: new Uint8Array(bytes) }], { sync: false });
  const rotate = () => store.compact(Uint8Array.of(0), Uint8Array.of(255));
  await put();
  await rotate();
  return { node, dir, unwatch, wait, put, rotate };
}

function failOnce(call) {
  call.mockImplementationOnce(() => {
    throw Object.assign(new Error('too many open files'), { code: 'EMFILE' });
  });
}

function deleteLogs(dir) {
  for (const name of readdirSync(join(dir, 'data')))
    if (name.endsWith('.log')) rmSync(join(dir, 'data', name));
}

it('follows the rotations after a log that it could not open', async () => {
  const { node, put, rotate } = await openWatched();
  failOnce(openSync);
  await rotate();

  await put();
  await rotate();
  await put();
  expect(checkFolder(node)).toBeNull();
});

it('takes a rotation that it could not look for as no loss', async () => {
  const { node, put, rotate } = await openWatched();
  failOnce(readdirSync);
  await expect(rotate()).rejects.toThrow('too many open files');

  expect(checkFolder(node)).toBeNull();
  await put();
});

it('lets a database write after the watch has ended', async () => {
  const { unwatch, put } = await openWatched();
  unwatch();
  await expect(put()).resolves.toBeUndefined();
});

it.skipIf(IS_WINDOWS)(
  'waits for a folder that is renamed for a moment during a rotation (not on Windows)',
  async () => {
    const { node, dir, wait, put } = await openWatched();
    // It fills LevelDB's buffer of 4 MiB, so the next write starts a new log.
    await put(5_000_000);

    const { batch } = Level.prototype;
    const spy = vi.spyOn(Level.prototype, 'batch').mockImplementationOnce(async function (...args) {
      await batch.apply(this, args);
      renameSync(dir, `${dir}-away`);
    });
    onTestFinished(() => spy.mockRestore());
    wait.mockImplementationOnce(() => renameSync(`${dir}-away`, dir));

    await put();
    expect(wait).toHaveBeenCalledOnce();
    expect(checkFolder(node)).toBeNull();
  },
);

it.skipIf(IS_WINDOWS)(
  'acknowledges no write into a deleted log after a rotation (not on Windows)',
  async () => {
    const { dir, put } = await openWatched();
    deleteLogs(dir);
    await expect(put()).rejects.toMatchObject({ code: 'FOLDER_GONE' });
  },
);
