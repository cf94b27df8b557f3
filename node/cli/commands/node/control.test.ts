/** `stop`, `logs` and `log-level`, and the wait for a start. This process stands in for the node's. */
import { existsSync, rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { rememberTestnet } from '../../../../testnet/launcher/locate.ts';
import { clearMark, hasMark, pauseStart, setMark } from '../../../inputs/config/folder-marks.ts';
import { ask, failWith, markRunning, NODE_URL, runWithNodes } from '../../testing/fake-node.ts';
import { enterSandbox, runTyped, writeFiles } from '../../testing/sandbox.ts';

/** Above the largest process id of Linux and macOS, and no multiple of four, as those of Windows are. */
const DEAD_PID = 2 ** 22 + 1;

beforeEach(enterSandbox);
beforeEach(() => writeFiles({ 'home/node.json': {} }));
afterEach(async () => {
  await clearMark('home', 'starting');
  await clearMark('home', 'held');
});

describe('a command on a folder', () => {
  const level = (flags = '') => runWithNodes(`log-level --data-dir home ${flags}`.trim());

  it('waits for a start, and then does not use the address that a killed node left', async () => {
    markRunning('home', 'http://old.invalid');
    await setMark('home', 'starting');
    expect(await level('--timeout 0.1')).toMatchObject({
      calls: [],
      err: expect.stringMatching(/which is starting\n.*still starting after 0.1 s \(NODE_START_TIMEOUT\)/),
    });

    setTimeout(() => {
      markRunning('home', 'http://new.invalid');
      void clearMark('home', 'starting');
    }, 100);
    expect(await level()).toMatchObject({ code: 0, targets: [{ url: 'http://new.invalid' }] });
  });

  it('does not wait for a password', async () => {
    await setMark('home', 'starting');
    await setMark('home', 'held');

    const { code, err } = await pauseStart('home', level);
    expect([code, err]).toEqual([3, expect.stringMatching(/^error: .* waits for its password/)]);
    expect(await hasMark('home', 'starting')).toBe(true);
  });
});

describe('stop', () => {
  it('returns only once the folder is free', async () => {
    markRunning('home');
    await setMark('home', 'held');
    const late = await runWithNodes('stop --data-dir home --timeout 0.2');
    expect(late).toMatchObject({ code: 5, calls: [['node_shutdown', {}]], targets: [{ token: 'home' }] });

    const { code, out } = await runWithNodes('stop --data-dir home', {
      node_shutdown: () => void setTimeout(() => clearMark('home', 'held'), 100),
    });
    expect([code, out]).toEqual([0, `Stopped the node in ${resolve('home')}.\n`]);
    expect(await hasMark('home', 'held')).toBe(false);
  });

  it('asks a node without JSON-RPC by a file, and leaves none behind', async () => {
    await setMark('home', 'held');
    const stopping = runWithNodes('stop --data-dir home');

    await expect.poll(() => existsSync('home/stop-request')).toBe(true);
    await clearMark('home', 'held');
    expect(await stopping).toMatchObject({ code: 0, calls: [] });
    expect(existsSync('home/stop-request')).toBe(false);
  });

  it("asks by a file if the folder's token is not the node's", async () => {
    markRunning('home');
    await setMark('home', 'held');
    const stopping = runWithNodes('stop --data-dir home', { rpc_proveToken: failWith('RPC_ERROR') });

    await expect.poll(() => existsSync('home/stop-request')).toBe(true);
    await clearMark('home', 'held');
    expect(await stopping).toMatchObject({ code: 0, calls: [] });
  });

  it("asks a container's node by a file if its port is not published", async () => {
    markRunning('home');
    const stopping = runWithNodes('stop --data-dir home', { node_info: failWith('NODE_UNREACHABLE') });

    await expect.poll(() => existsSync('home/stop-request')).toBe(true);
    for (const name of ['stop-request', 'running.json']) rmSync(`home/${name}`);
    expect(await stopping).toMatchObject({ code: 0, out: expect.stringContaining('has stopped answering') });
  });

  function stopKilled(host, node_info) {
    writeFiles({
      'home/running.json': { url: NODE_URL, p2p: [], pid: DEAD_PID, host, startedMs: 0, peerId: 'home' },
    });
    return runWithNodes('stop --data-dir home', { node_info });
  }

  it.each([
    ['nothing answers', failWith('NODE_UNREACHABLE')],
    ['a private node has its port', failWith('RPC_UNAUTHORISED')],
    ['an open node has its port', { peerId: 'other' }],
  ])('finds the folder of a killed node free if %s', async (_, node_info) => {
    const out = `No node is running in ${resolve('home')}.\n`;
    expect(await stopKilled(hostname(), node_info)).toMatchObject({ code: 0, calls: [], out });
  });

  it("does not call a container's folder free, and leaves no request in it", async () => {
    expect(await stopKilled('a-container', { peerId: 'other' })).toMatchObject({
      code: 3,
      calls: [],
      out: '',
    });
    expect(existsSync('home/stop-request')).toBe(false);
  });

  it("stops a container's node at its address", async () => {
    markRunning('home');
    let isUp = true;
    const { code, calls } = await runWithNodes('stop --data-dir home', {
      node_info: () => (isUp ? { dataDir: resolve('inside'), peerId: 'home' } : failWith('NODE_UNREACHABLE')),
      node_shutdown() {
        isUp = false;
      },
    });

    expect([code, calls]).toEqual([0, [['node_shutdown', {}]]]);
  });

  it('waits for a remote node until it no longer answers', async () => {
    const answers = [{}, {}, failWith('NODE_UNREACHABLE')];
    const { code, calls } = await ask('stop', { node_info: () => answers.shift() });

    expect([code, calls, answers]).toEqual([0, [['node_shutdown', {}]], []]);
  });

  it.each([
    ['', 'for a testnet, run: wattmesh testnet down'],
    ['--dir net', 'wattmesh testnet down --dir net'],
    ['--node n01', 'wattmesh testnet kill n01'],
    ['--data-dir net/nodes/n01', 'wattmesh testnet down --dir'],
  ])("leaves a testnet's node alone with %j", async (flags, hint) => {
    const manifest = { seed: '1', nodes: [{ name: 'n01', member: 0 }] };
    writeFiles({ 'net/manifest.json': manifest, 'net/nodes/n01/node.json': {} });
    markRunning('net/nodes/n01');
    rememberTestnet(resolve('net'));

    const result = await runWithNodes(`stop ${flags}`.trim());
    expect(result).toMatchObject({ code: 2, calls: [], err: expect.stringContaining(hint) });
  });
});

it("shows a stopped node's log across its rotation, with dates and debug lines", async () => {
  const line = (level, msg) => `${JSON.stringify({ level, time: 86_400_000, msg })}\n`;
  writeFiles({
    'home/node.log.1': line(30, 'oldest') + line(40, 'older'),
    'home/node.log': line(20, 'newest'),
  });

  expect((await runTyped('logs --data-dir home --tail 2')).out).toBe(
    '1970-01-02 00:00:00.000 UTC home WARN  older\n1970-01-02 00:00:00.000 UTC home DEBUG newest\n',
  );
  expect((await runTyped('logs --data-dir home --level warn')).out).toMatch(/^[^\n]* older\n$/);
});

it('sets the log level, and says how long that lasts', async () => {
  expect(await ask('log-level debug')).toMatchObject({
    calls: [['node_logLevel', { level: 'debug' }]],
    out: 'node-03 logs at level debug until its next start; log.level is info\n',
  });
});
