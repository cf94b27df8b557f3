/** What each fault does to the processes of three miners, and of two light nodes that share one. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { run } from '../../node/cli/testing/served-chain.ts';
import { readDescription } from '../../node/daemon/testnet-support/description.ts';
import { faultsPath, readFaults } from '../../node/daemon/testnet-support/faults-file.ts';
import { journalPath } from '../../node/daemon/testnet-support/journal.ts';
import { listStopped, wasCorrupted } from '../../node/daemon/testnet-support/stop-marks.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { writeManifest } from '../../node/inputs/community/manifest-file.ts';
import { killNode, stopTestnet } from '../launcher/control.ts';
import { listExited } from '../launcher/deaths.ts';
import * as pauseGuard from '../launcher/pause-guard.ts';
import * as processes from '../launcher/processes.ts';
import { startBase } from '../launcher/start-base.ts';
import {
  findTestnet,
  forgetSupervisor,
  readNodeProcess,
  runningNodes,
  writeState,
} from '../launcher/state.ts';
import { installFakeNodes } from '../testing/fake-testnet.ts';
import { drawFlips } from './corrupt.ts';
import { ownNetwork } from './network.ts';
import { listSides } from './sides.ts';

const NAMES = ['n01', 'n02', 'n03', 'n04', 'n05'];
const PLAIN = { peers: ['*'], drop: false, swallow: false, delayMs: 0, jitterMs: 0, kbitPerSecond: null };

const fakes = installFakeNodes();
const dir = join(fakes.home, 'net');

/** Runs a command; the fakes then show only its effects. */
function attempt(line) {
  fakes.forget();
  return run('testnet', ...line.split(' '), '--dir', dir);
}

async function type(line) {
  const { code, out, err } = await attempt(line);
  expect(code, err).toBe(0);
  return line.includes('--json') ? JSON.parse(out) : out;
}

function takeCharge(onFault) {
  const start = { ...startBase(new AbortController().signal), bound: false, onProgress() {} };
  fakes.forget();
  return ownNetwork(findTestnet(dir), { start, onFault });
}

const listAlive = () => [...runningNodes(dir, findTestnet(dir).manifest).keys()];
const listMarked = () => listStopped(dir, findTestnet(dir).manifest.nodes);
const isOfGuests = ({ name }) => name === 'guests';
const listRules = () => Object.entries(fakes.readCalls('dev_setLinks'));
const listClosedToGuests = () =>
  listRules().flatMap(([name, { rules }]) => (rules.some(isOfGuests) ? name : []));
/** The rules among the testnet's own nodes. */
const readLinks = () =>
  Object.fromEntries(
    listRules().map(([name, { rules }]) => [name, { rules: rules.filter((rule) => !isOfGuests(rule)) }]),
  );
const readSkews = () => fakes.readCalls('dev_setClockSkew');
const forAll = (value, names = NAMES) => Object.fromEntries(names.map((name) => [name, value]));

function cutFrom(others, more = {}) {
  const peers = others.split(' ').map((name) => `peer-${name}`);
  return { rules: [{ ...PLAIN, name: 'partition', drop: true, peers, ...more }] };
}

async function startTestnet() {
  await type('up --miners 3 --prosumers 2 --nodes-per-process 2 --warm-up-days 0');
  // No command may fall back on the most recent testnet.
  rmSync(join(fakes.home, 'wattmesh', 'current-testnet'));
}

beforeAll(startTestnet);

afterEach(async () => {
  for (const path of [faultsPath(dir), join(dir, 'last-dashboard')]) rmSync(path, { force: true });

  const { faults } = takeCharge();
  for (const name of listMarked())
    await (listAlive().includes(name) ? faults.resume(name) : faults.start(name));
});

afterAll(async () => {
  await stopTestnet(findTestnet(dir), 0);
  fakes.remove();
});

