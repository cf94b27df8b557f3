import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pc from 'picocolors';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { IS_WINDOWS } from '../../node/platform/util/testing/platform.ts';
import { writeDataFolders } from '../setup/folders.ts';
import { isPortFree, reservePorts } from '../setup/ports.ts';
import { REPORT_CONNECTED, writeFakeNode } from '../testing/fake-node.ts';
import { killNode, startStoppedNode, stopTestnet } from './control.ts';
import type { StartOptions } from './launcher.ts';
import { birthOf, signalProcess } from './processes.ts';
import { readNodeProcess, runningNodes, type Testnet, writeNodeProcess } from './state.ts';
import { statusLines, testnetStatus } from './status.ts';
import { bringUp, openTestnet, type UpOptions } from './up.ts';

const HAS_PROC = birthOf(process.pid) !== null;

let home: string;
let options: StartOptions;
let testnet: Testnet | null;
const before = process.env.XDG_STATE_HOME;

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'wattmesh-launcher-'));
  process.env.XDG_STATE_HOME = home;
  testnet = null;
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
  if (testnet !== null) await stopTestnet(testnet, 0);
  if (before === undefined) delete process.env.XDG_STATE_HOME;
  else process.env.XDG_STATE_HOME = before;
  rmSync(home, { recursive: true, force: true });
});

const UP: UpOptions = {
  preset: 'demo',
  dir: undefined,
  seed: undefined,
  portBase: undefined,
  prices: undefined,
  date: undefined,
  steps: undefined,
  fresh: false,
};

const THREE_NODES = { miners: 2, prosumers: 1 };

async function open(more: Partial<UpOptions> = {}) {
  const opened = await openTestnet({ ...UP, dir: join(home, 'net'), ...more });
  testnet = opened.testnet;
  // The stub nodes start at once: do not wait for a genesis time that allows for real ones.
  testnet.manifest.timeMs = Math.min(testnet.manifest.timeMs, Date.now());
  return opened;
}

async function occupy(port: number): Promise<Server> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  return server;
}

