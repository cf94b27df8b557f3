/** Each loss blocks for the second between the two checks. */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openRotatingFile } from '../log/rotating-file.ts';
import { appendFileAtomic, writeFileAtomic } from './atomic-write.ts';
import { checkFolder, createFolder, watchFolder, watchSubfolder } from './folder-watch.ts';
import { scratchFile } from './testing/scratch.ts';

function watch(dir = join(scratchFile().dir, 'net')) {
  mkdirSync(dir, { recursive: true });
  const onGone = vi.fn();
  const unwatch = watchFolder(dir, onGone);
  onTestFinished(unwatch);
  return { dir, onGone, unwatch };
}

function replace(dir) {
  rmSync(dir, { recursive: true });
  mkdirSync(dir);
}

it.each([
  ['deleted', (dir) => rmSync(dir, { recursive: true })],
  ['moved', (dir) => renameSync(dir, `${dir}-new`)],
  ['replaced', replace],
])('notices by itself that a folder was %s, and names it', async (_, lose) => {
  const { dir, onGone } = watch();
  lose(dir);

  await expect.poll(() => onGone.mock.calls, { timeout: 30_000 }).toHaveLength(1);
  expect(onGone.mock.lastCall[0]).toMatchObject({
    code: 'FOLDER_GONE',
    message: expect.stringContaining(dir),
  });
});

it("writes nothing into a folder's successor, even before the timer has fired", () => {
  const { dir, onGone, unwatch } = watch();
  const log = openRotatingFile(join(dir, 'node.log'), (message) => message);
  replace(dir);

  expect(() => writeFileAtomic(join(dir, 'a'), '')).toThrow('was deleted, moved or replaced');
  expect(() => appendFileAtomic(join(dir, 'b'), '')).toThrow('was deleted, moved or replaced');
  expect(() => createFolder(join(dir, 'c'))).toThrow('was deleted, moved or replaced');
  log.write('line\n');
  expect(readdirSync(dir)).toEqual([]);
  expect(onGone).toHaveBeenCalledOnce();

  createFolder(`${dir}2`);
  expect(existsSync(`${dir}2`)).toBe(true);

  unwatch();
  writeFileAtomic(join(dir, 'a'), '');
  expect(readdirSync(dir)).toEqual(['a']);
});

it('keeps a folder that is back at the second check', () => {
  const { dir, onGone } = watch();
  renameSync(dir, `${dir}-away`);
  const wait = vi.spyOn(Atomics, 'wait').mockImplementationOnce(() => renameSync(`${dir}-away`, dir));
  onTestFinished(() => wait.mockRestore());

  expect(checkFolder(dir)).toBeNull();
  expect(wait).toHaveBeenCalledOnce();
  expect(onGone).not.toHaveBeenCalled();
});

it('takes no other error for a loss', () => {
  const { dir } = watch();
  renameSync(dir, `${dir}-away`);
  symlinkSync(dir, dir, 'junction');

  expect(() => readdirSync(dir)).toThrow('ELOOP');
  expect(checkFolder(dir)).toBeNull();
});

it('watches a linked subfolder until it is released, for the innermost folder around it', () => {
  const testnet = watch();
  const node = watch(join(testnet.dir, 'n01'));
  const [chain, elsewhere] = [join(node.dir, 'chain'), join(scratchFile().dir, 'disk')];
  mkdirSync(elsewhere);
  symlinkSync(elsewhere, chain, 'junction');

  watchSubfolder(chain)();
  replace(elsewhere);
  watchSubfolder(chain);
  expect(checkFolder(node.dir)).toBeNull();

  replace(elsewhere);
  expect(checkFolder(node.dir).message).toContain(chain);
  expect(checkFolder(testnet.dir)).toBeNull();
});
