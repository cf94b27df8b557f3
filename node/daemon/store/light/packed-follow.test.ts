import { deflateRawSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { FollowAnswer } from '../../../chain/protocol/follow-wire.ts';
import { PackedAnswer, unpackAnswer } from './packed-follow.ts';

const block = new Uint8Array(32);
const held = { block, parts: [Uint8Array.of(7, 8), new Uint8Array(600_000)], hashes: [block.map(() => 9)] };
const zeros = (length: number) => Uint8Array.from([1, ...deflateRawSync(new Uint8Array(length))]);

function unpack(partSources: number[], parts: Uint8Array[] = [], hashSources: number[] = []) {
  const sources = { partSources: Uint8Array.from(partSources), hashSources: Uint8Array.from(hashSources) };
  const state = [{ block, parts, hashes: [], ...sources }];
  return unpackAnswer(PackedAnswer.serialize({ ...PackedAnswer.defaultValue(), state }), held);
}

it('takes each part from its source', () => {
  const [state] = FollowAnswer.deserialize(unpack([1, 0, 2, 1], [Uint8Array.of(0, 5), zeros(3)], [2])!).state;
  expect(state.parts.map((part) => [...part])).toEqual([[5], [], [7, 8], [0, 0, 0]]);
  expect(state.hashes).toEqual(held.hashes);
});

it('unpacks up to the limit of a plain response', () => {
  // The containers and two parts take 100 bytes.
  const ofSize = (bytes: number) => unpack([1, 1], [zeros(600_000), zeros(bytes - 600_100)]);
  expect(ofSize(1_114_112)?.length).toBe(1_114_112);
  expect(ofSize(1_114_113) === null).toBe(true);
});

it.each([
  ['chunks that are too large together', Array(128).fill(1), Array(128).fill(zeros(1_000_000)), []],
  ['a large held part named twice', [3, 3], [], []],
  ['a part that is not held', [4], [], []],
  ['a part that is not sent', [1], [], []],
  ['an unused part', [], [zeros(1)], []],
  ['an unknown compression', [1], [Uint8Array.of(2, 0)], []],
  ['a truncated chunk', [1], [zeros(5000).subarray(0, 8)], []],
  ['an empty hash', [], [], [0]],
])('refuses %s', (_, partSources, parts, hashSources) => {
  expect(unpack(partSources, parts, hashSources) === null).toBe(true);
});
