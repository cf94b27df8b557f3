/** Justified and settled heights once more, from the specification (docs/protocol.md, section 7), once per block. */
import type { Standing } from './checker-types.ts';

const WINDOW = 720;

/** One block of a branch, newest first by `parent`. */
export interface Link {
  readonly idHex: string;
  readonly height: number;
  readonly author: number;
  readonly conflicts: Uint8Array;
  readonly standing: Standing;
  readonly parent: Link | null;
}

/** Whether the author has signed against the block so high below its own, or cannot speak for it. */
export function isAgainst(block: { height: number; conflicts: Uint8Array }, height: number): boolean {
  const distance = block.height - height;
  if (distance < 1 || distance > WINDOW) return true;
  const byte = block.conflicts[Math.floor((distance - 1) / 8)]!;
  return Math.floor(byte / 2 ** ((distance - 1) % 8)) % 2 === 1;
}

/** What a block on top of `parent` justifies and settles. */
export function standingOf(
  block: { height: number; author: number; conflicts: Uint8Array },
  parent: Link,
  miners: number,
): Standing {
  const before = parent.standing;
  const quorum = Math.floor((2 * miners) / 3) + 1;
  const newest = new Map([[block.author, { ...block, seen: before.justified }]]);
  let at: Link | null = parent;
  while (newest.size < miners && at !== null && at.parent !== null && at.height >= block.height - WINDOW) {
    if (at.height <= before.settled) break;
    const { author, height, conflicts } = at;
    if (!newest.has(author)) {
      newest.set(author, { author, height, conflicts, seen: at.parent.standing.justified });
    }
    at = at.parent;
  }
  const voices = [...newest.values()];
  const highest = (
    from: number,
    floor: number,
    speaks: (voice: (typeof voices)[number], h: number) => boolean,
  ) => {
    for (let height = from; height > floor; height--) {
      let count = 0;
      for (const voice of voices) if (!isAgainst(voice, height) && speaks(voice, height)) count++;
      if (count >= quorum) return height;
    }
    return floor;
  };
  return {
    justified: highest(block.height - 1, before.justified, (voice, height) => voice.height > height),
    settled: highest(before.justified, before.settled, (voice, height) => voice.seen >= height),
  };
}
