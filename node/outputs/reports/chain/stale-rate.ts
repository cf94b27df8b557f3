/** Expected share of stale blocks. */

/**
 * Expected share of stale blocks among equal miners that hear each other after a propagation delay. It is too low once
 * the delay exceeds about a fifth of the spacing.
 */
export function staleRateAt(propagationMs: number, spacingMs: number, miners = 10): number {
  return 1 - Math.exp((-(1 - 1 / miners) * propagationMs) / spacingMs);
}
