import { expect, it } from 'vitest';
import { completeHash, locateBlock } from './block-holders.ts';

/** The hash of a branch's block, such as `0a12…` for block 12 of branch a. */
const hashOf = (letter, height) => `0${letter}${height}`.padEnd(64, 'f');

function buildBranch(letter, heights, nodes, { fork = null, holders } = {}) {
  const blocks = heights.map((height) => ({ height, hash: hashOf(letter, height), author: 'p-0000' }));
  return {
    fork: fork && { height: fork[1], hash: hashOf(...fork) },
    dropped: holders !== undefined,
    nodes,
    holders,
    blocks,
  };
}

const buildNode = (name, height, more) => ({ name, height, finalHeight: 9, state: 'up', roles: [], ...more });

const network = {
  nodes: [
    buildNode('n01', 13),
    buildNode('n02', 12, { finalHeight: 11 }),
    buildNode('n03', 13),
    buildNode('n04', 13, { roles: ['light'] }),
    buildNode('n05', 13, { state: 'silent' }),
    buildNode('n06', 13, { finalHeight: 10 }),
  ],
  branches: [
    buildBranch('a', [13, 12, 11, 10], ['n01', 'n02']),
    buildBranch('b', [13, 12], ['n03', 'n04', 'n05'], { fork: ['a', 11] }),
    buildBranch('c', [13], ['n06'], { fork: ['b', 12] }),
    buildBranch('d', [12, 11], ['n02', 'n06'], { fork: ['a', 10], holders: ['n06'] }),
    buildBranch('e', [12], ['n02', 'n05'], { fork: ['d', 11], holders: ['n05'] }),
  ],
};

it.each([
  ['a tip, without a follower that is behind', 'a', 13, ['n01']],
  ['a block before the split, on all sides', 'a', 11, ['n01', 'n02', 'n03', 'n06']],
  ["the other side's tip, without light and silent nodes", 'b', 13, ['n03']],
  ['a block that a third branch builds on', 'b', 12, ['n03', 'n06']],
])('finds the holders of %s', (_, letter, height, holders) => {
  expect(locateBlock(network, hashOf(letter, height))).toEqual({ height, isDropped: false, holders });
});

it.each([
  ['only on the nodes that still store it', 'd', 12, ['n06']],
  ['on no silent node', 'e', 12, []],
])('finds a dropped block %s', (_, letter, height, holders) => {
  expect(locateBlock(network, hashOf(letter, height))).toEqual({ height, isDropped: true, holders });
});

it('knows nothing of a block that no branch names', () => {
  expect(locateBlock(network, hashOf('a', 5))).toEqual({ height: null, isDropped: false, holders: [] });
});

it('completes a hash only if one block begins with it', () => {
  expect(completeHash(network, '0B13F')).toBe(hashOf('b', 13));
  expect(completeHash(network, '0b14')).toBeUndefined();

  const rival = { blocks: [{ hash: '0b13'.padEnd(64, '0') }] };
  expect(completeHash({ branches: [...network.branches, rival] }, '0b13')).toBeUndefined();
});
