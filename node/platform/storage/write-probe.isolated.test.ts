/** A store on a system that describes its failures in other words. */
import { readdirSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { afterEach, expect, it, vi } from 'vitest';
import { openDb, writeBatch } from './level-walk.ts';
import { storeReadError } from './store-errors.ts';
import { openForTest, withFolder } from './testing/folder.ts';

vi.mock('./level-walk.ts', { spy: true });
vi.mock('node:fs', { spy: true });
afterEach(() => vi.resetAllMocks());

const levelError = (text, code = 'LEVEL_IO_ERROR') => Object.assign(new Error(`IO error: ${text}`), { code });
const failProbe = (fields) =>
  vi.mocked(writeFileSync).mockImplementationOnce(() => {
    throw Object.assign(new Error('write failed'), { syscall: 'write', ...fields });
  });

const QUOTA = { code: 'Unknown system error -122', errno: -constants.errno.EDQUOT };

it.each([
  ['There is not enough space on the disk.', { code: 'ENOSPC' }, 'STORE_NO_SPACE'],
  ['Spazio su disco insufficiente.', { code: 'ENOSPC' }, 'STORE_NO_SPACE'],
  ['Disc quota exceeded', QUOTA, 'STORE_NO_SPACE'],
  ['Zugriff verweigert', { code: 'EPERM' }, 'STORE_NO_PERMISSION'],
  ['Input/output error', { code: 'EIO' }, 'STORE_IO_FAILED'],
  ['Input/output error', null, 'STORE_IO_FAILED'],
])('explains a write that fails with "%s" by a probe that meets %j', (text, probe, code) =>
  withFolder(async (dir) => {
    const store = await openForTest(dir);
    vi.mocked(writeBatch).mockRejectedValueOnce(levelError(`/no space left/000005.log: ${text}`));
    if (probe !== null) failProbe(probe);

    const write = store.write([{ type: 'del', key: Uint8Array.of(1) }], { sync: true });
    await expect(write).rejects.toMatchObject({ code, message: expect.stringContaining(text) });
    await store.close();
    expect(readdirSync(dir)).not.toContain('write-probe');
  }),
);

it('does not blame a full disk for a failed read', () => {
  failProbe({ code: 'ENOSPC' });
  expect(storeReadError(levelError('000005.ldb: Input/output error'), 'chain').code).toBe('STORE_IO_FAILED');
});

it('tells a file system without locks from a folder that is in use', () =>
  withFolder(async (dir) => {
    const refusal = levelError('lock LOCK: Nessun lock disponibile', 'LEVEL_LOCKED');
    vi.mocked(openDb).mockRejectedValueOnce(refusal);
    await expect(openForTest(dir)).rejects.toMatchObject({ code: 'STORE_LOCKED' });

    vi.mocked(openDb).mockRejectedValue(refusal);
    await expect(openForTest(dir)).rejects.toMatchObject({
      code: 'STORE_IO_FAILED',
      message: expect.stringMatching(/has no locks \(.*Nessun lock disponibile\)/),
    });
  }));
