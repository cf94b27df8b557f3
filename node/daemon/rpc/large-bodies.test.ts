/** Large bodies take turns, over HTTP and WebSocket alike, and hold up nothing else. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { until } from '../../platform/util/testing/until.ts';
import { read, startLedger, write } from './testing/ledger-server.ts';
import { callBody, http, rpc } from './testing/server.ts';
import { client } from './testing/socket-client.ts';

const LIMITS = { largeBodyBytes: 1000, maxParsedBytes: 4000, maxInFlight: 4 };
const pad = (call, bytes = 2000) => JSON.stringify(call).padEnd(bytes);

async function passTurns() {
  for (let turn = 0; turn < 200; turn++) await nextTurn();
}

async function sendMessage(url, text, headers) {
  const { socket, messages } = await client(url, headers);
  socket.send(text);
  await until('the answer', () => messages.length === 1);
  return messages[0];
}

describe.each([
  ['HTTP', rpc],
  ['WebSocket', sendMessage],
])('over %s', (_name, send) => {
  it('runs only the large reads that fit, while small calls and /healthz pass', async () => {
    const gate = Promise.withResolvers();
    let begun = 0;
    const { url } = await startLedger(LIMITS, {
      net_peers() {
        begun++;
        return gate.promise;
      },
    });

    const answers = Promise.all(Array.from({ length: 8 }, () => send(url, pad(callBody('net_peers')))));
    await until('two have begun', () => begun >= 2);
    await passTurns();
    expect((await send(url, pad(read(), 1000))).result).toEqual({ height: 0 });
    expect((await http(`${url}/healthz`)).status).toBe(200);
    expect(begun).toBe(2);

    gate.resolve('done');
    expect((await answers).map(({ result }) => result)).toEqual(Array(8).fill('done'));
  });

  it('answers a large read while large writes wait for the disk', async () => {
    const { url, auth, ledger } = await startLedger(LIMITS);
    ledger.hold();
    const answers = Promise.all([1, 2, 3, 4, 5].map((number) => send(url, pad(write(number)), auth)));
    await until('two have begun', () => ledger.running >= 2);
    await passTurns();

    expect((await send(url, pad(read(), 4000), auth)).result).toEqual({ height: 0 });
    ledger.open();
    await answers;
    expect(ledger.booked.toSorted()).toEqual([1, 2, 3, 4, 5]);
    expect(ledger.mostRunning).toBe(2);
  });
});

it('reads no WebSocket ahead while all queues together are full, but serves each', async () => {
  const { url, auth, ledger } = await startLedger({ maxAllQueuedBytes: 1 });
  ledger.hold();
  const { socket, messages } = await client(url, auth);
  // Fewer than one queue may hold, and more than the buffers of a connection do.
  for (let number = 0; number < 16; number++) socket.send(pad(write(number), 1024 * 1024));
  await passTurns();
  expect(socket.bufferedAmount).toBeGreaterThan(0);

  const other = await client(url);
  for (const _ of [1, 2]) expect((await other.call('chain_getInfo')).result).toEqual({ height: 0 });

  ledger.open();
  await until('all are answered', () => messages.length === 16);
});
