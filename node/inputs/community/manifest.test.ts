import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { writeDataFolders } from '../../../testnet/setup/folders.ts';
import {
  checkGenesis,
  createGenesisBlock,
  createGenesisState,
  genesisRoot,
} from '../../chain/consensus/genesis.ts';
import { genesisFromJson } from '../../chain/protocol/genesis-file.ts';
import { NEIGHBOURHOODS } from '../../chain/protocol/presets/neighbourhoods.ts';
import { PRESETS } from '../../chain/protocol/presets/presets.ts';
import { fromHex } from '../../platform/util/bytes.ts';
import { SECRET_MODE } from '../../platform/util/testing/platform.ts';
import { dataFolder } from '../config/data-folder.ts';
import { NodeConfig, NodeKeys } from '../config/node-config.ts';
import { drawHashPowers } from './community.ts';
import { requirePreset } from './configured.ts';
import { nodeFolder } from './folder.ts';
import { buildGenesis } from './genesis.ts';
import { publicKeyOf } from './keys.ts';
import { createManifest, lightOf, type ManifestNode, processesOf } from './manifest.ts';
import { parseManifest, readManifest } from './manifest-file.ts';

const OPTIONS = { preset: 'demo', seed: '42', timeMs: 1_760_000_000_000, portBase: 20_000 };

