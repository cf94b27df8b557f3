/** The sync status of running nodes: alone, with a slow clock, on a dead connection and in a split. */
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { build, wattmesh } from '../testing/daemon.ts';
import { startTestnet } from './index.ts';

const WAIT = { timeout: 120_000, interval: 500 };
const READY = { ready: true, sync: { state: 'in-sync' } };

beforeAll(() => build());

/** The last node is a light home. */
async function start(miners) {
  const net = await startTestnet({ miners, prosumers: 1, singleProcess: true, agents: false, warmUpDays: 0 });
  onTestFinished(() => net.close());
  await net.advance({ blocks: 3 });

  const untilHealth = (name, expected) =>
    expect.poll(() => net.node(name).call('node_health'), WAIT).toMatchObject(expected);
  return { net, untilHealth };
}

const stuckWith = (cause) => ({
  ready: false,
  sync: { state: 'stuck', cause },
  warnings: expect.arrayContaining([expect.objectContaining({ code: 'SYNC_STUCK' })]),
});

it('a sole miner is ready, and its home is not while its line is dead', async () => {
  const { net, untilHealth } = await start(1);
  await untilHealth('n02', READY);

  await net.blackHole('n02');
  await untilHealth('n02', stuckWith('silent-peers'));
  expect((await fetch(`${net.node('n01').url}/readyz`)).status).toBe(200);

  await net.heal();
  await untilHealth('n02', READY);
});

it('a miner and a home name their slow clocks, and chain info and top name a split', async () => {
  const { net, untilHealth } = await start(3);
  const slow = ['n02', 'n04'];

  for (const name of slow) await net.skew(name, -300_000);
  await net.advance({ blocks: 8 });
  // Time for a round of status requests.
  await net.advance({ seconds: 15 });
  for (const name of slow) await untilHealth(name, stuckWith('clock'));
  await untilHealth('n01', READY);

  for (const name of slow) await net.skew(name, 0);
  await net.advance({ seconds: 15 });
  for (const name of slow) await untilHealth(name, READY);

  await net.partition([['n01', 'n02']]);
  for (const command of [['chain', 'info'], ['top']]) {
    const { out } = await wattmesh(...command, '--rpc', net.node('n01').url);
    expect(out).toMatch(/\d+ blocks behind the tip.*in sync.*warning: the network is split/s);
  }
});
