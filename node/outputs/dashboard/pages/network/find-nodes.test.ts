import { expect, it } from 'vitest';
import { findNodes } from './find-nodes.ts';

const nodes = ['n10', 'n08', 'n09', 'n11', 'n100', 'seed9'].map((name, i) => ({
  name,
  member: `p-000${i}`,
  peerId: `Peer${i}`,
}));

it.each([
  ['N09', ['n09']],
  ['p-0001', ['n08']],
  ['Peer3', ['n11']],
  ['n08-n10', ['n10', 'n08', 'n09']],
  ['n11-n100', ['n11', 'n100']],
  ['n10-n08', []],
  ['n08-n12', []],
  ['n08-seed9', []],
])('finds the nodes of "%s"', (typed, names) => {
  expect(findNodes(nodes, typed)).toEqual(names);
});
