/** A folder's secrets reach its own node, and no other listener. All servers here are real ones on loopback. */
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { replaceReadKey } from '../daemon/rpc/read-key.ts';
import { exampleHandlers, rpc, startTestServer } from '../daemon/rpc/testing/server.ts';
import { identifyFolder } from '../inputs/config/folder-identity.ts';
import { clearMark, setMark } from '../inputs/config/folder-marks.ts';
import { createClient } from '../library/client.ts';
import { readExample } from './testing/fake-node.ts';
import { enterSandbox, runTyped, writeFiles } from './testing/sandbox.ts';

const ORDER = { side: 'buy', energyWh: 100, limitMicroEurPerKwh: 150_000 };

beforeEach(enterSandbox);
afterEach(() => clearMark('home', 'held'));

/** A members-only node in `home`. `kill` leaves its files behind. */
async function startNode(record = {}) {
  writeFiles({ 'home/node.json': {} });
  const { peerId, startedMs } = readExample('node_info');
  const stops = [];
  const handlers = exampleHandlers({
    mining_stop: () => void stops.push('stop') || readExample('mining_stop'),
  });
  const node = await startTestServer({ handlers, tokenPath: resolve('home/token'), privateReads: 'all' });
  const readKey = replaceReadKey(node.readKeyPath);

  const running = { url: node.url, p2p: [], pid: process.pid, peerId, startedMs };
  const announced = { provesToken: true, origin: identifyFolder('home') };
  writeFiles({ 'home/running.json': { ...running, ...announced, ...record } });

  const kill = async () => {
    await node.server.stop();
    writeFiles({ 'home/token': node.token });
  };
  return { ...node, stops, kill, secrets: new RegExp(`${node.token}|${readKey}`) };
}

/** `heard` is everything that it was sent. */
async function listen(port, answer) {
  const server = createServer(answer);
  const listener = { heard: '', connections: 0, url: '' };
  server.on('connection', (socket) => {
    listener.connections++;
    socket.on('data', (bytes) => {
      listener.heard += bytes;
    });
  });
  onTestFinished(() => server.close().closeAllConnections());

  await once(server.listen(port, '127.0.0.1'), 'listening');
  return Object.assign(listener, { url: `http://127.0.0.1:${server.address().port}` });
}

const relayTo =
  (url, connection = 'keep-alive') =>
  (incoming, response) => {
    const options = { method: incoming.method, headers: incoming.headers, agent: false };
    const forwarded = request(url + incoming.url, options, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode, { connection })),
    );
    incoming.pipe(forwarded);
  };

function openClient(options) {
  const client = createClient(options);
  onTestFinished(client.close);
  return client;
}

const answerWith = (body) => (_, response) =>
  response.end(JSON.stringify({ jsonrpc: '2.0', id: 0, ...body }));

it('answers a nonce with its HMAC under the token, without a key', async () => {
  mkdirSync('home');
  const keptToken = 'ab'.repeat(32);
  const { url } = await startTestServer({ tokenPath: resolve('home/token'), keptToken, privateReads: 'all' });
  const call = { jsonrpc: '2.0', id: 1, method: 'rpc_proveToken', params: { nonce: '01'.repeat(32) } };

  // From `openssl dgst -sha256 -hmac`.
  expect((await rpc(url, call)).result).toEqual({
    proof: '2f394edcbeb355b4d89c3edd21a1ed19e125488f5a3ff3db0877eee061c58304',
  });
});

describe.each([
  ['a 404', (_, response) => response.writeHead(404).end()],
  ['an unknown method', answerWith({ error: { code: -32601, data: { reason: 'RPC_METHOD_NOT_FOUND' } } })],
  ['a demand for the key', answerWith({ error: { code: -32001, data: { reason: 'RPC_UNAUTHORISED' } } })],
  ['a wrong proof', answerWith({ result: { proof: '00'.repeat(32) } })],
])("a program on a killed node's port that answers with %s", (_, answer) => {
  it('gets no secret from a command', async () => {
    const node = await startNode();
    await node.kill();
    const stranger = await listen(node.port, answer);

    for (const command of ['status', 'mine stop', 'market orders --follow', 'export csv']) {
      const { code, err } = await runTyped(`${command} --data-dir home`);
      expect([code, err]).toEqual([3, expect.stringContaining('no node is running in')]);
    }
    expect(stranger.heard).toContain('rpc_proveToken');
    expect(stranger.heard).not.toMatch(node.secrets);
  });

  it('gets none from a client that was connected before', async () => {
    const node = await startNode();
    const client = openClient({ dataDir: 'home' });
    await client.call('market_submitOrder', ORDER);
    await node.kill();
    const stranger = await listen(node.port, answer);

    const refusal = { code: 'NODE_UNREACHABLE', details: { dataDir: resolve('home') } };
    await expect(client.call('chain_getInfo')).rejects.toMatchObject(refusal);
    await expect(client.subscribe('newBlock', () => {})).rejects.toMatchObject(refusal);
    const failure = await client.call('market_submitOrder', ORDER).catch((error) => error);
    expect([failure.code, failure.details.mayHaveArrived]).toEqual(['NODE_UNREACHABLE', undefined]);
    expect(stranger.heard).not.toMatch(node.secrets);
  });
});

