import type { Connection } from '@libp2p/interface';
import { afterEach, describe, expect, it } from 'vitest';
import { concatBytes } from '../../util/bytes.ts';
import { until } from '../../util/testing/until.ts';
import { bytesOf, createTestCluster, type TestNode, type TestOptions } from '../testing/nodes.ts';
import { encodeLength } from '../transport/frames.ts';

const cluster = createTestCluster();
afterEach(() => cluster.stopAll());

const LIMITS = { timeoutMs: 60_000, maxResponseBytes: 100_000 };

async function connect(server: TestOptions, client: TestOptions = {}): Promise<[TestNode, TestNode]> {
  const b = await cluster.node(server);
  const a = await cluster.node({ ...client, seeds: [b.address()] });
  await until('linked', () => a.upPeers().length === 1 && b.upPeers().length === 1);

  // Until a peer has identified itself, requests to it do not use a channel.
  await until('identified', () => [a, b].every(({ network }) => Boolean(network.peers()[0]?.agent)));
  return [a, b];
}

const ask = (a: TestNode, b: TestNode, bytes: Uint8Array, options = LIMITS) =>
  a.network.request(b.network.peerId, 'echo', bytes, options);

const scoreOf = (node: TestNode, peerId: string) =>
  node.network.peers().find((peer) => peer.peerId === peerId)?.score ?? 0;

/** Writes raw bytes to the echo protocol and closes the writing side. */
async function writeRaw(connection: Connection, bytes: Uint8Array): Promise<void> {
  const stream = await connection.newStream('/wattmesh/test/echo/2');
  stream.send(bytes);
  await stream.close();
}

describe.each([
  ['over a channel', true, true],
  ['to a peer without channels', false, true],
  ['from a peer without channels', true, false],
])('a request %s', (_way, atServer, atClient) => {
  const pair = (server: TestOptions, client: TestOptions = {}) =>
    connect({ ...server, usesChannels: atServer }, { ...client, usesChannels: atClient });

  it('is refused while 16 others of its protocol are open', async () => {
    const held: (() => void)[] = [];
    const [a, b] = await pair({
      onRequest: async ({ bytes }) => {
        if (bytes.length > 0) await new Promise<void>((release) => held.push(release));
        return bytes;
      },
    });
    const texts = Array.from({ length: 16 }, (_, i) => bytesOf(`request ${i}`));
    const open = Promise.all(texts.map((bytes) => ask(a, b, bytes)));
    await until('all held', () => held.length === 16);

    await expect(ask(a, b, bytesOf(''))).rejects.toThrow(/refused|could not be queried/);

    for (const release of held.reverse()) release();
    expect(await open).toEqual(texts);
    expect(await ask(a, b, bytesOf(''))).toHaveLength(0);
  });

  it('returns the response, empty and at both limits', async () => {
    const [a, b] = await pair({
      onRequest: async ({ bytes }) => (bytes.length === 1_000 ? bytesOf('big', 100_000) : bytes),
    });
    expect(await ask(a, b, bytesOf(''))).toEqual(new Uint8Array(0));
    expect(await ask(a, b, bytesOf('hello'))).toEqual(bytesOf('hello'));
    expect(await ask(a, b, bytesOf('x', 1_000))).toEqual(bytesOf('big', 100_000));
    const many = Array.from({ length: 12 }, (_, i) => bytesOf(`request ${i}`));
    expect(await Promise.all(many.map((bytes) => ask(a, b, bytes)))).toEqual(many);
    expect(b.network.peers()[0]!.score).toBe(0);
  });

  it('is refused when it is over the limit, by the sender and by the receiver', async () => {
    const wide = { protocols: [{ name: 'echo', maxRequestBytes: 5_000, maxResponseBytes: 5_000 }] };
    const [a, b] = await pair({}, wide);
    await expect(ask(a, b, bytesOf('x', 5_001))).rejects.toMatchObject({ code: 'P2P_REQUEST_TOO_LARGE' });
    await expect(ask(a, b, bytesOf('x', 1_001))).rejects.toMatchObject({ code: 'P2P_REQUEST_REFUSED' });
    await until('scored', () => scoreOf(b, a.network.peerId) < -10);
    expect(await ask(a, b, bytesOf('x', 1_000))).toHaveLength(1_000);
  });

  it('fails when the response is over the limit, and penalises the peer', async () => {
    const [a, b] = await pair({ onRequest: async ({ bytes }) => new Uint8Array(bytes.length) });
    const options = { ...LIMITS, maxResponseBytes: 100 };
    expect(await ask(a, b, bytesOf('x', 100), options)).toHaveLength(100);
    await expect(ask(a, b, bytesOf('x', 101), options)).rejects.toMatchObject({
      code: 'P2P_RESPONSE_TOO_LARGE',
    });
    expect(scoreOf(a, b.network.peerId)).toBeLessThan(-10);
  });

  it('does not send a response over its own limit', async () => {
    const [a, b] = await pair({ onRequest: async () => new Uint8Array(100_001) });
    await expect(ask(a, b, bytesOf('x'))).rejects.toMatchObject({ code: 'P2P_REQUEST_REFUSED' });
    expect(b.logs.some(({ level, message }) => level === 'error' && message === 'request not answered')).toBe(
      true,
    );
  });

  it('times out when the peer never responds, and keeps the link', async () => {
    const [a, b] = await pair({
      onRequest: ({ bytes }) => (bytes.length === 0 ? new Promise(() => {}) : Promise.resolve(bytes)),
    });
    const silent = ask(a, b, bytesOf(''), { ...LIMITS, timeoutMs: 50 });
    await expect(silent).rejects.toMatchObject({ code: 'P2P_REQUEST_TIMEOUT' });
    expect(await ask(a, b, bytesOf('still here'))).toEqual(bytesOf('still here'));
  });

  it('is aborted by a host whose handler takes too long', async () => {
    const [a, b] = await pair({ onRequest: () => new Promise(() => {}), handlerTimeoutMs: 50 });
    await expect(ask(a, b, bytesOf('x'))).rejects.toMatchObject({ code: 'P2P_REQUEST_REFUSED' });
  });

  it('is refused when the handler returns null or fails', async () => {
    const [a, b] = await pair({
      onRequest: async ({ bytes }) => {
        if (bytes.length === 0) return null;
        throw new Error('broken');
      },
    });
    await expect(ask(a, b, bytesOf(''))).rejects.toMatchObject({ code: 'P2P_REQUEST_REFUSED' });
    await expect(ask(a, b, bytesOf('x'))).rejects.toMatchObject({ code: 'P2P_REQUEST_REFUSED' });
    expect(b.logs.filter(({ message }) => message === 'request not answered')).toHaveLength(1);
  });

  it('reports unknown protocols and peers', async () => {
    const [a, b] = await pair({ protocols: [] });
    await expect(ask(a, b, bytesOf('x'))).rejects.toMatchObject({ code: 'P2P_PROTOCOL_UNSUPPORTED' });
    const other = a.network.request(b.network.peerId, 'other', bytesOf('x'), LIMITS);
    await expect(other).rejects.toMatchObject({ code: 'P2P_UNKNOWN_PROTOCOL' });
    await b.network.stop();
    await until('missed', () => a.upPeers().length === 0);
    await expect(ask(a, b, bytesOf('x'))).rejects.toMatchObject({ code: 'P2P_NOT_CONNECTED' });
  });

  it('ends when the network stops', async () => {
    const [a, b] = await pair({ onRequest: () => new Promise(() => {}) });
    const open = expect(ask(a, b, bytesOf('x'))).rejects.toMatchObject({ code: 'P2P_NOT_RUNNING' });
    await a.network.stop();
    await open;
  });
});

