/** Deepest reorganisation in memory. A deeper one takes a download to disk and a restart (docs/adr/0039-deep-forks.md). */
export const MAX_REORG_DEPTH = 720;

/** Bounds on a node's memory and request rate: local policy, not consensus. */
export interface CoreLimits {
  /** The deepest reorganisation that the node follows in memory; at most `MAX_REORG_DEPTH`. */
  readonly reorgDepth: number;
  /** Maximum number and encoded size of pending transactions. */
  readonly mempoolCount: number;
  readonly mempoolBytes: number;
  /** Verified transaction ids remembered, so that a signature is checked once. */
  readonly knownTransactions: number;
  /** Deferred blocks with a future timestamp; the oldest is evicted first. */
  readonly futureBlocks: number;
  /** Announced blocks with missing transactions; the oldest is evicted first. */
  readonly incompleteBlocks: number;
  /** Side-branch headers; the author with the most leaves loses the weakest first. */
  readonly sideHeaders: number;
  /** Headers fetched ahead of the tip while catching up. */
  readonly headersAhead: number;
  /** Minimum interval between rebuilds of a template's body on the same tip. */
  readonly rebuildMs: number;
  /** A peer is asked for its status again after this long, or after the spacing of blocks if that is longer. */
  readonly statusMs: number;
  /** Requests for bodies in flight, over all peers. */
  readonly bodyRequests: number;
}

export const DEFAULT_LIMITS: CoreLimits = {
  reorgDepth: MAX_REORG_DEPTH,
  mempoolCount: 10_000,
  mempoolBytes: 16 * 1024 * 1024,
  knownTransactions: 30_000,
  futureBlocks: 64,
  incompleteBlocks: 64,
  sideHeaders: 4096,
  headersAhead: 4096,
  rebuildMs: 1000,
  statusMs: 3000,
  bodyRequests: 4,
};
