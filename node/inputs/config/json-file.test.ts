import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import * as z from 'zod';
import { readJsonFile } from './json-file.ts';

it('a damaged key file is refused by line number, without echoing its contents', () => {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-files-'));
  const path = join(dir, 'keys.json');
  const keys = z.strictObject({ peer: z.string() });
  try {
    writeFileSync(path, '{\n"peer": "a1b2c3" }');
    expect(readJsonFile(path, keys)).toEqual({ peer: 'a1b2c3' });
    writeFileSync(path, '{\n"peer": a1b2c3 }');
    expect(() => readJsonFile(path, keys)).toThrow(
      expect.objectContaining({
        code: 'CONFIG_INVALID',
        message: expect.stringMatching(/keys\.json: line 2: not JSON: (?!.*b2c3)/),
      }),
    );
  } finally {
    rmSync(dir, { recursive: true });
  }
});
