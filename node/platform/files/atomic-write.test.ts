import { spawnSync } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { buildSync } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { IS_WINDOWS } from '../util/testing/platform.ts';
import { removeTemporaryFiles, writeFileAtomic } from './atomic-write.ts';
import { scratchFile } from './testing/scratch.ts';

/** Runs a statement in a process whose files cannot exceed 1 KiB, so that writing `large` is cut short. */
function runLimited(dir: string, statement: string, redirect = '') {
  const contents = `
    import { appendFileAtomic, createFiles, writeFileAtomic } from './atomic-write.ts';
    import { completeShortWrites } from './redirected-output.ts';
    process.on('uncaughtException', (error) => process.stderr.write(error.code));
    const large = 'x'.repeat(5000);
    ${statement}`;
  const stdin = { contents, resolveDir: import.meta.dirname };
  const input = buildSync({ stdin, bundle: true, platform: 'node', write: false }).outputFiles[0]!.text;
  return spawnSync('bash', ['-c', `ulimit -f 1; "$0" ${redirect}`, process.execPath], {
    // Bash warns on stderr about a locale that is not installed.
    env: { ...process.env, LC_ALL: 'C' },
    cwd: dir,
    input,
    encoding: 'utf8',
  });
}

describe.skipIf(IS_WINDOWS)('a short write (needs ulimit)', () => {
  it.each([
    `writeFileAtomic('file', large)`,
    `writeFileAtomic('new', large, { exclusive: true })`,
    `appendFileAtomic('file', large)`,
    `createFiles([{ path: 'a', text: 'fits' }, { path: 'b', text: large }])`,
  ])('fails and changes nothing: %s', (statement) => {
    const { dir, path } = scratchFile();
    writeFileSync(path, 'old');
    expect(runLimited(dir, statement).stderr).toBe('EFBIG');
    expect(readFileSync(path, 'utf8')).toBe('old');
    expect(readdirSync(dir)).toEqual(['file']);
  });

  it('fails on redirected output', () => {
    const statement = 'completeShortWrites(process.stdout); process.stdout.write(large)';
    expect(runLimited(scratchFile().dir, statement, '> file').stderr).toBe('EFBIG');
  });
});

describe('writeFileAtomic', () => {
  it.skipIf(IS_WINDOWS)(
    'closes a new private file to others, but not one that was opened (needs file modes)',
    () => {
      const { path } = scratchFile();
      writeFileAtomic(path, 'first', { isPrivate: true });
      expect(statSync(path).mode & 0o777).toBe(0o600);

      chmodSync(path, 0o640);
      writeFileAtomic(path, 'second', { isPrivate: true });
      expect(statSync(path).mode & 0o777).toBe(0o640);
    },
  );

  it.skipIf(IS_WINDOWS)(
    'replaces the target of a link, and keeps its mode unless one is given (needs file modes)',
    () => {
      const { path } = scratchFile();
      writeFileSync(path, 'old', { mode: 0o700 });
      symlinkSync(path, `${path}-link`);
      writeFileAtomic(`${path}-link`, 'new');
      expect([readFileSync(path, 'utf8'), statSync(path).mode & 0o777]).toEqual(['new', 0o700]);
      writeFileAtomic(path, 'secret', { mode: 0o600 });
      expect(statSync(path).mode & 0o777).toBe(0o600);
    },
  );

  it.skipIf(IS_WINDOWS)('creates the missing target of a link (needs symbolic links)', () => {
    const { path } = scratchFile();
    symlinkSync('file', `${path}-link`);
    writeFileAtomic(`${path}-link`, 'new');
    expect(readFileSync(path, 'utf8')).toBe('new');
  });

  it.skipIf(process.getuid?.() === 0)('does not replace a write-protected file (not as root)', () => {
    const { path } = scratchFile();
    writeFileSync(path, 'old', { mode: 0o444 });
    expect(() => writeFileAtomic(path, 'new')).toThrow(IS_WINDOWS ? 'EPERM' : 'EACCES');
    expect(readFileSync(path, 'utf8')).toBe('old');
  });

  it('replaces nothing when exclusive', () => {
    const { path } = scratchFile();
    writeFileAtomic(path, 'first', { exclusive: true });
    expect(() => writeFileAtomic(path, 'second', { exclusive: true })).toThrow('EEXIST');
    expect(readFileSync(path, 'utf8')).toBe('first');
  });

  it.skipIf(IS_WINDOWS)('writes to a pipe directly (needs /dev/stdout)', () => {
    expect(runLimited(scratchFile().dir, `writeFileAtomic('/dev/stdout', 'text')`, '| cat').stdout).toBe(
      'text',
    );
  });
});

it('removes temporary files and no others', () => {
  const { dir, path } = scratchFile();
  for (const suffix of ['', '.tmp', '.0123abcd.tmp', '.mine.tmp']) writeFileSync(path + suffix, '');
  removeTemporaryFiles(path);
  expect(readdirSync(dir).sort()).toEqual(['file', 'file.mine.tmp']);
});
