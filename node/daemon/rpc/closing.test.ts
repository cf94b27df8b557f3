/** What has arrived is carried out, however its client ends the connection. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { until } from '../../platform/util/testing/until.ts';
import { read, startLedger, write } from './testing/ledger-server.ts';
import {
  CLOSE_FRAME,
  connectRaw,
  connectRawWebSocket,
  encodeFrame,
  formatPost,
  formatRequest,
  HTTP2_OFFER,
  parseResponses,
} from './testing/raw-client.ts';
import { callBody, http, rpc } from './testing/server.ts';

const range = (length) => Array.from({ length }, (_, i) => i);
const notify = (call) => ({ ...call, id: undefined });

async function passTurns(count = 20) {
  for (let turn = 0; turn < count; turn++) await nextTurn();
}

describe('calls, batches and pipelines, cut into pieces', () => {
  const call = fc
    .tuple(
      fc.constantFrom(write, write, read, (id) => callBody('no_method', [], id)),
      fc.nat(99),
      fc.boolean(),
    )
    .map(([make, number, hasId]) => (hasId ? make(number) : notify(make(number))));
  const bodies = fc.array(fc.oneof(call, fc.array(call, { minLength: 1, maxLength: 6 })), {
    minLength: 1,
    maxLength: 6,
  });
  const cuts = fc.array(fc.nat(), { maxLength: 6 });

  /** Sends all but the last piece, which it returns. */
  async function sendPieces(socket, bytes, places) {
    let from = 0;
    for (const to of places.map((place) => place % bytes.length).sort((a, b) => a - b)) {
      socket.write(bytes.subarray(from, to));
      from = to;
      await passTurns(2);
    }
    return bytes.subarray(from);
  }

  async function callOneByOne({ url, auth, ledger }, sent) {
    ledger.booked = [];
    const answers = [];
    for (const body of sent) {
      const own = [];
      for (const each of [body].flat()) own.push(await rpc(url, each, auth));

      const given = own.filter((answer) => answer !== null);
      answers.push(given.length === 0 ? null : Array.isArray(body) ? given : given[0]);
    }

    const { booked } = ledger;
    ledger.booked = [];
    return { answers, booked };
  }

  it.each(['half-close', 'connection: close'])('are answered over HTTP after a %s', async (ending) => {
    const node = await startLedger();
    const property = fc.property(bodies, cuts, fc.boolean(), async (sent, places, offers) => {
      const expected = await callOneByOne(node, sent);

      const headers = { ...node.auth, ...(offers && HTTP2_OFFER) };
      const last = ending === 'half-close' ? headers : { ...node.auth, connection: 'close' };
      const text = sent.map((body, i) => formatPost(body, i === sent.length - 1 ? last : headers)).join('');
      const { socket, received, ended } = await connectRaw(node.port);
      socket[ending === 'half-close' ? 'end' : 'write'](await sendPieces(socket, Buffer.from(text), places));
      await ended;

      const answers = parseResponses(received()).map(({ body }) => JSON.parse(body || 'null'));
      expect({ answers, booked: node.ledger.booked }).toEqual(expected);
    });
    await fc.assert(property, { numRuns: 15 });
  });

  it.each([
    ['HTTP and a full close', null, 'destroy'],
    ['a WebSocket and its close frame', [CLOSE_FRAME], 'end'],
    ['a WebSocket, its close frame and a full close', [CLOSE_FRAME], 'destroy'],
    ['a WebSocket and a half-close', [], 'end'],
    ['a WebSocket and a full close', [], 'destroy'],
  ])('take effect with %s', async (_name, lastFrames, end) => {
    const node = await startLedger();
    const property = fc.property(bodies, cuts, async (given, places) => {
      // An answer that the client leaves unread would turn its close into a reset, so the first call waits.
      const sent = [write(100), ...given, write(101)];
      const expected = await callOneByOne(node, sent);
      node.ledger.hold();

      const { socket, ended } = await (lastFrames ? connectRawWebSocket : connectRaw)(node.port, node.auth);
      const bytes = lastFrames
        ? Buffer.concat([...sent.map(encodeFrame), ...lastFrames])
        : Buffer.from(sent.map((body) => formatPost(body, node.auth)).join(''));
      socket.write(await sendPieces(socket, bytes, places));
      socket[end]();
      await ended;
      node.ledger.open();

      await until('the last write is booked', () => node.ledger.booked.includes(101));
      expect(node.ledger.booked).toEqual(expected.booked);
    });
    await fc.assert(property, { numRuns: 8 });
  });
});

