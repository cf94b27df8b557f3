/** The Merkle tree over a step's readings (RFC 6962, section 2.1: domain-separated leaf and node hashes). */
import { createHash } from 'node:crypto';
import { type Reading, readingBytes } from './reading.ts';

const LEAF = Uint8Array.of(0);
const NODE = Uint8Array.of(1);

function hash(...parts: Uint8Array[]): Uint8Array {
  const sha = createHash('sha256');
  for (const part of parts) sha.update(part);
  return new Uint8Array(sha.digest());
}

function readingLeaf(reading: Reading): Uint8Array {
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
