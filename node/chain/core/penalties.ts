/** Points for a peer's misbehaviour. The host bans a peer at 100. */
export const PENALTY = {
  /** A message that is cheap to refuse. */
  minor: 20,
  /** A malformed answer, or data other than what was requested or announced. */
  major: 50,
  /** An invalid chain, state or proof: banned at once. */
  fatal: 100,
} as const;
