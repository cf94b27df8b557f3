/** Expected share of stale blocks. */

/** Share of the hash power that is not a block's author's, with ten miners of about the same power. */
const OTHERS_SHARE = 0.9;

/** Share of blocks that is stale when blocks take so long to reach the other miners. */
export function staleRateAt(propagationMs: number, spacingMs: number): number {
  return 1 - Math.exp((-OTHERS_SHARE * propagationMs) / spacingMs);
}
