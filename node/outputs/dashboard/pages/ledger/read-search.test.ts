import { expect, it } from 'vitest';
import { readSearch } from './read-search.ts';

it.each([
  ['#42', { query: '42' }],
  ['block 42', { query: '42', kind: 'block' }],
  ['Block #1,234', { query: '1234', kind: 'block' }],
  ['1,234,567', { query: '1234567' }],
  ['Transaction 3f2a', { query: '3f2a' }],
  ['trade 3f2a', { query: '3f2a' }],
  ['blockhouse', { query: 'blockhouse' }],
  ['12,34', { query: '12,34' }],
  ['Community fund', { query: 'Community fund' }],
])('reads "%s"', (typed, wanted) => {
  expect(readSearch(typed)).toEqual(wanted);
});
