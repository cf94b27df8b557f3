/** Each limit is reached through a socket, and the server serves again afterwards. Others are in the tests of their subject. */
import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { until } from '../../platform/util/testing/until.ts';
import { read, startLedger, write } from './testing/ledger-server.ts';
import { connectRaw, formatPost, formatRequest, parseResponses } from './testing/raw-client.ts';
import { callBody, http, rpc, startTestServer } from './testing/server.ts';
import { block, client } from './testing/socket-client.ts';

const range = (length) => Array.from({ length }, (_, i) => i);
const listStatuses = ({ received }) => parseResponses(received()).map(({ status }) => status);

async function passTurns() {
  for (let turn = 0; turn < 500; turn++) await nextTurn();
}

it.each([
  ['RPC_BATCH_LIMIT', range(101).map(read), range(100).map(read)],
  ['RPC_DEPTH_LIMIT', JSON.parse(`${'['.repeat(33)}${']'.repeat(33)}`), read()],
  ['RPC_RESPONSE_TOO_LARGE', callBody('net_peers'), read()],
])('refuses with %s, and answers the next request of the connection', async (reason, refused, fine) => {
  const { port } = await startLedger({ maxResponseBytes: 50_000 }, { net_peers: () => 'x'.repeat(50_000) });
  const connection = await connectRaw(port);
  connection.socket.end(formatPost(refused) + formatPost(fine));
  await connection.ended;

  const [first, second] = parseResponses(connection.received()).map(({ body }) => JSON.parse(body));
  expect(first.error.data.reason).toBe(reason);
  expect([second].flat().at(-1).result).toEqual({ height: 0 });
});

it.each([
  [413, formatPost(' '.repeat(1001))],
  [431, formatRequest('GET /healthz', { cookie: 'x'.repeat(16 * 1024) })],
  [408, 'POST / HTTP/1.1\r\n'],
  [408, formatPost(read()).slice(0, -1)],
])('frees the place of a connection that gets %d', async (status, request) => {
  const limits = { maxConnections: 1, maxBodyBytes: 1000, headersTimeoutMs: 50, requestTimeoutMs: 100 };
  const { port, url } = await startLedger(limits);
  const connection = await connectRaw(port);
  connection.socket.write(request);
  await connection.ended;

  expect(listStatuses(connection)).toEqual([status]);
  await expect.poll(async () => (await http(`${url}/healthz`)).status).toBe(200);
});

it('reads 64 headers and no more, so that a token behind them does not count', async () => {
  const { url, auth } = await startLedger();
  const fill = (count) => Object.fromEntries(range(count).map((i) => [`x-${i}`, '1']));
  const post = (count) => {
    const body = JSON.stringify(write(1));
    const first = { host: '127.0.0.1', connection: 'close', 'content-length': body.length };
    return http(url, { body, headers: { ...first, ...fill(count), ...auth } });
  };

  expect((await post(60)).text).toContain('"statusCode":431');
  expect((await post(59)).text).toContain('"result"');
});

it('closes an idle connection, and frees its place', async () => {
  const { port, url } = await startLedger({ maxConnections: 1, keepAliveTimeoutMs: 1 });
  const connection = await connectRaw(port);
  connection.socket.write(formatPost(read()));
  await connection.ended;

  expect(listStatuses(connection)).toEqual([200]);
  await expect.poll(async () => (await http(`${url}/healthz`)).status).toBe(200);
});

it('answers 200 connections with a batch each, of which 128 run at once', async () => {
  const { url, auth, ledger, server } = await startLedger();
  ledger.hold();
  const answers = Promise.all(range(200).map((i) => rpc(url, [write(i), read()], auth)));
  await until('all have arrived', () => server.stats().requests === 200);
  expect((await http(`${url}/healthz`)).status).toBe(200);
  ledger.open();

  expect((await answers).flat().filter((answer) => 'result' in answer)).toHaveLength(400);
  expect(ledger.mostRunning).toBe(128);
});

it('lets only a few large batches grow at once, while small ones pass', async () => {
  const limits = { maxLargeBatches: 2, largeBatchBytes: 1000 };
  const { url, auth, ledger, server } = await startLedger(limits, { net_peers: () => 'x'.repeat(1000) });

  for (const round of [1, 2]) {
    ledger.hold();
    const answers = Promise.all(range(5).map((i) => rpc(url, [callBody('net_peers'), write(i)], auth)));
    await until('all have arrived', () => server.stats().requests === 6 * round - 1);
    expect(await rpc(url, [read(), read()])).toHaveLength(2);
    expect(ledger.running).toBe(2);

    ledger.open();
    expect((await answers).flat().filter((answer) => 'result' in answer)).toHaveLength(10);
  }
});

