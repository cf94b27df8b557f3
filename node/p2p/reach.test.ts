import type { Connection } from '@libp2p/interface';
import { afterEach, describe, expect, it } from 'vitest';
import type { Gate } from './gate.ts';
import { generateIdentity } from './identity.ts';
import type { Links } from './links.ts';
import type { Node } from './node.ts';
import { reach } from './reach.ts';
import { bytesOf, createTestCluster, until } from './testing/nodes.ts';

const { peerId: PEER } = await generateIdentity();
const { peerId: STRANGER } = await generateIdentity();
const AT = `/ip4/192.0.2.7/tcp/4001/p2p/${PEER}`;
const HERE = `/ip4/127.0.0.1/tcp/4001/p2p/${PEER}`;
const CONNECTION = { id: 'connection' } as Connection;

interface World {
  isConnected?: boolean;
  isDenied?: boolean;
  /** Whether a dialled peer turns out to speak our chain. */
  speaks?: boolean;
  fails?: boolean;
  onLoopback?: boolean;
}

/** `reach` among links that are told; the addresses that were dialled. */
function world(given: World = {}) {
  const { isConnected = false, isDenied = false, speaks = true, fails = false, onLoopback = false } = given;
  const dialled: string[][] = [];
  let isUp = isConnected;
  const stopping = new AbortController();
  const parts = {
    node: {
      async dial(targets: { toString(): string }[]) {
        dialled.push(targets.map(String));
        if (fails) throw new Error('refused');
        isUp = speaks;
      },
    } as unknown as Node,
    links: {
      admit: () => isConnected,
      isUp: () => isUp,
      connection: () => (isUp ? CONNECTION : null),
      upPeers: () => ['12D3KooWNeighbour'],
      isLoopback: () => onLoopback,
    } as unknown as Links,
    gate: { denies: () => isDenied } as unknown as Gate,
    relays: null,
    stopping: stopping.signal,
  };
  return {
    dialled,
    stop: () => stopping.abort(),
    reach: (addresses: string[], timeoutMs = 60_000) => reach(parts, PEER, { addresses, timeoutMs }),
  };
}

describe('reaching a peer', () => {
  it('takes the connection that is there, without dialling', async () => {
    const { reach, dialled } = world({ isConnected: true });
    expect(await reach([AT])).toBe(CONNECTION);
    expect(await reach([])).toBe(CONNECTION);
    expect(dialled).toEqual([]);
  });

  it('dials what the peer has named, and waits until it speaks our chain', async () => {
    const { reach, dialled } = world();
    expect(await reach([AT])).toBe(CONNECTION);
    expect(dialled).toEqual([[AT]]);
  });

  it.each<[string, string[], World?]>([
    ['nothing was named', []],
    ['the peer is denied', [AT], { isDenied: true }],
    ['the address ends in another peer', [AT.replace(PEER, STRANGER)]],
    [
      'the address leads over another peer',
      [`/ip4/192.0.2.7/tcp/4001/p2p/${STRANGER}/p2p-circuit/p2p/${PEER}`],
    ],
    ['a name would have to be looked up', [`/dns4/example.org/tcp/4001/p2p/${PEER}`]],
    ['the address is of this machine, and no neighbour is', [HERE]],
    ['the address is none', ['home', `/p2p/${PEER}`, '']],
  ])('dials nobody when %s', async (_why, addresses, given) => {
    const { reach, dialled } = world(given);
    expect(await reach(addresses)).toBeNull();
    expect(dialled).toEqual([]);
  });

  it('dials this machine from among nodes of this machine', async () => {
    const { reach, dialled } = world({ onLoopback: true });
    expect(await reach([HERE])).toBe(CONNECTION);
    expect(dialled).toEqual([[HERE]]);
  });

  it('passes over an address that is none', async () => {
    const { reach, dialled } = world();
    expect(await reach(['home', AT])).toBe(CONNECTION);
    expect(dialled).toEqual([[AT]]);
  });

  it('gives up when nobody answers, the peer speaks something else, or the network stops', async () => {
    expect(await world({ fails: true }).reach([AT])).toBeNull();
    expect(await world({ speaks: false }).reach([AT], 50)).toBeNull();
    const { reach, stop } = world({ speaks: false });
    const waiting = reach([AT]);
    stop();
    expect(await waiting).toBeNull();
  });
});

describe('a request with addresses', () => {
  const cluster = createTestCluster();
  afterEach(() => cluster.stopAll());
  const LIMITS = { timeoutMs: 60_000, maxResponseBytes: 1000 };
  const ask = (from: Awaited<ReturnType<typeof cluster.node>>, to: typeof from, addresses: string[]) =>
    from.network.request(to.network.peerId, 'echo', bytesOf('hello'), { ...LIMITS, addresses });

  it('is answered by a node that was no peer, and not by one that only has its address', async () => {
    const neighbour = await cluster.node();
    const far = await cluster.node({ targetPeers: 1 });
    const near = await cluster.node({ seeds: [neighbour.address()], targetPeers: 1 });
    await until('the neighbour', () => near.upPeers().length === 1);
    await expect(ask(near, far, [])).rejects.toMatchObject({ code: 'P2P_NOT_CONNECTED' });
    const impostor = far.address().replace(far.network.peerId, STRANGER);
    const asked = near.network.request(STRANGER, 'echo', bytesOf('hello'), {
      ...LIMITS,
      addresses: [impostor],
    });
    await expect(asked).rejects.toMatchObject({ code: 'P2P_NOT_CONNECTED' });
    expect(await ask(near, far, [far.address()])).toEqual(bytesOf('hello'));
    expect(near.upPeers()).toContain(far.network.peerId);
    // From now on the connection is there.
    expect(await ask(near, far, [])).toEqual(bytesOf('hello'));
  });

  it('finds no peer of another chain', async () => {
    const neighbour = await cluster.node();
    const foreign = await cluster.node({ chain: 'other' });
    const near = await cluster.node({ seeds: [neighbour.address()], targetPeers: 1 });
    await until('the neighbour', () => near.upPeers().length === 1);
    const options = { ...LIMITS, timeoutMs: 2000, addresses: [foreign.address()] };
    const asked = near.network.request(foreign.network.peerId, 'echo', bytesOf('hello'), options);
    await expect(asked).rejects.toMatchObject({ code: 'P2P_NOT_CONNECTED' });
  });
});
