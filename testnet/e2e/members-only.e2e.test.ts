/** A members-only chain on loopback: both miners only dial out, one home joins and one is expelled. */
import { copyFileSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { genesisFileText, writeNodeFolder } from '../../node/daemon/setup/node-folder.ts';
import { buildGenesis, keySeedsOf } from '../../node/inputs/community/genesis.ts';
import { publicKeyOf } from '../../node/inputs/community/keys.ts';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { build, type Daemon, startDaemon, wattmesh } from '../testing/daemon.ts';
import { withWideWindows } from '../testing/edit-genesis.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { untilChain } from '../testing/until-chain.ts';

const FOUNDERS = {
  hub: ['regulator'],
  seller: ['miner', 'prosumer'],
  buyer: ['miner', 'prosumer'],
  light: ['light', 'prosumer'],
  absent: ['prosumer'],
};
const REGULATOR_SEED = new Uint8Array(32).fill(7);

const root = mkdtempSync(join(tmpdir(), 'wattmesh-members-only-'));
const folderOf = (name: string) => dataFolder(join(root, name));
const nodes: Record<string, Daemon> = {};

function found(): void {
  const manifest = createManifest({ preset: 'demo', seed: '25', timeMs: Date.now() + 3000, portBase: 1 });
  const demo = withWideWindows(buildGenesis(manifest));
  // Not the neighbourhood that a node without a household follows by default.
  const home = { neighbourhood: 2, batteryWh: 0, residents: 4, areaM2: 150 };
  const morning = { calendarStartMs: Date.parse('2025-08-15T08:00:00Z'), stepNominalMs: 900_000 };
  const genesis: Genesis = {
    ...demo,
    membersOnly: true,
    params: { ...demo.params, ...morning, timeLockSteps: 2, finalityDepth: 4 },
    members: demo.members
      .slice(0, 5)
      .map((member, index) => ({ ...member, ...home, pvWp: index === 1 ? 5000 : 0 })),
    miners: demo.miners.slice(1, 3),
    regulators: [publicKeyOf(REGULATOR_SEED)],
  };
  const text = genesisFileText(genesis, { development: true });
  for (const [member, [name, roles]] of Object.entries(FOUNDERS).entries()) {
    const isHub = name === 'hub';
    const { peer, account, meter } = keySeedsOf(manifest, manifest.nodes[member]!);
    writeNodeFolder(folderOf(name).root, {
      genesis: text,
      config: NodeConfig.parse({
        name,
        roles,
        member: isHub ? null : member,
        p2p: { port: 0, listen: isHub },
        rpc: { port: 0 },
        mining: { hashPower: 0.2 },
        feeds: { seed: '5' },
        log: {},
        dev: true,
        household: isHub ? null : { seed: String(100 + member), sizing: 'point' },
      }),
      keys: {
        peer: peer.toHex(),
        account: isHub ? null : account.toHex(),
        meter: isHub ? null : meter.toHex(),
        oracle: null,
        regulator: isHub ? REGULATOR_SEED.toHex() : null,
      },
    });
  }
}

async function start(name: string, ...settings: string[]): Promise<Daemon> {
  nodes[name] = await startDaemon(folderOf(name).root, { settings });
  return nodes[name];
}

const seededBy = (name: string) => `p2p.seeds=["${nodes[name]!.address}"]`;
const heightOf = async (name: string) => (await nodes[name]!.call('chain_getInfo')).height;
const logOf = (name: string) => readFileSync(folderOf(name).log, { encoding: 'utf8', flag: 'a+' });

async function run(name: string, ...argv: string[]) {
  const { code, out, err } = await wattmesh(...argv, '--data-dir', folderOf(name).root, '--json');
  expect(code, err + out).toBe(0);
  return JSON.parse(out);
}

beforeAll(async () => {
  await build();
  found();
  await start('hub');
  await Promise.all(['seller', 'buyer'].map((name) => start(name, seededBy('hub'))));
});
afterAll(async () => {
  await Promise.all(Object.values(nodes).map((node) => node.stop()));
  removeNetworkFolder(root);
});

test('a stranger learns only the terms, even with a copy of the genesis', async () => {
  await run('stranger', 'init', '--join', nodes.hub!.address, '--dev');
  const folder = folderOf('stranger');
  expect(readdirSync(folder.root).sort()).toEqual(['keys.json', 'node.json', 'terms.json']);
  copyFileSync(folderOf('hub').genesis, folder.genesis);
  await untilChain(nodes.hub!, 'blocks', async () => (await heightOf('hub')) > 0);
  const stranger = await start('stranger', 'metering.port=0');
  await until('a refusal', () => logOf('stranger').includes('refused by a peer'));
  expect(await heightOf('stranger')).toBe(0);
  expect((await wattmesh('status', '--data-dir', folder.root)).out).toContain('peers refuse this node');
  await stranger.stop();
});

test('two miners without a port agree a contract through the relay', async () => {
  const contracts = async () => (await nodes.hub!.call('market_listTrades', { kind: 'P2P' })).items;
  await untilChain(nodes.hub!, 'a contract', async () => (await contracts()).length > 0);
  expect((await contracts())[0]).toMatchObject({ seller: 'p-0001', buyer: 'p-0002' });
  const link = (await nodes.seller!.call('net_peers')).find(({ peerId }) => peerId === nodes.buyer!.peerId);
  expect(link?.address).toContain('/p2p-circuit/');
  await untilChain(nodes.hub!, 'blocks of both', () =>
    [1, 2].every((author) => logOf('hub').includes(`"author":${author}`)),
  );
});

test('an applicant waits, registers and starts once admitted', async () => {
  await run('joiner', 'init', '--join', nodes.hub!.address, '--dev');
  const started = start('joiner', 'metering.port=0');
  await until('a hint', () => logOf('joiner').includes('wattmesh member register'));
  const register = () => run('joiner', 'member', 'register', '--request-id', 'first');
  const { registration } = await register();
  expect(await register()).toMatchObject({ registration });
  await untilChain(nodes.hub!, 'a block', () =>
    logOf('joiner').includes(`wattmesh regulator admit ${registration}`),
  );
  expect(await run('joiner', 'member', 'status')).toMatchObject({ status: 'registered', registration });
  expect(readdirSync(folderOf('joiner').root)).not.toContain('genesis.json');
  await run('hub', 'regulator', 'admit', registration);
  const joiner = await started;
  expect(await register()).toMatchObject({ registration });
  await untilChain(
    nodes.hub!,
    'membership',
    async () => (await joiner.call('member_status')).member === 'p-0005',
  );
});

test('a full and a light node catch up through a member that joined while they were offline', async () => {
  const onlyJoiner = [seededBy('joiner'), `p2p.allowedPeers=["${nodes.joiner!.peerId}"]`];
  const height = await heightOf('hub');
  await Promise.all(['light', 'absent'].map((name) => start(name, ...onlyJoiner)));
  for (const name of ['light', 'absent']) {
    await untilChain(nodes.hub!, `${name} caught up`, async () => (await heightOf(name)) > height);
    // Only members exchange gossip. Either side may be the one that closes the first connection.
    await until(`${name} knows the joiner`, async () => {
      const peers = await nodes[name]!.call('net_peers');
      return peers.some(({ peerId, meshTopics }) => peerId === nodes.joiner!.peerId && meshTopics.length > 0);
    });
  }
});

test('an expelled member sends its last reading, sees it settled and is disconnected', async () => {
  await run('hub', 'regulator', 'expel', 'p-0004', '--evidence', 'e'.repeat(64));
  await untilChain(
    nodes.hub!,
    'expulsion',
    async () => (await nodes.absent!.call('member_status')).memberStatus === 'expelled',
  );
  await untilChain(nodes.hub!, 'a refusal', () => logOf('absent').includes('refused by a peer'));
  const { height: cutHeight, finalHeight } = await nodes.absent!.call('chain_getInfo');
  await untilChain(nodes.hub!, 'more blocks', async () => (await heightOf('light')) > cutHeight + 3);
  expect(await heightOf('absent')).toBe(cutHeight);
  for (let height = await heightOf('hub'); ; height--) {
    const { receipts } = await nodes.hub!.call('chain_getBlock', { height });
    const lastLine = receipts?.settlements.findLast(({ member }) => member === 'p-0004');
    if (lastLine === undefined) continue;
    expect(lastLine.substituted).toBe(false);
    expect(height).toBeLessThanOrEqual(finalHeight);
    break;
  }
});
