/** Temporary files for the targets that read from disk. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Creates a temporary folder for one file. */
export function fileIn(name: string): { path: string; folder: string; remove: () => void } {
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-fuzz-'));
  return { path: join(folder, name), folder, remove: () => rmSync(folder, { recursive: true, force: true }) };
}