describe('raw streams', () => {
  it('penalises a truncated frame and a length over the limit, and keeps serving', async () => {
    const [a, b] = await connect({});
    const { peer, connection } = await cluster.raw(b);
    await writeRaw(connection, concatBytes(encodeLength(100), bytesOf('only this')));
    await until('truncation scored', () => scoreOf(b, peer.peerId.toString()) <= -9);
    expect(scoreOf(b, peer.peerId.toString())).toBeGreaterThan(-11);
    await writeRaw(connection, concatBytes(encodeLength(2 ** 32 - 1), bytesOf('x', 70_000)));
    await until('length scored', () => scoreOf(b, peer.peerId.toString()) <= -28);
    expect(await ask(a, b, bytesOf('fine'))).toEqual(bytesOf('fine'));
    expect(scoreOf(b, a.network.peerId)).toBe(0);
  });

  it('bans a peer that keeps misbehaving', async () => {
    const [a, b] = await connect({});
    const { peer, connection } = await cluster.raw(b);
    const peerId = peer.peerId.toString();
    for (let i = 0; i < 6 && connection.status === 'open'; i++) {
      const before = scoreOf(b, peerId);
      await writeRaw(connection, new Uint8Array(6).fill(255)).catch(() => undefined);
      await until('noticed', () => scoreOf(b, peerId) !== before || b.network.bans().length > 0);
    }
    expect(b.network.bans()).toMatchObject([{ peerId, reason: 'oversized request (echo)' }]);
    await until('cut off', () => connection.status !== 'open');
    expect(b.upPeers()).toEqual([a.network.peerId]);
  });

  it('reports a truncated response as an error', async () => {
    const b = await cluster.node();
    const { peer } = await cluster.raw(b);
    await peer.handle('/wattmesh/test/echo/2', async (stream) => {
      stream.send(concatBytes(encodeLength(100), bytesOf('half')));
      await stream.close();
    });
    await until('up', () => b.upPeers().includes(peer.peerId.toString()));
    const asked = b.network.request(peer.peerId.toString(), 'echo', bytesOf('x'), LIMITS);
    await expect(asked).rejects.toMatchObject({ code: 'P2P_RESPONSE_TRUNCATED' });
  });

  it('penalises a malformed address list', async () => {
    const b = await cluster.node();
    const { peer } = await cluster.raw(b);
    const peerId = peer.peerId.toString();
    await peer.unhandle('/wattmesh/test/peers/2');
    await peer.handle('/wattmesh/test/peers/2', async (stream) => {
      stream.send(concatBytes(encodeLength(3), bytesOf('abc')));
      await stream.close();
    });
    await until('scored', () => scoreOf(b, peerId) <= -19 || b.network.bans().length > 0);
  });
});
