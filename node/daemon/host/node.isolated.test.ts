/** A whole node in a testnet's folder. Its network, RPC server, miner and version guard are replaced. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { buildNodeConfig, deriveNodeKeys } from '../../../testnet/setup/folders.ts';
import { BlockAnnouncement } from '../../chain/protocol/announcement.ts';
import { blockId } from '../../chain/protocol/codec.ts';
import { buildGenesis } from '../../inputs/community/genesis.ts';
import { createManifest } from '../../inputs/community/manifest.ts';
import { scratchFile } from '../../platform/files/testing/scratch.ts';
import { createMiner } from '../../platform/miner/miner.ts';
import { createNetwork } from '../../platform/p2p/network.ts';
import { chainClock } from '../../platform/time/clock.ts';
import { adviseWait, noteManualClock } from '../../platform/time/waiting.ts';
import { gatedDevHandlers } from '../api/dev-gate.ts';
import { genesisFileText, writeNodeFolder } from '../setup/node-folder.ts';
import { startNode } from './node.ts';
import { serveRpc } from './serve.ts';
import { startVersionGuard } from './version-guard.ts';

vi.mock('../../platform/miner/miner.ts', () => ({ createMiner: vi.fn() }));
vi.mock('../../platform/p2p/network.ts', () => ({ createNetwork: vi.fn() }));
vi.mock('./serve.ts', () => ({ serveRpc: vi.fn() }));
vi.mock('./version-guard.ts', () => ({ startVersionGuard: vi.fn() }));

const planned = createManifest({
  preset: 'demo',
  seed: '5',
  timeMs: Date.now(),
  portBase: 1,
  miners: 3,
  members: 4,
});

/** The last home does not mine. */
const NEIGHBOURHOODS = [0, 0, 2, 1];
const nodes = planned.nodes.map((node, i) => ({
  ...node,
  home: { ...node.home, neighbourhood: NEIGHBOURHOODS[i] },
}));
const manifest = { ...planned, nodes };
const genesis = genesisFileText(buildGenesis(manifest), { development: true });

const ignore = () => {};
const BUG = new RangeError('planted');

/** Starts the node of the last home. `fatal` gives the arguments of `onFatal`. */
async function startHome(settings = {}, dir = scratchFile().dir) {
  const dataDir = join(dir, 'nodes', 'n04');
  const config = {
    ...buildNodeConfig(manifest, nodes[3], []),
    feeds: { seed: '1' },
    metering: null,
    ...settings,
  };
  writeNodeFolder(dataDir, { genesis, config, keys: deriveNodeKeys(manifest, nodes[3]) });

  const network = {
    start: ignore,
    stop: vi.fn(),
    peers: () => [],
    bans: () => [],
    traffic: () => ({ receivedBytes: 0, sentBytes: 0 }),
    setLinkPolicy: ignore,
    subscribe: vi.fn(),
    report: vi.fn(),
  };
  const miner = { start: () => Promise.reject(BUG), stop: ignore, mine: ignore, cancel: ignore };
  vi.mocked(createNetwork).mockResolvedValue(network);
  vi.mocked(createMiner).mockReturnValue(miner);
  vi.mocked(serveRpc).mockResolvedValue({ url: '', onTip: ignore, onCoreEvent: ignore, stop: ignore });
  vi.mocked(startVersionGuard).mockReturnValue({ onTip: ignore, stop: ignore });

  const fatal = Promise.withResolvers();
  const { stop } = await startNode({ dataDir, onFatal: (...given) => fatal.resolve(given) });
  onTestFinished(stop);

  const [options, handlers] = vi.mocked(createNetwork).mock.lastCall;
  const [{ access }] = vi.mocked(serveRpc).mock.lastCall;
  return { dataDir, network, options, handlers, access, fatal: fatal.promise };
}

const gossip = (topic) => ({ topic, messageId: topic, from: 'peer', bytes: new Uint8Array(3) });

