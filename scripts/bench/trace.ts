/** Traces of recent, old and pruned blocks, on a real node of 100 members. */
import { setTimeout as delay } from 'node:timers/promises';
import type { RpcClient } from '../../node/daemon/rpc/client.ts';
import { MILESTONE_INTERVAL } from '../../node/daemon/store/chain/milestones.ts';
import { ignoreCodes } from '../../node/platform/util/errors.ts';
import { loadFoundedChain } from './ageing-chain.ts';
import { createFolder, withNode } from './ageing-node.ts';
import { type Benchmark, compare, median, withScratch } from './interface.ts';

const MEMBERS = 100;
/** The block of the first milestone, which is the furthest from a stored state, has then left the memory. */
const BLOCKS = MILESTONE_INTERVAL + 2048;
/** Two steps, each with its orders, readings, clearing and settlement. */
const RECENT_BLOCKS = 60;
const ROUNDS = 5;
const PROBE_MS = 2;

const inMs = (name: string, value: number) => ({ name, value, unit: 'ms' });

async function time(work: () => Promise<unknown>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return performance.now() - startedMs;
}

async function trace(client: RpcClient, height: number): Promise<void> {
  const { violation } = await client.call('chain_traceBlock', { height });
  if (violation !== null) throw new Error(`block ${height} is traced as invalid: ${violation.message}`);
}

/** The time of the slowest recent block, as the median of its calls. */
async function timeRecent(call: (height: number) => Promise<unknown>): Promise<number> {
  const times = Array.from({ length: RECENT_BLOCKS }, (): number[] => []);
  for (let round = 0; round < ROUNDS; round++) {
    for (const [i, own] of times.entries()) own.push(await time(() => call(BLOCKS - i)));
  }
  return Math.max(...times.map(median));
}

/** The longest that another client waits for an answer while `work` runs. */
async function measureLongestWait(client: RpcClient, work: Promise<unknown>): Promise<number> {
  let isDone = false;
  let longestMs = 0;
  const probe = async (): Promise<void> => {
    while (!isDone) {
      longestMs = Math.max(longestMs, await time(() => client.call('web3_clientVersion')));
      await delay(PROBE_MS);
    }
  };

  await Promise.all([probe(), work.finally(() => (isDone = true))]);
  return longestMs;
}

async function measureArchive(client: RpcClient): Promise<Benchmark[]> {
  // The first start of a folder sums its history in the background, and this call waits for that.
  await client.call('community_getKpis', {});

  const readMs = await timeRecent((height) =>
    client.call('chain_getBlock', { height, transactions: 'full' }),
  );
  const recentMs = await timeRecent((height) => trace(client, height));

  const old = time(() => trace(client, MILESTONE_INTERVAL));
  const waitMs = await measureLongestWait(client, old);
  const oldMs = await old;
  const idleMs = await measureLongestWait(client, delay(oldMs));
  const verifyMs = await time(() => client.call('chain_verify', { to: MILESTONE_INTERVAL }));

  return [
    compare({ ...inMs('trace-recent', recentMs), yardstick: inMs('chain_getBlock', readMs) }),
    compare({ ...inMs('trace-old', oldMs), yardstick: inMs('chain_verify up to that block', verifyMs) }),
    compare({ ...inMs('trace-wait', waitMs), yardstick: inMs('an idle node', idleMs) }),
  ];
}

/** The median time in which a node says that it lacks an old block. */
async function timeRefusal(
  client: RpcClient,
  method: 'chain_getBlock' | 'chain_traceBlock',
): Promise<number> {
  const ask = async (): Promise<void> => {
    const answer = await client
      .call(method, { height: MILESTONE_INTERVAL })
      .catch(ignoreCodes('HISTORY_NOT_KEPT'));
    if (answer !== null) throw new Error(`${method} answers for a pruned block`);
  };

  const times: number[] = [];
  for (let round = 0; round < ROUNDS; round++) times.push(await time(ask));
  return median(times);
}

async function measurePruned(client: RpcClient): Promise<Benchmark> {
  const yardstick = inMs('the refusal of chain_getBlock', await timeRefusal(client, 'chain_getBlock'));
  return compare({ ...inMs('trace-pruned', await timeRefusal(client, 'chain_traceBlock')), yardstick });
}

export async function benchTrace({ node, dist }: { node: string; dist: string }): Promise<Benchmark[]> {
  const { root, genesis } = await loadFoundedChain(dist, { members: MEMBERS, blocks: BLOCKS });

  return withNode({ node, root, height: BLOCKS }, async ({ client, addresses }) => {
    const measured = await measureArchive(client);

    // A node that joins at a checkpoint lacks the older blocks, as one that has pruned them does.
    const { checkpoint } = await client.call('chain_getCheckpoint', {});
    const pruned = await withScratch((scratch) => {
      createFolder(scratch, genesis, { member: MEMBERS - 1, seeds: addresses, chain: { checkpoint } });
      return withNode({ node, root: scratch, height: BLOCKS }, (joined) => measurePruned(joined.client));
    });
    return [...measured, pruned];
  });
}
