import { expect, it } from 'vitest';
import { buildGraph } from './graph.ts';

const names = ['n1', 'n2', 'n3', 'n4'];
const nodes = names.map((name) => ({ name, peerId: name, state: 'up', roles: [], peers: [] }));

const listMarks = (groups, activeFaults) =>
  buildGraph({ nodes, branches: [], guests: [], groups, activeFaults }).nodes.map(({ fault }) => fault);

it('marks the gravest fault that the links do not show', () => {
  const faults = [
    { kind: 'partition', nodes: ['n1'] },
    { kind: 'black-hole', nodes: ['n2'] },
    { kind: 'skew', nodes: ['n2', 'n3'] },
  ];

  expect(listMarks([names], faults)).toEqual(['partition', 'black-hole', 'skew', undefined]);
  expect(listMarks([['n1'], names.slice(1)], faults)).toEqual([undefined, 'black-hole', 'skew', undefined]);
});