it('sends no live secret to another address, but a key that the user gives', async () => {
  const node = await startNode();
  const stranger = await listen(0, answerWith({ result: null }));

  expect(await runTyped(`mine stop --rpc ${stranger.url} --data-dir home`)).toMatchObject({ code: 3 });
  expect(stranger.heard).not.toMatch(node.secrets);

  await runTyped(`rpc node_info --rpc ${stranger.url} --read-key-file home/read-key`);
  expect(stranger.heard).toContain(readFileSync('home/read-key', 'utf8').trim());
});

it("keeps a stopped node's read key", async () => {
  const node = await startNode();
  await node.server.stop();
  rmSync('home/running.json');
  const stranger = await listen(node.port, answerWith({ result: null }));

  await runTyped(`rpc node_info --rpc ${stranger.url} --data-dir home`);
  expect(stranger.heard).toContain('node_info');
  expect(stranger.heard).not.toMatch(node.secrets);
});

it.each(['keep-alive', 'close'])('writes through a proxy whose connections are %s', async (connection) => {
  const node = await startNode();
  const proxy = await listen(0, relayTo(node.url, connection));

  expect(await runTyped(`mine stop --rpc ${proxy.url} --data-dir home`)).toMatchObject({ code: 0 });
  expect(node.stops).toHaveLength(1);
});

it.each([
  'HTTP/1.1 200 OK\r\nUpgrade: h2\r\nConnection: Upgrade, close\r\nContent-Length: LENGTH',
  'HTTP/1.0 200 OK\r\nContent-Length: LENGTH',
  'HTTP/1.1 200 OK',
])('writes through a proxy that closes after the head %j', async (head) => {
  const node = await startNode();
  const proxy = await listen(0, (incoming) => {
    const options = { method: 'POST', headers: incoming.headers, agent: false };
    const forwarded = request(node.url, options, async (answer) => {
      const body = await text(answer);
      incoming.socket.end(`${head.replace('LENGTH', Buffer.byteLength(body))}\r\n\r\n${body}`);
    });
    incoming.pipe(forwarded);
  });

  expect(await runTyped(`mine stop --rpc ${proxy.url} --data-dir home`)).toMatchObject({ code: 0 });
  expect(node.stops).toHaveLength(1);
});

it('checks each connection once, and opens at most 16', async () => {
  const node = await startNode();
  const proxy = await listen(0, relayTo(node.url));
  const client = openClient({ dataDir: 'home', url: proxy.url });

  await Promise.all(Array.from({ length: 60 }, () => client.call('chain_getInfo')));
  expect(proxy.connections).toBeLessThanOrEqual(16);
  expect(proxy.heard.match(/rpc_proveToken/g)).toHaveLength(proxy.connections);
});

it('refuses a copy of the folder, also with the address of the original', async () => {
  const node = await startNode();
  cpSync('home', 'copy', { recursive: true });

  for (const flags of ['--data-dir copy', `--data-dir copy --rpc ${node.url}`]) {
    const { code, err } = await runTyped(`mine stop ${flags}`);
    expect([code, err]).toEqual([3, expect.stringContaining(`no node is running in ${resolve('copy')}`)]);
  }
  await expect(openClient({ dataDir: 'copy' }).call('mining_stop')).rejects.toMatchObject({
    code: 'NODE_UNREACHABLE',
  });
  expect((await runTyped('stop --data-dir copy')).out).toMatch(/^No node is running/);
  expect(node.stops).toEqual([]);
});

it("takes a container's volume, and a folder with only the token, for the node's", async () => {
  const node = await startNode({ origin: { path: resolve('inside'), inode: '1:1' } });
  cpSync('home/token', 'keys/token');

  await runTyped('mine stop --data-dir home');
  await runTyped(`mine stop --data-dir keys --rpc ${node.url}`);
  expect(node.stops).toHaveLength(2);
});

it('asks for the proof also if the running file of a killed node announces none', async () => {
  const node = await startNode({ provesToken: undefined, origin: undefined });
  await node.kill();
  const stranger = await listen(new URL(node.url).port, (_, response) => response.end('{}'));
  await setMark('home', 'held');

  expect(await runTyped('mine stop --data-dir home')).toMatchObject({ code: 3 });
  expect(stranger.heard).toContain('rpc_proveToken');
  expect(stranger.heard).not.toMatch(node.secrets);
});