it('refuses a pipelined request when 4096 are waiting, and takes them again afterwards', async () => {
  const { port, url, auth, ledger, server } = await startLedger();
  ledger.hold();
  const flood = await connectRaw(port);
  flood.socket.write(formatPost(write(1), auth) + formatRequest('GET /healthz').repeat(4095));
  await until('the write has begun', () => ledger.running === 1);
  await passTurns();

  const pipeline = async (count) => {
    const connection = await connectRaw(port);
    connection.socket.end(formatPost(read()).repeat(count));
    await connection.ended;
    return connection;
  };
  const refused = await pipeline(4);
  expect(listStatuses(refused)).toEqual([200, 200, 503]);
  expect(refused.received()).toContain('RPC_BUSY');
  expect((await rpc(url, read())).result).toEqual({ height: 0 });
  expect(server.stats().requests).toBe(4);

  flood.socket.resetAndDestroy();
  ledger.open();
  await passTurns();
  expect(listStatuses(await pipeline(4))).toEqual([200, 200, 200, 200]);
});

/** More than the buffers of a connection hold. */
const FLOOD = { messages: 20, bytes: 1024 * 1024 };
const padded = (i) => JSON.stringify(write(i)).padEnd(FLOOD.bytes);

it('stops reading pipelined bodies at their limit, and goes on in their turn', async () => {
  const { port, auth, ledger } = await startLedger({ maxPipelinedBytes: FLOOD.bytes });
  ledger.hold();
  const connection = await connectRaw(port);
  for (const i of range(FLOOD.messages)) connection.socket.write(formatPost(padded(i), auth));
  await passTurns();
  expect(connection.socket.writableLength).toBeGreaterThan(0);

  ledger.open();
  connection.socket.end();
  await connection.ended;
  expect(ledger.booked).toEqual(range(FLOOD.messages));
});

it('stops reading from a WebSocket whose queue is full, and goes on when it has room', async () => {
  const { url, auth, ledger } = await startLedger({ maxQueuedMessages: 2 });
  ledger.hold();
  const { socket, messages } = await client(url, auth);
  for (const i of range(FLOOD.messages)) socket.send(padded(i));
  await passTurns();
  expect(socket.bufferedAmount).toBeGreaterThan(0);

  ledger.open();
  await expect.poll(() => messages.map(({ id }) => id)).toEqual(range(FLOOD.messages));
});

it('drops events for a client that does not read, and tells it how many', async () => {
  const { url, server } = await startTestServer();
  const { socket, call, events } = await client(url);
  await call('sub_subscribe', { topic: 'newBlock' });

  const large = { ...block(0), author: 'x'.repeat(256 * 1024) };
  for (let sent = 0; server.stats().droppedEvents < 3 && sent < 1000; sent++) server.emit('newBlock', large);
  await call('node_info');

  server.emit('newBlock', block(1));
  await once(socket, 'message');
  expect(events().at(-1)).toMatchObject({ dropped: 3, data: { height: 1 } });
});

it('refuses a subscription beyond the limit, until one is cancelled', async () => {
  const { call } = await client((await startTestServer()).url);
  const subscribe = () => call('sub_subscribe', ['newBlock']);
  const answers = await Promise.all(range(17).map(subscribe));
  expect(answers.filter(({ result }) => result)).toHaveLength(16);
  expect(answers[16].error).toMatchObject({ code: -32005, data: { reason: 'RPC_SUBSCRIPTION_LIMIT' } });

  await call('sub_unsubscribe', [answers[0].result]);
  expect(await subscribe()).toHaveProperty('result');
});

it('limits the calls of clients without the token, until time has passed', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const { url, token } = await startTestServer({ callsPerMinute: { chain_getInfo: 1 } });
  const call = async (headers) => (await rpc(url, read(), headers)).error?.data.reason ?? 'answered';

  expect([await call(), await call()]).toEqual(['answered', 'RPC_RATE_LIMIT']);
  expect(await call({ authorization: `Bearer ${token}` })).toBe('answered');
  vi.advanceTimersByTime(60_000);
  expect(await call()).toBe('answered');
});
