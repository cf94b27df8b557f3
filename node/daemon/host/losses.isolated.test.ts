/** A whole node reports a lost database, logs why it ends, and obeys a stop request. Only its network is replaced. */
import { existsSync, globSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { buildNodeConfig, deriveNodeKeys } from '../../../testnet/setup/folders.ts';
import { buildGenesis } from '../../inputs/community/genesis.ts';
import { createManifest } from '../../inputs/community/manifest.ts';
import { dataFolder } from '../../inputs/config/data-folder.ts';
import { forgetDatabase } from '../../inputs/config/last-start.ts';
import { scratchFile } from '../../platform/files/testing/scratch.ts';
import { createMiner } from '../../platform/miner/miner.ts';
import { createNetwork } from '../../platform/p2p/network.ts';
import { IS_WINDOWS } from '../../platform/util/testing/platform.ts';
import { until } from '../../platform/util/testing/until.ts';
import { createRpcServer } from '../rpc/server.ts';
import { genesisFileText, writeNodeFolder } from '../setup/node-folder.ts';
import { folderReport } from '../warnings/folder.ts';
import { logEarlyFailure } from './fatal-log.ts';
import { createManualMiner } from './testing/crash-world.ts';
import { startWatchedNode } from './watched-node.ts';

vi.mock('../../platform/miner/miner.ts', () => ({ createMiner: vi.fn() }));
vi.mock('../../platform/p2p/network.ts', () => ({ createNetwork: vi.fn() }));
vi.mock('../rpc/server.ts', () => ({ createRpcServer: vi.fn() }));

const plan = { preset: 'demo', seed: '7', timeMs: Date.now() - 2000, portBase: 1, miners: 1, members: 1 };
const manifest = createManifest(plan);
const [home] = manifest.nodes;
const genesis = genesisFileText(buildGenesis(manifest), { development: true });

let folder = dataFolder('');

beforeEach(() => {
  folder = dataFolder(join(scratchFile().dir, 'nodes', 'n01'));
  const config = {
    ...buildNodeConfig(manifest, home, []),
    feeds: { seed: '1' },
    metering: null,
    household: null,
  };
  writeNodeFolder(folder.root, { genesis, config, keys: deriveNodeKeys(manifest, home) });

  const none = () => [];
  const lifecycle = { start: async () => ({ url: '' }), stop() {} };
  const links = {
    peers: none,
    meshPeers: none,
    addresses: none,
    bans: none,
    traffic: none,
    subscribe() {},
    peerId: 'peer',
  };
  const traffic = () => ({ receivedBytes: 0, sentBytes: 0 });
  vi.mocked(createNetwork).mockResolvedValue({ ...links, ...lifecycle, traffic, publish: async () => {} });
  vi.mocked(createMiner).mockReturnValue({ ...createManualMiner().miner, ...lifecycle, stats: () => ({}) });
  vi.mocked(createRpcServer).mockReturnValue({ ...lifecycle, stats: () => ({ clients: 0 }), emit() {} });

  // The wait between the watch's two checks.
  vi.spyOn(Atomics, 'wait').mockReturnValue('timed-out');
});
afterEach(() => vi.restoreAllMocks());

/** `printed` has what the terminal was told, and `losses` the errors that end the node. */
async function start(options = {}) {
  const printed = [];
  const losses = [];
  const given = { dataDir: folder.root, onFatal() {}, narrate: (text) => printed.push(text), ...options };
  const { stop } = await startWatchedNode(given, (error) => losses.push(error));
  onTestFinished(stop);

  const { handlers } = vi.mocked(createRpcServer).mock.lastCall[0];
  const listMissing = async () =>
    (await handlers.node_health({}, {})).warnings.filter(({ code }) => code === 'DATABASE_MISSING');
  return { stop, handlers, printed, losses, listMissing };
}

const startAndStop = async () => (await start()).stop();

const readFatalLines = () =>
  readFileSync(folder.log, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
    .filter(({ level }) => level === 60);

/** A start moves the previous run's records into a table. */
async function startWithoutTables({ isStopped = false } = {}) {
  const { miner, find } = createManualMiner();
  vi.mocked(createMiner).mockReturnValue({ ...miner, start() {}, stop() {}, stats: () => ({}) });
  const first = await start();
  vi.mocked(createMiner).mock.lastCall[0].onFound(find(Date.now()));
  await until('a block', async () => (await first.handlers.chain_getInfo({}, {})).height > 0);
  await first.stop();
  const node = await start();
  if (isStopped) await node.stop();

  const tables = globSync('data/*.ldb', { cwd: folder.chain });
  expect(tables).not.toEqual([]);
  for (const table of tables) rmSync(join(folder.chain, table));
  return node;
}

it.skipIf(IS_WINDOWS)('notices a deleted table, and logs that before it ends (not on Windows)', async () => {
  const { losses } = await startWithoutTables();
  await until('the loss is noticed', () => losses.length > 0);

  expect(readFatalLines()).toMatchObject([
    {
      err: { code: 'FOLDER_GONE', message: expect.stringContaining(folder.chain), remedy: losses[0].remedy },
    },
  ]);
  expect(existsSync(folder.running)).toBe(false);
});

it.skipIf(IS_WINDOWS)(
  'calls no chain valid whose folder has just lost a table (not on Windows)',
  async () => {
    const { handlers } = await startWithoutTables();
    await expect(handlers.chain_verify({}, {})).rejects.toMatchObject({ code: 'FOLDER_GONE' });
  },
);

it.each(['chain', 'outbox'])('starts without %s, and warns until it stops', async (name) => {
  await startAndStop();
  renameSync(folder[name], `${folder.root}.moved`);

  const node = await start();
  expect(await node.listMissing()).toMatchObject([{ message: expect.stringContaining(folder[name]) }]);
  expect(node.printed.filter((text) => text.includes('DATABASE_MISSING'))).toHaveLength(1);
  await node.stop();

  expect(await (await start()).listMissing()).toEqual([]);
});

it.each(['.', 'data/CURRENT'])('also warns if the start fails that lacks outbox/%s', async (path) => {
  await startAndStop();
  rmSync(join(folder.outbox, path), { recursive: true });
  vi.mocked(createNetwork).mockRejectedValue(new Error('no network'));

  const printed = [];
  await expect(start({ narrate: (text) => printed.push(text) })).rejects.toThrow('no network');
  expect(printed).toEqual([expect.stringContaining('DATABASE_MISSING')]);
});

it.each([
  ['a restored or older folder', () => rmSync(folder.lastStart)],
  ['a deletion by a command', () => forgetDatabase(folder, 'outbox')],
])('does not warn of %s', async (_, prepare) => {
  await startAndStop();
  rmSync(folder.outbox, { recursive: true });
  prepare();

  expect(await (await start()).listMissing()).toEqual([]);
});

it.each(['chain', 'outbox'])('advises putting %s back only until the next start', async (name) => {
  await startAndStop();
  renameSync(folder[name], `${folder.root}.moved`);
  expect(folderReport(folder.root, {}).warnings[0].remedy).toContain('put it back before the next start');

  const [{ remedy }] = await (await start()).listMissing();
  expect(remedy).not.toContain('back');
  expect(remedy).toContain(name === 'chain' ? 'must sync before mining' : 'before you repeat a write');
});

it('warns of tables that were deleted while it was down, until it stops', async () => {
  const first = await startWithoutTables({ isStopped: true });
  expect(first.losses).toEqual([]);

  const node = await start();
  expect(await node.listMissing()).toMatchObject([
    {
      message: expect.stringContaining(
        `${folder.chain} had lost or corrupt files, so records may be missing`,
      ),
      remedy: expect.stringContaining('must sync before mining'),
    },
  ]);
  expect(node.printed.filter((text) => text.includes('DATABASE_MISSING'))).toHaveLength(1);
  await node.stop();

  expect(await (await start()).listMissing()).toEqual([]);
});

it('does not take an interrupted replacement for a loss', async () => {
  await startAndStop();
  renameSync(folder.chain, `${folder.chain}.next`);

  expect(await (await start()).listMissing()).toEqual([]);
});

it('logs an error in its settings, which comes before the log is open', async () => {
  writeFileSync(folder.config, '{');
  const { code } = await start().catch((error) => error);

  expect(readFatalLines()).toMatchObject([{ msg: 'the node cannot start', err: { code } }]);
});

it("withdraws a killed node's address before it publishes a new token", async () => {
  writeFileSync(folder.running, '{}');
  const seen = [];
  const publish = async () => {
    seen.push(existsSync(folder.running));
    return { url: '' };
  };
  vi.mocked(createRpcServer).mockReturnValue({ start: publish, stop() {}, stats: () => ({}), emit() {} });
  await start();

  expect([...seen, existsSync(folder.running)]).toEqual([false, true]);
});

it("does not log the system's error as a bug", () => {
  logEarlyFailure(folder.root, Object.assign(new Error('denied'), { code: 'EACCES', syscall: 'open' }));
  logEarlyFailure(folder.root, new TypeError('undefined is not a function'));

  expect(readFatalLines().map(({ bug }) => bug)).toEqual([undefined, true]);
});

it('takes a stop request after its start, but not one from before', async () => {
  writeFileSync(folder.stopRequest, '');
  const onShutdown = vi.fn();
  await start({ onShutdown });
  expect([existsSync(folder.stopRequest), onShutdown.mock.calls]).toEqual([false, []]);

  writeFileSync(folder.stopRequest, '');
  await until('the request is taken', () => onShutdown.mock.calls.length > 0);
  expect(existsSync(folder.stopRequest)).toBe(false);
});