describe('the manifest of a testnet', () => {
  it('is the same for the same options and differs by seed', () => {
    expect(createManifest(OPTIONS)).toEqual(createManifest(OPTIONS));
    const other = createManifest({ ...OPTIONS, seed: '43' });
    expect(other.nodes.map((node) => node.home)).not.toEqual(
      createManifest(OPTIONS).nodes.map((node) => node.home),
    );
  });

  it('has the roles of the demo: 12 prosumers, n01 to n10 mine, three oracles, a regulator on the last, a feeder before it', () => {
    const { nodes } = createManifest(OPTIONS);
    const names = (role: string) =>
      nodes.filter((node) => node.roles.some((r) => r === role)).map((n) => n.name);
    expect(nodes).toHaveLength(12);
    expect(names('prosumer')).toHaveLength(12);
    expect(names('miner')).toEqual(nodes.slice(0, 10).map((node) => node.name));
    expect(names('regulator')).toEqual(['n12']);
    expect(names('network-operator')).toEqual(['n11']);
    expect(names('oracle')).toHaveLength(3);
    expect(nodes.flatMap((node) => (node.oracle === null ? [] : [node.oracle]))).toEqual([0, 1, 2]);
  });

  it('puts households on light nodes beside the miners, several per process', () => {
    const manifest = createManifest({ ...OPTIONS, preset: 'turin-100' });
    const { nodes } = manifest;
    const withRole = (role: string) => nodes.filter((node) => node.roles.some((held) => held === role));
    expect(nodes).toHaveLength(110);
    expect(withRole('light')).toEqual(nodes.slice(10));
    expect(withRole('miner')).toEqual(nodes.slice(0, 10));
    // They need the whole chain.
    expect(
      ['oracle', 'regulator', 'network-operator']
        .flatMap(withRole)
        .every(({ roles }) => roles.includes('miner')),
    ).toBe(true);
    expect(withRole('oracle')).toHaveLength(3);
    const sizes = processesOf(manifest, nodes).map((group) => group.length);
    expect(sizes).toEqual([...Array.from({ length: 10 }, () => 1), 20, 20, 20, 20, 20]);
    expect(processesOf(manifest, nodes.slice(90))).toEqual([nodes.slice(90)]);
    const light = { nodesPerProcess: 20, prosumers: 7 };
    expect(createManifest({ ...OPTIONS, light }).nodes).toHaveLength(17);
  });

  it('has no light nodes where none are wanted, nor under a configuration file', () => {
    const counts = (more: object) => {
      const { nodes } = createManifest({ ...OPTIONS, preset: 'turin-100', ...more });
      return [nodes.length, nodes.filter(({ roles }) => roles.includes('light')).length];
    };
    expect(counts({})).toEqual([110, 100]);
    expect(counts({ light: null })).toEqual([100, 0]);
    expect(counts({ config: '{}' })).toEqual([100, 0]);
  });

  it('has the members of a simulation first, as docs/guides/simulation.md says', () => {
    const given = { ...OPTIONS, preset: 'turin-100' };
    const who = ({ name, home, hashPower }: ManifestNode) => ({ name, home, hashPower });
    const simulated = createManifest({ ...given, light: null }).nodes.map(who);
    expect(simulated).toEqual(createManifest(given).nodes.slice(0, 100).map(who));
  });

  it("overrides the preset's light nodes", () => {
    const [turin, demo] = [requirePreset('turin-100'), requirePreset('demo')];
    const usual = { nodesPerProcess: turin.nodesPerProcess, prosumers: undefined };
    expect(lightOf({ preset: turin, config: null })).toEqual(usual);
    expect(lightOf({ preset: turin, config: null }, { prosumers: 0 })).toEqual({ ...usual, prosumers: 0 });
    expect(lightOf({ preset: turin, config: '{}' })).toBe(null);
    expect(lightOf({ preset: demo, config: null })).toBe(null);
    expect(lightOf({ preset: demo, config: null }, { prosumers: 5 })).toEqual({
      nodesPerProcess: 1,
      prosumers: 5,
    });
  });

  it('uses every port of its range once', () => {
    const { nodes } = createManifest(OPTIONS);
    const ports = nodes.flatMap((node) => [node.rpcPort, node.p2pPort]).sort((a, b) => a - b);
    expect(ports).toEqual(Array.from({ length: 24 }, (_, i) => 20_000 + i));
  });

  it('draws homes inside their neighbourhood and the ranges of the preset', () => {
    const { nodes } = createManifest({ ...OPTIONS, preset: 'turin-100' });
    expect(nodes[0]!.name).toBe('n001');
    expect(new Set(nodes.map((node) => node.home!.neighbourhood)).size).toBe(5);
    for (const node of nodes) {
      const home = node.home!;
      const box = NEIGHBOURHOODS[home.neighbourhood]!;
      expect(home.latitudeMicroDeg).toBeGreaterThanOrEqual(box.latitude[0]);
      expect(home.latitudeMicroDeg).toBeLessThanOrEqual(box.latitude[1]);
      expect(home.longitudeMicroDeg).toBeGreaterThanOrEqual(box.longitude[0]);
      expect(home.longitudeMicroDeg).toBeLessThanOrEqual(box.longitude[1]);
      expect(home.pvWp % 250).toBe(0);
      expect(home.pvWp).toBeLessThanOrEqual(5000);
      expect([0, 10_000, 15_000]).toContain(home.batteryWh);
      expect(home.heating).toBeGreaterThanOrEqual(0);
      expect(home.heating).toBeLessThanOrEqual(4);
    }
  });

  it('has the community of the Prosumers project: 0 to 19 panels, homes in 5 of 10 neighbourhoods', () => {
    const homes = (seed: string) => {
      const { nodes } = createManifest({ ...OPTIONS, preset: 'polito-2025', seed, light: null });
      return nodes.map(({ home }) => home!);
    };
    expect(homes('42')).toHaveLength(100);
    expect(new Set(homes('42').map((home) => home.neighbourhood)).size).toBe(5);
    // Every panel count occurs among 400 roofs.
    const panels = ['1', '2', '3', '4'].flatMap(homes).map((home) => home.pvWp / 250);
    expect([...new Set(panels)].sort((a, b) => a - b)).toEqual(Array.from({ length: 20 }, (_, i) => i));
  });

  it('never draws a community of tiny miners', () => {
    for (let seed = 0n; seed < 200n; seed++) {
      const powers = drawHashPowers(10, seed);
      expect(powers.reduce((sum, power) => sum + power, 0)).toBeGreaterThanOrEqual(4 - 1e-9);
      expect(Math.min(...powers)).toBeGreaterThanOrEqual(0.1);
      expect(Math.max(...powers)).toBeLessThanOrEqual(1);
    }
  });

  it('lists the presets for an unknown name', () => {
    expect(() => createManifest({ ...OPTIONS, preset: 'demp' })).toThrowError(
      expect.objectContaining({
        code: 'PRESET_UNKNOWN',
        remedy: expect.stringMatching(/demo.*turin-100.*polito-2025/),
      }),
    );
  });

  it('round-trips, and refuses a corrupt file', () => {
    const manifest = createManifest(OPTIONS);
    expect(parseManifest(JSON.stringify(manifest), 'm')).toEqual(manifest);
    for (const text of ['', '{}', JSON.stringify({ ...manifest, nodes: [] })]) {
      expect(() => parseManifest(text, 'm')).toThrowError(
        expect.objectContaining({ code: 'MANIFEST_DAMAGED' }),
      );
    }
  });
});

