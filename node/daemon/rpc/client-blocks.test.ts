import { expect, it, onTestFinished } from 'vitest';
import { followBlocks } from './client-blocks.ts';

/** `branch(a, 3, 'b', 2)` keeps the heights up to 3, and adds b4 and b5. */
const branch = (chain, forkHeight, name, count) => [
  ...chain.slice(0, forkHeight + 1),
  ...Array.from({ length: count }, (_, i) => `${name}${forkHeight + 1 + i}`),
];

/** Follows a node whose chain is a list of hashes. `change` returns what the follower then delivers. */
async function follow(chain, fromHeight) {
  let blocksRead = 0;
  let ring = () => {};
  const listBlocks = ({ from = chain.length, limit, order }) => {
    const all = chain.map((hash, height) => ({ height, hash, parent: chain[height - 1] }));
    const rest = order === 'asc' ? all.slice(from) : all.slice(0, from + 1).reverse();
    blocksRead += Math.min(limit, rest.length);
    return { items: rest.slice(0, limit), nextFrom: rest[limit]?.height ?? null };
  };
  const client = {
    call: async (method, params) => (method === 'node_info' ? { genesisHash: 'g' } : listBlocks(params)),
    async subscribe(_, onEvent) {
      ring = onEvent;
      return { closed: new Promise(() => {}), async unsubscribe() {} };
    },
    close() {},
  };

  const events = [];
  let caughtUp = Promise.withResolvers();
  const { closed, unsubscribe } = await followBlocks(
    client,
    ({ hash }, replaced) => events.push(...(replaced ? [`back to ${replaced.forkHash}`] : []), hash),
    { fromHeight, signal: new AbortController().signal, onCaughtUp: async () => caughtUp.resolve() },
  );
  onTestFinished(unsubscribe);
  await caughtUp.promise;

  const change = async (next) => {
    [chain, caughtUp, events.length, blocksRead] = [next, Promise.withResolvers(), 0, 0];
    ring();
    await Promise.race([caughtUp.promise, closed]);
    return [...events];
  };
  return { change, countRead: () => blocksRead };
}

const A = branch(['g'], 0, 'a', 8);

it('goes back for another block at a delivered height, and not for a lower tip', async () => {
  const { change } = await follow(A, 2);

  expect(await change(A.slice(0, 1))).toEqual([]);
  expect(await change(A.slice(0, 5))).toEqual([]);
  expect(await change(branch(A, 8, 'a', 1))).toEqual(['a9']);

  expect(await change(branch(A, 4, 'b', 1))).toEqual(['back to a4', 'b5']);
  expect(await change(branch(A, 4, 'b', 2))).toEqual(['b6']);
  expect(await change(A)).toEqual(['back to a4', 'a5', 'a6', 'a7', 'a8']);
});

it.each([1, 4, 9])('replaces its first block, but no earlier one, by a branch of %i', async (count) => {
  const { change } = await follow(A, 4);

  const rival = branch(A, 3, 'b', count);
  expect(await change(rival)).toEqual(['back to a3', ...rival.slice(4)]);
  await expect(change(branch(A, 2, 'c', count))).rejects.toMatchObject({
    code: 'CHAIN_CHANGED',
    message: expect.stringContaining('went back to before'),
  });
});

it('fails as soon as the node replaces an ancestor of its first block', async () => {
  const { change } = await follow(A, 8);

  expect(await change(A.slice(0, 3))).toEqual([]);
  await expect(change(branch(A, 2, 'b', 1))).rejects.toMatchObject({ code: 'CHAIN_CHANGED' });
});

it('ignores reorganisations until a first block that lies ahead', async () => {
  const { change } = await follow(A, 10);

  expect(await change(branch(A, 2, 'b', 7))).toEqual([]);
  expect(await change(branch(A, 1, 'c', 10))).toEqual(['c10', 'c11']);
});

it('goes back as far as the genesis', async () => {
  const { change } = await follow(A, undefined);
  expect(await change(['g', 'b1'])).toEqual(['back to g', 'b1']);
});

it('from the tip, goes back 100 blocks and no further', async () => {
  const long = branch(['g'], 0, 'a', 250);
  const { change } = await follow(long, undefined);

  expect(await change(branch(long, 150, 'b', 1))).toEqual(['back to a150', 'b151']);
  await expect(change(branch(long, 149, 'c', 5))).rejects.toMatchObject({ code: 'CHAIN_CHANGED' });
});

it('reads each block of a deep fork at most twice, give or take a page', async () => {
  const long = branch(['g'], 0, 'a', 1000);
  const { change, countRead } = await follow(long, 1);

  const rival = branch(long, 50, 'b', 960);
  expect(await change(rival)).toEqual(['back to a50', ...rival.slice(51)]);
  expect(countRead()).toBeLessThanOrEqual(2 * 960 + 100);
});
