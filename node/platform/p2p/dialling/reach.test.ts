import type { Connection } from '@libp2p/interface';
import { afterEach, describe, expect, it } from 'vitest';
import { until } from '../../util/testing/until.ts';
import type { Node } from '../node.ts';
import type { Gate } from '../peers/gate.ts';
import type { Links } from '../peers/links.ts';
import { generateIdentity } from '../testing/identity.ts';
import { bytesOf, createTestCluster } from '../testing/nodes.ts';
import { reach } from './reach.ts';

const { peerId: PEER } = await generateIdentity();
const { peerId: STRANGER } = await generateIdentity();
const AT = `/ip4/192.0.2.7/tcp/4001/p2p/${PEER}`;
const HERE = `/ip4/127.0.0.1/tcp/4001/p2p/${PEER}`;
const CONNECTION = { id: 'connection' } as Connection;

interface World {
  isConnected?: boolean;
  isDenied?: boolean;
  /** Whether a dialled peer turns out to be on our chain. */
  supportsChain?: boolean;
  fails?: boolean;
  onLoopback?: boolean;
}

/** `reach` with stubbed links; records the dialled addresses. */
function world(given: World = {}) {
  const {
    isConnected = false,
    isDenied = false,
    supportsChain = true,
    fails = false,
    onLoopback = false,
  } = given;
  const dialled: string[][] = [];
  let isUp = isConnected;
  const stopping = new AbortController();
  const parts = {
    node: {
      async dial(targets: { toString(): string }[]) {
        dialled.push(targets.map(String));
        if (fails) throw new Error('refused');
      },
    } as unknown as Node,
    links: {
      admit: () => isConnected,
      isUp: () => isUp,
      markTemporary: () => {},
      async whenIntroduced() {
        if (!supportsChain) await new Promise(() => {});
        isUp = true;
      },
      connection: () => (isUp ? CONNECTION : null),
      upPeers: () => ['12D3KooWNeighbour'],
      isLoopback: () => onLoopback,
    } as unknown as Links,
    gate: { denies: () => isDenied } as unknown as Gate,
    relays: null,
    book: { entriesOf: () => [] },
    stopping: stopping.signal,
  };
  return {
    dialled,
    stop: () => stopping.abort(),
    reach: (addresses: string[], timeoutMs = 60_000) => reach(parts, PEER, { addresses, timeoutMs }),
  };
}

describe('reaching a peer', () => {
  it('uses an existing connection without dialling', async () => {
    const { reach, dialled } = world({ isConnected: true });
    expect(await reach([AT])).toBe(CONNECTION);
    expect(await reach([])).toBe(CONNECTION);
    expect(dialled).toEqual([]);
  });

  it('dials the advertised addresses, and waits until the peer is known to be on our chain', async () => {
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
  ])('does not dial when %s', async (_why, addresses, given) => {
    const { reach, dialled } = world(given);
    expect(await reach(addresses)).toBeNull();
    expect(dialled).toEqual([]);
  });

  it('dials loopback addresses when the node is on loopback', async () => {
    const { reach, dialled } = world({ onLoopback: true });
    expect(await reach([HERE])).toBe(CONNECTION);
    expect(dialled).toEqual([[HERE]]);
  });

  it('skips an invalid address', async () => {
    const { reach, dialled } = world();
    expect(await reach(['home', AT])).toBe(CONNECTION);
    expect(dialled).toEqual([[AT]]);
  });

  it('gives up when the dial fails, the peer is on another chain, or the network stops', async () => {
    expect(await world({ fails: true }).reach([AT])).toBeNull();
    expect(await world({ supportsChain: false }).reach([AT], 50)).toBeNull();
    const { reach, stop } = world({ supportsChain: false });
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

  it('is answered by a node that was not yet a peer, but not by another node at its address', async () => {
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
    // The connection now exists.
    expect(await ask(near, far, [])).toEqual(bytesOf('hello'));
  });

  it('does not reach a peer on another chain', async () => {
    const neighbour = await cluster.node();
    const foreign = await cluster.node({ chain: 'other' });
    const near = await cluster.node({ seeds: [neighbour.address()], targetPeers: 1 });
    await until('the neighbour', () => near.upPeers().length === 1);
    const options = { ...LIMITS, timeoutMs: 2000, addresses: [foreign.address()] };
    const asked = near.network.request(foreign.network.peerId, 'echo', bytesOf('hello'), options);
    await expect(asked).rejects.toMatchObject({ code: 'P2P_NOT_CONNECTED' });
  });
});
