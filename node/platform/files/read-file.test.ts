import { execFileSync, spawn } from 'node:child_process';
import { truncateSync, writeFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { IS_WINDOWS } from '../util/testing/platform.ts';
import { decodeText, MIB, readFileLimited } from './read-file.ts';
import { scratchFile } from './testing/scratch.ts';

describe('readFileLimited', () => {
  it('reads up to the limit, and names the size of a larger file', () => {
    const { path } = scratchFile();
    writeFileSync(path, 'abc');
    expect(String(readFileLimited(path, 3))).toBe('abc');
    expect(() => readFileLimited(path, 2)).toThrow('too large');
    truncateSync(path, 3072 * MIB);
    expect(() => readFileLimited(path, MIB)).toThrow('size of 3072 MiB exceeds the limit of 1 MiB');
  });

  it.skipIf(IS_WINDOWS)('reads a pipe to its end, and stops an endless stream (needs mkfifo)', () => {
    const { path } = scratchFile();
    execFileSync('mkfifo', [path]);
    spawn('sh', ['-c', 'yes | head -c 300000 > "$0"', path], { stdio: 'ignore' });
    expect(String(readFileLimited(path, 300_000))).toBe('y\n'.repeat(150_000));
    expect(() => readFileLimited('/dev/zero', MIB)).toThrow('too large');
  });

  it('passes on system errors with their path', () => {
    const { dir, path } = scratchFile();
    expect(() => readFileLimited(path, 1)).toThrow(expect.objectContaining({ code: 'ENOENT', path }));
    expect(() => readFileLimited(dir, 1)).toThrow(expect.objectContaining({ code: 'EISDIR', path: dir }));
  });
});

describe('decodeText', () => {
  it('recognises every Unicode encoding, with or without a byte order mark', async () => {
    const names = fc.string({ unit: 'grapheme-composite', maxLength: 8 });
    await fc.assert(
      fc.property(names, fc.constantFrom('', '\uFEFF'), (name, mark) => {
        const text = `{"neighbourhood": "${name}"}`;
        const wide = Buffer.from(mark + text, 'utf16le');
        expect(decodeText(Buffer.from(mark + text))).toEqual({ text, encoding: 'utf-8' });
        expect(decodeText(wide)).toEqual({ text, encoding: 'utf-16le' });
        expect(decodeText(wide.swap16())).toEqual({ text, encoding: 'utf-16be' });
      }),
      { seed: 1 },
    );
  });

  it('reads Windows-1252, including the characters that Latin-1 lacks', () => {
    expect(decodeText(Uint8Array.of(0x80, 0x92, 0xe0))).toEqual({ text: '€’à', encoding: 'windows-1252' });
  });
});
