/** Learns why LevelDB cannot write. Its errors quote the system's text, in any language, but Node's have a code. */
import { randomBytes } from 'node:crypto';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Opening a LevelDB turns its log (4 MiB) into a table and begins another. */
export const REOPEN_BYTES = 8 * 1024 * 1024;

/** Writes as much as a store needs to go on. Returns the error that this meets; null if there is none. */
export function probeWrite(dir: string): unknown {
  const path = join(dir, 'write-probe');
  try {
    try {
      // A file system that compresses would store zeros in no space.
      writeFileSync(path, randomBytes(REOPEN_BYTES), { flush: true });
    } finally {
      if (existsSync(path)) rmSync(path);
    }
    return null;
  } catch (error) {
    return error;
  }
}