describe('a process', () => {
  it.each([
    ['n01', 'n01'],
    ['p-0002', 'n03'],
    ['meters', 'meters'],
  ])('gets only SIGKILL from "kill %s", and returns with "start"', async (typed, name) => {
    const { pid } = fakes.readStarts()[name];
    expect(await type(`kill ${typed}`)).toContain(`${name} (pid ${pid})`);
    expect(fakes.listSignals()).toEqual([`SIGKILL ${name}`]);
    expect(listAlive()).toEqual(NAMES.filter((other) => other !== name));
    expect([listMarked(), listExited(findTestnet(dir))]).toEqual([[name], []]);

    await type(`start ${typed}`);
    expect([listAlive(), listMarked(), fakes.listSignals()]).toEqual([NAMES, [], []]);
    expect(fakes.readStarts()[name].pid).not.toBe(pid);
    expect(fakes.readStarts()[name].args.join()).not.toMatch(/--die-with-parent|mining.enabled/);
  });

  it('gets SIGSTOP from "pause", and SIGCONT with the faults that it missed from "resume"', async () => {
    expect(await type('pause p-0001 --json')).toEqual({ node: 'n02', paused: true });
    expect([fakes.listSignals(), listMarked()]).toEqual([['SIGSTOP n02'], ['n02']]);

    await type('skew n02 3s');
    expect((await type('partition n02 --json')).silent).toEqual(['n02']);

    expect(await type('resume n02 --json')).toEqual({ node: 'n02', paused: false });
    expect([fakes.listSignals(), listMarked()]).toEqual([['SIGCONT n02'], []]);
    expect(readLinks().n02).toEqual(cutFrom('n01 n03 n04 n05'));
    expect(readSkews().n02).toEqual({ skewMs: 3000 });
  });

  it('is guarded during a pause, if it has a supervisor', async () => {
    const guard = vi.spyOn(pauseGuard, 'guardPaused').mockReturnValue();
    writeState(dir, { version: 1, startedMs: 0, supervisor: processes.ownRecord(dir) });
    onTestFinished(() => forgetSupervisor(dir));

    await type('pause n01');
    const markPath = join(nodeFolder(dir, 'n01'), 'stopped');
    expect(guard.mock.calls).toEqual([[readNodeProcess(dir, 'n01'), processes.ownRecord(dir), markPath]]);
  });

  it('that is down refuses what needs a process, and gets its faults at its start', async () => {
    await type('skew n03 2s');
    await type('kill n03');
    await type('kill n02');

    for (const line of ['kill n02', 'pause n02', 'resume n02', 'slow n02 --delay 1', 'skew n02 1s']) {
      expect(await attempt(line), line).toMatchObject({
        code: 3,
        err: expect.stringContaining('NODE_NOT_RUNNING'),
      });
    }

    await type('throttle n02 --kbit 96');
    await type('start n02');
    expect(readLinks()).toEqual({
      n02: { rules: [{ ...PLAIN, name: 'throttle', downloadKbitPerSecond: 96 }] },
    });

    await type('start n03');
    expect(readSkews()).toEqual({ n03: { skewMs: 2000 } });
  });
});

describe('several nodes', () => {
  it('are killed and started by one command, each once', async () => {
    expect(await type('kill n03,meters p-0002 n02')).toContain(
      'To restart: wattmesh testnet start n03 meters n02',
    );
    expect(fakes.listSignals()).toEqual(['SIGKILL n03', 'SIGKILL meters', 'SIGKILL n02']);
    expect(listAlive()).toEqual(['n01', 'n04', 'n05']);

    await type('start n03, n02 meters');
    expect([listAlive(), listMarked()]).toEqual([NAMES, []]);
  });

  it('give a list of the JSON objects of one', async () => {
    const listFor = (fields) => ['n01', 'n02'].map((node) => ({ node, ...fields }));

    expect(await type('pause n01 n02 --json')).toMatchObject(listFor({ paused: true }));
    expect(fakes.listSignals()).toEqual(['SIGSTOP n01', 'SIGSTOP n02']);
    expect(await type('resume n01,n02 --json')).toEqual(listFor({ paused: false }));
    expect(await type('black-hole n01 n02 --json')).toMatchObject(listFor({ blackHole: true }));
    expect(Object.keys(readLinks())).toEqual(['n01', 'n02']);
  });

  it.each(['kill', 'start', 'pause', 'resume', 'black-hole'])(
    'are not touched by "%s" if one name is unknown',
    async (verb) => {
      expect((await attempt(`${verb} n01 n99`)).err).toMatch(/^error: unknown testnet node "n99"/);
      expect([fakes.listSignals(), listRules(), listMarked()]).toEqual([[], [], []]);
    },
  );

  it('are not spared by one that refuses', async () => {
    await type('kill n01');

    expect(await attempt('kill n01 n02')).toMatchObject({
      code: 3,
      err: expect.stringContaining('node n01 is not running'),
    });
    expect(fakes.listSignals()).toEqual(['SIGKILL n02']);
  });
});

