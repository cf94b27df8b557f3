/** Reads and writes the files of a billing folder. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { renameWhenFree, syncDirectory, writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { MAX_BYTES, readTextFile } from '../../platform/files/read-file.ts';
import { hasCode } from '../../platform/util/errors.ts';
import { billingError } from './errors.ts';

/** In hex. */
export const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

/** The sorted names in a folder; none if it does not exist. */
export const listFiles = (folder: string, pattern: RegExp): string[] =>
  (existsSync(folder) ? readdirSync(folder) : []).filter((name) => pattern.test(name)).sort();

/** Throws a BILLING_MISMATCH of `parse`, and BILLING_FILE for any other failure. */
export function readStoredJson<T>(
  path: string,
  problem: string,
  remedy: string,
  parse: (json: unknown) => T,
): T {
  try {
    return parse(JSON.parse(readTextFile(path, MAX_BYTES.records)));
  } catch (cause) {
    if (hasCode(cause, 'BILLING_MISMATCH')) throw cause;
    throw billingError('BILLING_FILE', `${path} is ${problem}`, remedy, cause);
  }
}

/** Writes a file that only its owner can read. Its folder must exist. */
export const writePrivateFile = (path: string, content: string | Uint8Array): void =>
  writeFileAtomic(path, content, { mode: 0o600 });

/** As `writePrivateFile`, but creates the folder. Not for a staged folder, whose loss must be noticed. */
export function storePrivateFile(path: string, content: string | Uint8Array): void {
  mkdirSync(dirname(path), { recursive: true });
  writePrivateFile(path, content);
}

/** Creates a folder whole or not at all. False if it exists. */
export async function createFolder(
  path: string,
  fill: (staging: string) => void | Promise<void>,
): Promise<boolean> {
  const parent = dirname(path);
  mkdirSync(parent, { recursive: true });
  const staging = mkdtempSync(join(parent, '.closing-'));

  try {
    await fill(staging);
    renameWhenFree(staging, path);
  } catch (error) {
    rmSync(staging, { recursive: true, force: true });
    if (existsSync(path)) return false;
    throw error;
  }

  syncDirectory(parent);
  return true;
}
