import { watch, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { followFolder } from './folder-changes.ts';
import { scratchFile } from './testing/scratch.ts';

vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal();
  return { ...fs, watch: vi.fn(fs.watch) };
});

beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }));
afterEach(() => void vi.useRealTimers());

it('looks at first and after a change, and otherwise once a second', async () => {
  const { dir } = scratchFile();
  let looked = Promise.withResolvers();
  const look = vi.fn(() => looked.resolve());
  using _following = followFolder(dir, 25, look);
  await looked.promise;

  vi.advanceTimersByTime(1000);
  expect(look).toHaveBeenCalledTimes(2);

  looked = Promise.withResolvers();
  writeFileSync(join(dir, 'request'), '');
  await looked.promise;
});

it('polls where the system has no watch left, until it is disposed of', () => {
  watch.mockImplementationOnce(() => {
    throw Object.assign(new Error('too many open files'), { code: 'EMFILE' });
  });
  const look = vi.fn();
  const following = followFolder(scratchFile().dir, 25, look);

  vi.advanceTimersByTime(100);
  following[Symbol.dispose]();
  vi.advanceTimersByTime(2000);
  expect(look).toHaveBeenCalledTimes(4);
});
