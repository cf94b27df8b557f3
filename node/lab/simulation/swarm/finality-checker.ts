/** Recomputes justified and settled heights from the specification (docs/protocol.md, section 7), once per block. */

import type { Standing } from './checker-types.ts';

export const WINDOW = 720;

/** One block of a branch, newest first by `parent`. */
export interface Link {
  readonly idHex: string;
  readonly height: number;
  readonly author: number;
  readonly conflicts: Uint8Array;
  readonly standing: Standing;
  readonly parent: Link | null;
}

const tagOf = ({ conflicts }: Pick<Link, 'conflicts'>): string =>
  conflicts[0] === 0 ? '' : String.fromCharCode(...conflicts.subarray(0, 16));

/** The block id that a recovery header names (docs/protocol/authorities.md). */
export const checkpointOf = (block: Pick<Link, 'conflicts'>): string | null =>
  tagOf(block) === 'wattmesh/recover' ? block.conflicts.subarray(16, 48).toHex() : null;

/** Whether the block's author signed against the block at `height`, or cannot vote for it. */
export function isAgainst(block: { height: number; conflicts: Uint8Array }, height: number): boolean {
  const distance = block.height - height;
  if (distance < 1 || distance > WINDOW || tagOf(block).startsWith('wattmesh/')) return true;
  const byte = block.conflicts[Math.floor((distance - 1) / 8)]!;
  return Math.floor(byte / 2 ** ((distance - 1) % 8)) % 2 === 1;
}

/** `decreed`: the miners in the state after the block, if its transactions changed them. */
export function standingOf(
  block: Omit<Link, 'standing' | 'parent'>,
  parent: Link,
  { depth, decreed }: { depth: number; decreed: number[] | null },
): Standing {
  const before = parent.standing;
  const { idHex, height } = block;

  const named = before.pending.find((set) => set.idHex === checkpointOf(block));
  if (named !== undefined) {
    return {
      justified: Math.max(before.justified, named.height),
      settled: Math.max(before.settled, named.height),
      miners: named.miners,
      since: height,
      pending: before.pending.filter((set) => set.height > named.height),
    };
  }

  const votes = countVotes(block, parent, before.miners.length);
  const pending = decreed === null ? before.pending : [...before.pending, { idHex, height, miners: decreed }];
  const [first, ...later] = pending;

  const isDue =
    first !== undefined && Math.min(votes.settled, height - depth) >= Math.max(first.height, before.since);
  return isDue
    ? { ...votes, miners: first.miners, since: height, pending: later }
    : { ...before, ...votes, pending };
}

/** Justified and settled heights for a block on top of `parent`. */
function countVotes(
  block: { height: number; author: number; conflicts: Uint8Array },
  parent: Link,
  miners: number,
): Pick<Standing, 'justified' | 'settled'> {
  const before = parent.standing;
  const quorum = Math.floor((2 * miners) / 3) + 1;

  const newest = new Map([[block.author, { ...block, seen: before.justified }]]);
  let at: Link | null = parent;
  while (newest.size < miners && at !== null && at.parent !== null && at.height >= block.height - WINDOW) {
    if (at.height <= Math.max(before.settled, before.since)) break;
    const { author, height, conflicts } = at;
    if (!newest.has(author)) {
      newest.set(author, { author, height, conflicts, seen: at.parent.standing.justified });
    }
    at = at.parent;
  }

  const voters = [...newest.values()];
  const highest = (
    from: number,
    floor: number,
    supports: (voter: (typeof voters)[number], h: number) => boolean,
  ) => {
    for (let height = from; height > floor; height--) {
      let count = 0;
      for (const voter of voters) if (!isAgainst(voter, height) && supports(voter, height)) count++;
      if (count >= quorum) return height;
    }
    return floor;
  };

  return {
    justified: highest(block.height - 1, before.justified, (voter, height) => voter.height > height),
    settled: highest(before.justified, before.settled, (voter, height) => voter.seen >= height),
  };
}