describe('a fault that stops finality', () => {
  const STOPPED = 'finality has stopped: 2 miners run, and 3 are needed; to restore it: wattmesh';

  /** Gives these members a seat in the answers of the miners' nodes, and lets `idle` say that it does not mine. */
  function seat(members, idle) {
    const authorities = { miners: members.map((member) => ({ member })), asOf: { height: 9 } };
    for (const [i, name] of ['n01', 'n02', 'n03'].entries()) {
      const path = join(nodeFolder(dir, name), 'answers.json');
      const mining = { member: `p-000${i}`, enabled: name !== idle };
      writeFileSync(
        path,
        JSON.stringify({
          regulator_getAuthorities: authorities,
          mining_getInfo: mining,
          mining_stop: mining,
        }),
      );
      onTestFinished(() => rmSync(path, { force: true }));
    }
  }

  it.each([
    ['kill n01', `${STOPPED} testnet start n01 --dir ${dir}`],
    ['pause n02', `${STOPPED} testnet resume n02 --dir ${dir}`],
    ['black-hole n03', 'finality has stopped: 2 miners run in the largest connected group, and 3 are needed'],
    ['partition n01,n02', 'to restore it: wattmesh testnet heal'],
    ['connect n01,n02', 'to restore it: wattmesh testnet heal'],
  ])('is named by "%s" and by "status"', async (line, sentence) => {
    seat(['p-0000', 'p-0001', 'p-0002']);
    expect(await type('status')).not.toContain('finality');

    expect(await type(line)).toContain(sentence);
    expect(await type('status')).toContain(sentence);
    expect((await type('status --json')).finalityStall).toMatchObject({ miners: 2, quorum: 3 });
  });

  it('names "resume" also if the signal of "pause" takes effect late', async () => {
    seat(['p-0000', 'p-0001', 'p-0002']);
    vi.spyOn(processes, 'signalProcess').mockImplementationOnce(({ pid }, signal) => {
      setTimeout(() => process.kill(pid, signal), 500);
      return true;
    });

    expect(await type('pause n02')).toContain(`${STOPPED} testnet resume n02 --dir ${dir}`);
  });

  it('is named by "mine stop"', async () => {
    seat(['p-0000', 'p-0001', 'p-0002'], 'n02');

    const { out } = await run('mine', 'stop', '--node', 'n02', '--dir', dir);
    expect(out).toContain(`${STOPPED} mine start --node n02 --dir ${dir}`);
  });

  it("is not named while a guest's seat keeps the quorum", async () => {
    seat(['p-0000', 'p-0001', 'p-0002', 'p-0042']);

    expect(await type('kill n01')).not.toContain('finality');
    expect((await type('pause n02 --json')).finalityStall).toMatchObject({ miners: 2, quorum: 3 });
    expect(await type('start n01')).not.toContain('finality');
  });
});

it('"add --member" and "report" name the nodes that are missing', async () => {
  await type('pause n03');
  expect((await attempt('add --member')).err).toMatch(
    /regulator's node n03 is paused.*\nresume it: .* resume n03/,
  );

  await type('kill n01 n02 n03');
  for (const line of ['add --member', 'report'])
    expect((await attempt(line)).err).toMatch(
      /no full node is running.*\nstart them: wattmesh testnet up --dir/,
    );
});

