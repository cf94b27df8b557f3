import type { KeyRange } from './layout.ts';
import { decompressSnappy } from './snappy.ts';
import { readVarint } from './varint.ts';

// The file format is that of LevelDB (doc/table_format.md): blocks of `data, type u8, masked CRC-32C u32 LE`, then a
// footer of 48 bytes: handles of the metaindex and index blocks, padding, magic number.
const FOOTER_BYTES = 48;
const TRAILER_BYTES = 5;
const TYPE_PLAIN = 0;
const TYPE_SNAPPY = 1;
const INTERNAL_SUFFIX_BYTES = 8;
const MAGIC = Uint8Array.of(0x57, 0xfb, 0x80, 0x8b, 0x24, 0x75, 0x47, 0xdb);
const EVERYTHING: KeyRange = { from: new Uint8Array(0), to: Uint8Array.of(0xff) };

const CRC_TABLES = makeCrcTables();

type Handle = { offset: number; size: number };
type BlockEntry = { key: Uint8Array; handle: Handle };

/** A corrupt region of a table, which LevelDB must not read as it is. */
export type TableDamage = {
  /** Offset of the byte that, set to 0xff, makes LevelDB reject the region instead of trusting it. */
  sealAt: number;
  /** Inclusive range of keys that may be lost; `null` if only a filter or the metaindex is damaged. */
  lost: KeyRange | null;
};

/**
 * Verifies every checksum of a LevelDB table file. LevelDB's Node binding does not: it returns corrupt data, misses
 * keys because of a damaged filter, or aborts the process on an assertion.
 */
export function checkTable(file: Uint8Array): TableDamage[] {
  if (file.length === 0) return [];
  const index = readIndex(file);
  if (index === null) return [{ sealAt: file.length - 1, lost: EVERYTHING }];
  const { entries, metaindex } = index;

  const damages: TableDamage[] = [];
  let from = EVERYTHING.from;
  for (const { key, handle } of entries) {
    const to = key.slice(0, Math.max(0, key.length - INTERNAL_SUFFIX_BYTES));
    if (!hasValidChecksum(file, handle))
      damages.push({ sealAt: handle.offset + handle.size, lost: { from, to } });
    from = to;
  }
  const metas = readBlock(file, metaindex);
  const aids = metas === null ? [metaindex] : metas.map((meta) => meta.handle);
  for (const aid of aids) {
    if (metas === null || !hasValidChecksum(file, aid))
      damages.push({ sealAt: aid.offset + aid.size, lost: null });
  }
  return damages;
}

/** Whether any record of a table can still be read. */
export function hasReadableBlock(file: Uint8Array): boolean {
  return readIndex(file)?.entries.some(({ handle }) => hasValidChecksum(file, handle)) ?? false;
}

/** A table's data block entries and metaindex handle; null if the footer or index is damaged. */
function readIndex(file: Uint8Array): { entries: BlockEntry[]; metaindex: Handle } | null {
  const footerAt = file.length - FOOTER_BYTES;
  if (footerAt < 0) return null;
  if (MAGIC.some((byte, i) => file[file.length - MAGIC.length + i] !== byte)) return null;
  const metaindex = readHandle(file, footerAt);
  const index = metaindex === null ? null : readHandle(file, metaindex.next);
  if (metaindex === null || index === null) return null;
  // The footer has no checksum of its own, but the two blocks are adjacent and directly precede it.
  if (endOf(index.handle) !== footerAt || endOf(metaindex.handle) !== index.handle.offset) return null;
  const entries = readBlock(file, index.handle);
  return entries && { entries, metaindex: metaindex.handle };
}

function endOf(handle: Handle): number {
  return handle.offset + handle.size + TRAILER_BYTES;
}

function hasValidChecksum(file: Uint8Array, { offset, size }: Handle): boolean {
  const typeAt = offset + size;
  if (typeAt + TRAILER_BYTES > file.length) return false;
  const stored = new DataView(file.buffer, file.byteOffset, file.length).getUint32(typeAt + 1, true);
  const crc = crc32c(file.subarray(offset, typeAt + 1));
  return stored === (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
}

/** We write plain blocks, but LevelDB's repair compresses. The checksum covers the stored bytes in both cases. */
function contentOf(file: Uint8Array, handle: Handle): Uint8Array | null {
  if (!hasValidChecksum(file, handle)) return null;
  const typeAt = handle.offset + handle.size;
  const stored = file.subarray(handle.offset, typeAt);
  if (file[typeAt] === TYPE_SNAPPY) return decompressSnappy(stored);
  return file[typeAt] === TYPE_PLAIN ? stored : null;
}

/** Entries of an index or metaindex block; `null` where it is damaged. */
function readBlock(file: Uint8Array, handle: Handle): BlockEntry[] | null {
  const block = contentOf(file, handle);
  if (block === null || block.length < 4) return null;
  const restarts = new DataView(block.buffer, block.byteOffset).getUint32(block.length - 4, true);
  const entriesEnd = block.length - 4 - 4 * restarts;
  const entries: BlockEntry[] = [];
  let at = 0;
  let key = new Uint8Array(0);
  while (at < entriesEnd) {
    const shared = readVarint(block, at);
    const fresh = shared && readVarint(block, shared.next);
    const size = fresh && readVarint(block, fresh.next);
    if (!size) return null;
    const valueAt = size.next + fresh.value;
    const next = new Uint8Array(shared.value + fresh.value);
    next.set(key.subarray(0, shared.value));
    next.set(block.subarray(size.next, valueAt), shared.value);
    key = next;
    const value = readHandle(block, valueAt);
    if (value === null) return null;
    entries.push({ key, handle: value.handle });
    at = valueAt + size.value;
  }
  return entries;
}

function readHandle(file: Uint8Array, at: number): { handle: Handle; next: number } | null {
  const offset = readVarint(file, at);
  const size = offset && readVarint(file, offset.next);
  return size && { handle: { offset: offset.value, size: size.value }, next: size.next };
}

/** Eight tables for the CRC-32C polynomial, so that eight bytes are taken at a time (Kounavis, Berry 2005). */
function makeCrcTables(): Int32Array {
  const tables = new Int32Array(8 * 256);
  for (let i = 0; i < 256; i++) {
    let crc = i;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
    tables[i] = crc;
  }
  for (let i = 256; i < tables.length; i++) {
    const previous = tables[i - 256]!;
    tables[i] = (previous >>> 8) ^ tables[previous & 255]!;
  }
  return tables;
}

/** CRC-32C (Castagnoli) as an int32. */
export function crc32c(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const t = CRC_TABLES;
  let crc = -1;
  let at = 0;
  for (; at + 8 <= bytes.length; at += 8) {
    const low = crc ^ view.getInt32(at, true);
    const high = view.getInt32(at + 4, true);
    crc =
      t[1792 + (low & 255)]! ^
      t[1536 + ((low >>> 8) & 255)]! ^
      t[1280 + ((low >>> 16) & 255)]! ^
      t[1024 + (low >>> 24)]! ^
      t[768 + (high & 255)]! ^
      t[512 + ((high >>> 8) & 255)]! ^
      t[256 + ((high >>> 16) & 255)]! ^
      t[high >>> 24]!;
  }
  for (; at < bytes.length; at++) crc = (crc >>> 8) ^ t[(crc ^ bytes[at]!) & 255]!;
  return ~crc;
}
