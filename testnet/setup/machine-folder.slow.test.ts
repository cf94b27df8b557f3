import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { connectStudy } from '../../node/cli/commands/testnet/description.ts';
import { genesisFileText } from '../../node/daemon/setup/node-folder.ts';
import { writeCommunity } from '../../node/inputs/community/file/testing/files.ts';
import { loadVariant } from '../../node/inputs/community/file/variants.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { readManifest } from '../../node/inputs/community/manifest-file.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { testnetHomes } from '../../node/lab/simulation/meters/testnet.ts';
import { parseAddress } from '../../node/platform/p2p/addresses/addresses.ts';
import { composeFiles } from '../../scripts/deploy/files.ts';
import { openTestnet } from '../launcher/up.ts';
import { writeDataFolders } from './folders.ts';
import { type MachineFolderOptions, writeCommunityFolder, writeMachineFolder } from './machine-folder.ts';
import { expandHost } from './placement.ts';

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'wattmesh-machine-'));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

type Options = MachineFolderOptions & { node: string };

function optionsOf(node: string, more: Partial<Options> = {}): Options {
  return {
    preset: 'demo',
    config: null,
    seed: '42',
    timeMs: 1_780_000_000_000,
    node,
    hosts: 'n{nn}.lan',
    p2pPort: 4001,
    rpcPort: 8645,
    rpcHost: '127.0.0.1',
    insecureRpc: false,
    allowedHosts: [],
    broker: null,
    dataDir: join(dir, node),
    ...more,
  };
}
const configAt = (root: string) =>
  NodeConfig.parse(JSON.parse(readFileSync(dataFolder(root).config, 'utf8')));