describe('links', () => {
  it.each([
    [
      'n01,p-0001 n03',
      {
        'n01 n02': cutFrom('n03 n04 n05'),
        n03: cutFrom('n01 n02 n04 n05'),
        'n04 n05': cutFrom('n01 n02 n03'),
      },
    ],
    ['--halves', { 'n01 n03 n05': cutFrom('n02 n04'), 'n02 n04': cutFrom('n01 n03 n05') }],
    [
      'n05,',
      { n05: cutFrom('n01 n02 n03 n04'), 'n01 n02 n03 n04': cutFrom('n05', { name: 'partition-bypassed' }) },
    ],
    [
      'n02,n03 --one-way',
      { 'n02 n03': cutFrom('n01 n04 n05', { drop: false, swallow: true }), 'n01 n04 n05': { rules: [] } },
    ],
  ])('are cut by "partition %s", in place of an earlier cut', async (words, sides) => {
    await type('partition n01');
    const printed = await type(`partition ${words} --json`);

    const sets = Object.keys(sides).map((side) => side.split(' '));
    expect(printed).toEqual({ sets, silent: [], oneWay: words.includes('--one-way'), guests: [] });
    expect(listClosedToGuests().sort()).toEqual(
      sets
        .filter((set) => !set.includes('n01'))
        .flat()
        .sort(),
    );
    expect(readLinks()).toEqual(Object.assign({}, ...sets.map((set) => forAll(sides[set.join(' ')], set))));
  });

  it('are limited by "connect" to the given pairs, in both directions', async () => {
    const [n01, n02, n03, n04] = findTestnet(dir).manifest.nodes.map(
      ({ name, p2pPort }) => `/ip4/127.0.0.1/tcp/${p2pPort}/p2p/peer-${name}`,
    );
    const name = 'topology-bypassed';

    expect((await type('connect n01,n02 n03,n02 n03,n04 --json')).sets).toEqual([NAMES.slice(0, 4), ['n05']]);
    expect(readLinks()).toEqual({
      n01: cutFrom('n03 n04 n05', { name, addresses: [n02] }),
      n02: cutFrom('n04 n05', { name, addresses: [n01, n03] }),
      n03: cutFrom('n01 n05', { name, addresses: [n02, n04] }),
      n04: cutFrom('n01 n02 n05', { name, addresses: [n03] }),
      n05: cutFrom('n01 n02 n03 n04', { name: 'topology', addresses: [] }),
    });
  });

  it.each([
    ['pause', 'resume'],
    ['kill', 'start'],
  ])('of a line count as cut from "%s" to "%s" of its middle', async (leave, back) => {
    await type('connect n01,n02 n02,n03');

    await type(`${leave} n02`);
    expect(readLinks()).toMatchObject(forAll({ rules: [{ name: 'topology' }] }, ['n01', 'n03']));

    await type(`${back} n02`);
    expect(readLinks()).toMatchObject(forAll({ rules: [{ name: 'topology-bypassed' }] }, ['n01', 'n03']));
  });

  it.each([
    ['slow n03 --delay 300 --jitter 50 --kbit 512', { delayMs: 300, jitterMs: 50, kbitPerSecond: 512 }],
    ['slow p-0002 --delay 60000', { delayMs: 60_000, jitterMs: 0, kbitPerSecond: null }],
    ['slow n03 --delay 0 --jitter 60000 --kbit 1', { delayMs: 0, jitterMs: 60_000, kbitPerSecond: 1 }],
    ['throttle n03 --kbit 1', { downloadKbitPerSecond: 1 }, { kbitPerSecond: 1 }],
    ['throttle p-0002 --kbit 10000000', { downloadKbitPerSecond: 1e7 }, { kbitPerSecond: 1e7 }],
    ['black-hole p-0002', { blackHole: true }],
  ])('of one node get exactly the values of "%s"', async (line, values, printed = values) => {
    expect(await type(`${line} --json`)).toEqual({ node: 'n03', ...printed });
    expect(readLinks()).toEqual({ n03: { rules: [{ ...PLAIN, name: line.split(' ')[0], ...values }] } });
  });

  it('keep one fault of each kind until "heal", which leaves the clocks', async () => {
    for (const line of ['slow n01 --delay 5', 'black-hole n01', 'partition n01', 'skew n05 1s'])
      await type(line);
    expect(await type('slow n01 --delay 7 --jitter 2')).toContain('7 to 9 ms');
    expect(readLinks().n01.rules).toMatchObject([
      { name: 'black-hole' },
      { name: 'partition' },
      { delayMs: 7 },
    ]);

    expect(await type('heal --json')).toEqual({ silent: [], remainingBans: [], obstacles: [] });
    expect(readLinks()).toEqual(forAll({ rules: [] }));
    expect(readSkews()).toEqual({ ...forAll({ skewMs: 0 }), n05: { skewMs: 1000 } });

    await type('skew n05 0');
    expect([readSkews(), existsSync(faultsPath(dir))]).toEqual([{ n05: { skewMs: 0 } }, false]);
  });
});

