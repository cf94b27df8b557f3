/** What an application needs of a real node: access from its web page, the signing root, and waiting for an order. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { genesisFromJson } from '../../node/chain/protocol/genesis-file.ts';
import { Genesis } from '../../node/chain/protocol/types.ts';
import { readToken } from '../../node/inputs/config/running-file.ts';
import { findBrowser, launchBrowser } from '../testing/browser.ts';
import { type Daemon, startDaemon, wattmesh } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { ask } from '../testing/testnet.ts';

const BROWSER = findBrowser();
const dir = mkdtempSync(join(tmpdir(), 'wattmesh-client-'));
const sites = [0, 1].map(() => createServer((_request, response) => response.end('An application')));
const listOrigins = () => sites.map((site) => `http://127.0.0.1:${site.address().port}`);
let node: Daemon;

beforeAll(async () => {
  for (const site of sites) await once(site.listen(0, '127.0.0.1'), 'listening');
  await ask('init', '--data-dir', dir);

  // An agent's own orders could take the other side of every open step.
  const path = join(dir, 'node.json');
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), household: null }));
  node = await startDaemon(dir, { settings: [`rpc.corsOrigins=["${listOrigins()[0]}"]`] });
}, 300_000);

afterAll(async () => {
  for (const site of sites) site.close();
  await node?.kill();
  await removeNetworkFolder(dir);
});

/** Runs in the page. */
async function probeNode({ url, token }) {
  const call = (method: string, headers = {}) =>
    fetch(url, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...headers },
      body: JSON.stringify({ jsonrpc: '2.0', id: 1, method }),
    }).then(
      async (response) => (await response.json()).error?.data.reason ?? 'ok',
      () => 'blocked',
    );

  return {
    read: await call('chain_getInfo'),
    write: await call('mining_start'),
    wrongToken: await call('mining_start', { authorization: 'Bearer wrong' }),
    token: await call('mining_start', { authorization: `Bearer ${token}` }),
    socket: await new Promise((resolve) => {
      const socket = new WebSocket(url.replace('http', 'ws'));
      socket.onopen = () => resolve('ok');
      socket.onerror = () => resolve('blocked');
    }),
  };
}

it.skipIf(BROWSER === null)('a page reads the chain only if its origin is named', async () => {
  const browser = await launchBrowser(BROWSER!);
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  const probeFrom = async (origin: string) => {
    await page.goto(origin);
    return page.evaluate(probeNode, { url: node.url, token: readToken(dir) });
  };

  const [named, other] = listOrigins();
  expect(await probeFrom(named)).toEqual({
    read: 'ok',
    write: 'RPC_UNAUTHORISED',
    wrongToken: 'RPC_UNAUTHORISED',
    token: 'ok',
    socket: 'ok',
  });
  expect(Object.values(await probeFrom(other))).toEqual(Array(5).fill('blocked'));
});

it('tells its addresses and the root of its genesis', async () => {
  const { out } = await wattmesh('status', '--data-dir', dir);
  expect(out).toContain(node.url);
  expect(out).toContain(node.address);

  const { genesis } = genesisFromJson(readFileSync(join(dir, 'genesis.json'), 'utf8'));
  expect((await node.call('node_info')).genesisRoot).toBe(Genesis.hashTreeRoot(genesis).toHex());
});

it('market order --wait returns the block that holds the order', async () => {
  const order = await ask(
    'market',
    'order',
    'buy',
    '--kwh',
    '0.1',
    '--max',
    '0.2',
    '--wait',
    '--data-dir',
    dir,
  );
  expect((await node.call('chain_getBlock', { height: order.blockHeight })).transactions).toContain(order.id);
});
