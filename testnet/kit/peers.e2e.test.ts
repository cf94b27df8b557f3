/** The `peers` commands on a testnet's full and light nodes. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { build, wattmesh } from '../testing/daemon.ts';
import { makeTestnetHome } from '../testing/testnet.ts';
import { startTestnet } from './index.ts';

const { dir, remove } = makeTestnetHome();
beforeAll(build);
afterAll(remove);

async function start(options) {
  const net = await startTestnet({ ...options, singleProcess: true });
  onTestFinished(() => net.close());
  return net;
}

async function runPeers(name: string, ...words: string[]): Promise<string> {
  const { code, out, err } = await wattmesh('peers', ...words, '--node', name, '--dir', dir);
  expect(code, err).toBe(0);
  return out;
}

const readFile = (net, name, file) => readFileSync(join(net.dir, 'nodes', name, file), 'utf8');
const listPeers = async (node) => (await node.call('net_peers')).map(({ peerId }) => peerId);

it('bans a miner without losing its blocks or finality, and gives a copy the bans but no address', async () => {
  const net = await start({ miners: 3, prosumers: 1, agents: false, warmUpDays: 0, seed: 1592, dir });
  const [n01, n02, n03] = ['n01', 'n02', 'n03'].map((name) => net.node(name));
  const light = net.nodes.at(-1).name;
  const banned = await n03.call('node_info');
  const [address] = (await n02.call('node_info')).listen;
  const settings = readFile(net, 'n01', 'node.json');
  expect((await net.node(light).call('node_info')).roles).toContain('light');

  const unnamed = await wattmesh('peers', 'ban', 'n03');
  expect([unnamed.code, unnamed.err]).toEqual([2, expect.stringContaining('--node NAME')]);

  for (const name of ['n01', light]) {
    const withoutToken = callOf({ url: net.node(name).url });
    for (const method of ['net_addPeer', 'net_dropPeer', 'net_banPeer', 'net_unbanPeer']) {
      const params = method === 'net_addPeer' ? { address } : { peerId: banned.peerId };
      await expect(withoutToken(method, params)).rejects.toMatchObject({ code: 'RPC_UNAUTHORISED' });
    }

    await runPeers(name, 'add', address);
    expect(await runPeers(name, 'drop', 'n02')).toContain('Forgot the address');
    await runPeers(name, 'add', address);
    expect(await runPeers(name, 'ban', 'n03')).toMatch(/^Banned n03 .*until unbanned/);
    expect(await runPeers(name, '--banned')).toMatch(/n03 .* unbanned +banned by the owner/);
  }
  expect(await runPeers(light, 'unban', 'n03')).toMatch(/^Unbanned n03/);
  expect(readFile(net, 'n01', 'node.json')).toBe(settings);

  // With three miners, no block is final without those of the banned one. They take turns, because by chance a weak
  // miner can go without a block for long.
  const { height } = await n01.call('chain_getInfo');
  for (let turn = 0; turn < 18; turn++) await net.advance({ blocks: 1, by: [`n0${1 + (turn % 3)}`] });
  expect((await n01.call('chain_getInfo')).finalHeight).toBeGreaterThan(height);
  const { items } = await n01.call('chain_getBlocks', { limit: 20 });
  expect(items.map(({ author }) => author)).toContain(banned.member);
  expect(await listPeers(n01)).not.toContain(banned.peerId);

  // A save restarts the nodes.
  await net.save(join(dirname(dir), 'saved'));
  const copy = await start({ from: join(dirname(dir), 'saved'), dir: join(dirname(dir), 'copy') });
  const bans = [{ peerId: banned.peerId, untilMs: null }];
  expect(JSON.parse(readFile(net, 'n01', 'peers.json'))).toEqual({ added: [address], bans });
  expect(JSON.parse(readFile(copy, 'n01', 'peers.json'))).toEqual({ added: [], bans });
  for (const each of [net, copy]) expect(await listPeers(each.node('n01'))).not.toContain(banned.peerId);

  await runPeers('n01', 'unban', 'n03');
  await until('the link is back', async () => (await listPeers(net.node('n01'))).includes(banned.peerId));
});
