import { expect, it } from 'vitest';
import { findFork } from './fork.ts';

const LAST_SHARED = 20;

/** Block 7 has the hash `s7`, and block 21 of node `a` has `a21`. A pruning node also has the header below `firstHeight`. */
function createNode(name, { height = 30, firstHeight = 0 } = {}) {
  const hashAt = (at) => `${at <= LAST_SHARED ? 's' : name}${at}`;
  const headers = Array.from({ length: height + 1 }, (_, at) => ({
    height: at,
    hash: hashAt(at),
    parent: hashAt(at - 1),
  })).slice(Math.max(0, firstHeight - 1));

  const answers = {
    chain_getInfo: () => ({ height, hash: hashAt(height), firstHeight }),
    chain_getHeaders: ({ from, limit }) => ({
      items: headers.filter((header) => header.height >= from && header.height < from + limit),
      nextFrom: from + limit > height ? null : from + limit,
    }),
  };
  return { name, client: { call: async (method, params) => answers[method](params) } };
}

async function compare(other) {
  const { shared, branches } = await findFork([createNode('a'), createNode('b', other)], 2);
  return [shared.hash, ...branches.map((branch) => branch.map(({ hash }) => hash))];
}

it.each([
  ['is longer', { height: 41 }, ['b21', 'b22']],
  ['has one block of its own', { height: 21 }, ['b21']],
  ['is only behind', { height: 20 }, []],
  ['stores only the blocks above the fork', { firstHeight: 21 }, ['b21', 'b22']],
])('finds the last shared block and both branches if the other node %s', async (_, other, branch) => {
  expect(await compare(other)).toEqual(['s20', ['a21', 'a22'], branch]);
});

it('names the node that has pruned the fork', async () => {
  await expect(compare({ firstHeight: 22 })).rejects.toMatchObject({
    code: 'HISTORY_NOT_KEPT',
    message: 'the nodes have no stored block in common: b stores blocks from height 22',
    remedy: 'compare a with a node that keeps all blocks',
  });
});
