import { describe, expect, it } from 'vitest';
import { compareSides, describeOutcome, findLosses, isUnited } from './heal-outcome.ts';

/** Hashes are a branch's letter and a height, such as `a41`. */
const at = (hash) => ({ hash, height: Number(hash.slice(1)) });
const tips = (byName) => Object.entries(byName).map(([name, hash]) => ({ name, state: 'up', ...at(hash) }));
const dropped = (fork, ...hashes) => ({ dropped: true, fork: at(fork), blocks: hashes.map(at) });
const trunk = { dropped: false, fork: null, blocks: [at('a60')] };

describe('the outcome of healing', () => {
  it('names the winner although it lost a race, and counts what the loser mined until it switched', () => {
    const before = {
      groups: [['n1', 'n2'], ['n3'], ['n4']],
      nodes: tips({ n1: 'x43', n2: 'b42', n3: 'r50', n4: 'c40' }),
    };
    const branches = [
      trunk,
      dropped('a49', 'r50'),
      dropped('c40', 'b44', 'b43', 'b42', 'b41'),
      dropped('b42', 'x43'),
    ];
    const { sides, dropped: lost } = compareSides(before, { branches });
    expect(lost).toEqual([branches[2]]);

    const transactions = [
      { id: 'aa', kind: 'order', account: 'p-0001', step: 7, fate: 'expired' },
      { id: 'bb', kind: 'reading', account: 'p-0000', step: 8, fate: 'mined again' },
    ];
    const outcome = {
      durationMs: 2440,
      height: 60,
      sides,
      droppedBlocks: 4,
      unreadBlocks: 0,
      transactions,
      losses: [],
      faults: [],
    };
    expect(describeOutcome(outcome, [{ node: 'n2', member: 'p-0001', peerId: null }])).toEqual([
      'One chain after 2.4 s, at height 60',
      'Won:  n3',
      'Lost: n1, n2 dropped 4 blocks (41 to 44)',
      'Caught up without dropping a block: n4',
      'The dropped blocks held 2 transactions',
      '  1 mined again: 1 x reading',
      '    bb  reading from p-0000, step 8',
      '  1 expired: 1 x order',
      '    aa  order from n2 (p-0001), step 7',
    ]);
  });

  it('names the blocks that a node lost during this split, and does not call it caught up', () => {
    const event = (type, text, nodes = []) => ({ type, text, nodes });
    const losses = findLosses([
      event('fault', 'partition'),
      event('loss', 'lost block 7', ['n3']),
      event('faultEnded', 'heal'),
      event('fault', 'partition'),
      event('loss', 'lost blocks 30 to 79', ['n2']),
      event('fault', 'slow'),
      event('faultEnded', 'heal'),
      { ...event('reorg', 'took another branch', ['n2']), reorg: { wasLost: true } },
    ]);
    const sides = [
      { nodes: ['n1'], won: true },
      { nodes: ['n2', 'n3'], won: false, droppedBlocks: 0 },
    ];

    expect(describeOutcome({ sides, losses, transactions: [], faults: [] }, []).slice(1)).toEqual([
      'Won:  n1',
      'Caught up without dropping a block: n3',
      'n2 lost blocks 30 to 79',
      'n2 took another branch',
    ]);
  });

  it.each([
    ['stop', 'stopped with the testnet, which ends all faults'],
    ['save', 'restarted for a save'],
  ])('names no loss of a split that a %s of the testnet ended', (type, text) => {
    const split = { type: 'fault', nodes: [], text: 'partition' };
    const earlier = [split, { type: 'loss', nodes: ['n3'], text: 'lost' }, { type, nodes: ['n3'], text }];
    expect(findLosses([...earlier, split, { type: 'faultEnded', nodes: [], text: 'heal' }])).toEqual([]);
  });

  it('takes the sides of a one-way partition from their branches', () => {
    const before = {
      groups: [['n1', 'n2']],
      branches: [{ nodes: ['n1'] }, { nodes: ['n2'] }],
      nodes: tips({ n1: 'b41', n2: 'a50' }),
    };
    expect(compareSides(before, { branches: [trunk, dropped('c40', 'b41')] }).sides).toMatchObject([
      { nodes: ['n1'], won: false, droppedBlocks: 1 },
      { nodes: ['n2'], won: true, droppedBlocks: 0 },
    ]);
  });

  it('waits for one group, one branch and every answering node', () => {
    const united = {
      groups: [['n1', 'n2']],
      branches: [trunk, dropped('c40', 'b41')],
      nodes: tips({ n1: 'a60', n2: 'a58' }),
    };
    expect(isUnited(united)).toBe(true);
    expect(isUnited({ ...united, groups: [['n1'], ['n2']] })).toBe(false);
    expect(isUnited({ ...united, branches: [trunk, trunk] })).toBe(false);
    expect(isUnited({ ...united, nodes: tips({ n1: 'a60', n2: 'a57' }) })).toBe(false);
  });
});
