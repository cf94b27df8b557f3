/** Decides from the peers' clocks whether the system clock is right. Every clock, the node's own included, has one vote. */

/**
 * Clocks this close agree. Equals the smallest allowance for a block's timestamp to be ahead without being deferred.
 */
export const CLOCK_TOLERANCE_MS = 10_000;

export interface ClockOffset {
  /** `disputed`: no group of agreeing clocks is a majority, as with a single peer that differs. */
  readonly state: 'ok' | 'wrong' | 'disputed';
  /** The system clock minus the peers'; positive: the system clock is ahead. */
  readonly offsetMs: number;
  /** Peers that were measured. */
  readonly peers: number;
  /** Those of them that support `offsetMs`. */
  readonly agreeing: number;
}

/** Always one of the values, so that a single extreme one cannot move it; of two middle ones, the nearer to 0. */
function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const low = sorted[(sorted.length - 1) >> 1]!;
  const high = sorted[sorted.length >> 1]!;
  return Math.abs(low) <= Math.abs(high) ? low : high;
}

/** `offsetsMs` has one value per peer. Null without any. */
export function estimateClockOffset(offsetsMs: readonly number[]): ClockOffset | null {
  const peers = offsetsMs.length;
  if (peers === 0) return null;
  const near = (centreMs: number) => offsetsMs.filter((ms) => Math.abs(ms - centreMs) <= CLOCK_TOLERANCE_MS);
  const isMajority = (votes: number) => 2 * votes > peers + 1;
  const matching = near(0);
  if (isMajority(matching.length + 1)) {
    return { state: 'ok', offsetMs: median(matching), peers, agreeing: matching.length };
  }
  const offsetMs = median(offsetsMs.filter((ms) => Math.abs(ms) > CLOCK_TOLERANCE_MS));
  const agreeing = near(offsetMs).length;
  return { state: isMajority(agreeing) ? 'wrong' : 'disputed', offsetMs, peers, agreeing };
}
