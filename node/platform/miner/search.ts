import { assert } from '../util/errors.ts';
import type { HashInto } from './native-hash.ts';

export interface SearchRequest {
  /** 32 bytes: the first half of every hashed message. */
  readonly bodyRoot: Uint8Array;
  /** 32 bytes, big-endian: a digest is a hit when it is at most this. */
  readonly target: Uint8Array;
  /** 32 bytes, big-endian: the first nonce tried; the following ones count upwards and wrap at 2^256. */
  readonly nonceStart: Uint8Array;
  readonly maxHashes: number;
}

export interface SearchResult {
  /** The first hit in nonce order, or null when none of the nonces tried hits. */
  readonly nonce: Uint8Array | null;
  /** Digests actually computed: at most `maxHashes`, and including the rest of the batch that held the hit. */
  readonly hashes: number;
}

export interface Searcher {
  search(request: SearchRequest): SearchResult;
}

/**
 * 32 KiB of messages and 16 KiB of digests: inside the second-level cache of any current core. From 256 to 4 096
 * messages the rate differs by less than 2 %; below 64 call overhead becomes noticeable.
 */
export const DEFAULT_BATCH_SIZE = 512;

const MESSAGE_BYTES = 64;
const DIGEST_BYTES = 32;
const PREFIX_BYTES = 60;

/** A proof-of-work search with its own buffers; the result does not depend on hasher or batch size. */
export function createSearcher(hashInto: HashInto, batchSize: number = DEFAULT_BATCH_SIZE): Searcher {
  assert(Number.isInteger(batchSize) && batchSize > 0, 'batchSize is a positive integer');
  const input = new Uint8Array(batchSize * MESSAGE_BYTES);
  const output = new Uint8Array(batchSize * DIGEST_BYTES);
  const view = new DataView(input.buffer);
  const prefix = new Uint8Array(PREFIX_BYTES);

  // Everything but the last 4 bytes of each message, rewritten only when it changes.
  const setPrefix = (bodyRoot: Uint8Array, nonce: Uint8Array): void => {
    let same = true;
    for (let i = 0; i < PREFIX_BYTES; i++) {
      const byte = i < 32 ? bodyRoot[i]! : nonce[i - 32]!;
      if (prefix[i] !== byte) same = false;
      prefix[i] = byte;
    }
    if (same) return;
    for (let at = 0; at < input.length; at += MESSAGE_BYTES) input.set(prefix, at);
  };

  const hashFrom = (low: number, count: number): void => {
    for (let k = 0, at = PREFIX_BYTES; k < count; k++, at += MESSAGE_BYTES) view.setUint32(at, low + k);
    if (count === batchSize) hashInto(input, output);
    else hashInto(input.subarray(0, count * MESSAGE_BYTES), output.subarray(0, count * DIGEST_BYTES));
  };

  const search = ({ bodyRoot, target, nonceStart, maxHashes }: SearchRequest): SearchResult => {
    assert(bodyRoot.length === 32 && target.length === 32 && nonceStart.length === 32, '32 bytes each');
    const nonce = nonceStart.slice();
    setPrefix(bodyRoot, nonce);
    let hashes = 0;
    while (hashes < maxHashes) {
      const low = new DataView(nonce.buffer).getUint32(28);
      const count = Math.min(batchSize, maxHashes - hashes, 2 ** 32 - low);
      hashFrom(low, count);
      hashes += count;
      const hit = firstHit(output, count, target);
      if (hit >= 0) {
        const at = hit * MESSAGE_BYTES + 32;
        return { nonce: input.slice(at, at + 32), hashes };
      }
      addToNonce(nonce, count);
      if (low + count === 2 ** 32) setPrefix(bodyRoot, nonce);
    }
    return { nonce: null, hashes };
  };
  return { search };
}

/** Adds a non-negative integer up to 2^52 to a big-endian nonce in place, wrapping at its length. */
export function addToNonce(nonce: Uint8Array, count: number): void {
  let carry = count;
  for (let i = nonce.length - 1; i >= 0 && carry > 0; i--) {
    const sum = nonce[i]! + carry;
    nonce[i] = sum % 256;
    carry = Math.floor(sum / 256);
  }
}

function firstHit(digests: Uint8Array, count: number, target: Uint8Array): number {
  const first = target[0]!;
  const end = count * DIGEST_BYTES;
  for (let at = 0; at < end; at += DIGEST_BYTES) {
    if (digests[at]! <= first && atMost(digests, at, target)) return at / DIGEST_BYTES;
  }
  return -1;
}

function atMost(digests: Uint8Array, at: number, target: Uint8Array): boolean {
  for (let i = 0; i < DIGEST_BYTES; i++) {
    const difference = digests[at + i]! - target[i]!;
    if (difference !== 0) return difference < 0;
  }
  return true;
}