it.each([
  ['+10s', 10_000, '10000 ms ahead', 1],
  ['10001ms', 10_001, '10001 ms ahead', 2],
  ['--behind 2m', -120_000, '120000 ms behind', 2],
])('"skew n02 %s" moves that clock by %i ms', async (words, skewMs, text, sides) => {
  expect(await type(`skew n02 ${words}`)).toContain(text);
  expect(readSkews()).toEqual({ n02: { skewMs } });
  expect(listSides(findTestnet(dir))).toHaveLength(sides);
});

it.each([
  ['kill n06', 'NODE_UNKNOWN'],
  ['start n01', 'NODE_RUNNING'],
  ['pause n04', 'NODE_SHARED'],
  ['partition', 'USAGE'],
  ['partition n01 --halves', 'USAGE'],
  ['slow n01 --delay 60001', 'USAGE'],
  ['slow n01 --delay -1', 'USAGE'],
  ['slow n01 --delay 1 --jitter 0.5', 'USAGE'],
  ['slow n01 --delay 1 --kbit 0', 'USAGE'],
  ['slow n01 --delay 1 --kbit 10000001', 'USAGE'],
  ['throttle n01 --kbit 0', 'USAGE'],
  ['throttle n01 --kbit 1.5', 'USAGE'],
  ['throttle n01 --kbit 10000001', 'USAGE'],
  ['skew n01', 'USAGE'],
  ['skew n01 86400001ms', 'USAGE'],
  ['skew n01 1s --behind 1s', 'USAGE'],
  ['corrupt n01 --bytes 1.5', 'USAGE'],
])('"%s" fails with %s, and has no effect', async (line, code) => {
  expect((await attempt(line)).err).toContain(`(${code})`);
  expect([fakes.listSignals(), readLinks(), listMarked(), existsSync(faultsPath(dir))]).toEqual([
    [],
    {},
    [],
    false,
  ]);
});

it('a fault that its node refuses is reported, and not stored', async () => {
  const path = join(nodeFolder(dir, 'n01'), 'token');
  writeFileSync(path, 'outdated');
  onTestFinished(() => writeFileSync(path, 'token-n01'));

  expect((await attempt('black-hole n01')).err).toContain('is not its node');
  expect(existsSync(faultsPath(dir))).toBe(false);
  expect((await attempt('heal --json')).err).toContain('is not its node');
});

