/** What the commands that start, show and stop testnets do to fake nodes. */
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { interrupt } from '../../node/cli/interrupt.ts';
import { run } from '../../node/cli/testing/served-chain.ts';
import * as chainCopy from '../../node/daemon/store/chain/chain-copy.ts';
import { readProcessState } from '../../node/daemon/testnet-support/listing.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { freePort } from '../../node/platform/util/testing/port.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { ownNetwork } from '../network/network.ts';
import * as results from '../run/results.ts';
import * as watch from '../run/watch.ts';
import { reservePorts } from '../setup/ports.ts';
import { type FakeNodes, installFakeNodes } from '../testing/fake-testnet.ts';
import { stopTestnet } from './control.ts';
import { listTestnets } from './inventory.ts';
import { currentTestnet, openedFolder } from './locate.ts';
import { serveStopped } from './open.ts';
import * as pacer from './pacer.ts';
import * as processControl from './processes.ts';
import { startBase } from './start-base.ts';
import { faultsPath, findTestnet, readClock, readState, writeClock, writeState } from './state.ts';
import { openTestnet } from './up.ts';

vi.mock('node:timers/promises', { spy: true });

const SMALL = '--miners 1 --prosumers 1 --warm-up-days 0';
const BOUND = '--die-with-parent';

let fakes: FakeNodes;
let dir: string;

beforeEach(() => {
  fakes = installFakeNodes();
  dir = join(fakes.home, 'net');
});

afterEach(async () => {
  for (const left of listTestnets()) await stopTestnet(findTestnet(left.dir), 0);
  fakes.remove();
});

/** `DIR` stands for the test's folder. */
const attempt = (line) => run(...line.split(' ').map((word) => word.replace('DIR', dir)));

async function type(line) {
  const { code, out, err } = await attempt(line);
  expect(code, err).toBe(0);
  return line.includes('--json') ? JSON.parse(out) : out;
}

const readConfig = (root) => JSON.parse(readFileSync(join(root, 'node.json'), 'utf8'));
const chooseStart = () => ({ ...startBase(new AbortController().signal), bound: true, onProgress() {} });
const listEndings = () => fakes.listSignals().filter((line) => !line.startsWith('SIGCONT'));

function listAlive() {
  const alive = Object.values(fakes.readStarts()).filter(({ pid }) => readProcessState(pid) !== 'gone');
  return alive.map(({ name }) => name).sort();
}

it('does not call a node killed while it still runs', async () => {
  await type(`testnet up ${SMALL} --dir DIR`);
  vi.spyOn(processControl, 'waitForExit').mockImplementationOnce(async (records) => records);

  expect(await attempt('testnet kill n02')).toMatchObject({
    code: 1,
    err: expect.stringContaining('n02 still runs'),
  });
});

