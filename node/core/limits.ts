/** Deepest reorganisation in memory. A deeper one takes a download to disk and a restart (docs/adr/0039-deep-forks.md). */
export const MAX_REORG_DEPTH = 720;

/** Bounds on a node's memory and request rate: local policy, not consensus. */
export interface CoreLimits {
  /** At most `MAX_REORG_DEPTH`. */
  readonly reorgDepth: number;
  /** Transactions that wait, and their encoded size. */
  readonly mempoolCount: number;
  readonly mempoolBytes: number;
  /** Verified transaction ids remembered, so that a signature is checked once. */
  readonly knownTransactions: number;
  /** Blocks from the future that wait; the oldest goes first. */
  readonly laterBlocks: number;
  /** Announced blocks that wait for transactions unknown here; the oldest goes first. */
  readonly incompleteBlocks: number;
  /** Headers beside the main chain; whoever ends most branches loses the weakest first. */
  readonly sideHeaders: number;
  /** Headers fetched ahead of the tip while catching up. */
  readonly headersAhead: number;
  /** The body of a template is made anew on the same tip at most this often. */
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
  laterBlocks: 64,
  incompleteBlocks: 64,
  sideHeaders: 4096,
  headersAhead: 4096,
  rebuildMs: 1000,
  statusMs: 3000,
  bodyRequests: 4,
};
