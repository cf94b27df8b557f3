/** Kills nodes of a running testnet, and checks its recovery, the output of each command, and its shutdown. */
import { availableParallelism } from 'node:os';
import { afterAll, expect, it } from 'vitest';
import { clientOf } from '../../node/daemon/rpc/client-pool.ts';
import { mapPool } from '../../node/daemon/rpc/concurrency.ts';
import { birthOf } from '../launcher/processes.ts';
import type { TestnetStatus } from '../launcher/status.ts';
import type { UpNode } from '../launcher/up.ts';
import { wattmesh } from '../testing/daemon.ts';
import { ask, makeTestnetHome, pidsOf } from '../testing/testnet.ts';
import { untilChain } from '../testing/until-chain.ts';

const LIMIT_MS = 600_000;
const NETWORK = ['--miners', '4', '--prosumers', '2', '--seed', '90913'];

const { dir, remove } = makeTestnetHome();
afterAll(remove, LIMIT_MS);

const status = (): Promise<TestnetStatus> => ask('testnet', 'status', '--dir', dir);

/** Every node responds and is within one block of the highest tip. */
async function isTogether(): Promise<boolean> {
  const { nodes } = await status();
  const heights = nodes.map((node) => node.view?.height ?? 0);
  return nodes.every((node) => node.state === 'up') && Math.max(...heights) - Math.min(...heights) <= 1;
}

it(
  'survives SIGKILL of two nodes and answers every command meanwhile',
  async () => {
    const { nodes } = await ask<{ nodes: UpNode[] }>('testnet', 'up', ...NETWORK, '--dir', dir);
    const first = clientOf({ url: nodes[0]!.rpc, timeoutMs: 60_000 });
    expect(nodes).toHaveLength(6);
    await mapPool(nodes, availableParallelism(), async (node) => {
      expect(Object.keys(node)).toEqual(['name', 'pid', 'rpc', 'p2p', 'roles', 'dataDir']);
      expect(node.rpc).toMatch(/^http:\/\/127\.0\.0\.1:\d+$/);
      expect((await ask<unknown[]>('peers', '--rpc', node.rpc)).length).toBeGreaterThanOrEqual(3);
      expect((await ask<{ height: number }>('chain', 'info', '--rpc', node.rpc)).height).toBeGreaterThan(0);
    });
    expect(nodes.filter((node) => node.roles.includes('miner'))).toHaveLength(4);

    for (const name of ['n02', 'n04']) {
      expect((await wattmesh('testnet', 'kill', name, '--dir', dir)).code).toBe(0);
    }
    const down = await status();
    const dead = down.nodes.filter((node) => node.state === 'down');
    expect(dead.map(({ name }) => name)).toEqual(['n02', 'n04']);
    const before = await ask<{ height: number; finalHash: string; finalHeight: number }>(
      'chain',
      'info',
      '--dir',
      dir,
    );
    await untilChain(first, 'the others go on', async () => {
      return (await ask<{ height: number }>('chain', 'info', '--dir', dir)).height > before.height;
    });
    for (const name of ['n02', 'n04']) {
      expect((await wattmesh('testnet', 'start', name, '--dir', dir)).code).toBe(0);
    }
    await untilChain(first, 'all nodes are within one block', isTogether);
    const again = await ask<{ peerId: string }>('rpc', 'node_info', '--node', 'n02', '--dir', dir);
    expect(nodes[1]!.p2p.endsWith(again.peerId)).toBe(true);
    const kept = await ask<{ hash: string }>(
      'chain',
      'block',
      String(before.finalHeight),
      '--node',
      'n02',
      '--dir',
      dir,
    );
    expect(kept.hash).toBe(before.finalHash);
    expect((await ask<{ ok: boolean }>('chain', 'verify', '--node', 'n04', '--dir', dir)).ok).toBe(true);

    await untilChain(first, 'a trade', async () => {
      return (await ask<{ items: unknown[] }>('market', 'trades', '--dir', dir)).items.length > 0;
    });
    const { items } = await ask<{ items: { id: string }[] }>(
      'market',
      'trades',
      '--limit',
      '1',
      '--dir',
      dir,
    );
    expect((await ask<{ verified: boolean }>('chain', 'proof', items[0]!.id, '--dir', dir)).verified).toBe(
      true,
    );
    await untilChain(first, 'the feeder agrees with the members', async () => {
      const { step } = await ask<{ step: number }>('market', 'step', '--dir', dir);
      const settled = String(Math.max(0, step - 3));
      const { feederCheck } = await ask<{ feederCheck: { outside: boolean } | null }>(
        ...['market', 'step', settled, '--dir', dir],
      );
      return feederCheck?.outside === false;
    });
    for (const command of ['status', 'market step', 'market book', 'community kpis', 'mine info']) {
      await ask(...command.split(' '), '--node', 'n02', '--dir', dir);
    }
    expect((await wattmesh('testnet', 'logs', 'n02', '--dir', dir)).out).toContain(' n02 ');
    expect((await wattmesh('chain', 'block', '99999999', '--dir', dir)).code).toBe(4);
  },
  LIMIT_MS,
);

it('leaves nothing running after kills and restarts', async () => {
  const pids = pidsOf(dir);
  expect(pids.filter((pid) => birthOf(pid) !== null)).toHaveLength(6);

  const end = await wattmesh('testnet', 'down', '--dir', dir);
  expect(end).toMatchObject({ code: 0, out: expect.stringContaining('nothing left running') });
  expect(pids.map(birthOf)).toEqual(pids.map(() => null));
  expect((await wattmesh('status', '--dir', dir)).code).toBe(3);
});
