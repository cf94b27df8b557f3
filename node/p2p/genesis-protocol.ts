/** How a node that knows no chain yet gets one: the genesis document of a peer, under a name that is no chain's. */

/** Asked by guests; an open chain answers with its genesis, a members-only one as `Membership.answerApplicant`. */
export const GENESIS_PROTOCOL_ID = '/wattmesh/genesis/1';
/** Spoken by those who only come to ask: they belong to no chain, and are not cut off for that. */
export const GUEST_PROTOCOL_ID = '/wattmesh/guest/1';

/** Largest genesis document that is served or taken. */
export const MAX_GENESIS_BYTES = 2_000_000;

export const GENESIS_LIMITS = {
  name: 'genesis',
  maxRequestBytes: 4096,
  maxResponseBytes: MAX_GENESIS_BYTES,
} as const;
