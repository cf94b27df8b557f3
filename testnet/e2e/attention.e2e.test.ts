/** A founded community in which a node is off, a meter is silent, a miner stops and a key changes. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connectAsync } from 'mqtt';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { loadReadKey } from '../../node/daemon/rpc/read-key.ts';
import { genesisFileText, writeNodeFolder } from '../../node/daemon/setup/node-folder.ts';
import { buildGenesis, keySeedsOf } from '../../node/inputs/community/genesis.ts';
import { publicKeyOf } from '../../node/inputs/community/keys.ts';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { finalBlocks, succeed } from '../operations/testing/rehearsal.ts';
import { build, type Daemon, startDaemon } from '../testing/daemon.ts';
import { withWideWindows } from '../testing/edit-genesis.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { untilChain } from '../testing/until-chain.ts';

/** The roles of p-0000 to p-0005. */
const FOUNDERS = {
  operator: ['regulator', 'miner', 'prosumer'],
  healthy: ['miner', 'prosumer'],
  meter: ['miner', 'prosumer'],
  miner: ['miner', 'prosumer'],
  off: ['light', 'prosumer'],
  key: ['light', 'prosumer'],
};
type Name = keyof typeof FOUNDERS;

const REGULATOR_SEED = new Uint8Array(32).fill(7);
/** With this many blocks of its own, the fastest of four miners is named after about 90 blocks without one. */
const KNOWN_BLOCKS = 16;

const root = mkdtempSync(join(tmpdir(), 'wattmesh-attention-'));
const nodes = {} as Record<Name, Daemon>;

function found(): void {
  const manifest = createManifest({ preset: 'demo', seed: '119', timeMs: Date.now() + 10_000, portBase: 1 });
  const demo = withWideWindows(buildGenesis(manifest));
  const evening = { calendarStartMs: Date.parse('2025-08-15T17:00:00Z'), stepNominalMs: 900_000 };
  const genesis: Genesis = {
    ...demo,
    membersOnly: true,
    params: { ...demo.params, ...evening, timeLockSteps: 2, finalityDepth: 4 },
    members: demo.members.slice(0, 6).map((member) => ({ ...member, pvWp: 0, batteryWh: 0 })),
    miners: demo.miners.slice(0, 4),
    regulators: [publicKeyOf(REGULATOR_SEED)],
  };

  for (const [member, [name, roles]] of Object.entries(FOUNDERS).entries()) {
    const { peer, account, meter } = keySeedsOf(manifest, manifest.nodes[member]!);
    const regulator = name === 'operator' ? REGULATOR_SEED.toHex() : null;
    writeNodeFolder(join(root, name), {
      genesis: genesisFileText(genesis, { development: true }),
      config: NodeConfig.parse({
        name,
        roles,
        member,
        p2p: { port: 0 },
        rpc: { port: 0 },
        mining: { hashPower: name === 'miner' ? 0.6 : 0.2 },
        feeds: { seed: '5' },
        log: {},
        dev: true,
        household: { seed: String(100 + member), sizing: 'point' },
        metering: name === 'meter' ? { port: 0 } : null,
      }),
      keys: { peer: peer.toHex(), account: account.toHex(), meter: meter.toHex(), oracle: null, regulator },
    });
  }
}

async function start(name: Name): Promise<void> {
  const settings = name === 'operator' ? [] : [`p2p.seeds=["${nodes.operator.address}"]`];
  nodes[name] = await startDaemon(join(root, name), { settings });
}

const run = (name: Name, ...argv: string[]) => succeed(...argv, '--data-dir', join(root, name));

/** Publishes the registers of p-0002 every second, unless it is told to be silent. */
async function connectMeter(): Promise<{ isSilent: boolean }> {
  const { password } = JSON.parse(await run('meter', 'meters', 'password', 'p-0002', '--json'));
  const { broker } = await nodes.meter.call('meters_list');
  const device = await connectAsync(broker!, { username: 'p-0002', password });

  const meter = { isSilent: false, importWh: 1000 };
  const timer = setInterval(() => {
    const reading = { meterId: 'p-0002', importWh: meter.importWh++, exportWh: 0 };
    if (!meter.isSilent) device.publish('energy/meters/p-0002', JSON.stringify(reading));
  }, 1000);

  onTestFinished(async () => {
    clearInterval(timer);
    await device.endAsync();
  });
  return meter;
}

async function readList(): Promise<string[]> {
  const { warnings = [] } = await nodes.operator.call('node_health');
  return warnings.flatMap(({ code, members = [] }) => members.map(({ id }) => `${id} ${code}`)).sort();
}

const readHeight = async () => (await nodes.operator.call('chain_getInfo')).height;
const readMember = (id: string) => nodes.operator.call('prosumer_get', { id });
function fetchWithKey(name: Name, path: string) {
  const authorization = `Bearer ${loadReadKey(join(root, name, 'read-key'))}`;
  return fetch(nodes[name].url + path, { headers: { authorization } });
}