describe.each([
  { name: 'HTTP', open: connectRaw, encode: formatPost },
  { name: 'a WebSocket', open: connectRawWebSocket, encode: encodeFrame },
])('over $name', ({ open, encode }) => {
  async function sendHeld(bodies) {
    const node = await startLedger();
    node.ledger.hold();
    const { socket } = await open(node.port, node.auth);
    for (const body of bodies) socket.write(encode(body, node.auth));
    await until('the first write has begun', () => node.ledger.running === 1);
    await passTurns();
    return { ...node, socket };
  }

  it('a reset leaves only the writes of the batch that has begun', async () => {
    const { socket, ledger, server } = await sendHeld([[write(1), read(), write(2)], write(3)]);
    socket.resetAndDestroy();
    await passTurns();
    ledger.open();

    await server.stop();
    expect(ledger).toMatchObject({ booked: [1, 2], reads: 0 });
  });

  it('a client that has left gets its writes, one after another, and few of its reads', async () => {
    const bodies = range(300).flatMap((i) => [write(i), [read(), read()]]);
    const { socket, ledger } = await sendHeld(bodies);
    socket.destroy();
    await passTurns();
    ledger.open();

    await expect.poll(() => ledger.booked).toEqual(range(300));
    expect(ledger.mostRunning).toBe(1);
    // Only a write to the socket shows that an HTTP client is gone.
    expect(ledger.reads).toBeLessThanOrEqual(4);
  });

  it('a node that stops first finishes the work of a client that has left', async () => {
    const { socket, ledger, server } = await sendHeld(range(10).map(write));
    socket.destroy();
    await passTurns();

    const stopped = server.stop();
    ledger.open();
    await stopped;
    expect(ledger.booked).toEqual(range(10));
  });

  it('no call begins once the node has stopped', async () => {
    const { ledger, server } = await sendHeld([[write(1), write(2)], write(3)]);
    await server.stop();
    ledger.open();
    await passTurns();
    expect(ledger.booked).toEqual([1]);
  });
});

it.each([
  ['half a request', 'POST / HTTP/1.1\r\nhost: 127.'],
  ['half a body', formatPost(write(3)).slice(0, -5)],
  ['other text', 'quit\r\n\r\n'],
])('answers the requests before %s', async (_name, tail) => {
  const { port, auth, ledger } = await startLedger();
  const { socket, received, ended } = await connectRaw(port);
  socket.end(formatPost(write(1), auth) + formatPost(write(2), auth) + tail);
  await ended;

  expect(parseResponses(received()).slice(0, 2)).toMatchObject([{ status: 200 }, { status: 200 }]);
  expect(ledger.booked).toEqual([1, 2]);
});

it('executes nothing behind a refusal, which closes the connection', async () => {
  const { port, auth, ledger, server } = await startLedger();
  const { socket, received, ended } = await connectRaw(port);
  socket.end(formatPost(write(1), auth) + formatRequest('GET /nothing') + formatPost(write(2), auth));
  await ended;

  await server.stop();
  expect(parseResponses(received()).map(({ status }) => status)).toEqual([200, 404]);
  expect(ledger.booked).toEqual([1]);
});

describe('400 clients that open, send a batch and close', () => {
  it('keep their places as WebSocket clients until their work has ended', async () => {
    const { port, auth, ledger, server } = await startLedger();
    ledger.hold();

    const statuses = [];
    for (const round of range(400)) {
      const { socket, received, ended } = await connectRawWebSocket(port, auth);
      statuses.push(parseResponses(received())[0].status);
      socket.end(Buffer.concat([encodeFrame([write(round), read(), write(round)]), CLOSE_FRAME]));
      await ended;
    }
    expect(statuses).toEqual(range(400).map((round) => (round < 64 ? 101 : 503)));

    ledger.open();
    await expect.poll(() => server.stats().clients).toBe(0);
    expect(ledger).toMatchObject({ mostRunning: 64, reads: 0, booked: { length: 128 } });
    expect((await connectRawWebSocket(port)).received()).toMatch(/^HTTP\/1.1 101 /);
  });

  it.each([
    // Of 256 connections, 128 run and the others wait.
    ['destroy', 256],
    // Those that had not begun are dropped.
    ['resetAndDestroy', 128],
  ])('keep their places over HTTP after %s', async (end, batches) => {
    const { port, url, auth, ledger } = await startLedger();
    ledger.hold();

    for (const round of range(400)) {
      const { socket } = await connectRaw(port);
      socket.write(formatPost([write(round), write(round)], auth));
      await passTurns(3);
      if (!socket.destroyed) socket[end]();
    }
    await expect(http(`${url}/healthz`)).rejects.toThrow(/ECONNRESET|socket hang up/);

    ledger.open();
    await expect.poll(() => ledger.booked.length).toBe(2 * batches);
    await expect.poll(async () => (await rpc(url, read())).result.height).toBe(2 * batches);
    expect(ledger.mostRunning).toBe(128);
  });
});
