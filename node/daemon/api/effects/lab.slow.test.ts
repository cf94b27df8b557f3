import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { loadCommunity } from '../../../inputs/community/file/load.ts';
import { writeMarkedCommunity } from '../../../inputs/community/file/testing/marked.ts';
import { createManifest } from '../../../inputs/community/manifest.ts';
import { exampleHandlers, startTestServer, temporaryFolder } from '../../rpc/testing/server.ts';
import { recordHandlers } from '../dev/records.ts';
import { createNode, getBlock, toClockMs } from '../testing/small-market.ts';

const manifest = createManifest({ preset: 'demo', seed: '42', timeMs: 0, portBase: 1 });
const HASH = 'ab'.repeat(32);

function writeLines(path, lines) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
}

/** The first node of a testnet that exists only as files. */
async function createLab({ journal = [], config, ...changes } = {}) {
  const folder = await temporaryFolder();
  const dataDir = join(folder, 'nodes/n01');
  writeLines(join(folder, 'manifest.json'), [manifest]);
  writeLines(join(dataDir, 'journal.jsonl'), journal);

  const settings = { dev: true, lab: '../..', oracle: null, metering: null, feeds: { seed: '1' }, ...config };
  return { folder, dataDir, ...createNode({ ...changes, dataDir, config: settings }) };
}

describe('lab_act', () => {
  /** Replaces the command line by a process that writes to both streams and ends. */
  function replaceSpawn(exitCode) {
    const spawn = vi.spyOn(childProcess, 'spawn').mockImplementation(() => {
      const child = Object.assign(new EventEmitter(), {
        stdout: new EventEmitter(),
        stderr: new EventEmitter(),
      });
      setImmediate(() => {
        child.stdout.emit('data', 'x'.repeat(8000));
        child.stderr.emit('data', 'end');
        child.emit('close', exitCode);
      });
      return child;
    });

    syncBuiltinESMExports();
    onTestFinished(() => {
      spawn.mockRestore();
      syncBuiltinESMExports();
    });
    return spawn;
  }

  it.each([
    ['kill n02', { seed: 1 }],
    ['heal', {}],
    ['heal --wait', { wait: true }],
    ['partition --halves', {}],
    ['partition n01,n02 n03', { sets: [['n01', 'n02'], ['n03']] }],
    ['partition n01 n02 --one-way', { sets: [['n01'], ['n02']], oneWay: true }],
    ['slow n02 --delay 300 --jitter 0', {}],
    ['slow n02 --delay 0 --jitter 40', { delayMs: 0, jitterMs: 40 }],
    ['skew n02 0ms', {}],
    ['skew n02 1500ms', { offsetMs: 1500 }],
    ['skew n02 --behind 1ms', { offsetMs: -1 }],
    ['corrupt n02', {}],
    ['corrupt n02 --seed 0', { seed: 0 }],
  ])('runs "testnet %s"', async (command, params) => {
    const { call, folder } = await createLab();
    const spawn = replaceSpawn(0);
    const words = command.split(' ');

    expect(await call('lab_act', { verb: words[0], node: 'n02', ...params })).toMatchObject({
      ok: true,
      command: `wattmesh testnet ${command}`,
    });
    expect(spawn.mock.calls).toMatchObject([
      [
        process.execPath,
        [expect.stringMatching(/cli\.mjs$/), 'testnet', ...words, '--dir', folder],
        { detached: true },
      ],
    ]);
  });

  it.each([
    [{ verb: 'kill', nodes: ['n01', 'n03', 'n02', 'n03'] }, ['kill n03 n02 n01']],
    [{ verb: 'partition', nodes: ['n01', 'n03'] }, ['partition n01,n03']],
    [{ verb: 'skew', nodes: ['n01', 'n03'] }, ['skew n03 0ms', 'skew n01 0ms']],
  ])('acts on several nodes, and on itself last: %j', async (params, commands) => {
    const { call } = await createLab({ config: { name: 'n01' } });
    const spawn = replaceSpawn(0);

    const { command } = await call('lab_act', params);
    expect(command).toBe(commands.map((each) => `wattmesh testnet ${each}`).join(' && '));
    expect(spawn.mock.calls.map(([, words]) => words.slice(2, -2).join(' '))).toEqual(commands);
  });

  it('stops at the first of several commands that fails', async () => {
    const { call } = await createLab();
    replaceSpawn(1);

    expect(await call('lab_act', { verb: 'corrupt', nodes: ['n02', 'n03'] })).toMatchObject({
      ok: false,
      command: 'wattmesh testnet corrupt n02',
    });
  });

  it('shows its effect in the next survey, although the last one is still fresh', async () => {
    const { call, folder } = await createLab({ config: { name: 'n01' } });
    replaceSpawn(0);
    vi.spyOn(performance, 'now').mockReturnValue(1);
    onTestFinished(() => vi.mocked(performance.now).mockRestore());
    const listSkews = async () =>
      (await call('lab_getNodes')).activeFaults.filter(({ kind }) => kind === 'skew');

    await listSkews();
    writeLines(join(folder, 'faults.json'), [{ links: {}, skewsMs: { n02: 5 } }]);
    expect(await listSkews()).toEqual([]);

    await call('lab_act', { verb: 'skew', node: 'n02', offsetMs: 5 });
    expect(await listSkews()).toEqual([{ kind: 'skew', nodes: ['n02'] }]);
  });

  it('is announced with its verbs, which lack pausing in a single process', async () => {
    const listVerbs = async ({ call }) => (await call('lab_getNodes')).verbs;
    const config = { name: 'n01' };
    const shared = await createLab({ config });
    writeLines(join(shared.folder, 'slots/n02_0123456789ab'), [{}]);

    expect(await listVerbs(await createLab({ config }))).toEqual(expect.arrayContaining(['kill', 'pause']));
    expect(await listVerbs(shared)).toEqual([
      'kill',
      'start',
      'partition',
      'heal',
      'slow',
      'skew',
      'corrupt',
    ]);
  });

  it.each([
    [2, 2],
    [null, 255],
  ])('reports the exit code %s as %i, with the end of the output', async (code, exitCode) => {
    const { call } = await createLab();
    replaceSpawn(code);

    expect(await call('lab_act', { verb: 'heal' })).toMatchObject({
      ok: false,
      exitCode,
      output: `${'x'.repeat(7997)}end`,
    });
  });

  it.each([{ dev: false }, { review: true }])('is refused with %j', async (config) => {
    const { refuse } = await createLab({ config });
    replaceSpawn(0);

    expect(await refuse('lab_act', { verb: 'heal' })).toBe('LAB_DISABLED');
  });
});

