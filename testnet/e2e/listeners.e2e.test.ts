/** Every listener outlasts a client that leaves at any stage of its protocol, and keeps no connection of it. */
import { once } from 'node:events';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { generate } from 'mqtt-packet';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { serveHomes } from '../../node/cli/commands/meters/serve-homes.ts';
import {
  CLOSE_FRAME,
  connectRaw,
  encodeFrame,
  formatPost,
  formatRequest,
  HTTP2_OFFER,
  WEBSOCKET_OFFER,
} from '../../node/daemon/rpc/testing/raw-client.ts';
import { callBody } from '../../node/daemon/rpc/testing/server.ts';
import { createNames } from '../../node/platform/p2p/names.ts';
import { createTestCluster } from '../../node/platform/p2p/testing/nodes.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { METER_ID, type OpenNode, startOpenNode } from '../testing/open-node.ts';

/** A close, a close of the sending side alone, and a reset. */
const ENDINGS = ['destroy', 'end', 'resetAndDestroy'];
/** Lets the listener reach the next stage. Any shorter or longer time only tries another moment. */
const STAGE_MS = 10;

const batch = Array.from({ length: 50 }, (_, id) => callBody('node_health', undefined, id));
const HTTP_TALKS = [
  [formatRequest('GET /'), formatPost(batch), formatRequest('HEAD /home.json')],
  [formatPost(batch).repeat(3) + formatRequest('GET /home.json')],
  [formatRequest('GET /', HTTP2_OFFER), formatPost(batch, HTTP2_OFFER)],
  [formatRequest('GET /', WEBSOCKET_OFFER), encodeFrame(batch), CLOSE_FRAME],
  [formatRequest('GET /', WEBSOCKET_OFFER), encodeFrame(callBody('sub_subscribe', ['newBlock', 0]))],
  [formatRequest('GET /', { ...WEBSOCKET_OFFER, host: 'evil.example' })],
  [formatRequest('GET /', { ...WEBSOCKET_OFFER, 'sec-websocket-key': 'short' })],
  [formatRequest('GET /', { ...WEBSOCKET_OFFER, 'content-length': '4' }), 'body'],
  [formatRequest('GET /home.json', WEBSOCKET_OFFER)],
  [formatRequest('GET /%zz/..', WEBSOCKET_OFFER)],
  [formatPost(batch) + formatRequest('GET /', WEBSOCKET_OFFER)],
  [
    formatRequest('POST /login', {
      'content-type': 'application/json',
      'content-length': '16',
      expect: '100-continue',
    }),
    '{"password":"a"}',
  ],
  [formatRequest('GET /homes?fromStep=0&steps=1')],
  [formatRequest('CONNECT localhost:1')],
  ['PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'],
];

function listMqttTalks(password) {
  const topic = `energy/meters/${METER_ID}`;
  const will = { topic: `${topic}/status`, payload: 'gone' };
  const login = (more) =>
    generate({ cmd: 'connect', clientId: 'meter', username: METER_ID, password, will, ...more });
  const payload = JSON.stringify({ meterId: METER_ID, sequence: 1, importWh: 7000 });
  const publish = (qos) => generate({ cmd: 'publish', topic, payload, qos, messageId: qos });

  const whole = [
    login(),
    generate({ cmd: 'subscribe', messageId: 9, subscriptions: [{ topic: '#', qos: 1 }] }),
    publish(1),
    publish(2),
    generate({ cmd: 'pubrel', messageId: 2 }),
    generate({ cmd: 'pingreq' }),
    generate({ cmd: 'disconnect' }),
  ];
  return [
    whole,
    [Buffer.concat(whole)],
    [login({ password: 'wrong' }), publish(1)],
    [login({ protocolVersion: 5 })],
  ];
}

/** Leaves before, within and after each message, at once and after a pause, in each way. */
async function leaveAtEachStage(port, talks) {
  for (const talk of talks) {
    const pieces = talk
      .map((message) => Buffer.from(message))
      .flatMap((bytes) => [bytes.subarray(0, bytes.length >> 1), bytes.subarray(bytes.length >> 1)]);

    for (let count = 0; count <= pieces.length; count++) {
      for (const [ending, pauses] of ENDINGS.flatMap((each) => [true, false].map((pause) => [each, pause]))) {
        const { socket, ended } = await connectRaw(port);
        for (const [i, piece] of pieces.slice(0, count).entries()) {
          socket.write(piece);
          if (pauses || i < count - 1) await delay(STAGE_MS);
        }

        // A socket that is already ending cannot be reset.
        if (socket.writable) socket[ending]();
        await ended;
      }
    }
  }
}

