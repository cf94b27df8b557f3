/** Decides from the peers' clocks whether the system clock is right. Every clock, the node's own included, has one vote. */

/** Clocks within this distance agree. Equals the minimum tolerance for a block's future timestamp. */
export const CLOCK_TOLERANCE_MS = 10_000;

export const SET_CLOCK = 'turn on time synchronisation (NTP), on Linux with: sudo timedatectl set-ntp true';

export interface ClockOffset {
  /** `disputed`: no group of agreeing clocks is a majority, as with a single peer that differs. */
  readonly state: 'ok' | 'wrong' | 'disputed';
  /** The system clock minus the peers'; positive: the system clock is ahead. */
  readonly offsetMs: number;
  /** Peers that were measured. */
  readonly peers: number;
  /** The measured peers that agree with `offsetMs`. */
  readonly agreeing: number;
}

/** Returns one of the values, so that a single outlier cannot move it. Of two middle values, picks the one nearer 0. */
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
  // This node's own clock has a vote too.
  const isMajority = (votes: number) => 2 * votes > peers + 1;

  const matching = near(0);
  if (isMajority(matching.length + 1)) {
    return { state: 'ok', offsetMs: median(matching), peers, agreeing: matching.length };
  }

  const offsetMs = median(offsetsMs.filter((ms) => Math.abs(ms) > CLOCK_TOLERANCE_MS));
  const agreeing = near(offsetMs).length;
  return { state: isMajority(agreeing) ? 'wrong' : 'disputed', offsetMs, peers, agreeing };
}
