/** Reads files that users supply: bounded in size, and in the encodings that their editors save. */
import { isUtf8 } from 'node:buffer';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import type { ErrorCode } from '../util/error-codes/registry.ts';
import { WattmeshError } from '../util/errors.ts';

export const MIB = 1024 * 1024;

/** Size limits in bytes by kind of file; docs/reference/files.md lists them. */
export const MAX_BYTES = {
  /** Broker passwords and TLS files. */
  secret: MIB,
  /** Hand-written JSON: settings, keys, policies and plans. */
  settings: 16 * MIB,
  /** Genesis and weather files, and files that serve as the password of a keystore. */
  document: 128 * MIB,
  /** Proofs, backups, exports and results of runs. Just under the longest string that V8 can hold. */
  records: 500 * MIB,
} as const;

const CHUNK_BYTES = 64 * 1024;

const sizeText = (bytes: number): string =>
  bytes < MIB ? `${bytes} bytes` : `${Math.ceil((bytes / MIB) * 10) / 10} MiB`;

function tooLargeError(source: string | number, bytes: number | null, maxBytes: number): WattmeshError {
  const path = typeof source === 'number' ? `/dev/fd/${source}` : source;
  const size = bytes === null ? 'its size' : `its size of ${sizeText(bytes)}`;
  const limit = sizeText(maxBytes);
  return new WattmeshError({
    code: 'FILE_TOO_LARGE',
    message: `${path} is too large: ${size} exceeds the limit of ${limit}`,
    remedy: 'check that this is the right file; if it holds a time series, use a shorter period',
    details: { path, bytes, maxBytes },
  });
}

export function isTooLarge(error: unknown): error is WattmeshError {
  return error instanceof WattmeshError && error.code === 'FILE_TOO_LARGE';
}

/** For a `catch` block: rethrows FILE_TOO_LARGE under the caller's own code, and returns for any other error. */
export function rethrowTooLarge(error: unknown, code: ErrorCode): void {
  if (!isTooLarge(error)) return;
  const { message, remedy, details } = error;
  throw new WattmeshError({ code, message, remedy, details });
}

/**
 * The content of a path or an open descriptor. Throws FILE_TOO_LARGE before reading a regular file above the limit,
 * and as soon as a pipe or device passes it. System errors (ENOENT, EISDIR, EACCES) pass unchanged.
 */
export function readFileLimited(source: string | number, maxBytes: number): Buffer {
  const fd = typeof source === 'number' ? source : openSync(source, 'r');
  try {
    const stats = fstatSync(fd);
    const size = stats.isFile() ? stats.size : 0;
    if (size > maxBytes) throw tooLargeError(source, size, maxBytes);
    // One spare byte distinguishes the end of the file from a full buffer.
    let buffer = Buffer.alloc(Math.min(size || CHUNK_BYTES, maxBytes) + 1);
    let length = 0;
    for (;;) {
      const count = readSync(fd, buffer, length, buffer.length - length, null);
      if (count === 0) return buffer.subarray(0, length);
      length += count;
      if (length > maxBytes) throw tooLargeError(source, null, maxBytes);
      if (length === buffer.length) buffer = Buffer.concat([buffer], Math.min(2 * length, maxBytes + 1));
    }
  } catch (error) {
    // Errors of calls on a descriptor, such as EISDIR, name no path.
    throw isTooLarge(error) || fd === source ? error : Object.assign(error as Error, { path: source });
  } finally {
    if (fd !== source) closeSync(fd);
  }
}

export type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be' | 'windows-1252';

const SNIFF_BYTES = 4096;

function detectEncoding(bytes: Uint8Array): TextEncoding {
  if (bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf) return 'utf-8';
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be';
  // Without a byte order mark, detect UTF-16 by the zero high bytes of digits and punctuation.
  const units = Math.min(bytes.length, SNIFF_BYTES) >> 1;
  let littleEndianLead = 0;
  for (let unit = 0; unit < units; unit++) {
    littleEndianLead += Number(bytes[2 * unit + 1] === 0) - Number(bytes[2 * unit] === 0);
  }
  if (Math.abs(littleEndianLead) > units / 4) return littleEndianLead > 0 ? 'utf-16le' : 'utf-16be';
  return isUtf8(bytes) ? 'utf-8' : 'windows-1252';
}

/** Decodes UTF-8 or UTF-16, dropping any byte order mark; anything else is read as Windows-1252. Never throws. */
export function decodeText(bytes: Uint8Array): { text: string; encoding: TextEncoding } {
  const encoding = detectEncoding(bytes);
  return { text: new TextDecoder(encoding).decode(bytes), encoding };
}

/** The decoded text of a file. Throws like `readFileLimited`. */
export function readTextFile(source: string | number, maxBytes: number): string {
  return decodeText(readFileLimited(source, maxBytes)).text;
}
