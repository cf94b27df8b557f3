import { beforeEach, describe, expect, it, vi } from 'vitest';
import { createBlockLog } from './block-log.ts';
import { findBranches, trimBranches } from './branches.ts';

/** What each node answers, by name. */
const nodes = new Map();

vi.mock('../rpc/client-pool.ts', () => ({
  callOf:
    ({ url }) =>
    async (method, { from, limit }) => {
      const { chain, reorgs, side } = nodes.get(url);
      if (method === 'chain_getReorgs') return reorgs;
      if (method === 'chain_getTree') return { items: [...chain, ...side] };
      return {
        items: chain
          .slice(0, from + 1)
          .reverse()
          .slice(0, limit),
      };
    },
}));

/** Adds blocks named by their branch and height, such as `a41`. */
function grow(chain, branch, count) {
  const grown = [...chain];
  for (let i = 0; i < count; i++) {
    const height = grown.length;
    grown.push({ height, hash: `${branch}${height}`, parent: grown.at(-1)?.hash ?? '', author: branch });
  }
  return grown;
}

const COMMON = grow([], 'c', 41);
let log = createBlockLog();

function follow(name, chain, finalHeight = 30) {
  const before = nodes.get(name) ?? { chain: [], reorgs: [], side: [] };
  const side = before.chain.filter(({ height, hash }) => chain[height]?.hash !== hash);
  const [first, old] = [side[0], side.at(-1)];
  const reorg = old && {
    oldHash: old.hash,
    oldHeight: old.height,
    forkHash: first.parent,
    forkHeight: first.height - 1,
  };
  nodes.set(name, { chain, finalHeight, side, reorgs: reorg ? [reorg, ...before.reorgs] : before.reorgs });
}

async function look(groups) {
  const answers = [...nodes].map(([name, { chain, reorgs, finalHeight }]) => {
    const { hash, height } = chain.at(-1);
    return { name, url: name, pid: 1, roles: [], hash, height, finalHeight, reorgs: reorgs.length };
  });
  const branches = findBranches(log.blocks, groups, await log.update(answers));
  return trimBranches(branches, 30).map(({ fork, dropped, nodes, blocks }) =>
    [dropped ? 'dropped' : 'followed', fork?.hash ?? 'trunk', blocks[0].hash, nodes.join()].join(' '),
  );
}

beforeEach(() => {
  nodes.clear();
  log = createBlockLog();
});

describe('the branches of a testnet', () => {
  it('count a node that lags as a follower', async () => {
    follow('n1', COMMON.slice(0, 38));
    follow('n2', COMMON);
    expect(await look([['n1', 'n2']])).toEqual(['followed trunk c40 n1,n2']);
  });

  it('keep their order when the other side leads or a side has a race', async () => {
    const left = grow(COMMON, 'a', 5);
    follow('n1', grow(left, 'r', 1));
    follow('n2', grow(COMMON, 'b', 30));
    follow('n3', grow(left, 'a', 1));
    follow('n4', grow(left, 'a', 1));

    expect(await look([['n1', 'n3', 'n4'], ['n2']])).toEqual([
      'followed trunk a46 n3,n4',
      'followed c40 b70 n2',
      'followed a45 r46 n1',
    ]);
  });

  it('name every node of a side that lost during a race', async () => {
    const [winning, losing] = [grow(COMMON, 'a', 20), grow(COMMON, 'b', 8)];
    follow('n1', grow(losing, 'b', 2));
    follow('n2', grow(losing, 'r', 1));
    for (const name of ['n1', 'n2']) follow(name, winning);

    expect(await look([['n1', 'n2']])).toContain('dropped c40 b50 n1,n2');
  });

  it.each([
    ['the node still has it', 30, true],
    ['finality has deleted its newest blocks', 60, true],
    ['nobody watched the split', 60, false],
  ])('keep a dropped branch with its whole length when %s', async (_, finalHeight, isWatched) => {
    const winning = grow(COMMON, 'a', 35);
    follow('n1', winning);
    follow('n2', grow(COMMON, 'b', 6));
    if (isWatched) await look([['n1'], ['n2']]);

    follow('n2', grow(COMMON, 'b', 9));
    follow('n2', winning, finalHeight);
    follow('n1', winning, finalHeight);
    expect(await look([['n1', 'n2']])).toEqual(['followed trunk a75 n1,n2', 'dropped c40 b49 n2']);

    for (const name of ['n1', 'n2']) follow(name, grow(winning, 'a', 300), 360);
    expect(await look([['n1', 'n2']])).toEqual(['followed trunk a375 n1,n2', 'dropped c40 b49 n2']);
  });

  it.each([
    ['forget an old race', 2, []],
    ['keep the one block of a miner that was cut off', 20, ['dropped c40 b41 n2']],
  ])('%s', async (_, lead, kept) => {
    follow('n1', grow(COMMON, 'a', lead));
    follow('n2', grow(COMMON, 'b', 1));
    await look([['n1', 'n2']]);

    for (const name of ['n1', 'n2']) follow(name, grow(COMMON, 'a', 60));
    expect(await look([['n1', 'n2']])).toEqual(['followed trunk a100 n1,n2', ...kept]);
  });
});
