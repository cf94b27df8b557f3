import { createServer, type Server } from 'node:net';
import type { Libp2p } from '@libp2p/interface';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { until } from '../../util/testing/until.ts';
import { bytesOf, createTestCluster } from '../testing/nodes.ts';
import { fetchGenesis } from './fetch-genesis.ts';
import { GENESIS_PROTOCOL_ID, MAX_GENESIS_BYTES } from './genesis-protocol.ts';

const cluster = createTestCluster();
const servers: Server[] = [];
afterEach(async () => {
  for (const server of servers.splice(0)) server.close();
  vi.restoreAllMocks();
  await cluster.stopAll();
});

/** Asks a peer that never answers. The request's deadline passes as soon as the peer has been asked. */
async function fetchUnanswered(peer: Libp2p, onAsked = () => {}) {
  const timeoutMs = 100_001;
  const timers = vi.spyOn(globalThis, 'setTimeout');
  await peer.handle(GENESIS_PROTOCOL_ID, () => {
    onAsked();
    const [expire] = timers.mock.calls.findLast(([, ms]) => ms === timeoutMs)!;
    expire();
  });
  return fetchGenesis(peer.getMultiaddrs()[0]!.toString(), { timeoutMs });
}

describe("fetching a peer's genesis", () => {
  it('serves a client without a chain, which does not become a peer', async () => {
    const node = await cluster.node({ genesis: bytesOf('genesis', 100_000), agent: 'wattmesh/9 here' });
    const fetched = await fetchGenesis(node.address());
    expect(fetched.bytes).toEqual(bytesOf('genesis', 100_000));
    expect([fetched.address, fetched.agent]).toEqual([node.address(), 'wattmesh/9 here']);
    expect([fetched.supportsChain('test'), fetched.supportsChain('other')]).toEqual([true, false]);
    expect([node.ups, node.logs.filter(({ level }) => level === 'warn')]).toEqual([[], []]);
  });

  it('returns the peer id if the address has none', async () => {
    const node = await cluster.node({ genesis: bytesOf('genesis') });
    const { address } = await fetchGenesis(node.address().replace(/\/p2p\/.*$/, ''));
    expect(address).toBe(node.address());
  });

  it('refuses a peer whose id differs from the address', async () => {
    const node = await cluster.node({ genesis: bytesOf('genesis') });
    const other = await cluster.node();
    const address = node.address().replace(/[^/]+$/, other.network.peerId);
    await expect(fetchGenesis(address)).rejects.toMatchObject({ code: 'JOIN_NOT_WATTMESH' });
  });

  it('accepts at most two million bytes', async () => {
    const node = await cluster.node({ genesis: new Uint8Array(MAX_GENESIS_BYTES) });
    expect((await fetchGenesis(node.address())).bytes).toHaveLength(2_000_000);
    await expect(cluster.node({ genesis: new Uint8Array(MAX_GENESIS_BYTES + 1) })).rejects.toMatchObject({
      code: 'P2P_BAD_OPTIONS',
    });
  });

  it('fails if the peer offers none or exceeds the size limit', async () => {
    const other = await cluster.node();
    await expect(fetchGenesis(other.address())).rejects.toMatchObject({ code: 'JOIN_VERSION' });
    // A peer on the same chain without our limits.
    const { peer } = await cluster.raw(other);
    await peer.handle(GENESIS_PROTOCOL_ID, async (stream) => {
      stream.send(new Uint8Array([0xff, 0xff, 0xff, 0xff]));
    });
    await expect(fetchGenesis(peer.getMultiaddrs()[0]!.toString())).rejects.toMatchObject({
      code: 'JOIN_NO_ANSWER',
      message: expect.stringContaining('exceeded the response size limit'),
    });
  });

  it('fails for an invalid address, a closed port or a non-Wattmesh server', async () => {
    const stranger = createServer((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'));
    servers.push(stranger);
    await new Promise<void>((resolve) => stranger.listen(0, '127.0.0.1', resolve));
    const { port } = stranger.address() as { port: number };
    const failures = [
      ['nonsense', 'JOIN_ADDRESS'],
      ['/ip4/127.0.0.1/tcp/9', 'JOIN_UNREACHABLE'],
      [`/ip4/127.0.0.1/tcp/${port}`, 'JOIN_NOT_WATTMESH'],
    ] as const;
    for (const [address, code] of failures) {
      await expect(fetchGenesis(address)).rejects.toMatchObject({ code });
    }
  });

  it('fails for another libp2p program', async () => {
    const node = await cluster.node();
    const { peer } = await cluster.raw(node, 'elsewhere');
    await peer.unhandle('/wattmesh/elsewhere/peers/2');
    await expect(fetchGenesis(peer.getMultiaddrs()[0]!.toString())).rejects.toMatchObject({
      code: 'JOIN_NOT_WATTMESH',
    });
  });

  it('treats an unidentified peer as foreign only if it lacks the protocol', async () => {
    const { peer } = await cluster.raw(await cluster.node());
    const address = peer.getMultiaddrs()[0]!.toString();
    await peer.unhandle('/ipfs/id/1.0.0');
    await expect(fetchGenesis(address)).rejects.toMatchObject({ code: 'JOIN_NOT_WATTMESH' });
    await expect(fetchUnanswered(peer)).rejects.toMatchObject({
      code: 'JOIN_NO_ANSWER',
      message: expect.stringContaining('timed out'),
    });
  });

  it('fails if the peer never responds', async () => {
    const node = await cluster.node();
    const { peer } = await cluster.raw(node);
    const onAsked = vi.fn();
    await expect(fetchUnanswered(peer, onAsked)).rejects.toMatchObject({
      code: 'JOIN_NO_ANSWER',
      message: expect.stringContaining('timed out'),
    });
    expect(onAsked).toHaveBeenCalledOnce();
    await until('the chain goes on', () => node.upPeers().length === 1);
  });
});
