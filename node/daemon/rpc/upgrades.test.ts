/** Offers to upgrade, and HEAD, on both HTTP listeners. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startHomeServer } from './home/server.ts';
import { read, startLedger, write } from './testing/ledger-server.ts';
import {
  connectRaw,
  formatPost,
  formatRequest,
  HTTP2_OFFER,
  parseResponses,
  WEBSOCKET_OFFER,
} from './testing/raw-client.ts';
import { http, startTestServer, temporaryFolder } from './testing/server.ts';

const OFFERS = [HTTP2_OFFER, { connection: 'upgrade', upgrade: 'TLS/1.2' }, WEBSOCKET_OFFER];

async function exchange(port, ...requests) {
  const { socket, received, ended } = await connectRaw(port);
  socket.end(requests.join(''));
  await ended;
  return parseResponses(received());
}

const listStatuses = async (...given) => (await exchange(...given)).map(({ status }) => status);

async function createPagesDir() {
  const dir = await temporaryFolder();
  for (const name of ['index.html', 'home.html']) writeFileSync(join(dir, name), name);
  return dir;
}

async function startHome() {
  const dir = await createPagesDir();
  const { url, stop } = await startHomeServer({
    ...{ host: '127.0.0.1', port: 0, allowedHosts: [], passwordPath: join(dir, 'password'), pagesDir: dir },
    ...{ document: async () => ({}), nowMs: () => 0, log() {} },
  });
  onTestFinished(stop);
  return { url, port: Number(new URL(url).port) };
}

describe.each(OFFERS)('an offer of $upgrade', (offer) => {
  it('is ignored by JSON-RPC, also in a pipeline', async () => {
    const { port, auth } = await startLedger();
    const requests = [
      formatPost(write(7), { ...auth, ...offer }),
      formatRequest('GET /healthz', offer),
      formatPost(read(), offer),
    ];
    expect((await exchange(port, ...requests)).map(({ body }) => JSON.parse(body))).toMatchObject([
      { id: 7, result: {} },
      { live: true },
      { result: { height: 1 } },
    ]);
  });

  it('does not keep a connection open whose last body is cut short', async () => {
    const { port } = await startLedger();
    const request = formatPost(read(), offer);

    expect(await listStatuses(port, request.slice(0, -5))).toEqual([400]);
    expect(await listStatuses(port, request, request.slice(0, -5))).toEqual([200, 400]);
  });

  it('is ignored by "My home"', async () => {
    const { port } = await startHome();
    expect(
      await exchange(port, formatRequest('GET /', offer), formatRequest('GET /home.json', offer)),
    ).toEqual([
      { status: 200, body: 'home.html' },
      { status: 401, body: '{"refused":"login"}' },
    ]);
  });

  it('passes no check of host, origin or token', async () => {
    const node = await startLedger();
    const home = await startHome();
    for (const foreign of [{ host: 'evil.example' }, { origin: 'http://evil.example' }]) {
      for (const { port } of [node, home]) {
        for (const line of ['GET /', 'HEAD /', 'GET /home.json'])
          expect(await listStatuses(port, formatRequest(line, { ...offer, ...foreign }))).toEqual([403]);
      }
    }

    const wrong = { ...offer, authorization: 'Bearer 00' };
    expect(await listStatuses(node.port, formatPost(write(1), wrong))).toEqual([401]);
    expect((await exchange(node.port, formatPost(write(1), offer)))[0].body).toContain('RPC_UNAUTHORISED');
    expect(node.ledger.booked).toEqual([]);
  });
});

it('opens a WebSocket only on a connection that owes no response', async () => {
  const { port } = await startLedger();
  const upgrade = formatRequest('GET /?from=test', WEBSOCKET_OFFER);

  expect(await listStatuses(port, upgrade)).toEqual([101]);
  expect(await listStatuses(port, formatPost(read()), upgrade)).toEqual([200, 426]);
  expect(await listStatuses(port, formatRequest('GET /', { expect: 'more' }), upgrade)).toEqual([417, 426]);
});

it.each([
  ['/%zz/..', 400],
  ['http://127.0.0.1:99999/', 400],
  ['/x/..', 404],
  ['/?%zz', 101],
  ['http://127.0.0.1/', 101],
])('frees the connection of a WebSocket offered at %s', async (target, status) => {
  const { port, url } = await startLedger({ maxConnections: 1 });
  expect(await listStatuses(port, formatRequest(`GET ${target}`, WEBSOCKET_OFFER))).toEqual([status]);
  await expect.poll(async () => (await http(`${url}/healthz`)).status).toBe(200);
});

it('refuses CONNECT, after answering what came before', async () => {
  const { port } = await startLedger();
  expect(await listStatuses(port, formatPost(read()), formatRequest('CONNECT localhost:1'))).toEqual([
    200, 400,
  ]);
});

it('answers HEAD as GET, without the body', async () => {
  const node = await startTestServer({
    pagesDir: await createPagesDir(),
    evccRates: () => [],
    hasPrivateRates: true,
    home: { hasMember: () => false, document: async () => ({}) },
  });
  const home = await startHome();
  const paths = [
    '/',
    '/home',
    '/home.json',
    '/healthz',
    '/readyz',
    '/metrics',
    '/evcc/grid',
    '/assets/none.js',
  ];

  for (const url of [node, home].flatMap((server) => paths.map((path) => server.url + path))) {
    const { status, headers } = await http(url);
    const expected = { status, headers: { ...headers, date: expect.any(String) }, text: '' };
    expect(await http(url, { method: 'HEAD' }), url).toEqual(expected);
  }
});