describe('up', () => {
  it('starts each process in the background, on the ports from --port-base', async () => {
    const { base, releaseAll } = await reservePorts(15);
    await releaseAll();
    vi.stubEnv('WATTMESH_RPC_PORT', '1');

    const size = '--miners 2 --prosumers 3 --nodes-per-process 2 --warm-up-days 0';
    const out = await type(
      `testnet up ${size} --port-base ${base} --meter n05=tasmota:hall --steps 6 --dir DIR`,
    );
    expect(out).toContain(`--url http://127.0.0.1:${base} --steps 6`);

    const folder = (name) => ['--data-dir', nodeFolder(dir, name)];
    expect(fakes.readStarts()).toMatchObject({
      n01: { args: ['start', ...folder('n01'), '--set', 'mining.enabled=false'], isPaced: false },
      'n03+n04': { args: ['start', ...folder('n03'), ...folder('n04')] },
      meters: { args: ['meters', 'simulate', '--testnet', dir, '--state', join(dir, 'meters')] },
    });
    expect(fakes.readStarts().n01.rpcPort).toBeUndefined();
    expect(listAlive()).toEqual(['meters', 'n01', 'n02', 'n03+n04', 'n05']);
    expect(fakes.readCalls('mining_start')).toEqual({ n01: {}, n02: {} });

    expect(readConfig(nodeFolder(dir, 'n05'))).toMatchObject({
      rpc: { port: base + 4 },
      p2p: { port: base + 9 },
      metering: { port: base + 14, meters: [{ id: 'p-0004', device: 'hall' }] },
    });
    expect((await attempt('testnet up --dir DIR --meter n04=tasmota')).err).toContain('TESTNET_EXISTS');
    expect((await attempt(`testnet up ${SMALL} --dir DIR/nodes`)).err).toContain('is not empty');
  });

  it('names the stopped testnet that a new one leaves behind', async () => {
    expect((await attempt(`testnet up ${SMALL} --dir DIR`)).err).not.toContain('resume');
    await type('testnet down');

    const { code, err } = await attempt(`testnet up ${SMALL}`);
    expect([code, err]).toEqual([
      0,
      expect.stringContaining(`stopped one instead: wattmesh testnet up --dir ${dir}\n`),
    ]);
  });

  it('restarts only what is down, and drops the faults only if every node was', async () => {
    const { nodes } = await type(`testnet up ${SMALL} --dir DIR --json`);
    await type('testnet skew n02 1s');
    await type('testnet kill n02');

    const crash = join(nodeFolder(dir, 'n02'), 'crash');
    writeFileSync(crash, 'it hurts');
    expect((await attempt('testnet up')).err).toContain('NODE_CRASHED');
    expect(listAlive()).toEqual(['meters', 'n01']);
    rmSync(crash);

    const again = await type('testnet up --json');
    expect(again.nodes).toEqual([nodes[0], { ...nodes[1], pid: fakes.readStarts().n02.pid }]);
    expect(fakes.readCalls('dev_setClockSkew')).toEqual({ n02: { skewMs: 1000 } });
    expect(again.faults).toMatchObject([{ command: 'wattmesh testnet skew n02 0' }]);
    expect(existsSync(faultsPath(dir))).toBe(true);

    writeClock(dir, 5);
    for (const line of ['kill n01', 'kill n02', 'up']) await type(`testnet ${line}`);
    expect([existsSync(faultsPath(dir)), readClock(dir)]).toEqual([false, null]);
    expect(fakes.readStarts().n01.args).not.toContain('--set');
  });
});

it('names the testnet command that helps with a busy port or a stopped node', async () => {
  const { nodes } = await type(`testnet up ${SMALL} --dir DIR --json`);

  const busy = await attempt(`testnet up ${SMALL} --dir DIR2 --port-base ${new URL(nodes[0].rpc).port}`);
  expect(busy.err).toContain(`in use by n01 of your testnet in ${dir} (PORT_BUSY)`);
  expect(busy.err).toContain(`wattmesh testnet down --dir ${dir}\n`);

  await type('testnet kill n02');
  expect(await attempt('chain info --node n02')).toMatchObject({
    code: 3,
    err: expect.stringMatching(/n02 is down .*\nstart it: wattmesh testnet start n02\n$/),
  });

  await type('testnet down');
  expect((await attempt('chain info --node n02')).err).toContain(`wattmesh testnet up --dir ${dir}\n`);
});

