import { assert } from '../util/errors.ts';

const MAX_U32 = 0xffff_ffff;
const MAX_U64 = 0xffff_ffff_ffff_ffffn;
const ID_BYTES = 32;
const ID_AT = 8;
const TIP_HEIGHT_AT = 40;
const FINAL_HEIGHT_AT = 44;
const SNAPSHOT_HEIGHT_AT = 48;
const BASE_HEIGHT_AT = 52;

/** Size of an encoded commit record of a node that has every block. */
export const COMMIT_BYTES = 52;
const BYTES_WITH_BASE = 56;

/** The store's chain position. The final block and the restart snapshot are never above the tip. */
export type CommitRecord = {
  /** Counts the batches that carried a commit record; u64, larger is newer. */
  sequence: bigint;
  /** 32 bytes. */
  tipId: Uint8Array;
  /** u32. */
  tipHeight: number;
  /** u32. */
  finalHeight: number;
  /** 32 bytes; absent in older records, where the final block is derived from the tip. */
  finalId?: Uint8Array;
  /** u32: height of the state from which a restart begins; 0: genesis. */
  snapshotHeight: number;
  /** u32: bodies up to this height are not stored, but the state after them is; absent: all blocks are stored. */
  baseHeight?: number;
};

function isU32(value: number): boolean {
  return Number.isInteger(value) && value >= 0 && value <= MAX_U32;
}

function heightsAgree(commit: Omit<CommitRecord, 'sequence' | 'tipId' | 'finalId'>): boolean {
  const { snapshotHeight, tipHeight, finalHeight, baseHeight = 0 } = commit;
  return snapshotHeight <= tipHeight && finalHeight <= tipHeight && baseHeight <= snapshotHeight;
}

/**
 * Sequence u64, tipId, tipHeight u32, finalHeight u32, snapshotHeight u32 and, unless 0, baseHeight u32, little-endian;
 * then the final block's id, if present.
 */
export function encodeCommit(commit: CommitRecord): Uint8Array {
  assert(commit.sequence >= 0n && commit.sequence <= MAX_U64, 'a commit sequence is a u64');
  assert(commit.tipId.length === ID_BYTES, 'a tip id has 32 bytes');
  const { baseHeight = 0, finalId } = commit;
  assert(finalId === undefined || finalId.length === ID_BYTES, 'a final id has 32 bytes');
  const heights = [commit.tipHeight, commit.finalHeight, commit.snapshotHeight, baseHeight];
  assert(heights.every(isU32), 'the heights of a commit record are u32');
  assert(
    heightsAgree(commit),
    'final and snapshot height are at most the tip height, the base at most the latter',
  );
  const heightBytes = baseHeight === 0 ? COMMIT_BYTES : BYTES_WITH_BASE;
  const bytes = new Uint8Array(heightBytes + (finalId?.length ?? 0));
  const view = new DataView(bytes.buffer);
  view.setBigUint64(0, commit.sequence, true);
  bytes.set(commit.tipId, ID_AT);
  view.setUint32(TIP_HEIGHT_AT, commit.tipHeight, true);
  view.setUint32(FINAL_HEIGHT_AT, commit.finalHeight, true);
  view.setUint32(SNAPSHOT_HEIGHT_AT, commit.snapshotHeight, true);
  if (baseHeight > 0) view.setUint32(BASE_HEIGHT_AT, baseHeight, true);
  if (finalId !== undefined) bytes.set(finalId, heightBytes);
  return bytes;
}

/** `null` unless the bytes are a valid `encodeCommit` result. */
export function decodeCommit(bytes: Uint8Array): CommitRecord | null {
  const hasId = bytes.length >= COMMIT_BYTES + ID_BYTES;
  const heightBytes = bytes.length - (hasId ? ID_BYTES : 0);
  if (heightBytes !== COMMIT_BYTES && heightBytes !== BYTES_WITH_BASE) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const commit: CommitRecord = {
    sequence: view.getBigUint64(0, true),
    tipId: Uint8Array.prototype.slice.call(bytes, ID_AT, ID_AT + ID_BYTES),
    tipHeight: view.getUint32(TIP_HEIGHT_AT, true),
    finalHeight: view.getUint32(FINAL_HEIGHT_AT, true),
    snapshotHeight: view.getUint32(SNAPSHOT_HEIGHT_AT, true),
  };
  if (hasId) commit.finalId = Uint8Array.prototype.slice.call(bytes, heightBytes);
  if (heightBytes === BYTES_WITH_BASE) {
    commit.baseHeight = view.getUint32(BASE_HEIGHT_AT, true);
    if (commit.baseHeight === 0) return null;
  }
  return heightsAgree(commit) ? commit : null;
}
