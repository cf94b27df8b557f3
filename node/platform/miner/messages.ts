import type { HasherName } from './native-hash.ts';
import type { SearchRequest } from './search.ts';

/** A worker's startup settings. */
export interface WorkerSettings {
  readonly hasher: HasherName | null;
  /** null: no cap. */
  readonly hashesPerSecond: number | null;
  readonly sliceMs: number;
  /** One shared unsigned 64-bit counter of hashes performed; it outlives the worker. */
  readonly counter: SharedArrayBuffer;
}

export interface WorkerJob extends Omit<SearchRequest, 'maxHashes'> {
  /** Counts calls of `mine`, to distinguish stale results even if job ids repeat. */
  readonly generation: number;
  readonly timestampMs: number;
  /** Replaces the cap of the settings. */
  readonly hashesPerSecond?: number | undefined;
}

export type ToWorker = { readonly type: 'job'; readonly job: WorkerJob } | { readonly type: 'cancel' };

export interface FoundMessage {
  readonly type: 'found';
  readonly generation: number;
  readonly timestampMs: number;
  readonly nonce: Uint8Array;
}

export type FromWorker =
  | { readonly type: 'ready'; readonly hasher: HasherName; readonly passedOver: readonly string[] }
  | FoundMessage;
