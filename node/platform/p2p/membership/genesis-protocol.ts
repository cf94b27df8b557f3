/** Lets a node without a chain fetch a peer's genesis document, using chain-independent protocol ids. */

/** Requested by guests. Open chains respond with the genesis, members-only ones via `Membership.answerApplicant`. */
export const GENESIS_PROTOCOL_ID = '/wattmesh/genesis/1';
/** Marks a peer as a guest that only fetches the genesis, so it is not disconnected for having no chain. */
export const GUEST_PROTOCOL_ID = '/wattmesh/guest/1';

/** Maximum size of a genesis document, served or accepted. */
export const MAX_GENESIS_BYTES = 2_000_000;

export const GENESIS_LIMITS = {
  name: 'genesis',
  maxRequestBytes: 4096,
  maxResponseBytes: MAX_GENESIS_BYTES,
} as const;