describe('the genesis of a manifest', () => {
  it('is a function of the manifest', () => {
    const root = () => genesisRoot(buildGenesis(createManifest(OPTIONS))).toHex();
    expect(root()).toBe(root());
    const later = buildGenesis(createManifest({ ...OPTIONS, timeMs: OPTIONS.timeMs + 1 }));
    expect(genesisRoot(later).toHex()).not.toBe(root());
  });

  it.each(PRESETS.map((preset) => preset.name))('passes the genesis rules: %s', (preset) => {
    const genesis = buildGenesis(createManifest({ ...OPTIONS, preset }));
    expect(checkGenesis(genesis, { development: false })).toBe(null);
    const keys = genesis.members.flatMap((member) => [member.key.toHex(), member.meterKey.toHex()]);
    expect(new Set(keys).size).toBe(2 * genesis.members.length);
  });

  it('derives the public key of the first RFC 8032 test vector', () => {
    const seed = fromHex('9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60')!;
    expect(publicKeyOf(seed).toHex()).toBe(
      'd75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a',
    );
  });
});

describe('the data folders', () => {
  let dir: string;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'wattmesh-manifest-'));
  });
  afterEach(() => rmSync(dir, { recursive: true, force: true }));

  it('hold a consistent genesis, configuration and keys', async () => {
    const manifest = createManifest(OPTIONS);
    await writeDataFolders(dir, manifest);
    expect(readManifest(dir)).toEqual(manifest);
    const texts = new Set<string>();
    for (const node of manifest.nodes) {
      const folder = dataFolder(nodeFolder(dir, node.name));
      texts.add(readFileSync(folder.genesis, 'utf8'));
      const config = NodeConfig.parse(JSON.parse(readFileSync(folder.config, 'utf8')));
      const keys = NodeKeys.parse(JSON.parse(readFileSync(folder.keys, 'utf8')));
      const { genesis } = genesisFromJson(readFileSync(folder.genesis, 'utf8'));
      const member = genesis.members[config.member!]!;
      expect(publicKeyOf(fromHex(keys.account!)!).toHex()).toBe(member.key.toHex());
      expect(publicKeyOf(fromHex(keys.meter!)!).toHex()).toBe(member.meterKey.toHex());
      if (config.oracle !== null) {
        expect(publicKeyOf(fromHex(keys.oracle!)!).toHex()).toBe(genesis.oracles[config.oracle]!.toHex());
      }
      expect(keys.regulator === null).toBe(!config.roles.includes('regulator'));
      expect(keys.feeder === undefined).toBe(!config.roles.includes('network-operator'));
      if (keys.feeder !== undefined)
        expect(publicKeyOf(fromHex(keys.feeder)!).toHex()).toBe(genesis.feederKey.toHex());
      expect(statSync(folder.keys).mode & 0o777).toBe(SECRET_MODE);
      expect(config.household).toMatchObject({ battery: 'look-ahead', negotiation: 'concession' });
      expect(config.p2p.seeds).toHaveLength(3);
      expect(config.p2p.seeds.join()).not.toContain(`/tcp/${config.p2p.port}/`);
    }
    expect(texts.size).toBe(1);
    const { genesis, nonce } = genesisFromJson([...texts][0]!);
    expect(() => createGenesisBlock(genesis, createGenesisState(genesis), nonce)).not.toThrow();
  });

  it('configure the agents from the preset', async () => {
    const config = '{"community": {"num_prosumers": 10}}';
    const manifest = createManifest({ ...OPTIONS, preset: 'polito-2025', config });
    await writeDataFolders(dir, manifest);
    expect(readManifest(dir)).toEqual(manifest);
    for (const node of manifest.nodes) {
      const path = dataFolder(nodeFolder(dir, node.name)).config;
      const { household } = NodeConfig.parse(JSON.parse(readFileSync(path, 'utf8')));
      expect(household).toMatchObject({ pricing: 'seed', battery: 'greedy', negotiation: 'off' });
    }
  });

  it('are never overwritten', async () => {
    const manifest = createManifest(OPTIONS);
    await writeDataFolders(dir, manifest);
    await expect(writeDataFolders(dir, manifest)).rejects.toMatchObject({ code: 'DATA_FOLDER_IN_USE' });
  });
});
