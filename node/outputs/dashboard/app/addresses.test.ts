import { expect, it } from 'vitest';
import { hasOnlyFilters, namePage, parseRange } from './addresses.ts';

const name = (address) => namePage(new URL(address, 'http://node.invalid'));

it.each([
  ['/ledger', '/ledger?from=50', true],
  ['/ledger?block=7', '/ledger?block=7&page-trades=2', true],
  ['/market?step=3', '/market?step=4&kind=P2P', true],
  ['/member?id=p-0001', '/member?steps=0-5&id=p-0001', true],
  ['/ledger', '/ledger?block=7', false],
  ['/ledger?block=7', '/ledger?block=8', false],
  ['/ledger?tx=abcd', '/ledger?trade=abcd', false],
  ['/ledger?settled=3&member=p-0001', '/ledger?settled=3&member=p-0002', false],
  ['/member?id=p-0001', '/member?id=p-0002', false],
  ['/market', '/network', false],
])('takes %s and %s for one page: %s', (first, second, isSame) => {
  expect(name(first) === name(second)).toBe(isSame);
});

it.each([
  ['0-5', 23, [0, 5]],
  ['7-7', 23, [7, 7]],
  ['5-0', 23, [0, 5]],
  ['18-23', 23, [18, 23]],
  ['100-105', 23, [18, 23]],
  ['0-499', 900, [0, 499]],
  ['0-500', 900, [1, 500]],
  ['0-9999999999', 23, [0, 23]],
])('reads the range %s, on a chain that ends at step %i', (text, limit, [fromStep, toStep]) => {
  expect(parseRange(text, limit)).toEqual({ fromStep, toStep });
});

it.each([null, '', '5', '-1-5', '1.5-3', 'a-b'])('finds no range in %s', (text) => {
  expect(parseRange(text, 23)).toBeNull();
});

it.each([
  ['/market?step=3&kind=P2P', true],
  ['/ledger?from=50', true],
  ['/ledger', false],
  ['/prices?explain=3&steps=0-5', false],
])('finds only filters in %s: %s', (address, expected) => {
  expect(hasOnlyFilters(new URL(address, 'http://node.invalid'))).toBe(expected);
});
