/** No client holds the event loop, however it packs its calls, and none has its reads served after it has left. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { until } from '../../platform/util/testing/until.ts';
import { findMethod } from './schema/methods.ts';
import { connectRaw, formatPost as post } from './testing/raw-client.ts';
import { callBody, exampleHandlers, startTestServer } from './testing/server.ts';
import { block, client } from './testing/socket-client.ts';

const CALLS = 20;
const calls = Array.from({ length: CALLS }, (_, id) => callBody('chain_getInfo', undefined, id));

/** A server whose handlers record the turn of the event loop in which they run. */
async function startCounting({ workMs = 0, onCall = () => {}, limits = {} } = {}) {
  let turn = 0;
  let ticker = setImmediate(function tick() {
    turn++;
    ticker = setImmediate(tick);
  });
  onTestFinished(() => clearImmediate(ticker));

  const turns = [];
  const work = (result) => {
    turns.push(turn);
    onCall();
    for (const endMs = performance.now() + workMs; performance.now() < endMs;);
    return result;
  };
  const handlers = exampleHandlers({
    chain_getInfo: () => work(findMethod('chain_getInfo').example().result),
    chain_getBlocks: ({ from }) =>
      work({ items: [block(from)], nextFrom: from + 1 < CALLS ? from + 1 : null }),
  });
  return { ...(await startTestServer({ handlers, limits, checkResults: false })), turns };
}

/** Each sends `CALLS` calls at once, and returns how to leave. A batch yields by time, so its calls must take some. */
const SENDERS = [
  {
    name: 'pipelined WebSocket calls',
    async send({ url }) {
      const { socket } = await client(url);
      for (const call of calls) socket.send(JSON.stringify(call));
      return () => socket.terminate();
    },
  },
  {
    name: 'a WebSocket batch',
    workMs: 5,
    async send({ url }) {
      const { socket } = await client(url);
      socket.send(JSON.stringify(calls));
      return () => socket.terminate();
    },
  },
  {
    name: 'a replay of blocks',
    async send({ url }) {
      const { socket } = await client(url);
      socket.send(JSON.stringify(callBody('sub_subscribe', { topic: 'newBlock', fromHeight: 0 })));
      return () => socket.terminate();
    },
  },
  {
    name: 'an HTTP batch',
    workMs: 5,
    async send({ port }) {
      const { socket } = await connectRaw(port);
      socket.write(post(calls));
      return () => socket.resetAndDestroy();
    },
  },
  {
    name: 'pipelined HTTP requests',
    async send({ port }) {
      const { socket } = await connectRaw(port);
      socket.write(calls.map((call) => post(call)).join(''));
      return () => socket.resetAndDestroy();
    },
  },
];

describe.each(SENDERS)('$name', ({ send, workMs }) => {
  it('leave a turn of the event loop after each call', async () => {
    const server = await startCounting({ workMs });
    await send(server);
    await until('every call is handled', () => server.turns.length === CALLS);
    expect(new Set(server.turns).size).toBe(CALLS);
  });

  it('end when the client leaves', async () => {
    const server = await startCounting({ workMs, onCall: () => leave() });
    const leave = await send(server);
    await until('the first call is handled', () => server.turns.length > 0);

    for (let turn = 0; turn < 2 * CALLS; turn++) await nextTurn();
    expect(server.turns.length).toBeLessThan(CALLS / 2);
  });
});

it('keeps a WebSocket client whose pongs wait behind its own calls', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => vi.useRealTimers());

  // One heartbeat falls between any two calls.
  const onCall = () => server.turns.length < CALLS && vi.advanceTimersByTime(1000);
  const server = await startCounting({
    onCall,
    limits: { heartbeatMs: 1000, maxQueuedMessages: 1, maxQueuedBytes: 1 },
  });
  const { socket, messages } = await client(server.url);
  for (const call of calls) socket.send(JSON.stringify(call));

  await until('the answers end', () => messages.length === CALLS || socket.readyState === socket.CLOSED);
  expect(messages).toHaveLength(CALLS);
});
