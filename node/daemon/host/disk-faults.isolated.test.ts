/** What a whole node says of a nearly full or stalled disk, and a damaged database. Its network, RPC server and miner are replaced. */
import { readFileSync, rmSync, statfsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Level } from 'level';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { buildNodeConfig, deriveNodeKeys } from '../../../testnet/setup/folders.ts';
import { buildGenesis } from '../../inputs/community/genesis.ts';
import { createManifest } from '../../inputs/community/manifest.ts';
import { scratchFile } from '../../platform/files/testing/scratch.ts';
import { createMiner } from '../../platform/miner/miner.ts';
import { createNetwork } from '../../platform/p2p/network.ts';
import { until } from '../../platform/util/testing/until.ts';
import { reportHealth } from '../api/health.ts';
import { genesisFileText, writeNodeFolder } from '../setup/node-folder.ts';
import { startWarningMonitor } from '../warnings/monitor.ts';
import { startNode } from './node.ts';
import { serveRpc } from './serve.ts';
import { createManualMiner } from './testing/crash-world.ts';

vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal();
  return { ...fs, statfsSync: vi.fn(fs.statfsSync) };
});
vi.mock('../../platform/miner/miner.ts', () => ({ createMiner: vi.fn() }));
vi.mock('../../platform/p2p/network.ts', () => ({ createNetwork: vi.fn() }));
vi.mock('./serve.ts', () => ({ serveRpc: vi.fn() }));

const ignore = () => {};
const plan = { preset: 'demo', seed: '139', timeMs: Date.now() - 2000, portBase: 1, miners: 1, members: 1 };
const manifest = createManifest(plan);
const [home] = manifest.nodes;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }));
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  vi.mocked(statfsSync).mockReset();
});

function createFolder() {
  const dataDir = join(scratchFile().dir, 'node');
  const config = { ...buildNodeConfig(manifest, home, []), household: null, lab: null };
  writeNodeFolder(dataDir, {
    genesis: genesisFileText(buildGenesis(manifest), { development: true }),
    config: { ...config, feeds: { seed: '1' }, metering: { port: 0 } },
    keys: deriveNodeKeys(manifest, home),
  });
  return dataDir;
}

async function startMiner(dataDir = createFolder()) {
  const { miner, find } = createManualMiner();
  const links = { peers: () => [], meshPeers: () => [], subscribe: ignore, publish: async () => {} };
  vi.mocked(createNetwork).mockResolvedValue({ ...links, start: ignore, stop: ignore });
  vi.mocked(createMiner).mockReturnValue({ ...miner, start: ignore, stop: ignore });
  vi.mocked(serveRpc).mockResolvedValue({ url: '', onTip: ignore, onCoreEvent: ignore, stop: ignore });

  const { stop } = await startNode({ dataDir });
  const [{ access, warnings }] = vi.mocked(serveRpc).mock.lastCall;
  const [{ onFound }] = vi.mocked(createMiner).mock.lastCall;
  const monitor = await startWarningMonitor(access, { info: ignore, warn: ignore });
  onTestFinished(stop);
  onTestFinished(monitor.stop);

  function look() {
    const { ready, checks } = reportHealth(access);
    const { ok, detail } = checks.find(({ name }) => name === 'disk');
    const warnings = monitor.report().warnings.filter(({ code }) => code.startsWith('STORE_'));
    return { ready, ok, detail, warnings: warnings.map(({ code, message }) => `${code}: ${message}`) };
  }

  const { gateway, meterId } = access.metering;
  const message = { topic: `energy/meters/${meterId}`, payload: Buffer.from('{}') };
  const write = {
    chain: () => onFound(find(Date.now())),
    outbox: () => access.saveRequest({ id: 'a', digest: 'b', answer: '1', acceptedMs: Date.now() }),
    readings: () => gateway.receive(message),
  };
  await until('the start has written everything', () => access.listPendingWrites().length === 0);
  return { access, warnings, stop, look, write };
}

/** Holds each batch of one database inside LevelDB's driver, until it is let through. */
function holdWrites(folder) {
  const { batch } = Level.prototype;
  const held = [];
  const spy = vi.spyOn(Level.prototype, 'batch').mockImplementation(async function (...given) {
    if (this.location.split(/[\\/]/).includes(folder)) await new Promise((resolve) => held.push(resolve));
    return batch.apply(this, given);
  });

  function release() {
    spy.mockRestore();
    for (const resolve of held.splice(0)) resolve();
  }

  onTestFinished(release);
  return { held, release, awaitWrite: () => until('a write is held', () => held.length > 0) };
}

const HEALTHY = { ready: true, ok: true, detail: 'no pending writes', warnings: [] };