describe('records', () => {
  const STEPS = [1, 2, 3, 4, 5];
  const listSteps = (items) => items.map(({ step }) => step);
  const journal = STEPS.flatMap((step) => [
    { event: 'decided', trade: { kind: 'order', step, energyWh: 1 } },
    { event: 'refused', refusal: { kind: 'order', step, code: 'ORDER_CREDIT' } },
    { event: 'talked', talks: [{ kind: 'wait', step }] },
    { event: 'acknowledged', write: { id: HASH, method: 'tx_submit', step, acceptedMs: 0, held: null } },
    { event: 'heard', gossip: { fromMs: 0, untilMs: toClockMs(step), authors: [step], senders: [] } },
    { event: 'policy', policy: 'mine', measure: 'peak', fileHash: HASH, result: { step } },
    {
      event: 'delivered',
      delivery: { step, loadWh: 0, pvWh: 0, storedWh: 0, flexibleWh: 0, curtailedWh: 0 },
    },
  ]);

  it.each([
    [4, [2, 3]],
    [9, [2, 3, 4]],
  ])('of activity from step 2 until %i cover %j, and never the running step', async (steps, expected) => {
    const { call } = await createLab({
      journal,
      agent: { negotiations: () => [{ step: 3, kind: 'accept', account: 2 }] },
    });
    const { decided, refused, talks, history } = await call('lab_getActivity', { fromStep: 2, steps });

    for (const items of [decided, refused, talks]) expect(listSteps(items).sort()).toEqual(expected);
    expect(talks).toContainEqual({ step: 3, kind: 'accept', partner: 'p-0002' });
    expect(listSteps(history.writes)).toEqual([2, 3, 4, 5]);
    expect(history.gossip.flatMap(({ authors }) => authors)).toEqual([2, 3, 4, 5]);
  });

  it('of activity include the refusals of later transactions, whose windows may have closed', async () => {
    const refuse = (refusal) => ({ event: 'refused', refusal: { kind: 'order', step: 7, ...refusal } });
    const { call } = await createLab({
      journal: [refuse({ id: HASH, code: 'ORDER_CREDIT' }), refuse({ code: 'AGENT_FAILED' })],
    });

    expect(await call('lab_getActivity', { steps: 4 })).toMatchObject({
      refused: [{ id: HASH, step: 7 }],
    });
  });

  it('of deliveries, policies and homes end before the given step', async () => {
    const { call, folder } = await createLab({ journal });
    writeLines(
      join(folder, 'meters/homes.jsonl'),
      STEPS.map((step) => ({ step, homes: {} })),
    );

    expect(listSteps((await call('lab_getRecord', { steps: 3 })).deliveries)).toEqual([1, 2]);
    expect(listSteps((await call('lab_getHomes', { fromStep: 2, steps: 4 })).lines)).toEqual([2, 3]);
    expect(await call('lab_getPolicyResults', { steps: 2 })).toMatchObject({
      policy: 'mine',
      measure: 'peak',
      results: [{ step: 1 }],
    });
    expect((await call('lab_getPolicyResults', { steps: 6 })).isComplete).toBe(true);
    expect((await call('lab_getPolicyResults', { steps: 7 })).isComplete).toBe(false);
  });

  it('of another node are read only while it is stopped or dead', async () => {
    const { call, refuse, folder } = await createLab();
    const params = { node: 'n02', steps: 0 };
    writeLines(
      join(folder, 'nodes/n02/journal.jsonl'),
      [10, 20].map((atMs) => ({ event: 'alive', atMs })),
    );
    expect((await call('lab_getActivity', params)).disturbances).toHaveLength(1);

    const running = { url: 'http://127.0.0.1:1', p2p: [], pid: process.pid, startedMs: 0, peerId: '' };
    writeLines(join(folder, 'nodes/n02/running.json'), [running]);
    expect(await refuse('lab_getActivity', params)).toBe('NODE_UNKNOWN');

    writeLines(join(folder, 'nodes/n02/stopped'), []);
    expect((await call('lab_getActivity', params)).disturbances).toEqual([
      { cause: 'down', fromMs: 20, untilMs: null },
    ]);
  });

  it("hold a home's tariff and measured series only for a caller with the token", async () => {
    const { access, dataDir } = await createLab({
      config: { feeds: { seed: '1', homeModel: 'model.json' } },
    });
    const open = { startMs: 0, stepMs: 1, clearnessBps: [3] };
    const model = {
      supplier: { tariff: { buyPerKwh: 0.3 }, timeZone: 'UTC', currency: 'EUR' },
      series: { ...open, loadWh: [1], pvWh: [2] },
    };
    writeLines(join(dataDir, 'model.json'), [model]);
    const read = (level) => recordHandlers(access).lab_getRecord({ steps: 1 }, { access: level });

    expect(await read('admin')).toMatchObject({ model, withheld: [] });
    const shown = await read('read');
    expect([shown.model, shown.withheld]).toEqual([{ series: open }, ['supplier', 'loadWh', 'pvWh']]);
  });

  it("hold members' names and tariffs only for a caller with the token", async () => {
    const { access, folder } = await createLab();
    const { plan: community } = loadCommunity(writeMarkedCommunity(folder));
    writeLines(join(folder, 'manifest.json'), [
      createManifest({ preset: 'demo', community, seed: '1', timeMs: 0, portBase: 1 }),
    ]);
    const read = (level) => {
      const testnet = recordHandlers(access).lab_getTestnet({}, { access: level });
      const [{ name, tariff }] = testnet.manifest.community.file.members;
      return [name, tariff?.buyPerKwh, testnet.withheldTariffs];
    };

    expect(read('admin')).toEqual(['Guarded 1', 0.4173, 0]);
    expect(read('read')).toEqual(['p-0000', undefined, 1]);
  });

  it.each([
    [{}, {}, false],
    [{ isCorrupted: true }, { oracle: 0, feeds: { prices: 'own.csv' } }, true],
    [{ hasCheckpoint: true }, { oracle: 0, feeds: { prices: null, seed: '1' } }, true],
  ])('after %j and with %j report a possible gap and own prices: %s', async (marks, config, expected) => {
    const { call } = await createLab({ journal: [{ event: 'final', atMs: 1, height: 1, ...marks }], config });
    expect(await call('lab_getActivity', { steps: 1 })).toMatchObject({
      history: { mayHaveGap: expected },
      hasOwnPrices: expected,
    });
  });

  it('give the overview load, PV and battery of only some homes on request', async () => {
    const { call, folder } = await createLab();
    const lines = [0, 1].map((step) => ({
      step,
      homes: { 'p-0001': { loadWh: 1800 * step, pvWh: 500 * step, storedWh: 200 * step, lossWh: 0 } },
    }));
    writeLines(join(folder, 'meters/homes.jsonl'), lines);
    const read = async (member) => (await call('community_getOverview', { member, toStep: 1, steps: 1 })).day;

    expect(await read('1')).toMatchObject([{ loadWh: 1800, pvWh: 500, batteryWh: -200 }]);
    expect(await read()).toMatchObject([
      { loadWh: null, pvWh: null, batteryWh: null, tiers: { ownWh: null } },
    ]);

    const { day } = await call('community_getOverview', { toStep: 1, steps: 1, partial: true });
    expect(day).toMatchObject([{ loadWh: 1800, pvWh: 500, unknownHomes: 3 }]);
  });
});

it('a timeline comes from the node that got furthest with the transaction', async () => {
  const { call, folder } = await createLab();
  const example = exampleHandlers().tx_getTimeline();
  const block = { height: 5, hash: getBlock(5).idHex, author: 'p-0000', timestampMs: 0 };

  for (const [node, status] of Object.entries({ n02: 'pending', n03: 'included', n04: 'dropped' })) {
    const answer = ({ local }) => local && { ...example, node, status, block };
    const { url } = await startTestServer({ handlers: { tx_getTimeline: answer } });
    writeLines(join(folder, 'nodes', node, 'running.json'), [
      { url, p2p: [], pid: 1, startedMs: 0, peerId: '' },
    ]);
  }

  expect(await call('tx_getTimeline', { id: HASH })).toMatchObject({
    node: 'n03',
    askedNode: 'home',
    otherBranch: false,
  });
});
