/** Expected share of stale blocks. */

/** Share of the hash power held by miners other than a block's author, for ten roughly equal miners. */
const OTHERS_SHARE = 0.9;

/** Expected share of stale blocks for a given propagation delay. */
export function staleRateAt(propagationMs: number, spacingMs: number): number {
  return 1 - Math.exp((-OTHERS_SHARE * propagationMs) / spacingMs);
}