const readTasks = async (name: Name) => (await (await fetchWithKey(name, '/home.json')).json()).tasks;

const authors: (string | null)[] = [];

async function countBlocks(author: string): Promise<number> {
  const { finalHeight } = await nodes.operator.call('chain_getInfo');
  while (authors.length < finalHeight) {
    authors.push((await nodes.operator.call('chain_getBlock', { height: authors.length + 1 })).author);
  }
  return authors.filter((other) => other === author).length;
}

/** Waits for a condition, and checks meanwhile that the list names nobody but `allowed`. */
function watchList(what: string, allowed: string[], holds: () => Promise<boolean>): Promise<void> {
  return untilChain(nodes.operator, what, async () => {
    expect(allowed).toEqual(expect.arrayContaining(await readList()));
    return holds();
  });
}

/** Follows the printed steps. Returns the first step after the restart. */
async function changeKey(): Promise<number> {
  const printed = await run('key', 'key', 'rotate');
  const [, command] = /wattmesh (regulator rotate-key p-0005 [0-9a-f]{64})\n/.exec(printed)!;

  await nodes.key.stop();
  await start('key');
  await run('operator', ...command!.split(' '));
  return (await nodes.operator.call('market_getStep', {})).step + 1;
}

beforeAll(async () => {
  await build();
  found();
  await start('operator');
  await Promise.all((['healthy', 'meter', 'miner', 'off', 'key'] as const).map(start));
});

afterAll(async () => {
  await Promise.all(Object.values(nodes).map((node) => node.stop()));
  removeNetworkFolder(root);
});

test('the operator sees the three absences until they end, and a change of key is none', async () => {
  const meter = await connectMeter();
  for (const count of [KNOWN_BLOCKS / 2, KNOWN_BLOCKS]) {
    await watchList(`${count} blocks by p-0003`, [], async () => (await countBlocks('p-0003')) >= count);
  }
  await watchList('readings', [], async () => (await readMember('p-0004')).nextMeteredStep > 0);

  meter.isSilent = true;
  await nodes.miner.call('mining_stop');
  await nodes.off.stop();
  const firstStep = await changeKey();

  const absent = ['p-0002 MEMBERS_UNMETERED', 'p-0003 MINERS_SILENT', 'p-0004 MEMBERS_UNMETERED'];
  const stoppedHeight = await readHeight();
  await watchList('50 blocks', absent, async () => (await readHeight()) > stoppedHeight + 50);
  await watchList('all three', absent, async () => (await readList()).length === absent.length);

  const status = await run('operator', 'status');
  expect(status).toMatch(/ready +yes/);
  expect(status).toMatch(
    /3 members need attention\n +p-0002 +no readings since 2025.*\n +p-0003 +no block since 2025.*\n +p-0004 +no readings since 2025/,
  );
  expect(await run('operator', 'doctor')).toMatch(/p-0003 \(no block.*p-0002 \(no readings.*p-0004 \(no/s);
  expect(await (await fetchWithKey('operator', '/metrics')).text()).toContain('attention_members 3\n');
  expect(await run('healthy', 'status')).not.toContain('need attention');

  meter.isSilent = false;
  const resumedHeight = await readHeight();
  await nodes.miner.call('mining_start');
  await start('off');
  await watchList('an empty list', absent, async () => (await readList()).length === 0);

  // The silent miner stalled finality, and homes rightly say so until it has caught up.
  await watchList('finality', absent, async () => {
    const { finalHeight } = await nodes.key.call('chain_getInfo');
    return finalHeight > resumedHeight;
  });

  // The home with the new key has reported in every step since its one restart, and orders again.
  expect(await run('key', 'key', 'rotate')).toContain('the old key was removed');
  expect(await readTasks('key')).toEqual([]);
  const { items } = await nodes.operator.call('regulator_listActions', { kind: 'rotate-key' });
  // The order that waits for the new key has only the last blocks of its window, and may expire.
  const orderingStep = items[0]!.fromStep + 2;
  await watchList('eight steps with the new key', [], async () => {
    const { step } = await nodes.operator.call('market_getStep', {});
    return step > orderingStep + 8;
  });

  const sent = (await finalBlocks(nodes.operator)).flatMap(({ transactions }) => transactions);
  for (const [kind, from] of [
    ['reading', firstStep],
    ['order', orderingStep],
  ] as const) {
    const steps = sent.filter((one) => one.kind === kind && one.account === 'p-0005').map(({ step }) => step);
    expect(steps, kind).toEqual(expect.arrayContaining(Array.from({ length: 8 }, (_, i) => from + i)));
  }
}, 900_000);
