/** Reads the number of the expected write-ahead log from a LevelDB MANIFEST. LevelDB verifies the checksums itself. */
import { readVarint } from './varint.ts';

// Blocks of 32 KiB hold fragments of records: `CRC u32, length u16 LE, type u8, data`.
const BLOCK_BYTES = 32 * 1024;
const HEADER_BYTES = 7;
const FRAGMENT = { padding: 0, full: 1, first: 2, last: 4 };
const LOG_NUMBER_TAG = 2;
/** A tag and a varint. */
const FIELD_BYTES = 11;

/** The log number in the last complete record that starts with one; 0 for a new or just repaired database. */
export function currentLogNumber(manifest: Uint8Array): number {
  let logNumber = 0;
  let head: number[] = [];
  for (let start = 0; start < manifest.length; start += BLOCK_BYTES) {
    const block = manifest.subarray(start, start + BLOCK_BYTES);
    for (let at = 0; at + HEADER_BYTES <= block.length;) {
      const type = block[at + 6];
      const end = at + HEADER_BYTES + block[at + 4]! + 256 * block[at + 5]!;
      if (type === FRAGMENT.padding || end > block.length) break;
      if (type === FRAGMENT.full || type === FRAGMENT.first) head = [];
      head.push(...block.subarray(at + HEADER_BYTES, end).subarray(0, FIELD_BYTES - head.length));
      if ((type === FRAGMENT.full || type === FRAGMENT.last) && head[0] === LOG_NUMBER_TAG) {
        logNumber = readVarint(Uint8Array.from(head), 1)?.value ?? logNumber;
      }
      at = end;
    }
  }
  return logNumber;
}

/** The name of the write-ahead log that a database must have; null if it expects none. */
export function findCurrentLog(manifest: Uint8Array): string | null {
  const logNumber = currentLogNumber(manifest);
  return logNumber === 0 ? null : `${String(logNumber).padStart(6, '0')}.log`;
}