it('reads the intents of its own and the next neighbourhood, forwards the others, and checks all', async () => {
  const { network, options, handlers } = await startHome();
  const topics = ['intent/0', 'intent/1', 'intent/2'];

  expect(network.subscribe.mock.calls).toEqual([
    [{ read: ['intent/1', 'intent/2'], forwarded: ['intent/0'] }],
  ]);
  expect(options.optionalTopics).toEqual(expect.arrayContaining(topics));
  expect(options.batchedTopics).toEqual(expect.arrayContaining(topics));

  for (const topic of topics) handlers.onMessage(gossip(topic));
  expect(network.report.mock.calls).toEqual(topics.map((topic) => [topic, 'peer', 'reject', { topic }]));
});

it("reports a block's arrival by gossip on the unskewed clock, until its link faults change", async () => {
  const { access, handlers } = await startHome();
  const readArrivals = async () => (await gatedDevHandlers({ access }).lab_getStatus()).gossip.received;
  const block = BlockAnnouncement.defaultValue();
  vi.spyOn(access.core, 'step').mockReturnValue([]);
  access.dev.setClockSkew(-3_600_000);

  const sentMs = Date.now();
  handlers.onMessage({ ...gossip('block'), bytes: BlockAnnouncement.serialize(block) });
  const [arrival] = await readArrivals();
  expect(arrival.hash).toBe(blockId(block.signedHeader.header).toHex());
  expect(arrival.atMs).toBeGreaterThanOrEqual(sentMs);

  access.dev.setLinks([{ name: 'slow', peers: ['*'], delayMs: 700, jitterMs: 0, kbitPerSecond: null }]);
  expect(await readArrivals()).toEqual([]);
});

it("begins a record of its agent's decisions", async () => {
  const { dataDir, access } = await startHome();

  expect(access.agent).not.toBeNull();
  expect(JSON.parse(readFileSync(join(dataDir, 'decisions.jsonl'), 'utf8'))).toMatchObject({ step: 0 });
});

it.each([
  ['outside a testnet', { lab: null }],
  ['while it shows a testnet that has ended', { review: true }],
])('records no decisions %s', async (_, settings) => {
  const { dataDir, access } = await startHome(settings);

  expect(access.agent).not.toBeNull();
  expect(existsSync(join(dataDir, 'decisions.jsonl'))).toBe(false);
});

it("knows its testnet's manual clock, and advises moving that instead of waiting", async () => {
  const { dir } = scratchFile();
  writeFileSync(join(dir, 'manifest.json'), JSON.stringify(manifest));
  writeFileSync(join(dir, 'paced.json'), '{"singleProcess":false,"manualClock":true}');
  const pace = vi.spyOn(chainClock, 'pace').mockReturnValue({ rate: 0 });
  onTestFinished(() => {
    pace.mockRestore();
    noteManualClock(false);
  });

  const { access } = await startHome({}, dir);
  expect(access.pacedClock().testnet).toEqual({ dir, manualClock: true });
  expect(adviseWait()).toContain('wattmesh testnet advance');
});

function breakCore({ access, handlers }) {
  vi.spyOn(access.core, 'step').mockImplementation(() => {
    throw BUG;
  });
  handlers.onMessage(gossip('block'));
}

it.each([
  ['core', breakCore],
  ['miner on standby', ({ access }) => access.miner.mine({})],
  ['version guard', () => vi.mocked(startVersionGuard).mock.lastCall[1](BUG)],
])('stops when its %s fails, and names the tip at which it opened its chain', async (_, fail) => {
  const node = await startHome();

  fail(node);
  expect(await node.fatal).toEqual([BUG, 0]);
  expect(node.network.stop).toHaveBeenCalledOnce();
  expect(JSON.parse(readFileSync(join(node.dataDir, 'bugs.json'), 'utf8'))).toMatchObject([
    { context: 'fatal node error', error: 'RangeError: planted', tipHeight: 0 },
  ]);
});
