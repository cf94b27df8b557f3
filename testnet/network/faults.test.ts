import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { parseOffset } from '../../node/cli/commands/testnet/fault-actions.ts';
import { readFaults } from '../../node/daemon/testnet-support/faults-file.ts';
import {
  clearStopMark,
  listAttacks,
  markAttack,
  markStopped,
} from '../../node/daemon/testnet-support/stop-marks.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { readManifest } from '../../node/inputs/community/manifest-file.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { buildLinkPolicy } from '../../node/platform/p2p/faults/link-rules.ts';
import { addNode, newNodeName, removeNode } from '../launcher/members.ts';
import type { Testnet } from '../launcher/state.ts';
import { writeDataFolders } from '../setup/folders.ts';
import { corruptFiles, drawFlips } from './corrupt.ts';
import {
  blackHoleNode,
  connect,
  halves,
  healLinks,
  listCutOff,
  partition,
  partitionSets,
  revertChanges,
  throttleNode,
} from './faults.ts';
import { listSides, readPeerId } from './sides.ts';

let home: string;
let testnet: Testnet;
const NODES = 12;
const codeOf = (code: string) => expect.objectContaining({ code });

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'wattmesh-faults-'));
  testnet = {
    dir: join(home, 'net'),
    manifest: createManifest({ preset: 'demo', seed: '7', timeMs: Date.now(), portBase: 21_000 }),
  };
  await writeDataFolders(testnet.dir, testnet.manifest);
});
afterAll(() => rmSync(home, { recursive: true, force: true }));

describe('partitions', () => {
  it('put all remaining nodes in an extra set', () => {
    const sets = partitionSets(testnet, [['n01', 'n02'], ['n03']]);
    expect(sets.slice(0, 2)).toEqual([['n01', 'n02'], ['n03']]);
    expect(sets.flat()).toHaveLength(NODES);
    expect(partitionSets(testnet, halves(testnet.manifest))).toHaveLength(2);
  });

  it('reject a node in two sets, an unknown node, and a single side', () => {
    const all = testnet.manifest.nodes.map(({ name }) => name);
    for (const sets of [[['n01'], ['n01']], [all], []]) {
      expect(() => partitionSets(testnet, sets)).toThrow(codeOf('PARTITION_INVALID'));
    }
    expect(() => partitionSets(testnet, [['n99']])).toThrow(codeOf('NODE_UNKNOWN'));
  });

  it('split the miners in half', () => {
    const miners = new Set(
      testnet.manifest.nodes.filter(({ roles }) => roles.includes('miner')).map(({ name }) => name),
    );
    const sides = halves(testnet.manifest);
    expect(sides.map((side) => side.filter((name) => miners.has(name)).length)).toEqual([5, 5]);
    expect(sides.flat()).toHaveLength(NODES);
  });

  it('apply to nodes that start later, until healed', async () => {
    expect(await partition(testnet, [['n01']], { oneWay: false })).toMatchObject({ silent: [] });
    const { links } = readFaults(testnet.dir);
    expect(Object.keys(links)).toHaveLength(NODES);
    expect(links.n01).toMatchObject([{ name: 'partition', drop: true, swallow: false }]);
    expect([links.n01![0]!.peers.length, links.n02![0]!.peers.length]).toEqual([NODES - 1, 1]);
    await partition(testnet, [['n02']], { oneWay: true });
    expect(readFaults(testnet.dir).links).toEqual({
      n02: [
        expect.objectContaining({ drop: false, swallow: true }),
        expect.objectContaining({ name: 'guests' }),
      ],
    });
    await healLinks(testnet);
    expect(readFaults(testnet.dir)).toEqual({ links: {}, skewsMs: {} });
  });
});

