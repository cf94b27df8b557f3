import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { renameWhenFree, writeFileAtomic } from './atomic-write.ts';
import { asPathError } from './path-errors.ts';
import { scratchFile } from './testing/scratch.ts';

vi.mock('node:fs', async (original) => {
  const fs = await original<typeof import('node:fs')>();
  return { ...fs, renameSync: vi.fn(fs.renameSync) };
});

const rename = vi.mocked(renameSync);
const pretend = (platform: NodeJS.Platform) => vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
const refuse = (code: string) => () => {
  throw Object.assign(new Error(code), { code, syscall: 'rename' });
};

beforeEach(() => {
  pretend('win32');
  vi.spyOn(Atomics, 'wait').mockReturnValue('timed-out');
});

afterEach(() => {
  rename.mockReset();
  vi.restoreAllMocks();
});

it.each(['EPERM', 'EACCES', 'EBUSY'])('replaces a file once Windows stops reporting %s', (code) => {
  const { path } = scratchFile();
  writeFileSync(path, 'old');
  rename.mockImplementationOnce(refuse(code)).mockImplementationOnce(refuse(code));

  writeFileAtomic(path, 'new');

  expect(readFileSync(path, 'utf8')).toBe('new');
  expect(Atomics.wait).toHaveBeenCalledTimes(2);
});

it('leaves a file that stays open unchanged, and says to close it', async () => {
  const { dir, path } = scratchFile();
  writeFileSync(path, 'old');
  rename.mockImplementation(refuse('EPERM'));

  const write = async () => writeFileAtomic(path, 'new');

  expect(await write().catch(asPathError)).toMatchObject({
    message: `${path} cannot be written: another program has it open`,
    remedy: 'close it there, then try again',
  });
  expect(readFileSync(path, 'utf8')).toBe('old');
  expect(readdirSync(dir)).toEqual(['file']);
});

it.each([
  { platform: 'linux', code: 'EPERM', isFolder: false },
  { platform: 'win32', code: 'ENOSPC', isFolder: false },
  { platform: 'win32', code: 'EPERM', isFolder: true },
] as const)('does not retry where waiting cannot help: %o', ({ platform, code, isFolder }) => {
  const { path } = scratchFile();
  if (isFolder) mkdirSync(path);
  pretend(platform);
  rename.mockImplementation(refuse(code));

  expect(() => renameWhenFree(`${path}.new`, path)).toThrow(expect.objectContaining({ code }));
  expect(rename).toHaveBeenCalledOnce();
});
