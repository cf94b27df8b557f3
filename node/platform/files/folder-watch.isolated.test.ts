/** File systems on which a path and its descriptor disagree, and the cost of a check. */
import { fstatSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openRotatingFile } from '../log/rotating-file.ts';
import { checkFolder, watchDatabaseFile, watchFolder } from './folder-watch.ts';
import { scratchFile } from './testing/scratch.ts';

vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal();
  return { ...fs, statSync: vi.fn(fs.statSync), fstatSync: vi.fn(fs.fstatSync) };
});

function renumber(stat, field) {
  const original = stat.getMockImplementation();
  stat.mockImplementation((...args) => {
    const found = original(...args);
    return { ...found, [field]: found[field] + (1n << 32n) };
  });
  onTestFinished(() => stat.mockImplementation(original));
}

function watch(dir = scratchFile().dir) {
  onTestFinished(watchFolder(dir, () => {}));
  return dir;
}

it('keeps a folder whose path and descriptor have different device numbers, as on Windows', () => {
  const { dir } = scratchFile();
  renumber(statSync, 'dev');

  expect(checkFolder(watch(dir))).toBeNull();
});

it('keeps a folder that an overlay file system renumbers', () => {
  const dir = watch();
  for (const stat of [statSync, fstatSync]) renumber(stat, 'ino');

  expect(checkFolder(dir)).toBeNull();
});

it('looks at the folder once for a line of the log', () => {
  const log = openRotatingFile(join(watch(), 'node.log'), (message) => message);
  log.write('first\n');
  vi.clearAllMocks();

  log.write('second\n');
  const looks = [statSync, fstatSync].flatMap(({ mock }) => mock.calls.filter(([, given]) => given?.bigint));
  expect(looks).toHaveLength(1);
});

it.each([
  ['node.log', ['']],
  ['chain', ['', join('chain', 'CURRENT')]],
  ['chain.next', ['']],
  ['', ['', join('chain', 'CURRENT'), join('outbox', 'CURRENT')]],
])('before a write to "%s", looks only at %j', (name, expected) => {
  const root = watch();
  for (const database of [join(root, 'chain'), join(root, 'outbox')]) {
    mkdirSync(database);
    writeFileSync(join(database, 'CURRENT'), '');
    watchDatabaseFile(database, join(database, 'CURRENT'), { contents: '', remedy: '' });
  }
  vi.clearAllMocks();

  checkFolder(join(root, name));
  expect(statSync.mock.calls.map(([path]) => relative(root, path))).toEqual(expected);
});
