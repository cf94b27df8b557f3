import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/** A path in an empty folder that is removed after the current test. */
export function scratchFile(): { dir: string; path: string } {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-files-'));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  return { dir, path: join(dir, 'file') };
}