describe.skipIf(process.platform !== 'linux')('a node (skipped without /proc)', () => {
  let node: OpenNode;
  let ports: { rpc: number; home: number; broker: number; peer: number };

  /** The inodes of the sockets that the node holds. */
  function listSockets() {
    const dir = `/proc/${node.child.pid}`;
    return readdirSync(`${dir}/fd`).flatMap((fd) => {
      try {
        return /^socket:\[(\d+)/.exec(readlinkSync(`${dir}/fd/${fd}`))?.[1] ?? [];
      } catch (error) {
        if (error.code === 'ENOENT') return [];
        throw error;
      }
    });
  }

  let idleSockets: string[];
  beforeAll(async () => {
    node = await startOpenNode();
    const [rpc, peer] = [new URL(node.url).port, node.address.split('/')[4]].map(Number);
    ports = { rpc, peer, home: node.homePort, broker: node.brokerPort };
    idleSockets = listSockets();
  });

  afterEach(async () => {
    expect(node.child.exitCode).toBeNull();
    await expect.poll(() => listSockets().filter((socket) => !idleSockets.includes(socket))).toEqual([]);
    expect(readFileSync(join(node.dir, 'node.log'), 'utf8')).not.toMatch(/"bug":true|"level":60/);
  });

  afterAll(async () => {
    const exit = await node?.stop();
    if (node) await removeNetworkFolder(node.dir);
    expect(exit).toMatchObject({ code: 0, err: expect.not.stringContaining('connection closed:') });
  });

  it.each(['rpc', 'home'])('serves on its port "%s" afterwards', async (name) => {
    await leaveAtEachStage(ports[name], HTTP_TALKS);

    const { socket, received, ended } = await connectRaw(ports[name]);
    socket.end(formatRequest('GET /'));
    await ended;
    expect(received()).toMatch(/^HTTP\/1.1 200 /);
  });

  it('takes a login at its broker afterwards', async () => {
    const talks = listMqttTalks(node.password);
    await leaveAtEachStage(ports.broker, talks);

    const { socket, received } = await connectRaw(ports.broker);
    socket.write(talks[0][0]);
    await expect.poll(received).toBe('\x20\x02\x00\x00');
    socket.destroy();
  });

  it('takes a peer afterwards', async () => {
    // The talk is encrypted, so a real peer holds it, over a line that ends after so many of its packets.
    let plan = { packets: Number.POSITIVE_INFINITY, ending: 'destroy' };
    let packets = 0;
    const line = createServer({ noDelay: true }, (near) => {
      const far = connect({ port: ports.peer, host: '127.0.0.1', noDelay: true });
      for (const socket of [near, far]) socket.on('error', () => {});
      far.on('data', (data) => near.write(data)).on('close', () => near.destroy());

      const leave = () => far.writable && far[plan.ending]();
      packets = 0;
      near.on('close', leave).on('data', (data) => {
        if (far.writable) far.write(data, () => ++packets === plan.packets && leave());
      });
    });
    await once(line.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void line.close());

    const address = () => `/ip4/127.0.0.1/tcp/${line.address().port}/p2p/${node.peerId}`;
    const chain = (await node.call('node_info')).genesisHash.slice(0, 16);
    async function talk() {
      const cluster = createTestCluster();
      try {
        const { connection } = await cluster.raw({ address }, chain);

        for (const id of ['/meshsub/1.2.0', createNames(chain).id('peers'), '/ipfs/ping/1.0.0'])
          (await connection.newStream(id)).send(new Uint8Array(id.includes('ping') ? 32 : 1));
        return 'whole';
      } catch (error) {
        return error.message;
      } finally {
        await cluster.stopAll();
      }
    }

    expect(await talk()).toBe('whole');

    // Only packets that await an answer are sure to arrive apart: the choice of Noise, its start, and each stream.
    const most = packets;
    expect(most).toBeGreaterThanOrEqual(5);

    for (let count = 1; count <= most; count++) {
      for (const ending of ENDINGS) {
        plan = { packets: count, ending };
        await talk();
      }
    }
    await leaveAtEachStage(ports.peer, [
      ['\x13/multistream/1.0.0\n', '\x07/noise\n', `\x00\x20${'k'.repeat(32)}`],
    ]);

    plan = { packets: Number.POSITIVE_INFINITY, ending: 'destroy' };
    expect(await talk()).toBe('whole');
  });
});

it("the server of a testnet's simulated homes serves afterwards", async () => {
  const server = await serveHomes('127.0.0.1:0', { testnet: 'none', state: 'none' });
  onTestFinished(() => void server.close());
  const { port } = server.address();

  await leaveAtEachStage(port, HTTP_TALKS);
  await expect.poll(() => new Promise((done) => server.getConnections((_, count) => done(count)))).toBe(0);
  expect((await fetch(`http://127.0.0.1:${port}/homes?fromStep=0&steps=1`, { method: 'HEAD' })).status).toBe(
    200,
  );
});
