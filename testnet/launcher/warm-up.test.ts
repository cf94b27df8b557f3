import { expect, it } from 'vitest';
import type { RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import { startMining } from './warm-up.ts';

/** Ten miners on one chain. Each look at it finds one more block, if a miner other than `idle` is mining. */
function network(idle = -1) {
  const mining = new Set<number>();
  const blocks: number[][] = [];
  const miners = Array.from({ length: 10 }, (_, miner) => async (method: string) => {
    if (method === 'mining_start') mining.add(miner);
    if (method === 'mining_stop') mining.delete(miner);
    const authors = [...mining].filter((author) => author !== idle);
    if (method === 'chain_getInfo' && authors.length > 0) blocks.push(authors);
    return { height: blocks.length };
  });
  return { mining, blocks, miners: miners as unknown as RpcCall[] };
}
const options = { turnMs: 0, signal: new AbortController().signal };

it('lets one miner at a time find the first eight blocks, and then starts all', async () => {
  const { mining, blocks, miners } = network();
  await startMining(miners, options);
  expect(blocks).toEqual([[0], [1], [2], [3], [4], [5], [6], [7]]);
  expect(mining.size).toBe(10);
});

it('passes the turn of a miner that finds no block', async () => {
  const { mining, blocks, miners } = network(2);
  await startMining(miners, options);
  expect(blocks.flat()).toEqual([0, 1, 3, 4, 5, 6, 7, 8]);
  expect(mining.size).toBe(10);
});
