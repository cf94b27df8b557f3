/**
 * A header's declaration of its author's blocks on other branches. An author has signed against a block if it signed
 * another one, at the same height or higher, that does not descend from it.
 */

import { decodeSignal } from '../protocol/miner-signal.ts';
import { Conflicts } from '../protocol/types.ts';
import type { HeaderNode } from './header-chain.ts';

/** Vote window: the number of ancestors that a block can vote for. */
export const VOTE_WINDOW = 8 * Conflicts.lengthBytes;

export const NO_CONFLICTS = new Uint8Array(Conflicts.lengthBytes);

/** Heights (after, upTo] of a branch that its next author has signed against. */
export interface SignedAgainst {
  readonly after: number;
  readonly upTo: number;
}

/** The field `conflicts` of a block at `height`. */
export function encodeConflicts(height: number, against: Iterable<SignedAgainst>): Uint8Array {
  const bits = NO_CONFLICTS.slice();
  for (const { after, upTo } of against) {
    const last = Math.min(height - 1 - after, VOTE_WINDOW);
    for (let i = Math.max(0, height - 1 - upTo); i < last; i++) bits[i >> 3]! |= 1 << (i & 7);
  }
  return bits;
}

/** Whether the author of a block votes for its ancestor at `height`. */
export function votesFor(block: HeaderNode, height: number): boolean {
  const i = block.height - 1 - height;
  if (i < 0 || i >= VOTE_WINDOW || decodeSignal(block.signed.header.body) !== null) return false;
  return (block.signed.header.body.conflicts[i >> 3]! & (1 << (i & 7))) === 0;
}
