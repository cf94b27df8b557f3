/**
 * Scratch space in which Merkle trees are laid out top-down and then hashed bottom-up, with one hasher call per level.
 * A place is a depth and a byte offset in that depth's level. Unused bytes are zero.
 */

import type { HashObject } from '@chainsafe/as-sha256';
import { hasher, zeroNode } from '@chainsafe/persistent-merkle-tree';

export const CHUNK_BYTES = 32;
const PAIR_BYTES = 64;
/** Creating a view costs as much as hashing a few pairs, so short ones are kept. */
const MAX_CACHED_VIEW = 128;

/** The pairs of chunks at one depth. */
class Level {
  pairs = 0;
  uint8Array = new Uint8Array();
  dataView = new DataView(this.uint8Array.buffer);
  /** By pair: the offset of its hash in the level above. */
  readonly targets: number[] = [];
  private views: Uint8Array[] = [];

  /** Returns the offset of the first new pair. Their hashes go to consecutive chunks from `target` on. */
  add(pairs: number, target: number): number {
    const first = this.pairs;
    this.pairs += pairs;
    this.grow(this.pairs * PAIR_BYTES);

    for (let i = 0; i < pairs; i++) this.targets[first + i] = target + CHUNK_BYTES * i;
    return first * PAIR_BYTES;
  }

  grow(bytes: number): void {
    if (bytes <= this.uint8Array.length) return;

    const grown = new Uint8Array(2 * bytes);
    grown.set(this.uint8Array);
    this.uint8Array = grown;
    this.dataView = new DataView(grown.buffer);
    this.views = [];
  }

  viewFirst(chunks: number): Uint8Array {
    const view = this.views[chunks] ?? this.uint8Array.subarray(0, CHUNK_BYTES * chunks);
    if (chunks <= MAX_CACHED_VIEW) this.views[chunks] = view;
    return view;
  }
}

/** Far deeper than any of our types. */
export const levels = Array.from({ length: 128 }, () => new Level());
const output = new Level();

export function putHash(hash: HashObject, depth: number, at: number): void {
  const { dataView } = levels[depth]!;
  dataView.setInt32(at, hash.h0, true);
  dataView.setInt32(at + 4, hash.h1, true);
  dataView.setInt32(at + 8, hash.h2, true);
  dataView.setInt32(at + 12, hash.h3, true);
  dataView.setInt32(at + 16, hash.h4, true);
  dataView.setInt32(at + 20, hash.h5, true);
  dataView.setInt32(at + 24, hash.h6, true);
  dataView.setInt32(at + 28, hash.h7, true);
}

export function readHash(depth: number, at: number): HashObject {
  const { dataView } = levels[depth]!;
  return {
    h0: dataView.getInt32(at, true),
    h1: dataView.getInt32(at + 4, true),
    h2: dataView.getInt32(at + 8, true),
    h3: dataView.getInt32(at + 12, true),
    h4: dataView.getInt32(at + 16, true),
    h5: dataView.getInt32(at + 20, true),
    h6: dataView.getInt32(at + 24, true),
    h7: dataView.getInt32(at + 28, true),
  };
}

/** Reserves a padded subtree of at least one chunk below a place. Returns its chunks' offset at `depth + height`. */
export function reserveSubtree(chunks: number, height: number, depth: number, at: number): number {
  let first = at;
  for (let below = height - 1; below >= 0; below--) {
    const levelDepth = depth + height - below;
    const used = below > 30 ? 1 : ((chunks - 1) >> below) + 1;
    first = levels[levelDepth]!.add((used + 1) >> 1, first);
    if (used % 2 === 1 && below > 0)
      putHash(zeroNode(below).rootHashObject, levelDepth, first + CHUNK_BYTES * used);
  }
  return first;
}

/** Reserves a pair with a length or selector on the right. Returns the offset of the left chunk at `depth + 1`. */
export function mixIn(count: number, depth: number, at: number): number {
  const level = levels[depth + 1]!;
  const left = level.add(1, at);
  level.dataView.setUint32(left + CHUNK_BYTES, count, true);
  return left;
}

export function hashLevels(): void {
  let depth = 0;
  while (levels[depth + 1]!.pairs > 0) depth++;

  for (; depth > 0; depth--) {
    const level = levels[depth]!;
    const { pairs, targets } = level;
    output.grow(pairs * CHUNK_BYTES);
    hasher.hashInto(level.viewFirst(2 * pairs), output.viewFirst(pairs));

    const from = output.dataView;
    const to = levels[depth - 1]!.dataView;
    for (let pair = 0; pair < pairs; pair++) {
      const at = targets[pair]!;
      for (let i = 0; i < CHUNK_BYTES; i += 4)
        to.setInt32(at + i, from.getInt32(CHUNK_BYTES * pair + i, true), true);
    }
  }
}

/** Call after every use, also one that threw. */
export function clearLevels(): void {
  for (let depth = 0; levels[depth]!.pairs > 0; depth++) {
    const level = levels[depth]!;
    level.uint8Array.fill(0, 0, PAIR_BYTES * level.pairs);
    level.pairs = 0;
  }
}
