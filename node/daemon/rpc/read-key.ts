/** The secret that unlocks private reads, in an owner-only file. Unlike the token, it lasts until it is replaced. */
import { randomBytes } from 'node:crypto';
import type { Stats } from 'node:fs';
import { statIfReachable } from '../../platform/files/folder-owner.ts';
import { readTextFile } from '../../platform/files/read-file.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { isSameSecret, writeSecret } from './token.ts';

/** Too long to guess, and fit for a header, a link and a WebSocket's subprotocol. */
export const READ_KEY_TEXT = /^[\w-]{32,128}$/;
const MAX_FILE_BYTES = 4096;

/** Null if the file is missing, out of this user's reach, or holds something else. */
export function loadReadKey(path: string): string | null {
  try {
    const text = readTextFile(path, MAX_FILE_BYTES).trim();
    return READ_KEY_TEXT.test(text) ? text : null;
  } catch (error) {
    if (error instanceof WattmeshError || (error as NodeJS.ErrnoException).syscall !== undefined) return null;
    throw error;
  }
}

/** Returns a test for the key that the file holds at that moment. It reads the file only when that has changed. */
export function watchReadKey(path: string): (given: string) => boolean {
  let key: string | null = null;
  let loaded: Stats | null = null;

  return (given) => {
    const file = statIfReachable(path);
    const isSameFile =
      file?.ino === loaded?.ino && file?.size === loaded?.size && file?.ctimeMs === loaded?.ctimeMs;
    if (key === null || !isSameFile) [key, loaded] = [loadReadKey(path), file];
    return key !== null && isSameSecret(given, key);
  };
}

/** Writes a new key and returns it. A running node refuses the earlier one from then on. Throws RPC_TOKEN_FILE. */
export function replaceReadKey(path: string): string {
  // With 128 bits, the dashboard's link fits one line of a terminal.
  const key = randomBytes(16).toString('hex');
  writeSecret(path, key);
  return key;
}