it("status shows each node's own figures, and the market of the highest full node", async () => {
  const { nodes } = await type(
    'testnet up --miners 4 --prosumers 1 --warm-up-days 0 --seed 5 --dir DIR --json',
  );
  const chain = { height: 41, finalHeight: 29, step: 3, phase: 'delivering', marketClockMs: 82 };
  const mining = { hashesPerSecond: 12_340, blocksMined: 17, blocksStale: 5 };
  const energy = { p2pWh: 11, auctionWh: 12, gridBuyWh: 13, gridSellWh: 14 };
  const hash = '0123456789abcdef';

  const listPeers = (...ids) => ids.map((peerId) => ({ peerId, meshTopics: [] }));
  const answer = (name, answers) =>
    writeFileSync(join(nodeFolder(dir, name), 'answers.json'), JSON.stringify(answers));
  answer('n01', {
    chain_getInfo: { ...chain, hash, height: 40 },
    net_peers: listPeers('peer-n02', 'peer-n05'),
  });
  answer('n05', {
    chain_getInfo: { ...chain, hash, height: 42 },
    mining_getInfo: { ...mining, enabled: false },
  });
  answer('n02', {
    chain_getInfo: { ...chain, hash, reorgs: 6, finality: { reached: false } },
    mining_getInfo: { ...mining, enabled: true, member: 'p-0001' },
    net_peers: listPeers('peer-n01', 'stranger'),
    node_info: { version: '1.0.0', build: 'fake', currency: 'CHF' },
    community_getKpis: { trades: 8, energy, blocksPerMiner: [{ member: 'p-0001', blocks: 23 }] },
    market_getStep: { cleared: true, zonePrices: [{ priceMicroEurPerKwh: 7 }, { priceMicroEurPerKwh: 9 }] },
  });

  await type('testnet pause n03');
  await type('testnet kill n04');
  await until('n03 is paused', () => readProcessState(nodes[2].pid) === 'paused');

  const { pid, rpc, dataDir, roles } = nodes[1];
  const view = { ...mining, height: 41, finalHeight: 29, hash, peers: 2, reorgs: 6 };
  const prices = { step: 3, microEurPerKwh: [7, 9] };
  expect(await type('testnet status --json')).toMatchObject({
    dir,
    supervised: false,
    nodes: [
      { name: 'n01', state: 'up' },
      { name: 'n02', state: 'up', paused: false, pid, rpc, dataDir, roles, view },
      { name: 'n03', state: 'silent', paused: true, pid: nodes[2].pid, view: null },
      { name: 'n04', state: 'down', paused: false, pid: null, rpc: null, view: null },
      { name: 'n05', view: { hashesPerSecond: null } },
    ],
    meters: { state: 'up', pid: fakes.readStarts().meters.pid },
    groups: [['n01', 'n02', 'n05']],
    guests: [{ peerId: 'stranger', nodes: ['n02'] }],
    community: { ...chain, ...energy, trades: 8, finality: false, currency: 'CHF', prices },
  });
  expect(fakes.readCalls('market_getStep')).toEqual({ n02: { step: 3 } });

  const lines = (await type('testnet status')).replace(/ +/g, ' ').split('\n');
  expect(lines.slice(0, 10)).toEqual([
    'down: n04 | paused: n03',
    'demo 3/5 up height 41 final 29 step 3 delivering trades 8 seed 5',
    'NODE ROLES STATE HEIGHT TIP FINAL PEERS MINED HASH RATE PID RPC',
    expect.stringMatching(/^n01 \S+ up 40 /),
    `n02 ${roles} up 41 0123456789ab 29 2 23 12.3 kH/s ${pid} ${rpc}`,
    expect.stringMatching(/^n03 \S+ PAUSED - /),
    expect.stringMatching(/^n04 \S+ DOWN - /),
    expect.stringMatching(/^n05 \S+ up 42 \w+ 29 3 - - /),
    'guest stranger',
    ' connected to n02',
  ]);
});

