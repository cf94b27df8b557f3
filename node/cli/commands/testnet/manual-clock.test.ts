/** Commands and `lab_advance` reach the supervisor of a manual clock. It runs in this process, over scripted nodes. */
import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join, resolve } from 'node:path';
import { beforeEach, describe, expect, it, type MockInstance, onTestFinished, vi } from 'vitest';
import * as control from '../../../../testnet/launcher/control.ts';
import * as copying from '../../../../testnet/launcher/copy.ts';
import { rememberTestnet } from '../../../../testnet/launcher/locate.ts';
import { markPaced, readPacedMark } from '../../../../testnet/launcher/paced-mark.ts';
import { ownRecord } from '../../../../testnet/launcher/processes.ts';
import { readClock, writeClock, writeState } from '../../../../testnet/launcher/state.ts';
import * as launcher from '../../../../testnet/launcher/up.ts';
import { sweepRequests, writeAnswer } from '../../../../testnet/network/clock/clock-requests.ts';
import { superviseTestnet } from '../../../../testnet/network/supervisor.ts';
import { type ScriptedTestnet, scriptTestnet } from '../../../../testnet/testing/scripted-testnet.ts';
import { gatedDevHandlers } from '../../../daemon/api/dev-gate.ts';
import { findMethod } from '../../../daemon/rpc/schema/methods.ts';
import * as quorumFacts from '../../../daemon/testnet-support/quorum-facts.ts';
import { nodeFolder } from '../../../inputs/community/folder.ts';
import * as build from '../../../platform/files/node-script.ts';
import * as programs from '../../../platform/util/program-url.ts';
import { until } from '../../../platform/util/testing/until.ts';
import { enterSandbox, NODE_SETTINGS, runTyped, writeFiles } from '../../testing/sandbox.ts';
import { run } from '../../testing/served-chain.ts';

/** The time of block 40, at which step 2 is settled. */
const START_MS = 80_000;
let net: ScriptedTestnet;
let dir: string;

beforeEach(() => {
  enterSandbox();
  net = scriptTestnet();
  ({ dir } = net.testnet);
  net.setAll({ answers: { node_health: () => ({ sync: { state: 'in-sync' } }) } });

  markPaced(net.testnet, { singleProcess: false, manualClock: true });
  writeClock(dir, START_MS);
  writeState(dir, { version: 1, startedMs: 0, supervisor: ownRecord(dir) });
  rememberTestnet(dir);

  vi.spyOn(build, 'nodeScriptPath').mockReturnValue('never-started.mjs');
  vi.spyOn(quorumFacts, 'askStall').mockResolvedValue(null);
  vi.spyOn(quorumFacts, 'askQuorumFacts').mockResolvedValue(null);
});

/** Returns the list of what happens to the nodes from then on. */
async function supervise() {
  const events = [];
  const nodes = net.addresses.map(({ name, url }) => ({ name, rpc: url, roles: [], dataDir: name, pid: 0 }));
  vi.spyOn(launcher, 'openTestnet').mockResolvedValue({ testnet: net.testnet });
  vi.spyOn(launcher, 'bringUp').mockImplementation(async () => events.push('start') && nodes);
  vi.spyOn(control, 'stopTestnet').mockImplementation(async (_, __, options) => {
    events.push(options?.keepsSupervisor ? 'stop the nodes' : 'stop all');
  });

  const stopping = new AbortController();
  const ready = Promise.withResolvers();
  const ended = superviseTestnet(dir, stopping.signal, ready.resolve);
  onTestFinished(() => {
    stopping.abort();
    return ended;
  });

  expect(await ready.promise).toHaveProperty('nodes');
  events.length = 0;
  return events;
}

function shiftSystemClock(ms) {
  const { now } = Date;
  return vi.spyOn(Date, 'now').mockImplementation(() => now() + ms);
}