describe('corrupt', () => {
  const FILES = [
    { name: '000003.ldb', bytes: 900 },
    { name: '000004.log', bytes: 600 },
  ];
  const folder = join(nodeFolder(dir, 'n02'), 'chain', 'data');

  function writeDatabase() {
    mkdirSync(folder, { recursive: true });
    for (const { name, bytes } of FILES) writeFileSync(join(folder, name), Buffer.alloc(bytes));
  }

  const listChanged = () =>
    FILES.flatMap(({ name: file }) =>
      [...readFileSync(join(folder, file))].flatMap((byte, offset) => (byte === 0 ? [] : { file, offset })),
    );

  it.each([
    ['corrupt n02', { seed: 1n, count: 3 }],
    ['corrupt n02 --seed 7 --bytes 1', { seed: 7n, count: 1 }],
  ])('"%s" stops the node cleanly, flips the bytes that it names, and restarts it', async (line, draw) => {
    writeDatabase();
    const flips = drawFlips(FILES, draw);

    expect(await type(`${line} --json`)).toEqual({ node: 'n02', flips, restarted: true });
    expect(new Set(listChanged())).toEqual(new Set(flips));
    expect([fakes.listSignals()[0], listAlive()]).toEqual(['SIGTERM n02', NAMES]);
    expect(NAMES.filter((name) => wasCorrupted(nodeFolder(dir, name)))).toEqual(['n02']);
  });

  it('changes as many bytes as asked, and leaves a stopped node stopped', async () => {
    writeDatabase();
    await type('kill n02');

    expect((await type('corrupt n02 --bytes 1000 --json')).restarted).toBe(false);
    expect(listChanged()).toHaveLength(1000);
    expect(listAlive()).not.toContain('n02');
  });

  it('restarts a node that has nothing to corrupt', async () => {
    expect((await attempt('corrupt n01')).err).toContain('NODE_EMPTY');
    expect(listAlive()).toEqual(NAMES);
  });

  it('leaves an unusable database in place, unless the start asks to resync', async () => {
    const root = nodeFolder(dir, 'n02');
    const listDatabases = () => readdirSync(root).filter((name) => name.startsWith('chain'));
    const { faults } = takeCharge(({ text }) => text.includes('moved') && rmSync(join(root, 'crash')));

    writeDatabase();
    await faults.corrupt('n02', { seed: 1n, count: 1 });
    writeFileSync(join(root, 'crash'), 'STORE_DAMAGED');
    expect((await attempt('start n02')).err).toContain('NODE_CRASHED');
    expect(listDatabases()).toEqual(['chain']);

    await faults.start('n02', { resync: true });
    expect([listDatabases(), wasCorrupted(root)]).toEqual([
      [expect.stringContaining('chain-damaged-')],
      false,
    ]);
  });
});

it('"add" starts a node on the side of n01, and "rm" removes it with its data and faults', async () => {
  await type('partition n01,n04,n05');
  const added = await type('add --json');

  const { rpcPort, p2pPort } = findTestnet(dir).manifest.nodes.at(-1);
  expect([added, p2pPort]).toEqual([{ name: 'x01', rpc: `http://127.0.0.1:${rpcPort}` }, rpcPort + 1]);
  expect(readLinks()).toMatchObject(forAll(cutFrom('n02 n03'), ['n01', 'x01']));
  expect(readLinks().n02.rules[0].peers).toEqual([
    'peer-n01',
    'peer-n04',
    'peer-n05',
    expect.stringMatching(/^12D3/),
  ]);

  await type('skew x01 1m');
  expect(await type('rm x01 --json')).toEqual({ removed: 'x01' });
  expect([fakes.listSignals()[0], listAlive()]).toEqual(['SIGTERM x01', NAMES]);
  expect(findTestnet(dir).manifest.nodes.map(({ name }) => name)).toEqual(NAMES);
  expect(readdirSync(join(dir, 'nodes'))).toEqual(NAMES);
  expect(readFaults(dir)).toEqual({ links: forAll(expect.any(Array)), skewsMs: {} });
});

it('"add --miner" creates nothing under protocol 5', async () => {
  const { manifest } = findTestnet(dir);
  writeManifest(dir, { ...manifest, protocol: 5 });
  onTestFinished(() => writeManifest(dir, manifest));

  expect((await attempt('add --miner')).err).toContain('runs protocol 5, whose miners cannot change');
  expect([findTestnet(dir).manifest.nodes, readdirSync(join(dir, 'nodes'))]).toEqual([manifest.nodes, NAMES]);
});

