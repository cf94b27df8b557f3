/** The Merkle tree over a step's readings (RFC 6962, section 2.1: domain-separated leaf and node hashes). */
import { createHash } from 'node:crypto';
import { equalBytes } from '../../util/bytes.ts';
import { type Reading, readingBytes } from './reading.ts';

const LEAF = Uint8Array.of(0);
const NODE = Uint8Array.of(1);

function hash(...parts: Uint8Array[]): Uint8Array {
  const sha = createHash('sha256');
  for (const part of parts) sha.update(part);
  return new Uint8Array(sha.digest());
}

export function readingLeaf(reading: Reading): Uint8Array {
  return hash(LEAF, readingBytes(reading));
}

/** Largest power of two below `count`. */
function split(count: number): number {
  let half = 1;
  while (half * 2 < count) half *= 2;
  return half;
}

function rootOf(leaves: readonly Uint8Array[]): Uint8Array {
  if (leaves.length === 1) return leaves[0]!;
  const half = split(leaves.length);
  return hash(NODE, rootOf(leaves.slice(0, half)), rootOf(leaves.slice(half)));
}

/** Root over the readings in the order of their sequences; 32 zero bytes when there is none. */
export function telemetryRoot(readings: readonly Reading[]): Uint8Array {
  return readings.length === 0 ? new Uint8Array(32) : rootOf(readings.map(readingLeaf));
}

/** Siblings from the leaf up that prove one reading of a step. */
export function telemetryProof(readings: readonly Reading[], index: number): Uint8Array[] {
  const path = (leaves: readonly Uint8Array[], at: number): Uint8Array[] => {
    if (leaves.length <= 1) return [];
    const half = split(leaves.length);
    return at < half
      ? [...path(leaves.slice(0, half), at), rootOf(leaves.slice(half))]
      : [...path(leaves.slice(half), at - half), rootOf(leaves.slice(0, half))];
  };
  return path(readings.map(readingLeaf), index);
}

/** Whether a reading is the one at `index` of the `count` readings under a root. */
export function provesReading(
  reading: Reading,
  proof: { index: number; count: number; siblings: readonly Uint8Array[]; root: Uint8Array },
): boolean {
  const { index, count, siblings, root } = proof;
  const fold = (at: number, size: number, depth: number): Uint8Array | null => {
    if (size === 1) return depth === 0 ? readingLeaf(reading) : null;
    const sibling = siblings[depth - 1];
    if (sibling === undefined) return null;
    const half = split(size);
    const below = at < half ? fold(at, half, depth - 1) : fold(at - half, size - half, depth - 1);
    if (below === null) return null;
    return at < half ? hash(NODE, below, sibling) : hash(NODE, sibling, below);
  };
  if (!Number.isSafeInteger(index) || index < 0 || index >= count) return false;
  const folded = fold(index, count, siblings.length);
  return folded !== null && equalBytes(folded, root);
}
