import type { WriteProgress } from './write-progress.ts';

export type StoreOp = { type: 'put'; key: Uint8Array; value: Uint8Array } | { type: 'del'; key: Uint8Array };

/** One entry of a range: a record with a valid checksum, or the key of a corrupt one. */
export type StoreEntry = { key: Uint8Array; value: Uint8Array } | { key: Uint8Array; damaged: true };

/** Why a compaction did not complete. */
export type CompactionSkip = { reason: 'no-space' | 'damaged' } | { reason: 'failed'; error: unknown };

/**
 * An ordered map of bytes that never returns a value other than the one written.
 *
 * Keys are non-empty and sort as unsigned bytes. Arguments may be reused as soon as a call has returned;
 * results belong to the caller. After `close` every call fails with STORE_CLOSED.
 */
export interface Store {
  /**
   * Applies one atomic batch, later operations on a key winning over earlier ones; `sync` true = on disk
   * before it resolves. Batches apply in the order of the calls. An empty batch does nothing, not even sync.
   *
   * A failed write leaves the disk in an unknown state: it and every later one reject (STORE_NO_SPACE,
   * STORE_IO_FAILED, STORE_DAMAGED; later ones STORE_WRITES_STOPPED) until the store is closed and opened again.
   */
  write(ops: readonly StoreOp[], options: { sync: boolean }): Promise<void>;

  /** `null` when absent; STORE_RECORD_DAMAGED {key} when the record's own checksum fails or it cannot be read. */
  get(key: Uint8Array): Promise<Uint8Array | null>;

  /** As `get`, but blocking. Throws STORE_NO_SPACE while the store is being reopened after a full disk. */
  getSync(key: Uint8Array): Uint8Array | null;

  /**
   * Ascending keys in [from, to), at most `limit`, from a snapshot taken at the first iteration. A damaged record
   * yields a `damaged` entry. If the keys themselves are unreadable, throws STORE_DAMAGED: after the last readable
   * entry, or in place of the entry that would reach the limit.
   */
  range(from: Uint8Array, to: Uint8Array, limit?: number): AsyncIterable<StoreEntry>;

  /**
   * Frees the disk space of deleted records from `from` to `to`; resolves with null once that is done. Absent where a
   * deletion frees the space at once.
   */
  compact?(from: Uint8Array, to: Uint8Array): Promise<CompactionSkip | null>;

  /** Why a compaction requested since opening is still outstanding. Absent if skipped ones are not retried. */
  skippedCompaction?(): CompactionSkip | null;

  /** The state of the writes to the disk. Absent on a store in memory, and undefined while it is being reopened. */
  progress?(): WriteProgress | undefined;

  /** Whether the background check has found a corrupt table, which only the next opening repairs. */
  hasCorruptTable?(): boolean;

  /** Waits for pending writes and compactions, then releases the store. Idempotent. */
  close(): Promise<void>;
}
