import { expect, it } from 'vitest';
import { decompressSnappy } from './snappy.ts';

const AB = [0x04, 0x61, 0x62];

it.each([
  ['empty input', [0], ''],
  ['a literal', [2, ...AB], 'ab'],
  ['a long literal', [0xac, 2, 0xf4, 0x2b, 1, ...new Array(300).fill(0x61)], 'a'.repeat(300)],
  ['an overlapping copy with a 1-byte offset', [7, ...AB, 0x05, 2], 'abababa'],
  ['a copy with a 2-byte offset', [5, ...AB, 0x0a, 1, 0], 'abbbb'],
  ['a copy with a 4-byte offset', [3, ...AB, 0x03, 2, 0, 0, 0], 'aba'],
])('decodes %s', (_, input, text) => {
  expect(decompressSnappy(Uint8Array.from(input))).toEqual(new TextEncoder().encode(text));
});

it.each([
  ['a missing length', []],
  ['an impossible length', [0xff, 0xff, 0xff, 0xff, 0x7f]],
  ['too little output', [3, ...AB]],
  ['too much output', [1, ...AB]],
  ['a truncated literal', [2, 0x04, 0x61]],
  ['a truncated offset', [5, ...AB, 0x0a, 1]],
  ['offset 0', [7, ...AB, 0x05, 0]],
  ['an offset before the start', [7, ...AB, 0x05, 3]],
])('rejects %s', (_, input) => {
  expect(decompressSnappy(Uint8Array.from(input))).toBeNull();
});