describe('chosen links', () => {
  const names = Array.from({ length: NODES }, (_, i) => `n${String(i + 1).padStart(2, '0')}`);
  const line = (nodes) => nodes.slice(1).map((name, i) => [nodes[i], name]);
  const miners = names.slice(0, 10);
  const homes = [
    ['n01', 'n11'],
    ['n10', 'n12'],
  ];
  afterEach(() => healLinks(testnet));

  it('keep one side, until a node in the line stops or falls into a black hole', async () => {
    expect((await connect(testnet, [...line(miners), ...homes])).sets.map((side) => side.toSorted())).toEqual(
      [names],
    );
    expect(readFaults(testnet.dir).links.n02).toMatchObject([
      { peers: { length: 9 }, addresses: { length: 2 } },
      { name: 'guests' },
    ]);

    const ends = [
      ['n01', 'n02', 'n11'],
      [...miners.slice(3), 'n12'],
    ];
    markStopped(nodeFolder(testnet.dir, 'n03'));
    expect(listSides(testnet).map((side) => side.toSorted())).toEqual(ends);
    clearStopMark(nodeFolder(testnet.dir, 'n03'));

    await blackHoleNode(testnet, 'n03');
    expect(listSides(testnet).map((side) => side.toSorted())).toEqual([ends[0], ['n03'], ends[1]]);
  });

  it('are no bridge through a light node, and cut off a node that they do not name', async () => {
    const nodes = testnet.manifest.nodes.map((node) =>
      miners.includes(node.name) ? node : { ...node, roles: ['light'] },
    );
    const { sets } = await connect(
      { ...testnet, manifest: { ...testnet.manifest, nodes } },
      line([...miners.slice(0, 5), 'n11', ...miners.slice(5)]),
    );
    expect(sets).toEqual([miners.slice(0, 5), miners.slice(5), ['n11'], ['n12']]);
  });

  it.each([[['n01']], [['n01', 'p-0000']], [['n01', 'n02', 'n03']]])('reject the link %j', async (link) => {
    await expect(connect(testnet, [link])).rejects.toEqual(codeOf('USAGE'));
  });

  it('are undone like the other faults, which leaves those of others', async () => {
    await throttleNode(testnet, 'n04', 96);
    const before = readFaults(testnet.dir);
    await connect(testnet, line(names));
    await throttleNode(testnet, 'n04', 56);
    await blackHoleNode(testnet, 'n05');

    await revertChanges(testnet, [{ before, after: readFaults(testnet.dir) }]);
    expect(readFaults(testnet.dir).links).toEqual({
      n04: [expect.objectContaining({ downloadKbitPerSecond: 96 })],
    });
  });
});

describe('a guest', () => {
  const refuses = (name, peerId) => buildLinkPolicy(readFaults(testnet.dir).links[name] ?? []).denies(peerId);
  const listOpen = () =>
    testnet.manifest.nodes.flatMap(({ name }) => (refuses(name, 'stranger') ? [] : name));

  it.each([false, true])("reaches only the first node's side of a partition; one way: %s", async (oneWay) => {
    await partition(testnet, [['n03', 'n01']], { oneWay });
    expect(listOpen()).toEqual(['n01', 'n03']);
    expect(refuses('n02', readPeerId(testnet, 'n04'))).toBe(false);

    await partition(testnet, [['n02', 'n01']], { oneWay });
    expect(listOpen()).toEqual(['n01', 'n02']);

    await healLinks(testnet);
    expect(listOpen()).toHaveLength(NODES);
  });

  it('reaches only the first node under chosen links', async () => {
    await connect(testnet, [['n01', 'n02']]);
    expect(listOpen()).toEqual(['n01']);
  });
});

describe('damage', () => {
  it('is deterministic per seed and stays within the files', () => {
    const files = [
      { name: 'a.ldb', bytes: 3 },
      { name: 'b.log', bytes: 5 },
    ];
    const flips = drawFlips(files, { seed: 4n, count: 200 });
    expect(drawFlips(files, { seed: 4n, count: 200 })).toEqual(flips);
    expect(drawFlips(files, { seed: 5n, count: 200 })).not.toEqual(flips);
    const places = new Set(flips.map(({ file, offset }) => `${file} ${offset}`));
    expect(places.size).toBe(8);
    expect(flips.every(({ file, offset }) => offset < (file === 'a.ldb' ? 3 : 5))).toBe(true);
  });

  it('flips one bit, only in tables and logs, and rejects an empty database', () => {
    expect(() => corruptFiles(testnet, 'n01', { seed: 1n, count: 1 })).toThrow(codeOf('NODE_EMPTY'));
    const folder = join(dataFolder(nodeFolder(testnet.dir, 'n01')).chain, 'data');
    mkdirSync(folder, { recursive: true });
    for (const name of ['000003.log', 'CURRENT']) writeFileSync(join(folder, name), Buffer.alloc(64));
    const [flip] = corruptFiles(testnet, 'n01', { seed: 1n, count: 1 });
    expect(flip!.file).toBe('000003.log');
    const bytes = readFileSync(join(folder, '000003.log'));
    expect([...bytes].filter((byte) => byte !== 0)).toEqual([0x10]);
    expect(readFileSync(join(folder, 'CURRENT')).every((byte) => byte === 0)).toBe(true);
  });
});

