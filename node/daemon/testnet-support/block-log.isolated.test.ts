import { beforeEach, describe, expect, it, vi } from 'vitest';
import { WattmeshError } from '../../platform/util/errors.ts';
import { createBlockLog } from './block-log.ts';
import { findBranches, trimBranches } from './branches.ts';

/** What each node answers, by name. */
const nodes = new Map();

vi.mock('../rpc/client-pool.ts', () => ({
  callOf:
    ({ url }) =>
    async (method, { from, limit, orphan, hash }) => {
      const { chain, reorgs, side } = nodes.get(url);
      if (method === 'chain_getReorgs')
        return reorgs.filter(({ oldHash }) => oldHash === (orphan ?? oldHash));
      if (method === 'chain_getBlock' && !side.some((block) => block.hash === hash))
        throw new WattmeshError({ code: 'BLOCK_NOT_FOUND', message: '', remedy: '' });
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
    newHeight: chain.length - 1,
    depth: side.length,
    blocks: side,
  };
  nodes.set(name, {
    ...before,
    chain,
    finalHeight,
    side,
    reorgs: reorg ? [reorg, ...before.reorgs] : before.reorgs,
  });
}

/** A node forgets its side blocks, and counts its reorganisations from 0. */
function restart(name) {
  Object.assign(nodes.get(name), { side: [], uncounted: nodes.get(name).reorgs.length });
}

async function survey(groups) {
  const answers = [...nodes].map(([name, { chain, reorgs, finalHeight, uncounted = 0 }]) => {
    const { hash, height } = chain.at(-1);
    return {
      name,
      url: name,
      pid: 1,
      roles: [],
      hash,
      height,
      finalHeight,
      reorgs: reorgs.length - uncounted,
    };
  });
  const branches = findBranches(log.blocks, groups, await log.update(answers));
  return trimBranches(branches, 30);
}

async function look(groups) {
  return (await survey(groups)).map(({ fork, dropped, nodes, blocks }) =>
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

  it("count each loser's own blocks, once", async () => {
    const losing = grow(COMMON, 'b', 1);
    follow('n1', grow(losing, 'b', 2));
    follow('n2', grow(losing, 'r', 1));
    follow('n3', grow(losing, 'b', 1));
    for (const name of ['n1', 'n2', 'n3']) follow(name, grow(COMMON, 'a', 20));

    expect((await survey([['n1', 'n2', 'n3']])).flatMap(({ depths }) => depths ?? [])).toEqual([
      { blocks: 3, nodes: ['n1'] },
      { blocks: 2, nodes: ['n2', 'n3'] },
    ]);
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

  it('keep a dropped branch and its count after a restart, which leaves nobody with its blocks', async () => {
    follow('n1', grow(COMMON, 'b', 3));
    follow('n1', grow(COMMON, 'a', 4));
    const branch = { dropped: true, race: false, nodes: ['n1'], blocks: Array(3).fill({ author: 'b' }) };
    expect((await survey([['n1']]))[1]).toMatchObject({ ...branch, holders: ['n1'] });

    restart('n1');
    expect((await survey([['n1']]))[1]).toMatchObject({ ...branch, holders: [] });
    log = createBlockLog();
    expect((await survey([['n1']]))[1]).toMatchObject({ ...branch, holders: [] });
    // A node that is down reports nothing.
    for (const own of [0, null])
      expect(log.countReorgs({ name: 'n1', reorgs: own, maxReorgDepth: own })).toEqual({
        reorgs: 1,
        maxReorgDepth: 3,
      });
  });

  it('show the blocks that a wiped node lost, unless the others follow them', async () => {
    follow('n1', grow(COMMON, 'a', 8));
    follow('n2', grow(COMMON, 'b', 4));
    follow('n3', grow(COMMON, 'a', 6));
    await look([['n1', 'n3'], ['n2']]);

    for (const name of ['n2', 'n3']) nodes.get(name).chain = COMMON.slice(0, 20);
    expect(await look([['n1', 'n2', 'n3']])).toEqual(['followed trunk a48 n1,n2,n3', 'dropped c40 b44 n2']);
  });

  it.each([
    ['forget an old race', 2, []],
    ['keep the one block of a miner that was cut off', 20, ['dropped c40 b41 n2']],
  ])('%s', async (_, lead, kept) => {
    follow('n1', grow(COMMON, 'a', lead));
    follow('n2', grow(COMMON, 'b', 1));
    await look([['n1', 'n2']]);

    for (const height of [2, 60]) for (const name of ['n1', 'n2']) follow(name, grow(COMMON, 'a', height));
    expect(await look([['n1', 'n2']])).toEqual(['followed trunk a100 n1,n2', ...kept]);
  });
});