describe('the launcher', () => {
  it('starts a testnet, restarts a killed node with its identity, and cleans up on down', async () => {
    const opened = await open();
    const nodes = await bringUp(opened, options);
    expect(nodes.map(({ name }) => name)).toEqual(opened.testnet.manifest.nodes.map(({ name }) => name));
    expect(nodes[0]).toEqual({
      name: 'n01',
      pid: expect.any(Number),
      rpc: expect.stringMatching(/^http:\/\/127\.0\.0\.1:\d+$/),
      p2p: expect.stringMatching(/^\/ip4\/127\.0\.0\.1\/tcp\/\d+\/p2p\/peer-n01$/),
      roles: ['miner', 'prosumer'],
      dataDir: nodeFolder(opened.testnet.dir, 'n01'),
    });
    expect(new Set(nodes.map(({ pid }) => pid)).size).toBe(12);

    await killNode(opened.testnet, 'n03');
    expect((await testnetStatus(opened.testnet)).nodes[2]).toMatchObject({ state: 'down', pid: null });
    await expect(killNode(opened.testnet, 'n03')).rejects.toMatchObject({ code: 'NODE_NOT_RUNNING' });
    const url = await startStoppedNode(opened.testnet, 'n03', options);
    expect(url).toBe(nodes[2]!.rpc);
    await expect(startStoppedNode(opened.testnet, 'n03', options)).rejects.toMatchObject({
      code: 'NODE_RUNNING',
    });
    await expect(killNode(opened.testnet, 'n99')).rejects.toMatchObject({ code: 'NODE_UNKNOWN' });
    const status = await testnetStatus(opened.testnet);
    expect(status.nodes.every((node) => node.state === 'up')).toBe(true);
    expect(statusLines(status, pc.createColors(false)).join('\n')).toContain('12/12 up');

    const result = await stopTestnet(opened.testnet, 20_000);
    // Twelve nodes, and the simulated homes.
    expect(result).toEqual({ stopped: 13, killed: 0, left: [], busyPorts: [] });
    expect(nodes.map(({ pid }) => birthOf(pid))).toEqual(Array(12).fill(null));
  });

  it('resumes a stopped testnet, and rejects another preset or a fresh start in its folder', async () => {
    const first = await bringUp(await open(THREE_NODES), options);
    await stopTestnet(testnet!, 20_000);
    const again = await bringUp(await open({ preset: undefined }), options);
    expect(again.map(({ p2p, rpc }) => [p2p, rpc])).toEqual(first.map(({ p2p, rpc }) => [p2p, rpc]));
    await expect(open({ preset: 'turin-100' })).rejects.toMatchObject({ code: 'TESTNET_EXISTS' });
    await expect(open({ fresh: true })).rejects.toMatchObject({ code: 'TESTNET_EXISTS' });
  });

  it('shows the last log lines of a node that crashes while starting, and stops the others', async () => {
    const opened = await open(THREE_NODES);
    const root = nodeFolder(opened.testnet.dir, 'n03');
    writeFileSync(join(root, 'crash'), 'it hurts');
    const error = await bringUp(opened, options).catch((cause: unknown) => cause);
    expect(error).toMatchObject({ code: 'NODE_CRASHED', remedy: expect.stringContaining(root) });
    const { message, details } = error as { message: string; details: { logLines: string[] } };
    expect(message).toContain('n03');
    expect(message).toContain('exit code 9');
    expect(details.logLines).toHaveLength(20);
    expect(details.logLines.at(-1)).toContain('it hurts');
    expect(details.logLines.at(-2)).toContain('line 30');
    expect(runningNodes(opened.testnet.dir, opened.testnet.manifest).size).toBe(0);
  });

  it.skipIf(IS_WINDOWS)(
    'keeps the nodes running, even a paused one, until the meters have exited (needs SIGSTOP)',
    async () => {
      const opened = await open(THREE_NODES);
      const { dir, manifest } = opened.testnet;
      const urls = manifest.nodes.map(({ rpcPort }) => `http://127.0.0.1:${rpcPort}`);
      writeFileSync(
        join(home, 'cli.mjs'),
        `process.on('SIGTERM', async () => {
        for (const url of ${JSON.stringify(urls)}) await fetch(url, { method: 'POST', body: '{}' });
        console.log('delivered');
        process.exit(0);
      });
      setInterval(() => {}, 1000);
      console.log('ready');
      ${REPORT_CONNECTED}`,
      );
      await bringUp(opened, options);
      const output = () => readFileSync(join(dir, 'meters', 'output.log'), 'utf8');
      await expect.poll(output, { timeout: 60_000 }).toBe('ready\n');
      signalProcess(readNodeProcess(dir, 'n02')!, 'SIGSTOP');
      expect(await stopTestnet(opened.testnet, 20_000)).toMatchObject({ stopped: 4, killed: 0 });
      expect(output()).toBe('ready\ndelivered\n');
    },
  );

  it.skipIf(IS_WINDOWS)('kills a node that ignores SIGTERM (needs POSIX signals)', async () => {
    const opened = await open(THREE_NODES);
    await bringUp(opened, options);
    writeFileSync(join(nodeFolder(opened.testnet.dir, 'n02'), 'stubborn'), '');
    const result = await stopTestnet(opened.testnet, 10_000);
    expect(result).toMatchObject({ stopped: 3, killed: 1, left: [] });
  });

  it('reports the busy port, for a new and for an existing testnet', async () => {
    const range = await reservePorts(24);
    await range.releaseAll();
    const taken = await occupy(range.base + 7);
    try {
      const error = expect.objectContaining({
        code: 'PORT_BUSY',
        message: expect.stringContaining(String(range.base + 7)),
      });
      await expect(open({ portBase: range.base })).rejects.toThrowError(error);
      const dir = join(home, 'other');
      await writeDataFolders(
        dir,
        createManifest({ preset: 'demo', seed: '1', timeMs: 0, portBase: range.base }),
      );
      await expect(openTestnet({ ...UP, dir })).rejects.toThrowError(error);
      expect(await isPortFree(range.base)).toBe(true);
    } finally {
      taken.close();
    }
  });

  it('creates a testnet from a configuration, and resumes it only with the same one', async () => {
    const config = '{"community": {"num_prosumers": 10}, "date": "2024-03-30"}';
    const more = { preset: undefined, config };
    const first = await open(more);
    await first.ports.releaseAll();
    expect(first.testnet.manifest).toMatchObject({ preset: 'polito-2025', config, prices: null });
    expect(first.testnet.manifest.nodes).toHaveLength(10);
    for (const again of [config, null, undefined]) {
      const asked = again === undefined ? {} : { config: again };
      const { testnet: same, ports } = await open({ preset: undefined, ...asked });
      await ports.releaseAll();
      expect(same.manifest).toEqual(first.testnet.manifest);
    }
    await expect(open({ preset: undefined, config: '{}' })).rejects.toMatchObject({
      code: 'TESTNET_EXISTS',
      message: expect.stringContaining('another --config'),
    });
  });

  it('reads real prices from the configured day and column', async () => {
    const hours = Array.from({ length: 24 }, (_, hour) => {
      // Midnight of 15 August in Turin is 22:00 UTC of the day before.
      const utc = new Date(Date.UTC(2025, 7, 14, 22 + hour)).toISOString().slice(0, 16);
      return `${utc}Z,100,${hour}`;
    });
    const file = join(home, 'prices.csv');
    writeFileSync(file, ['utc,pun_eur_mwh,nord_eur_mwh', ...hours].join('\n'));
    const config = '{"community": {"num_prosumers": 10}, "price_forecaster": {"price_type": "NORD"}}';
    const priceOptions = { priceUnit: 'EUR/MWh' } as const;
    const { testnet: made, ports } = await open({ preset: undefined, config, prices: file, priceOptions });
    await ports.releaseAll();
    const fromMs = Date.UTC(2025, 7, 14, 22);
    expect(made.manifest.prices).toEqual({
      file,
      date: '2025-08-15',
      fromMs,
      price: 'nord',
      ...priceOptions,
    });
    const text = readFileSync(join(nodeFolder(made.dir, 'n01'), 'node.json'), 'utf8');
    expect(JSON.parse(text).feeds).toMatchObject({
      prices: file,
      pricesFromMs: fromMs,
      price: 'nord',
      ...priceOptions,
    });
    await expect(
      open({ dir: join(home, 'later'), config, prices: file, date: '2025-08-16' }),
    ).rejects.toMatchObject({
      code: 'PRICE_DATE_MISSING',
    });
  });

  it('does nothing when stopping a testnet that is not running', async () => {
    const { testnet: idle, ports } = await open(THREE_NODES);
    await ports.releaseAll();
    expect(await stopTestnet(idle, 1000)).toEqual({ stopped: 0, killed: 0, left: [], busyPorts: [] });
  });
});

describe('processes', () => {
  it('of a testnet whose pid was recycled count as down and are not killed', async () => {
    const { testnet: idle, ports } = await open(THREE_NODES);
    await ports.releaseAll();
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore' });
    try {
      const record = { pid: child.pid!, birth: 'another life', startedMs: 0 };
      writeNodeProcess(idle.dir, 'n01', record);
      expect(readNodeProcess(idle.dir, 'n01')).toEqual(record);
      await expect(killNode(idle, 'n01')).rejects.toMatchObject({ code: 'NODE_NOT_RUNNING' });
      expect(await stopTestnet(idle, 0)).toMatchObject({ stopped: 0, killed: 0 });
      expect(HAS_PROC ? birthOf(child.pid!) !== null : child.kill(0)).toBe(true);
    } finally {
      child.kill('SIGKILL');
    }
  });
});