describe('temporary nodes', () => {
  it('join as non-members and are removed completely', async () => {
    const { testnet: larger, node } = await addNode(testnet);
    expect(node).toMatchObject({ name: 'x01', member: null, roles: [] });
    expect(readManifest(testnet.dir)).toEqual(larger.manifest);
    expect(newNodeName(larger.manifest)).toBe('x02');
    const folder = dataFolder(nodeFolder(testnet.dir, 'x01'));
    const config = NodeConfig.parse(JSON.parse(readFileSync(folder.config, 'utf8')));
    expect(config).toMatchObject({
      member: null,
      dev: true,
      mining: { enabled: false },
      p2p: { port: node.p2pPort, seeds: { length: 3 } },
    });
    expect(readFileSync(folder.genesis, 'utf8')).toBe(
      readFileSync(dataFolder(nodeFolder(testnet.dir, 'n01')).genesis, 'utf8'),
    );
    const smaller = await removeNode(larger, 'x01');
    expect(smaller.manifest).toEqual(testnet.manifest);
    expect(() => readFileSync(folder.config)).toThrow(/ENOENT/);
    await expect(removeNode(smaller, 'x01')).rejects.toThrow(codeOf('NODE_UNKNOWN'));
  });

  it('can be removed until one is left', async () => {
    const manifest = { ...testnet.manifest, nodes: testnet.manifest.nodes.slice(0, 2) };
    const single = await removeNode({ dir: home, manifest }, 'n01');
    await expect(removeNode(single, 'n02')).rejects.toThrow(codeOf('NODE_LAST'));
  });
});

describe('clock offsets', () => {
  it.each([
    ['+14s', 14_000],
    ['14', 14_000],
    ['300ms', 300],
    ['2m', 120_000],
    ['0', 0],
    ['24h', 86_400_000],
  ])('parses %s', (text, ms) => expect(parseOffset(text)).toBe(ms));

  it.each(['', '-14s', '1.5s', '25h', 'soon', '14 s'])('rejects "%s"', (text) => {
    expect(() => parseOffset(text)).toThrow(codeOf('USAGE'));
  });
});

it('a stop in a line cuts off the others only if it parts the miners', async () => {
  const names = testnet.manifest.nodes.map(({ name }) => name);
  const stopOne = (name: string): string[] => {
    markStopped(nodeFolder(testnet.dir, name));
    const cutOff = listCutOff(testnet);
    clearStopMark(nodeFolder(testnet.dir, name));
    return cutOff;
  };

  await healLinks(testnet);
  expect(stopOne('n02')).toEqual([]);

  const full = testnet.manifest.nodes.flatMap(({ name, roles }) => (roles.includes('light') ? [] : name));
  const line = full.slice(1).map((name, i) => [full[i], name]);
  await connect(testnet, [...line, ...names.flatMap((name) => (full.includes(name) ? [] : [[name, 'n03']]))]);
  expect(stopOne('n01')).toEqual([]);
  expect(stopOne('n02')).toEqual(names.filter((name) => name !== 'n02'));
  await healLinks(testnet);
});

it("keeps the times of the attacks in their target's folder", () => {
  const folder = nodeFolder(testnet.dir, 'n01');
  expect(listAttacks(folder)).toEqual([]);

  markAttack(folder, 'from', 1000.5);
  markAttack(folder, 'until', 2000);
  markAttack(folder, 'from', 3000);
  expect(listAttacks(folder)).toEqual([
    { fromMs: 1000, untilMs: 2000 },
    { fromMs: 3000, untilMs: null },
  ]);
});