describe('lab_advance', () => {
  let spawn: MockInstance;

  beforeEach(() => {
    vi.spyOn(programs, 'locateProgram').mockReturnValue(new URL(import.meta.url));
    spawn = vi.spyOn(childProcess, 'spawn').mockImplementation((_, [, ...words]) => {
      const child = Object.assign(new EventEmitter(), {
        stdout: new EventEmitter(),
        stderr: new EventEmitter(),
      });
      void run(...words).then(({ code, out, err }) => {
        child.stdout.emit('data', out);
        child.stderr.emit('data', err);
        child.emit('close', code);
      });
      return child;
    });
    syncBuiltinESMExports();

    return () => {
      spawn.mockRestore();
      syncBuiltinESMExports();
    };
  });

  async function advance(given) {
    const { params, result } = findMethod('lab_advance');
    const access = { dataDir: nodeFolder(dir, 'n01'), config: { dev: true, lab: '../..' } };
    return result().parse(await gatedDevHandlers({ access }).lab_advance(params().parse(given)));
  }

  it('refuses to pass real time, and then moves the clock by exactly the seconds', async () => {
    await supervise();

    await expect(advance({ seconds: 4e9 })).rejects.toMatchObject({
      code: 'USAGE',
      message: expect.stringContaining('chain time cannot overtake real time'),
    });
    expect(await advance({ seconds: 1 })).toMatchObject({ chainMs: START_MS + 1000, from: { step: 4 } });
  });

  it('stops at its time limit, says how far it got, and serves the next call', async () => {
    await supervise();

    const stopped = advance({ toStep: 9, waitSeconds: 60 });
    await until('it has begun', () => sweepRequests(dir).some(({ path }) => existsSync(`${path}.answer`)));
    shiftSystemClock(60_001);

    await expect(stopped).rejects.toMatchObject({
      code: 'ADVANCE_TIMEOUT',
      details: { height: 40, settledStep: 2 },
    });
    expect(spawn.mock.lastCall[2].timeout).toBe(75_000);
    expect(await advance({ toStep: 2 })).toMatchObject({ settledStep: 2 });
  });

  it('gives up on a supervisor that is busy, and leaves no request for it', async () => {
    const queued = advance({ waitSeconds: 60 });
    await until('the request is written', () => sweepRequests(dir).length > 0);
    shiftSystemClock(65_001);

    await expect(queued).rejects.toMatchObject({
      code: 'ADVANCE_TIMEOUT',
      message: expect.stringContaining('busy'),
    });
    expect(sweepRequests(dir)).toEqual([]);
  });

  it('gives up on a supervisor that hangs in the middle of the advance', async () => {
    const begun = advance({ waitSeconds: 60 });
    await until('the request is written', () => sweepRequests(dir).length > 0);
    writeAnswer(sweepRequests(dir)[0], { progress: { done: 1, total: 9 } });
    shiftSystemClock(70_001);

    await expect(begun).rejects.toMatchObject({
      code: 'ADVANCE_TIMEOUT',
      message: expect.stringContaining('does not answer'),
    });
  });

  it('passes on the miners of "by"', async () => {
    const asked = advance({ blocks: 3, by: ['n02', 'n04'] });
    await until('the request is written', () => sweepRequests(dir).length > 0);
    const [request] = sweepRequests(dir);
    writeAnswer(request, { error: { code: 'USAGE', message: '', remedy: '' } });

    await expect(asked).rejects.toMatchObject({ code: 'USAGE' });
    expect(request.goal).toEqual({ blocks: 3, by: ['n02', 'n04'] });
  });

  it.each([[{ waitSeconds: 181 }], [{ by: ['n01'] }], [{ steps: 1, seconds: 1 }]])(
    'refuses %j',
    async (given) => {
      await expect(advance(given)).rejects.toMatchObject({ name: 'ZodError' });
    },
  );
});

describe('save', () => {
  const save = (folder) => runTyped(`testnet save ${folder}`);

  it('refuses a folder inside the testnet, and then copies the stopped nodes with their time', async () => {
    const events = await supervise();
    vi.spyOn(copying, 'copyTestnet').mockImplementation(async () => void events.push('copy'));

    expect((await run('testnet', 'save', join(dir, 'inner'))).err).toContain('is inside the folder');
    expect(await save('saved')).toMatchObject({
      code: 0,
      out: expect.stringContaining('All 4 nodes were restarted'),
    });

    expect(events).toEqual(['stop the nodes', 'copy', 'start']);
    expect(readClock('saved')).toBe(START_MS);
    expect(readPacedMark('saved')).toEqual({ singleProcess: false, manualClock: true, saved: true });
  });

  it('starts the nodes again after a copy that failed', async () => {
    const events = await supervise();
    const denied = Object.assign(new Error('denied'), {
      code: 'EACCES',
      path: resolve('saved'),
      syscall: 'open',
    });
    vi.spyOn(copying, 'copyTestnet').mockRejectedValue(denied);

    expect((await save('saved')).code).not.toBe(0);
    expect(events).toEqual(['stop the nodes', 'start']);
    expect(readdirSync('.')).toEqual(['state']);
  });

  function stopMining() {
    writeFiles({
      [join(nodeFolder(dir, 'n02'), 'node.json')]: { ...NODE_SETTINGS, mining: { enabled: true } },
    });
    quorumFacts.askQuorumFacts.mockResolvedValue({ nodes: [{ name: 'n02', state: 'idle' }] });
  }

  it.each([
    ['a folder in use', () => writeFiles({ 'saved/mine': '' }), 'saved is not empty'],
    ['a stopped node', () => net.exit('n02'), 'n02 is down; to undo: wattmesh testnet start n02'],
    ['a stopped miner', stopMining, 'n02 does not mine; to undo: wattmesh mine start --node n02'],
  ])('stops no node beside %s', async (_, prepare, error) => {
    const events = await supervise();
    prepare();

    expect((await save('saved')).err).toContain(error);
    expect(events).toEqual([]);
  });
});
