/**
 * Starts the miners of a new chain. Its first blocks are about a hundred times too easy, so miners that began together
 * would find each of them at once. They take turns until the difficulty has risen, and then all mine.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { RpcCall } from '../../node/daemon/rpc/client-pool.ts';

/** These blocks raise the difficulty about fivefold, which avoids most stale blocks of a start. */
const WARM_UP_BLOCKS = 8;
const POLL_MS = 25;

export interface WarmUpOptions {
  /** A turn ends without a block after this time, as a longer gap would not raise the difficulty. */
  turnMs: number;
  signal: AbortSignal;
}

/** The node's height once it exceeds `height`, or when the turn's time is up. */
async function waitForHeightAbove(
  node: RpcCall,
  height: number,
  { turnMs, signal }: WarmUpOptions,
): Promise<number> {
  const endMs = performance.now() + turnMs;
  for (;;) {
    const info = await node('chain_getInfo', {});
    if (info.height > height || performance.now() >= endMs) return info.height;
    await delay(POLL_MS, undefined, { signal });
  }
}

/** Lets the miners take turns, and then starts all. `miners` are admin calls to connected nodes that do not mine yet. */
export async function startMining(miners: readonly RpcCall[], options: WarmUpOptions): Promise<void> {
  let height = 0;
  for (const [turn, miner] of miners.slice(0, -1).entries()) {
    await miner('mining_start', {});
    const mined = await waitForHeightAbove(miner, height, options);
    await miner('mining_stop', {});

    // The next miner must have the block, or it would mine a rival.
    height = await waitForHeightAbove(miners[turn + 1]!, mined - 1, options);
    if (height >= WARM_UP_BLOCKS) break;
  }

  await Promise.all(miners.map((miner) => miner('mining_start', {})));
}