describe('the data folder of a machine', () => {
  it('listens on IPv6 when its peers dial an IPv6 address', async () => {
    await writeMachineFolder(optionsOf('n01', { hosts: '2001:db8::{n}' }));
    expect(configAt(join(dir, 'n01')).p2p.host).toBe('::');
  });

  // SHA-256 of the genesis.json that the last release of protocol 5 writes for the same options.
  it.each([
    ['demo', 'b773bcc6bc8fc25b399510a9dbbd9e7ffdb272c5c3730b2b83f98541d5d43d36'],
    ['turin-100', '1e3296c469bc8d0aa3ffacf489dd1b48159e666bf2a94c8739bd859d3234ad61'],
    ['pilot-15min', '245615c2822f5ef8242652a54fcb04a1ffd77e3ffcc717a728125a9c4048b354'],
    ['polito-2025', '29406945e4de418397ad3e0830ab5321b2f6a7bfee15c70fbd7402dda9c39a7a'],
  ])('rebuilds the version 5 genesis of %s, and recognises its folder', async (preset, sha256) => {
    await writeMachineFolder(optionsOf('0', { preset, protocol: 5 }));
    const written = readFileSync(dataFolder(join(dir, '0')).genesis);
    expect(createHash('sha256').update(written).digest('hex')).toBe(sha256);
    expect(await writeMachineFolder(optionsOf('0', { preset }))).toMatchObject({ isNew: false });
  });

  it('contains the same genesis and keys as a testnet with the same options', async () => {
    const manifest = createManifest({
      preset: 'demo',
      seed: '42',
      timeMs: 1_780_000_000_000,
      portBase: 20_000,
    });
    await writeDataFolders(join(dir, 'net'), manifest);
    for (const name of ['n01', 'n12']) {
      await writeMachineFolder(optionsOf(name));
      const [apart, together] = [dataFolder(join(dir, name)), dataFolder(nodeFolder(join(dir, 'net'), name))];
      expect(readFileSync(apart.genesis)).toEqual(readFileSync(together.genesis));
      expect(JSON.parse(readFileSync(apart.keys, 'utf8'))).toEqual(
        JSON.parse(readFileSync(together.keys, 'utf8')),
      );
      expect(statSync(apart.keys).mode & 0o777).toBe(0o600);
    }
  });

  it.each(['demo', 'turin-100'])('belongs to the chain that `testnet` creates from %s', async (preset) => {
    const timeMs = 1_780_000_000_000;
    const up = { preset, seed: '42', dir: join(dir, 'net'), portBase: undefined, fresh: true };
    const { testnet, ports } = await openTestnet({
      ...up,
      prices: undefined,
      date: undefined,
      steps: undefined,
    });
    await ports.releaseAll();
    // A single-machine testnet starts at its creation time, and with less hash power.
    const genesis = buildGenesis({ ...testnet.manifest, timeMs, hashUnit: undefined });
    await writeMachineFolder(optionsOf('0', { preset }));
    expect(readFileSync(dataFolder(join(dir, '0')).genesis, 'utf8')).toBe(
      genesisFileText(genesis, { development: false }),
    );
    const compose = (await composeFiles(preset === 'demo' ? {} : { preset, 'nodes-per-process': '1' })).get(
      'compose.yaml',
    )!;
    const services = [...compose.matchAll(/^ {2}(n\d+):$/gm)].map(([, name]) => name);
    const names = testnet.manifest.nodes.map(({ name }) => name);
    expect(new Set(services)).toEqual(new Set(names));
  });

  it('assigns light nodes different initial miners', async () => {
    const seeds = (node: string) => configAt(join(dir, node)).p2p.seeds.map((seed) => seed.split('/')[2]);
    for (const node of ['n011', 'n012', 'n110']) {
      await writeMachineFolder(optionsOf(node, { preset: 'turin-100', hosts: '{name}.lan' }));
    }
    expect(seeds('n011')).toEqual(['n001.lan', 'n002.lan', 'n003.lan']);
    expect(seeds('n012')).toEqual(['n002.lan', 'n003.lan', 'n004.lan']);
    expect(seeds('n110')).toEqual(['n010.lan', 'n001.lan', 'n002.lan']);
  });

  it("makes n01 the only seed if all nodes are given one host, the teacher's", async () => {
    const hosts = '192.168.1.20';
    const teacher = await writeMachineFolder(optionsOf('n01', { hosts }));
    await writeMachineFolder(optionsOf('n05', { hosts }));
    expect(['n01', 'n05'].map((node) => configAt(join(dir, node)).p2p.seeds)).toEqual([
      [],
      [`/ip4/192.168.1.20/tcp/4001/p2p/${teacher.peerId}`],
    ]);
  });

  it('listens for peers on all interfaces and finds three others by name', async () => {
    const first = await writeMachineFolder(optionsOf('n01'));
    await writeMachineFolder(optionsOf('2'));
    expect(configAt(join(dir, '2')).name).toBe('n03');
    const { p2p, rpc, dev, lab } = configAt(join(dir, '2'));
    expect(p2p).toMatchObject({ host: '0.0.0.0', port: 4001 });
    expect(p2p.seeds.map((seed) => seed.split('/').slice(1, 5).join('/'))).toEqual(
      ['n01', 'n02', 'n04'].map((name) => `dns4/${name}.lan/tcp/4001`),
    );
    expect(p2p.seeds[0]).toContain(first.peerId);
    expect(p2p.seeds.map((seed) => parseAddress(seed)?.text)).toEqual(p2p.seeds);
    expect(rpc).toMatchObject({ host: '127.0.0.1', insecureNonLoopback: false });
    expect({ dev, lab }).toEqual({ dev: false, lab: null });
  });

  it('exposes JSON-RPC to other hosts only on request', async () => {
    await expect(writeMachineFolder(optionsOf('n01', { rpcHost: '0.0.0.0' }))).rejects.toMatchObject({
      code: 'USAGE',
    });
    const opened = { rpcHost: '0.0.0.0', insecureRpc: true, allowedHosts: ['proxy.lan'] };
    await writeMachineFolder(optionsOf('n01', opened));
    expect(configAt(join(dir, 'n01')).rpc).toEqual({
      host: '0.0.0.0',
      port: 8645,
      insecureNonLoopback: true,
      allowedHosts: ['n01', 'n01.lan', 'proxy.lan'],
    });
  });

  it('reads meters from a broker', async () => {
    await writeMachineFolder(optionsOf('n01', { broker: 'mqtt://broker:1883' }));
    expect(configAt(join(dir, 'n01')).metering?.broker).toBe('mqtt://broker:1883');
  });

  it('lets each battery follow the main meter, under an id of its own on the shared broker', async () => {
    const store = { load: null, battery: { kwh: 10 } };
    const members = [
      { name: 'Flat', home: { residents: 1 } },
      { name: 'Cellar', ...store },
      { name: 'Garage', ...store },
    ];
    const period = { from: '2025-06-01', to: '2025-06-01' };
    const community = loadVariant(writeCommunity(members, {}, { mainMeter: true, period }));
    const options = optionsOf('all', { community, miners: 3, broker: 'mqtt://broker:1883' });
    await writeCommunityFolder(options);

    const { homes } = testnetHomes(options.dataDir);
    expect(homes.map(({ mainMeter }) => mainMeter?.meterId)).toEqual([
      undefined,
      'building-n02',
      'building-n03',
    ]);
    expect(await writeCommunityFolder(options)).toMatchObject({ changed: [] });
  });

  it('matches its copy in the community folder used for simulated meters', async () => {
    const options = optionsOf('n07', { broker: 'mqtt://broker:1883' });
    await writeMachineFolder(options);
    const all = { ...options, dataDir: join(dir, 'all') };
    expect(await writeCommunityFolder(all)).toMatchObject({ nodes: 12, isNew: true });
    expect(await writeCommunityFolder(all)).toMatchObject({ nodes: 12, isNew: false });
    expect(readManifest(all.dataDir)?.nodes).toHaveLength(12);
    for (const file of ['genesis', 'config', 'keys'] as const) {
      const beside = dataFolder(nodeFolder(all.dataDir, 'n07'))[file];
      expect(readFileSync(beside)).toEqual(readFileSync(dataFolder(options.dataDir)[file]));
    }
  });

  it('is left unchanged, completed, or rejected', async () => {
    const options = optionsOf('n02');
    expect((await writeMachineFolder(options)).isNew).toBe(true);
    const { config, keys } = dataFolder(options.dataDir);
    const edited = readFileSync(config, 'utf8').replace('"info"', '"debug"');
    writeFileSync(config, edited);
    expect((await writeMachineFolder(options)).isNew).toBe(false);
    expect(readFileSync(config, 'utf8')).toBe(edited);
    rmSync(keys);
    await writeMachineFolder(options);
    expect(statSync(keys).mode & 0o777).toBe(0o600);
    for (const other of [{ timeMs: options.timeMs + 1 }, { seed: '43' }, { node: 'n03' }]) {
      await expect(writeMachineFolder({ ...options, ...other })).rejects.toMatchObject({
        code: 'DATA_FOLDER_IN_USE',
      });
    }
  });

  it('takes over a changed placement and keeps the other settings', async () => {
    const options = optionsOf('n02', { broker: 'mqtt://broker:1883' });
    await writeMachineFolder(options);
    const { config } = dataFolder(options.dataDir);
    writeFileSync(config, readFileSync(config, 'utf8').replace('"info"', '"debug"'));

    const { changed } = await writeMachineFolder({ ...options, broker: null, rpcPort: 9000, p2pPort: 5000 });
    expect(changed).toEqual(['p2p.port', 'p2p.seeds', 'rpc.port', 'metering.broker']);
    expect(configAt(options.dataDir)).toMatchObject({
      p2p: { port: 5000 },
      rpc: { port: 9000 },
      metering: null,
      log: { level: 'debug' },
    });
  });

  it.each([
    [{ seed: '7' }, '--seed (42, not 7)'],
    [{ prosumers: 5 }, '--prosumers (0, not 5)'],
    [{ objective: 'none' }, '--policy (unset, not none)'],
    [{ startHour: 11 }, '--start-hour (unset, not 11)'],
  ])('refuses %j by name, as a reopened testnet does', async (change, named) => {
    await writeMachineFolder(optionsOf('n01'));
    await expect(writeMachineFolder(optionsOf('n01', change))).rejects.toThrow(named);

    const up = {
      preset: undefined,
      seed: undefined,
      dir: join(dir, 'net'),
      portBase: undefined,
      fresh: false,
    };
    await (await openTestnet(up)).ports.releaseAll();
    await expect(openTestnet({ ...up, ...change })).rejects.toThrow(named);
  });

  it('gives the homes that a local testnet has after its warm-up, and packs them into processes', async () => {
    const description = {
      preset: 'demo',
      seed: '7',
      prosumers: 3,
      nodesPerProcess: 2,
      startHour: 11,
      steps: 2,
    };
    const study = () => connectStudy(description, new AbortController().signal);
    const up = { ...description, ...study(), dir: join(dir, 'net'), portBase: undefined, fresh: true };
    await (await openTestnet(up)).ports.releaseAll();

    const options = optionsOf('pod', { ...description, ...study(), prosumerHosts: 'homes-{p}' });
    const { dataDirs } = await writeMachineFolder({ ...options, process: 10 });
    expect(dataDirs).toEqual([join(dir, 'pod'), join(dir, 'pod-n12')]);
    expect(configAt(dataDirs[1]!)).toMatchObject({
      p2p: { port: 4002 },
      rpc: { port: 8646, allowedHosts: ['n12', 'homes-10'] },
    });

    const model = (root: string) => JSON.parse(readFileSync(join(root, 'home-model.json'), 'utf8'));
    expect(model(dataDirs[1]!).start.history).toHaveLength(24);
    expect(model(dataDirs[1]!)).toEqual(model(nodeFolder(up.dir, 'n12')));
    await expect(writeMachineFolder({ ...options, process: 10, nodesPerProcess: 3 })).rejects.toThrow(
      '--nodes-per-process (2, not 3)',
    );
  });

  it('keeps a folder of an earlier release, which has no manifest, without a warm-up', async () => {
    const options = optionsOf('n01');
    await writeMachineFolder(options);
    rmSync(join(options.dataDir, 'manifest.json'));
    await expect(writeMachineFolder({ ...options, seed: '7' })).rejects.toThrow('--seed (chain demo-42)');

    await writeMachineFolder({ ...options, ...connectStudy(options, new AbortController().signal) });
    expect(readManifest(options.dataDir)).not.toHaveProperty('warmUpDays');
  });

  it.each(['demo', 'turin-100'])(
    'keeps the protection that earlier releases had on for %s',
    async (preset) => {
      const options = optionsOf('0', { preset });
      await writeMachineFolder(options);
      const { protectMembers, ...earlier } = readManifest(options.dataDir)!;
      expect(protectMembers).toBe(false);
      writeFileSync(join(options.dataDir, 'manifest.json'), JSON.stringify(earlier));

      await writeMachineFolder(options);
      expect(readManifest(options.dataDir)?.protectMembers).toBe(true);
    },
  );

  it('starts on the given date, and refuses another one later', async () => {
    const options = optionsOf('0', { date: '2025-01-15' });
    await writeMachineFolder(options);

    const genesis = readFileSync(dataFolder(options.dataDir).genesis, 'utf8');
    expect(genesis).toContain(String(Date.parse('2025-01-15T09:00+01:00')));
    await expect(writeMachineFolder({ ...options, date: '2025-01-16' })).rejects.toThrow(
      '--date (2025-01-15, not 2025-01-16)',
    );
  });

  it('keeps the August calendar of an earlier folder, whose date selected only its prices', async () => {
    const prices = join(dir, 'prices.csv');
    writeFileSync(prices, 'time,price (EUR/MWh)\n2025-01-15T08:00Z,100\n2025-01-15T09:00Z,110\n');
    const options = optionsOf('0', { prices, date: '2025-01-15', steps: 1 });
    await writeMachineFolder(options);
    const { date: _, ...earlier } = readManifest(options.dataDir)!;
    const genesis = genesisFileText(buildGenesis(earlier), { development: false });
    writeFileSync(join(options.dataDir, 'manifest.json'), JSON.stringify(earlier));
    writeFileSync(dataFolder(options.dataDir).genesis, genesis);

    expect(await writeMachineFolder(options)).toMatchObject({ isNew: false });
    expect(genesis).toContain(String(Date.parse('2025-08-15T09:00+02:00')));

    // A new machine joins that testnet, and starts again with or without the flag.
    const joining = { ...options, node: '1', dataDir: join(dir, 'joining') };
    await writeMachineFolder({ ...joining, keepCalendar: true });
    expect(readFileSync(dataFolder(joining.dataDir).genesis, 'utf8')).toBe(genesis);
    expect(await writeMachineFolder(joining)).toMatchObject({ isNew: false });
  });

  it('keeps the single oracle of a one-miner testnet from an earlier release', async () => {
    const small = { miners: 1, prosumers: 1 };
    const countOracles = ({ dataDir }) =>
      JSON.parse(readFileSync(dataFolder(dataDir).genesis, 'utf8')).genesis.oracles.length;
    const [earlier, newer] = [optionsOf('0', small), optionsOf('n01', small)];
    await writeMachineFolder({ ...earlier, oneOracleKey: true });
    await writeMachineFolder(newer);

    for (const options of [earlier, newer])
      expect(await writeMachineFolder(options)).toMatchObject({ isNew: false });
    expect([earlier, newer].map(countOracles)).toEqual([1, 3]);
  });

  it('looks up nodes by name and position', async () => {
    expect((await writeMachineFolder(optionsOf('11'))).node).toBe('n12');
    for (const node of ['12', 'n13', '']) {
      await expect(writeMachineFolder(optionsOf(node, { dataDir: join(dir, 'x') }))).rejects.toMatchObject({
        code: 'NODE_UNKNOWN',
      });
    }
  });

  it.each([
    ['n{nn}', 'n03'],
    ['{name}.lan', 'n03.lan'],
    ['wattmesh-miner-{i}.wattmesh-miner', 'wattmesh-miner-2.wattmesh-miner'],
    ['10.0.0.{n}', '10.0.0.3'],
    ['fd00::{n}', 'fd00::3'],
  ])('parses the host %s', (template, host) => expect(expandHost(template, 'n03', 2)).toBe(host));

  it.each(['', 'a b', '-x', 'a/b', '{x}'])('rejects the host %j', (template) => {
    expect(() => expandHost(template, 'n03', 2)).toThrow('invalid hostname');
  });
});