describe('down', () => {
  it('sends SIGTERM to the supervisor, the meters and the nodes in turn, and to no other testnet', async () => {
    await type(`testnet up ${SMALL} --dir DIR`);
    await type('testnet skew n01 1s');
    await type('testnet pause n02');
    await type(`testnet up ${SMALL}`);
    const other = currentTestnet();

    const script = join(fakes.home, 'supervisor.mjs');
    writeFileSync(script, 'process.stdin.resume();');
    const { record } = await processControl.spawnProcess({
      script,
      args: [],
      outputPath: `${script}.log`,
      bound: true,
    });
    writeState(dir, { version: 1, startedMs: 0, supervisor: record });
    fakes.forget();

    expect(await type('testnet down --dir DIR')).toContain(`down --dir ${other}`);
    expect(listEndings()).toEqual([`SIGTERM ${record.pid}`, 'SIGTERM meters', 'SIGTERM n01', 'SIGTERM n02']);
    expect([existsSync(faultsPath(dir)), readState(dir).supervisor]).toEqual([false, null]);
    expect(listTestnets()).toMatchObject([
      { dir, state: 'stopped' },
      { dir: other, nodesRunning: 2 },
    ]);
  });

  it('fails if a port stays in use, unless nothing was running', async () => {
    await type(`testnet up ${SMALL} --dir DIR`);
    const { mqttPort } = findTestnet(dir).manifest.nodes[1];
    const server = createServer().listen(mqttPort, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');

    expect(await attempt('testnet down')).toMatchObject({
      code: 1,
      out: expect.stringContaining(`in use: ${mqttPort}.`),
    });
    expect(await type('testnet down')).toContain('Nothing was running');
  });
});

describe('run', () => {
  function skipTrading() {
    vi.spyOn(results, 'awaitRecovery').mockResolvedValue({});
    vi.spyOn(results, 'concludeRun').mockResolvedValue({
      preset: 'demo',
      nodes: [],
      outcome: null,
      checks: [],
    });
    return vi.spyOn(watch, 'watchUntilFinal').mockResolvedValue({});
  }

  it('paces its processes, stops the miners, and ends all', async () => {
    skipTrading();
    const startPacer = vi.spyOn(pacer, 'startPacer');
    await type(`testnet run ${SMALL} --steps 3 --dir DIR --json`);

    const bound = { isPaced: true, args: expect.arrayContaining([BOUND]) };
    const { timeMs } = findTestnet(dir).manifest;
    expect(fakes.readStarts()).toMatchObject({ n01: bound, n02: bound, meters: bound });
    expect(startPacer.mock.calls).toMatchObject([[{ steps: 3, fullNodes: 1, startMs: timeMs }]]);

    const roles = [
      { role: 'full', count: 1, processes: 1 },
      { role: 'light', count: 1, processes: 1 },
      { role: 'homes', count: 2, processes: 1 },
    ];
    expect(results.concludeRun.mock.calls).toMatchObject([
      [{ steps: 3 }, { wasLaunched: true, usage: { roles } }],
    ]);

    expect([fakes.readCalls('mining_stop'), listAlive()]).toEqual([{ n01: {} }, []]);
    expect(readClock(dir)).toBeGreaterThanOrEqual(timeMs);
  });

  it('leaves the nodes mining with --keep', async () => {
    skipTrading();
    await type(`testnet run ${SMALL} --keep`);

    expect([fakes.readCalls('mining_stop'), listAlive()]).toEqual([{}, ['meters', 'n01', 'n02']]);
    expect(fakes.readStarts().n01).toMatchObject({
      isPaced: false,
      args: expect.not.arrayContaining([BOUND]),
    });
  });

  it('ends the nodes of a failed run despite --keep', async () => {
    skipTrading().mockRejectedValue(new Error('failed'));
    expect([(await attempt(`testnet run ${SMALL} --keep`)).code, listAlive()]).toEqual([1, []]);
  });

  it('takes over the starts of other commands, so that those processes end with it', async () => {
    const opened = await openTestnet({ dir, miners: 1, prosumers: 1, fresh: true });
    const network = ownNetwork(opened.testnet, { start: chooseStart() });
    await network.launch(opened);

    for (const line of ['kill meters', 'start meters', 'add']) await type(`testnet ${line}`);
    await expect.poll(listAlive).toEqual(['meters', 'n01', 'n02', 'x01']);
    for (const name of ['meters', 'x01']) expect(fakes.readStarts()[name].args).toContain(BOUND);
    expect(readdirSync(join(dir, 'start-requests'))).toEqual([]);

    expect(await network.close()).toEqual({ stopped: 4, killed: 0, left: [], busyPorts: [] });
    await expect(network.perform(async () => {})).rejects.toMatchObject({ code: 'TESTNET_CLOSED' });
  });
});

it.each([
  [undefined, 'n02', 7000, 7000],
  ['p-0002', 'n03', 3000, 5000],
])(
  'open with node %s serves a copy of %s, which neither mines nor dials',
  async (node, name, clockMs, startMs) => {
    const { testnet, ports } = await openTestnet({ dir, miners: 3, prosumers: 1, fresh: true });
    await ports.releaseAll();
    for (const full of ['n01', 'n02', 'n03']) mkdirSync(join(nodeFolder(dir, full), 'chain'));
    // n01 was killed, and so did not run to the end.
    writeFileSync(join(nodeFolder(dir, 'n01'), 'running.json'), '');
    writeFileSync(faultsPath(dir), '{}');
    writeClock(dir, clockMs);

    vi.spyOn(chainCopy, 'withChainCopy').mockResolvedValue({ tipMs: 5000, finalHeight: 1 });
    const startPacer = vi.spyOn(pacer, 'startPacer');
    expect((await attempt('testnet open --node n04 --dir DIR')).err).toContain('n01, n02, n03\n');

    const copy = openedFolder(dir);
    await serveStopped(testnet, { node, start: chooseStart() }, async () => {
      expect([listAlive(), listTestnets()[0].state, existsSync(faultsPath(copy))]).toEqual([
        [name],
        'open',
        false,
      ]);
      expect(readConfig(nodeFolder(copy, name))).toMatchObject({
        review: true,
        oracle: null,
        mining: { enabled: false },
        p2p: { seeds: [] },
      });
    });

    expect(startPacer.mock.calls).toMatchObject([[{ startMs }]]);
    expect([listAlive(), existsSync(copy)]).toEqual([[], false]);
  },
);

describe.each([
  ['dev', '', ['meters', 'net']],
  ['dev --prosumers 2', 'nodes/n01', ['meters', 'n01', 'n02+n03']],
])('%s', (command, subfolder, processes) => {
  it('binds its processes to itself, and keeps the given folder with its preset and port', async () => {
    const port = await freePort();
    const dataDir = join(dir, subfolder);
    const ended = type(`${command} --preset turin-100 --rpc-port ${port} --data-dir DIR --json`);

    await expect.poll(listAlive).toEqual(processes);
    await until('the address is printed', () => process.stdout.write.mock.calls.length > 0);
    interrupt('the test');

    expect(await ended).toMatchObject({ url: `http://127.0.0.1:${port}`, dataDir });
    expect(readFileSync(join(dataDir, 'genesis.json'), 'utf8')).toMatch(/"stepMs": "?30000\b/);
    expect(readConfig(dataDir).p2p.host).toBe('127.0.0.1');
    for (const name of processes) expect(fakes.readStarts()[name].args).toContain(BOUND);

    // Only a clean shutdown removes the running file.
    expect([listAlive(), existsSync(join(dataDir, 'running.json'))]).toEqual([[], false]);
    expect([currentTestnet(), listTestnets()]).toEqual([null, []]);
  });

  it('runs for the given seconds, and deletes its temporary folder', async () => {
    const waitForExit = vi.spyOn(processControl, 'waitForExit');
    delay.mockClear();
    const { dataDir } = await type(`${command} --rpc-port 0 --for 0.125 --json`);

    expect([...delay.mock.calls, ...waitForExit.mock.calls].flat()).toContain(125);
    expect([listAlive(), existsSync(dataDir)]).toEqual([[], false]);
  });

  it('fails when its node exits', async () => {
    const ended = attempt(`${command} --rpc-port 0 --data-dir DIR --json`);
    await until('the address is printed', () => process.stdout.write.mock.calls.length > 0);
    process.kill(fakes.readStarts()[processes[1]].pid, 'SIGKILL');

    expect(await ended).toMatchObject({ code: 1, err: expect.stringContaining('NODE_FAILED') });
    expect(listAlive()).toEqual([]);
  });
});
