import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { readGenesis } from '../../node/daemon/store/chain/open-chain.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { readManifest } from '../../node/inputs/community/manifest-file.ts';
import { writeDataFolders } from '../setup/folders.ts';
import { reservePorts } from '../setup/ports.ts';
import { writeFakeNode } from '../testing/fake-node.ts';
import { lateStart } from '../testing/late-start.ts';
import { stopTestnet } from './control.ts';
import type { StartOptions } from './launcher.ts';
import { runningMeters } from './meters.ts';
import { runningNodes } from './state.ts';
import { bringUp, type Opened } from './up.ts';

let home: string;
let opened: Opened;
let options: StartOptions;

async function create(timeMs: number): Promise<Opened> {
  const ports = await reservePorts(15);
  const size = { miners: 4, members: 5 };
  const manifest = createManifest({ preset: 'demo', seed: '1', timeMs, portBase: ports.base, ...size });
  const dir = join(home, 'net');
  await writeDataFolders(dir, manifest);
  return { testnet: { dir, manifest }, ports, isNew: true };
}

/** When a node logged a message. */
function timesOf(name: string, message: string): number[] {
  return readFileSync(join(nodeFolder(opened.testnet.dir, name), 'node.log'), 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line))
    .flatMap(({ msg, time }) => (msg === message ? [time] : []));
}

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'wattmesh-first-start-'));
  vi.stubEnv('XDG_STATE_HOME', home);
  options = {
    nodeScript: writeFakeNode(home),
    bound: false,
    signal: new AbortController().signal,
    startLimitMs: 60_000,
    readyLimitMs: 60_000,
    onProgress: () => {},
  };
});

afterEach(async () => {
  await stopTestnet(opened.testnet, 0);
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true, force: true });
});

it('mines only after the genesis time, once a late node and late meters are ready', async () => {
  vi.stubEnv('NODE_OPTIONS', lateStart(home, { n05: 300, meters: 300 }));
  opened = await create(Date.now() + 2000);
  await bringUp(opened, options);
  const { dir, manifest } = opened.testnet;
  const connectedMs = Math.floor(statSync(join(dir, 'meters', 'connected')).mtimeMs);
  const readyMs = Math.max(...timesOf('n05', 'up'), connectedMs, manifest.timeMs);
  const miningMs = ['n01', 'n02', 'n04'].map((name) => timesOf(name, 'mining')[0]!);
  expect(Math.min(...miningMs)).toBeGreaterThanOrEqual(readyMs);
});

it('starts again on a later genesis when the first step would have too little time', async () => {
  const firstMs = Date.now() - 13_000;
  opened = await create(firstMs);
  const { dir } = opened.testnet;
  const leftover = join(nodeFolder(dir, 'n01'), 'chain');
  const notes: string[] = [];
  const onNote = (text: string) => {
    if (notes.push(text) === 1) writeFileSync(leftover, '');
  };
  await bringUp(opened, { ...options, onNote });
  const { manifest } = opened.testnet;
  expect(notes[0]).toContain('too long for the first step: starting again');
  expect(manifest.timeMs).toBeGreaterThan(firstMs + 13_000);
  expect(readManifest(dir)).toEqual(manifest);
  for (const { name } of manifest.nodes) {
    const { genesis } = readGenesis(join(nodeFolder(dir, name), 'genesis.json'), { development: true });
    expect(genesis.timeMs).toBe(manifest.timeMs);
  }
  expect(existsSync(leftover)).toBe(false);
  expect(timesOf('n04', 'mining')).toHaveLength(1);
  expect(timesOf('n01', 'mining')[0]! - manifest.timeMs).toBeLessThan(24_000);
});

it('reports meters that exit during startup, and stops the nodes', async () => {
  opened = await create(Date.now());
  const { dir, manifest } = opened.testnet;
  writeFileSync(join(home, 'cli.mjs'), 'process.exit(1)');
  await expect(bringUp(opened, options)).rejects.toMatchObject({
    code: 'TESTNET_NOT_READY',
    message: 'the simulated meters exited during startup',
    remedy: expect.stringContaining(join(dir, 'meters', 'output.log')),
  });
  expect([runningNodes(dir, manifest).size, runningMeters(dir)]).toEqual([0, null]);
  expect(timesOf('n01', 'mining')).toEqual([]);
});