it.each([
  ['chain', 'blocks'],
  ['outbox', 'its own transactions'],
  ['readings', 'meter readings'],
])('warns after 30 s without a finished write of the %s, until the disk responds', async (name, contents) => {
  const node = await startMiner();
  const disk = holdWrites(name);

  // An idle store is not stalled, however long ago it wrote.
  vi.advanceTimersByTime(31_000);
  expect(node.look()).toEqual(HEALTHY);

  const written = node.write[name]();
  await disk.awaitWrite();
  vi.advanceTimersByTime(30_000);
  expect(node.look()).toEqual({ ...HEALTHY, detail: '1 pending write, waiting for 29 s' });

  vi.advanceTimersByTime(1000);
  const cause = `STORE_STALLED: the disk has finished no write of the ${name} for 30 s`;
  const warnings = [`${cause}, so this node cannot store ${contents}`];
  expect(node.look()).toEqual({ ready: false, ok: false, detail: cause, warnings });
  expect(node.access.unready()).toEqual([]);

  disk.release();
  await written;
  await until('nothing is pending', () => node.access.listPendingWrites().length === 0);
  expect(node.look()).toEqual(HEALTHY);
});

it('raises no alarm for a slow disk that is never idle, or for clocks that jump during a write', async () => {
  const node = await startMiner();
  const disk = holdWrites('readings');

  let written = node.write.readings();
  for (let round = 0; round < 3; round++) {
    await disk.awaitWrite();
    const next = node.write.readings();
    await until('two writes are pending', () => node.access.listPendingWrites()[0].count === 2);
    vi.advanceTimersByTime(25_000);
    expect(node.look()).toMatchObject({ ready: true, detail: '2 pending writes, waiting for 24 s' });

    disk.held.shift()();
    await written;
    written = next;
  }

  // After a sleep, the timer fires once.
  vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 3_600_000);
  vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 3_600_000);
  vi.advanceTimersByTime(1000);
  expect(node.look()).toEqual({ ...HEALTHY, detail: '1 pending write' });
});

it('reports a disk that is full and stalled as full', async () => {
  const node = await startMiner();
  const disk = holdWrites('readings');
  node.access.isDiskFull = () => true;

  node.write.readings();
  await disk.awaitWrite();
  vi.advanceTimersByTime(31_000);
  const full = expect.stringMatching(/^STORE_NO_SPACE: /);
  expect(node.look()).toEqual({ ready: false, ok: false, detail: full, warnings: [full] });
});

/** Blocks of 1 kB, on a file system that prefers transfers of 1 MB. */
function setDisk(freeMb, totalMb, rest = {}) {
  const blocks = { blocks: totalMb * 1000, bfree: freeMb * 1000, bavail: freeMb * 1000 };
  vi.mocked(statfsSync).mockReturnValue({ ...blocks, bsize: 1e6, frsize: 1000, ...rest });
}

it('warns below both 500 MB and a tenth of the disk, and stays ready', async () => {
  const node = await startMiner();
  const low = (mb) => ({
    ...HEALTHY,
    warnings: [expect.stringContaining(`STORE_LOW_SPACE: the disk has only ${mb} MB free;`)],
  });

  // The setup of all tests has turned the warning off.
  setDisk(499, 32_000);
  expect(node.look()).toEqual(HEALTHY);
  vi.stubEnv('WATTMESH_NO_DISK_WARNING', undefined);

  for (const [freeMb, totalMb, expected] of [
    [499, 32_000, low(499)],
    [500, 32_000, HEALTHY],
    [99, 1000, low(99)],
    [100, 1000, HEALTHY],
    [0, 1000, { ready: false, warnings: [expect.stringMatching(/^STORE_NO_SPACE: /)] }],
    [0, 0, HEALTHY],
  ]) {
    setDisk(freeMb, totalMb);
    expect(node.look(), `${freeMb} of ${totalMb} MB`).toMatchObject(expected);
  }

  setDisk(20, 1000, { bsize: 1000, frsize: undefined });
  expect(node.look()).toEqual(low(20));
});

it('warns of each salvaged database, and logs that it may lack records', async () => {
  const dataDir = createFolder();
  const first = await startMiner(dataDir);
  await first.stop();
  expect(first.warnings).toEqual([]);

  for (const path of ['chain/data', 'outbox/data', 'readings']) rmSync(join(dataDir, path, 'CURRENT'));
  const { warnings } = await startMiner(dataDir);

  const named = warnings.map(({ message }) =>
    basename(/database (.*?) had .* may be missing/.exec(message)[1]),
  );
  expect(named).toEqual(['chain', 'outbox', 'readings']);
  expect(readFileSync(join(dataDir, 'node.log'), 'utf8').match(/may be missing/g)).toHaveLength(3);
});
