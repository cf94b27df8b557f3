/** Nodes with separately created data folders, as in containers, and the zero-configuration `dev` node. */
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { clientOf } from '../../node/daemon/rpc/client-pool.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { freePort } from '../../node/platform/util/testing/port.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { build, type Daemon, launchWattmesh, startDaemon, wattmesh } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';

const LIMIT_MS = 300_000;
/** Each simulated machine has its own loopback address. */
const EVERYWHERE = '0.0.0.0';
const root = mkdtempSync(join(tmpdir(), 'wattmesh-apart-'));
const daemons: Daemon[] = [];

function statusFor(url: string, host: string): Promise<number | undefined> {
  return new Promise((done, fail) => {
    request(`${url}/metrics`, { headers: { host } }, (response) => {
      response.resume();
      done(response.statusCode);
    })
      .on('error', fail)
      .end();
  });
}

/** One simulated machine. All use the same peer port, each on its own loopback address. */
async function startMachine(
  node: string,
  address: string,
  ports: { p2p: number; rpc: number },
): Promise<Daemon> {
  const dir = join(root, node);
  const made = await wattmesh(
    ...[
      'testnet',
      'folder',
      '--genesis-time',
      GENESIS,
      '--node',
      node,
      '--hosts',
      '127.0.0.{n}',
      '--out',
      dir,
    ],
    ...[
      '--p2p-port',
      String(ports.p2p),
      '--rpc-port',
      String(ports.rpc),
      '--rpc-host',
      '0.0.0.0',
      '--insecure-rpc',
    ],
  );
  expect(made).toMatchObject({ code: 0 });
  const { config } = dataFolder(dir);
  const settings = JSON.parse(readFileSync(config, 'utf8'));
  expect(settings.p2p.host).toBe('0.0.0.0');
  writeFileSync(
    config,
    `// one of three\n${JSON.stringify({ ...settings, p2p: { ...settings.p2p, host: address } })}`,
  );
  const daemon = await startDaemon(dir);
  daemons.push(daemon);
  return daemon;
}

const GENESIS = new Date(Math.floor(Date.now() / 1000) * 1000).toISOString();

beforeAll(build, LIMIT_MS);
afterAll(async () => {
  for (const daemon of daemons) await daemon.stop();
  removeNetworkFolder(root);
});

describe('separate machines', () => {
  it('discover each other and accept requests for their own host names', {
    timeout: LIMIT_MS,
  }, async () => {
    const p2p = await freePort(EVERYWHERE);
    const first = await startMachine('n01', '127.0.0.1', { p2p, rpc: await freePort(EVERYWHERE) });
    const second = await startMachine('n02', '127.0.0.2', { p2p, rpc: await freePort(EVERYWHERE) });
    await until('a peer each', async () => {
      const peers = await Promise.all([first, second].map(({ call }) => call('net_peers')));
      return peers.every((list) => list.length > 0);
    });
    const [a, b] = await Promise.all([first, second].map(({ call }) => call('node_info')));
    expect(a!.genesisHash).toBe(b!.genesisHash);
    const { url } = JSON.parse(readFileSync(dataFolder(join(root, 'n01')).running, 'utf8')) as {
      url: string;
    };
    const local = url.replace('0.0.0.0', '127.0.0.1');
    expect(await statusFor(local, 'n01:8645')).toBe(200);
    expect(await statusFor(local, 'evil.example')).toBe(403);
  });
});

describe('dev', () => {
  it('runs a node that mines and reads its meter, and cleans up on exit', {
    timeout: LIMIT_MS,
  }, async () => {
    const { child, exit } = launchWattmesh('dev', '--json');
    let out = '';
    child.stdout!.on('data', (chunk: Buffer) => {
      out += chunk;
    });
    await until('it says where it is', () => out.endsWith('}\n'));
    const { url, dataDir } = JSON.parse(out) as { url: string; dataDir: string };
    expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+$/);
    expect(existsSync(dataDir)).toBe(true);
    const { call } = clientOf({ url });
    expect((await call('chain_getInfo')).height).toBeGreaterThan(0);
    await until('a reading', async () => {
      const { meters } = await call('meters_list');
      return meters[0]!.latest !== null;
    });
    child.kill('SIGINT');
    expect(await exit).toBe(0);
    await expect(call('chain_getInfo')).rejects.toThrow();
    expect(existsSync(dataDir)).toBe(false);
  });
});
