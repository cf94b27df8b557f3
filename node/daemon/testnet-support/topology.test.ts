import { describe, expect, it } from 'vitest';
import { describeFaults, findGroups, listActiveFaults } from './topology.ts';

const NONE = { links: {}, skewsMs: {}, bans: [] };

/** `peers` lists the names that the node reports; a node's peer id is its name. */
const node = (name, peers, more = {}) => ({
  name,
  peerId: name,
  state: 'up',
  paused: false,
  height: 10,
  peers: [...peers].map((peerId) => ({ peerId })),
  ...more,
});

describe('the groups of a testnet', () => {
  it('join nodes that reach each other through others, also through outsiders', () => {
    expect(findGroups([node('a', 'b'), node('b', 'ac'), node('c', 'b')])).toEqual([['a', 'b', 'c']]);
    expect(findGroups([node('a', 'x'), node('b', 'x')])).toEqual([['a', 'b']]);
  });

  it('ignore a link that one end has closed', () => {
    expect(findGroups([node('a', 'b'), node('b', '')])).toEqual([['a'], ['b']]);
  });

  it('are joined by a slow node, but not by a paused one', () => {
    const around = (more) =>
      findGroups([node('a', 'b'), node('b', '', { state: 'silent', ...more }), node('c', 'b')]);
    expect(around({})).toEqual([['a', 'b', 'c']]);
    expect(around({ paused: true })).toEqual([['a'], ['c']]);
  });
});

describe('the faults of a testnet', () => {
  it('are none in a connected network', () => {
    expect(describeFaults([node('a', 'b'), node('b', 'a')], NONE)).toEqual([]);
  });

  it('are listed by kind with all their nodes, but without a split that no command has set', () => {
    const down = [...'abcdefgh'].map((name) => node(name, '', { state: 'down' }));
    const nodes = [...down, node('i', '', { state: 'silent', paused: true }), node('j', ''), node('k', '')];
    const links = {
      a: [{ name: 'slow' }, { name: 'guests' }],
      j: [{ name: 'slow' }, { name: 'black-hole' }],
    };

    expect(listActiveFaults(nodes, { links, skewsMs: { k: -14_000 }, bans: [] })).toEqual([
      { kind: 'down', nodes: [...'abcdefgh'] },
      { kind: 'paused', nodes: ['i'] },
      { kind: 'black-hole', nodes: ['j'] },
      { kind: 'slow', nodes: ['a', 'j'] },
      { kind: 'skew', nodes: ['k'] },
    ]);
    expect(listActiveFaults([node('j', ''), node('k', '')], NONE)).toEqual([]);
  });

  it('name each side with its highest tip, then the stopped nodes and the injected faults', () => {
    const nodes = [
      node('a', 'c', { height: 156 }),
      node('b', '', { height: 154 }),
      node('c', 'a', { height: 157 }),
      node('d', '', { state: 'down' }),
      node('e', '', { state: 'silent', paused: true }),
      node('f', '', { state: 'silent' }),
    ];
    const faults = {
      links: { a: [{ name: 'slow' }], c: [{ swallow: true }] },
      skewsMs: { b: -14_000 },
      bans: [],
    };

    expect(describeFaults(nodes, faults)).toEqual([
      'split in 2: a, c at height 157; b at 154',
      'down: d',
      'paused: e',
      'not answering: f',
      'outgoing traffic dropped: c',
      'slow links: a',
      'clock skewed: b -14 s',
    ]);
  });

  it('name both kinds of ban, and count each on both of its nodes', () => {
    const nodes = [node('a', 'b'), node('b', 'acd'), node('c', 'b'), node('d', 'b')];
    const bans = [
      { node: 'a', peer: 'd', by: 'owner' },
      { node: 'c', peer: 'd', by: 'owner' },
      { node: 'a', peer: 'c', by: 'node' },
    ];

    expect(describeFaults(nodes, { ...NONE, bans })).toEqual([
      'd banned by the owners of a, c',
      'c banned automatically by a',
    ]);
    expect(listActiveFaults(nodes, { ...NONE, bans })).toEqual([
      { kind: 'ban', nodes: ['a', 'c', 'd'] },
      { kind: 'automatic-ban', nodes: ['a', 'c'] },
    ]);
  });

  it('shorten a long list', () => {
    const nodes = [...'abcdefgh'].map((name) => node(name, '', { state: 'down' }));
    expect(describeFaults(nodes, NONE)).toEqual(['down: a, b, c, d, e, f and 2 more']);
  });
});