it('"up --steps" sets the steps that the nodes give a report', async () => {
  await type('up --steps 2');
  expect(readDescription(nodeFolder(dir, 'n01'), '../..').steps).toBe(2);
});

describe("a program's faults", () => {
  it.each([
    ['kill', ['n01'], { fault: 'kill', node: 'n01' }],
    ['stop', ['n01'], { fault: 'stop', node: 'n01' }],
    ['pause', ['n01'], { fault: 'pause', node: 'n01' }],
    ['partition', [[['n01']], { oneWay: false }], { fault: 'partition' }],
    ['partition', [[['n01']], { oneWay: true }], { fault: 'one-way' }],
    ['connect', [[['n01', 'n02']]], { fault: 'topology' }],
    ['slow', ['n01', { delayMs: 1, jitterMs: 0, kbitPerSecond: null }], { fault: 'slow' }],
    ['throttle', ['n01', 96], { fault: 'throttle' }],
    ['blackHole', ['n01'], { fault: 'black-hole' }],
    ['skew', ['n01', -1], { fault: 'skew' }],
    ['setMining', ['n01', false], { fault: 'mining-off' }],
  ])('%s %j is reported, and undone at the close', async (method, args, event) => {
    const events = [];
    const { faults, close } = takeCharge((seen) => events.push(seen));

    await faults[method](...args);
    expect([events, faults.isActive()]).toMatchObject([[event], true]);

    expect(await close()).toBeNull();
    expect([faults.isActive(), listAlive()]).toEqual([false, NAMES]);
  });

  it("are undone without the user's own", async () => {
    await type('skew n01 5s');
    await type('pause n03');

    const { faults } = takeCharge();
    await faults.pause('n03');
    for (const skewMs of [1, 2]) await faults.skew('n01', skewMs);
    await faults.skew('n02', 3);
    await faults.throttle('n02', 4);
    await type('skew n02 6s');
    await type('throttle n02 --kbit 7');

    await faults.undo();
    expect(readSkews()).toMatchObject({ n01: { skewMs: 5000 }, n02: { skewMs: 6000 } });
    expect(readLinks().n02.rules).toMatchObject([{ downloadKbitPerSecond: 7 }]);
    expect(listMarked()).toEqual(['n03']);
  });

  it('stop and start only the named miner, and restart an altered node cleanly', async () => {
    const { faults } = takeCharge();
    await faults.setMining('n02', false);
    expect([fakes.readCalls('mining_stop'), fakes.readCalls('mining_start')]).toEqual([{ n02: {} }, {}]);

    faults.restartOnUndo('n03');
    await faults.undo();
    expect(fakes.readCalls('mining_start')).toEqual({ n02: {} });
    expect(fakes.listSignals().filter((line) => !line.startsWith('SIGCONT'))).toEqual(['SIGTERM n03']);
    expect(listAlive()).toEqual(NAMES);
  });

  it.each(['n03', 'meters'])('include %s, if it exited without a command', async (node) => {
    const events = [];
    const { faults, testnet } = takeCharge((seen) => events.push(seen));
    // A real node opens its journal at every start.
    writeFileSync(journalPath(nodeFolder(testnet.dir, 'n03')), '');
    await killNode(testnet, node);
    expect(faults.isActive()).toBe(true);

    await faults.start(node);
    expect(events).toMatchObject([{ fault: 'exit', node }, { fault: null }]);
  });
});

it.each([
  ['kill', () => type('kill n04')],
  ['stop', () => takeCharge().faults.stop('n04')],
  ['rm', () => type('rm n04')],
])('%s ends a light node without the other node of its process', async (_, act) => {
  await stopTestnet(findTestnet(dir), 0);
  rmSync(dir, { recursive: true });
  await startTestnet();

  await act();
  expect([fakes.listSignals(), fakes.readCalls('node_shutdown')]).toEqual([[], { n04: {} }]);
  expect(listAlive()).toEqual(['n01', 'n02', 'n03', 'n05']);
});
